package io.millrace.dataflow;

import java.util.Collection;
import java.util.List;
import org.apache.flink.table.data.RowData;

/**
 * A table outside in which rows are looked up by their keys. All instances of an operator share one, on as many threads as the pipeline
 * has workers. The keys of an epoch that no cache knows are asked for together: whoever answers does so with few requests, not with one a
 * key.
 */
public interface LookupTable extends AutoCloseable {
    /**
     * Finds the rows of keys; waits for the table if it is away. An interruption ends the waiting.
     *
     * @param keys the values of {@link LookupRequest#keyColumns}, each key once, without nulls
     * @return by key, in this order, its rows with the columns of {@link LookupRequest#producedType}; none if it is not there
     */
    List<Collection<RowData>> find(List<RowData> keys) throws Exception;

    /** Called once, when nobody looks anything up any more. */
    @Override
    void close();
}
