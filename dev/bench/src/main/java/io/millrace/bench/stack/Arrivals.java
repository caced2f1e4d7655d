package io.millrace.bench.stack;

import java.sql.SQLException;
import java.time.Duration;

/** The counts of probes that a server pushes to a client as they reach a table. */
interface Arrivals extends AutoCloseable {
    /** How long a server may be silent while a probe is on its way. */
    Duration LIMIT = Duration.ofMinutes(5);

    /** Blocks, without polling, until the table has this many probes. */
    void await(long probes) throws SQLException;

    @Override
    void close() throws SQLException;
}
