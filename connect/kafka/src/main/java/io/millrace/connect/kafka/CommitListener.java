package io.millrace.connect.kafka;

import io.millrace.kafka.ServedFormat.EpochHeader;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Learns of the transactions of a pipeline's served tables. */
interface CommitListener {

    /**
     * Called after a transaction was committed, for one of the pipeline's tables.
     *
     * @param listeners of all its tables that have one
     * @return the epochs are acknowledged, and the next transaction begins, when this completes
     */
    CompletableFuture<Void> committed(
            EpochHeader header, List<TransactionPart> parts, Map<TransactionalTable, CommitListener> listeners);
}
