/** Brings the tables and views of a database into a project, and compares the two. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.foreign;
