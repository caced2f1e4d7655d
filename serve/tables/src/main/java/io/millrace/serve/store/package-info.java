/** The rows of a served table in typed column segments, with their indexes and checkpoint files. */
@org.jspecify.annotations.NullMarked
package io.millrace.serve.store;
