package io.millrace.backbone;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Delays the requests that write to a broker of this process, so that its files come to rest. Clients see only latency.
 *
 * <p>Requests wait at the {@link RequestGate}. Those that have passed it still complete, and
 * the broker's own work continues, so the caller has to verify that the files did not change.
 */
public final class WritePause implements AutoCloseable {
    /** Less than the broker's session timeout: a pause that is not ended must not fence it. */
    private static final long MAX_MILLIS = 2_000;

    private final CountDownLatch ended = new CountDownLatch(1);

    private WritePause() {}

    /** Has no effect if no broker of this process uses the directory. */
    public static WritePause begin(Path dataDirectory) {
        WritePause pause = new WritePause();
        RequestGate.at(BrokerFiles.kafkaFolder(dataDirectory)).ifPresent(gate -> gate.pause(pause));
        return pause;
    }

    /** Returns when a write may proceed. */
    void await() {
        try {
            if (!ended.await(MAX_MILLIS, TimeUnit.MILLISECONDS)) {
                close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    @Override
    public void close() {
        ended.countDown();
    }
}
