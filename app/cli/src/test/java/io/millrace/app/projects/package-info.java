/** Random projects on the real server, compared with DuckDB. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.projects;
