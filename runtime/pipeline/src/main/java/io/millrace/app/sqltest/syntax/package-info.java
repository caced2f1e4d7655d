/** The syntax of test files: named tests, their steps, and literals. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.sqltest.syntax;
