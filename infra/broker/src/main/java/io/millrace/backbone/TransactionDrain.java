package io.millrace.backbone;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import kafka.server.BrokerServer;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Lets the transactions that are being committed complete before the broker stops. Kafka 4.3 and 4.4 take a partition without a leader for a
 * deleted one, and skip its marker (KAFKA-20734). Consumers with {@code read_committed} would then never get past that transaction.
 */
final class TransactionDrain {
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A request that has passed the gate changes the state of its transaction a moment later. */
    private static final int QUIET_POLLS = 5;

    private static final Set<String> COMPLETING = Set.of("PrepareCommit", "PrepareAbort");

    private TransactionDrain() {}

    static void run(BrokerServer broker, RequestGate gate) {
        gate.refuseTransactionEnds();
        long startNanos = System.nanoTime();
        for (int quiet = 0; quiet < QUIET_POLLS && System.nanoTime() - startNanos < LIMIT_NANOS; ) {
            if (broker.transactionCoordinator() == null) {
                return; // it has not started that far
            }
            var all = broker.transactionCoordinator()
                    .handleListTransactions(noFilter(), noFilter(), -1, null)
                    .transactionStates();
            if (all.isEmpty()) {
                return;
            }
            quiet = all.stream().anyMatch(each -> COMPLETING.contains(each.transactionState())) ? 0 : quiet + 1;
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private static <T> scala.collection.immutable.Set<T> noFilter() {
        return CollectionConverters.asScala(Set.<T>of()).toSet();
    }
}
