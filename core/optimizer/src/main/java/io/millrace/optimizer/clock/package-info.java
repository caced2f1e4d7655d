/** How values depend on the clock, and the rewrites that let a maintained table follow it. */
@org.jspecify.annotations.NullMarked
package io.millrace.optimizer.clock;
