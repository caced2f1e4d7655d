/** The subcommands of {@code ./millrace bench}. */
@org.jspecify.annotations.NullMarked
package io.millrace.bench.command;
