/** The stored side of editable tables that does not depend on the running pipelines: sequences, and rows under a changed definition. */
@org.jspecify.annotations.NullMarked
package io.millrace.app.edit;
