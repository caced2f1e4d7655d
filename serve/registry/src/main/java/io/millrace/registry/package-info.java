/** The schema registry: decides which schemas may follow each other, and which ids they get. */
@org.jspecify.annotations.NullMarked
package io.millrace.registry;
