package io.millrace.connect.jdbc;

import io.millrace.connect.TableOptions;
import java.util.List;
import org.apache.flink.connector.jdbc.core.table.JdbcConnectorOptions;
import org.apache.flink.table.factories.FactoryUtil;

/**
 * How a table is written.
 *
 * @param batchRows rows that are sent with one statement
 * @param retries how often a transaction is tried again that another one was in the way of
 */
record SinkOptions(int batchRows, int retries, int maxWriters) {
    private static final int DEFAULT_BATCH_ROWS = 1_000;

    static SinkOptions read(TableOptions options) {
        int batchRows = options.find(JdbcConnectorOptions.SINK_BUFFER_FLUSH_MAX_ROWS)
                .filter(rows -> rows > 0)
                .orElse(DEFAULT_BATCH_ROWS);
        int retries = options.get(JdbcConnectorOptions.SINK_MAX_RETRIES);
        if (retries < 0) {
            throw options.wrong("'sink.max-retries' is " + retries, "It can be 0 or more.");
        }
        // How long rows may wait at most: they never wait longer than the database needs for those before.
        options.allow(List.of(JdbcConnectorOptions.SINK_BUFFER_FLUSH_INTERVAL));
        // Each writer has its own transactions, so readers of the table would see a part of a checkpoint.
        return new SinkOptions(
                batchRows, retries, options.find(FactoryUtil.SINK_PARALLELISM).isPresent() ? options.maxWriters() : 1);
    }
}
