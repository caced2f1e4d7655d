/** The SQL files of a project as one catalog, and the pipelines that maintain its tables. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.catalog;
