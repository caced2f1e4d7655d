package io.millrace.backbone;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * Delays the requests that write to a broker of this process, so that its files come to rest. Clients see only latency.
 *
 * <p>Requests wait in the authorizer, the only plug-in that Kafka asks before it appends. Requests that have passed it still complete, and
 * the broker's own work continues, so the caller has to verify that the files did not change.
 */
public final class WritePause implements AutoCloseable {
    /** Less than the broker's session timeout: a pause that is not ended must not fence it. */
    private static final long MAX_MILLIS = 2_000;

    private static final Set<Integer> WRITES = Set.of(
            (int) ApiKeys.PRODUCE.id,
            (int) ApiKeys.OFFSET_COMMIT.id,
            (int) ApiKeys.TXN_OFFSET_COMMIT.id,
            (int) ApiKeys.INIT_PRODUCER_ID.id,
            (int) ApiKeys.END_TXN.id);

    /** By Kafka's log directory. Kafka creates the authorizer by its name, so it cannot be given a reference. */
    private static final Map<Path, WritePause> PAUSED = new ConcurrentHashMap<>();

    private final Path kafkaFolder;
    private final CountDownLatch ended = new CountDownLatch(1);

    private WritePause(Path kafkaFolder) {
        this.kafkaFolder = kafkaFolder;
    }

    /** Has no effect if no broker of this process uses the directory. */
    public static WritePause begin(Path dataDirectory) {
        WritePause pause = new WritePause(BrokerFiles.kafkaFolder(dataDirectory));
        PAUSED.put(pause.kafkaFolder, pause);
        return pause;
    }

    /** Returns when the request may proceed. */
    static void await(Path kafkaFolder, AuthorizableRequestContext request) {
        if (WRITES.contains(request.requestType())) {
            await(kafkaFolder);
        }
    }

    /** Returns when a write may proceed. */
    static void await(Path kafkaFolder) {
        WritePause pause = PAUSED.isEmpty() ? null : PAUSED.get(kafkaFolder);
        if (pause == null) {
            return;
        }
        try {
            if (!pause.ended.await(MAX_MILLIS, TimeUnit.MILLISECONDS)) {
                pause.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        PAUSED.remove(kafkaFolder, this);
        ended.countDown();
    }
}
