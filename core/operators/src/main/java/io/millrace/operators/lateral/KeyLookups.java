package io.millrace.operators.lateral;

import io.millrace.dataflow.ExternalCalls;
import java.util.Collection;
import java.util.List;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.FunctionContext;
import org.jspecify.annotations.Nullable;

/** Finds the rows of keys in a table outside. One for each operator instance. */
interface KeyLookups extends AutoCloseable {
    /** @param name what is asked, for messages */
    void open(FunctionContext context, String name);

    /** The rows of each key, in the order of the keys; null stands for none. */
    List<@Nullable Collection<RowData>> find(
            List<RowData> keys, ExternalCalls calls, ExternalCalls.Settings<Collection<RowData>> settings);

    @Override
    void close();
}
