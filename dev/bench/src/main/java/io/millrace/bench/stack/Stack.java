package io.millrace.bench.stack;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/** The processes that turn the topic of {@link Payments} into the table {@code totals}. Closing ends all that were started. */
interface Stack extends AutoCloseable {
    String name();

    /** Starts the processes and creates the topic. The table may appear later. */
    void start() throws IOException, InterruptedException, SQLException;

    String bootstrapServers();

    /** Connects to the server that has the table. */
    Connection connect() throws SQLException;

    /** Has the server push the changes of the probe's row. The table must exist. */
    Arrivals arrivals() throws SQLException;

    /** By name; their descendants count too. */
    Map<String, ProcessHandle> processes();

    @Override
    void close() throws IOException;
}
