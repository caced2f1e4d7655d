package io.millrace.serve.table;

import io.millrace.data.Batch;
import java.util.function.IntFunction;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The rows of one commit for one table. The table may keep all of it, so the arrays must not be changed afterwards.
 *
 * @param type the sink's physical row type: the table's stored columns by name, hidden ones included, in the sink's order
 * @param rows they apply in order; one that is not an {@linkplain Batch#isAddition addition} deletes its key in a keyed table
 * @param partitions by row; null if all are in partition 0
 * @param offsets by row, ascending within a partition
 * @param records the record that a row has or will have in the topic. It is slow, since it encodes JSON, and any thread may call it at
 *     any later time. The record has the row's partition and offset, this timestamp, and JSON as {@link
 *     io.millrace.kafka.ServedFormat} defines it, with the key's fields in the order of the primary key.
 */
@SuppressWarnings("ArrayRecordComponent") // rows on their way into the table; nobody compares two of them
public record ColumnChanges(
        RowType type,
        Batch rows,
        int @Nullable [] partitions,
        long[] offsets,
        long timestampMillis,
        IntFunction<TableRecord> records) {}
