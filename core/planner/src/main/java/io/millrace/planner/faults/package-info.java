/** Recognizes the faults of plans that earlier releases made with Flink's optimizer. Nothing here changes a plan. */
@NullMarked
package io.millrace.planner.faults;

import org.jspecify.annotations.NullMarked;
