package io.millrace.backbone;

import io.millrace.base.DiskSpace;
import io.millrace.base.PooledFile;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LogOverlay;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.jspecify.annotations.Nullable;

/**
 * What happens before a broker handles a request: it waits for the end of a {@link WritePause}, passes the {@link DiskGuard}, and is announced
 * to the {@link LogOverlay}. The authorizer calls it, as the only plug-in that Kafka asks at that time. Thread-safe.
 */
final class RequestGate implements AutoCloseable {
    private static final Set<ApiKeys> WRITES = Set.of(
            ApiKeys.PRODUCE,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.END_TXN);

    private static final long CONSUMER_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** By Kafka's log directory. Kafka creates the authorizer by its name, so it cannot be given a reference. */
    private static final Map<Path, RequestGate> OPEN = new ConcurrentHashMap<>();

    private final Path kafkaFolder;
    private final boolean needsOverlay;
    private final DiskGuard disk;

    /** The time of the last fetch, for the topics that {@link #hasConsumer} was asked about. */
    private final Map<String, Long> fetchedNanos = new ConcurrentHashMap<>();

    private volatile @Nullable LogOverlay overlay;
    private volatile @Nullable WritePause pause;
    private volatile @Nullable TransactionSync transactions;
    private volatile Consumer<String> beforeShareFetch = group -> {};
    private volatile boolean refusesTransactionEnds;

    private RequestGate(Path kafkaFolder, boolean needsOverlay) {
        this.kafkaFolder = kafkaFolder;
        this.needsOverlay = needsOverlay;
        this.disk = new DiskGuard(kafkaFolder);
    }

    /** Call it before the broker starts. */
    static RequestGate open(Path kafkaFolder) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(kafkaFolder, LocalLog.OVERLAY_FILE_PREFIX + "*")) {
            RequestGate gate = new RequestGate(kafkaFolder, files.iterator().hasNext());
            OPEN.put(kafkaFolder, gate);
            return gate;
        }
    }

    /** Empty if no broker of this process uses the directory. */
    static Optional<RequestGate> at(Path kafkaFolder) {
        return Optional.ofNullable(OPEN.get(kafkaFolder));
    }

    /** The gate of the broker that gives a plug-in these settings. */
    static RequestGate of(Map<String, ?> settings) {
        return at(Path.of(String.valueOf(settings.get("log.dirs")))).orElseThrow();
    }

    DiskSpace diskSpace() {
        return disk.space();
    }

    void noteSegments(long segments) {
        disk.noteSegments(segments, PooledFile.limitOfProcess());
    }

    void pause(WritePause newPause) {
        pause = newPause;
    }

    /** From now on, clients are told to commit, abort and fence later. */
    void refuseTransactionEnds() {
        refusesTransactionEnds = true;
    }

    void awaitWritable() {
        WritePause last = pause;
        if (last != null) {
            last.await();
        }
    }

    /** @param beforeFetch gets the name of the group */
    void watchShareGroups(Consumer<String> beforeFetch) {
        beforeShareFetch = beforeFetch;
    }

    void syncTransactions(TransactionSync sync) {
        transactions = sync;
    }

    void attach(LogOverlay newOverlay) {
        overlay = newOverlay;
    }

    /** It counts the fetches since the first call for that topic. */
    boolean hasConsumer(String topic) {
        long nowNanos = System.nanoTime();
        return nowNanos - fetchedNanos.computeIfAbsent(topic, first -> nowNanos - CONSUMER_NANOS) < CONSUMER_NANOS;
    }

    /** See {@link LogOverlay#firstOwnOffset}. */
    long firstOffsetOfOverlay(TopicPartition name) {
        LogOverlay attached = overlay;
        return attached == null ? Long.MAX_VALUE : attached.firstOwnOffset(name);
    }

    /** @param allowed those of the request's actions that the client may do */
    void pass(AuthorizableRequestContext request, List<Action> actions, List<Action> allowed) {
        ApiKeys api = ApiKeys.forId(request.requestType());
        if (WRITES.contains(api)) {
            awaitWritable();
        }
        if (refusesTransactionEnds && (api == ApiKeys.END_TXN || api == ApiKeys.INIT_PRODUCER_ID)) {
            throw new CoordinatorNotAvailableException("The broker is stopping.");
        }
        if (api == ApiKeys.PRODUCE) {
            disk.check(actions);
        }
        TransactionSync sync = transactions;
        if (sync != null) {
            sync.before(api);
        }
        for (Action action : allowed) {
            ResourceType type = action.resourcePattern().resourceType();
            if (type == (api == ApiKeys.INIT_PRODUCER_ID ? ResourceType.TRANSACTIONAL_ID : ResourceType.TOPIC)) {
                announce(api, action.resourcePattern().name(), String.valueOf(request.clientId()));
            } else if (type == ResourceType.GROUP && api == ApiKeys.SHARE_FETCH) {
                beforeShareFetch.accept(action.resourcePattern().name());
            }
        }
    }

    private void announce(ApiKeys api, String name, String clientId) {
        if (api == ApiKeys.FETCH) {
            fetchedNanos.replace(name, System.nanoTime());
        }
        LogOverlay attached = overlay;
        if (attached == null) {
            if (needsOverlay
                    && (api == ApiKeys.PRODUCE || api == ApiKeys.LIST_OFFSETS || api == ApiKeys.DELETE_RECORDS)) {
                throw new KafkaStorageException("The commit log in " + kafkaFolder + " has not been recovered yet.");
            }
            return;
        }
        switch (api) {
            case PRODUCE -> attached.beforeProduce(name, clientId);
            case FETCH, SHARE_FETCH -> attached.beforeFetch(name, clientId);
            case LIST_OFFSETS, DELETE_RECORDS -> attached.beforeOffsets(name);
            case INIT_PRODUCER_ID -> attached.beforeFencing(name);
            default -> {}
        }
    }

    @Override
    public void close() {
        OPEN.remove(kafkaFolder, this);
    }
}
