/** The topic that holds schemas, and what it says, in the format of Confluent's registry. */
@org.jspecify.annotations.NullMarked
package io.millrace.registry.store;
