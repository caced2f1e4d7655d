/** Compiles the defaults and constraints of editable tables, and the expressions of writes, with the binder and the code generator of views. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.rules;
