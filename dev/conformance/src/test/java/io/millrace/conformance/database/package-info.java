/** Random queries, and TPC-H, over tables that change: the engine's final table is what a database answers over their final rows. */
@NullMarked
package io.millrace.conformance.database;

import org.jspecify.annotations.NullMarked;
