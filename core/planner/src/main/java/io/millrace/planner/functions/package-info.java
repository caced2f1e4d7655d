/** Functions whose source code is part of a project: its folder {@code functions}, and statements in Python. */
@org.jspecify.annotations.NullMarked
package io.millrace.planner.functions;
