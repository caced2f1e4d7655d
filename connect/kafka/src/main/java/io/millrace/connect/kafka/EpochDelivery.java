package io.millrace.connect.kafka;

import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.StagedOutput;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** How epochs of events get to the broker: plainly ({@link Delivery}), or so that they are visible as one or not at all. */
interface EpochDelivery extends AutoCloseable {
    /** Takes over an epoch; completes when it is safe. */
    CompletableFuture<Void> deliver(long epoch, List<StagedOutput> staged) throws InterruptedException;

    /** All tables of the pipeline have given what they have of the epoch. */
    default void endEpoch() {}

    /** Waits until all that was taken over is safe. */
    void finish() throws InterruptedException;

    /** The rows that were refused for what they are since the last call. */
    List<DeadLetter> takeRefused();

    /** What is waited for; null while nothing is. */
    @Nullable
    String waitingFor();

    @Override
    void close();
}
