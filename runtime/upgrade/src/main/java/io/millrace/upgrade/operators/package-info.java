/** The operators of nodes that only Flink's optimizer makes. Stored state belongs to them, so they change only with the engine's contract. */
@org.jspecify.annotations.NullMarked
package io.millrace.upgrade.operators;
