package io.millrace.testkit;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionState;

/**
 * Kafka acknowledges a commit or an abort before it writes the transaction's markers. Until then, the end offset of a {@code
 * read_committed} consumer lies before the transaction. The calling module provides Kafka's client.
 */
public final class TransactionMarkers {
    private TransactionMarkers() {}

    /** Waits until every transaction that has ended has its markers. It does not wait for open transactions. */
    public static void await(String brokers) {
        ListTransactionsOptions ending = new ListTransactionsOptions()
                .filterStates(Set.of(TransactionState.PREPARE_COMMIT, TransactionState.PREPARE_ABORT));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers))) {
            Await.until(
                    "the transaction markers are written",
                    () -> admin.listTransactions(ending).all().get().isEmpty());
        } catch (Exception e) {
            throw new AssertionError("The transactions at " + brokers + " cannot be listed", e);
        }
    }
}
