package io.millrace.connect;

import io.millrace.dataflow.TableDefinition;

/** A connector whose scan ends although its table can change. Views follow such a table by reading it again when its digest differs. */
public interface FollowedByDigest {
    /** An option that Millrace adds for a scan that only views read. The source then refuses to resume on a table that has changed. */
    String KEY = "millrace.followed";

    /** A text that differs when the rows do. It connects to the table's system. */
    String digest(TableDefinition table) throws InterruptedException;
}
