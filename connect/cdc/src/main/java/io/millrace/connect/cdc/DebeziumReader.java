package io.millrace.connect.cdc;

import io.millrace.base.Causes;
import io.millrace.base.Threads;
import io.millrace.connect.plugin.PluginOffsets;
import io.millrace.connect.plugin.PluginSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One instance of Debezium on a thread of its own, so that a stream can read its log and several copies at once. */
final class DebeziumReader implements LogReader {
    private static final Logger LOG = LoggerFactory.getLogger(DebeziumReader.class);

    private static final long OFFER_MILLIS = 100;
    private static final long STOP_MILLIS = 4_000;
    private static final int MAX_UNREAD = 10_000;
    private static final int LARGE_BATCH_RECORDS = 256;

    /** Counts instances: Debezium waits for a minute if its metrics have the names of another one's. */
    private static final AtomicInteger INSTANCES = new AtomicInteger();

    private final Map<String, String> config;
    private final Runnable onRecords;
    private final Thread thread;
    private final BlockingQueue<List<SourceRecord>> batches = new ArrayBlockingQueue<>(1);
    private final AtomicReference<@Nullable Map<String, Object>> safeOffset = new AtomicReference<>();
    private final Set<UnreadChange> unread = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Throwable failure;
    private volatile boolean isStopped;

    /**
     * Starts reading.
     *
     * @param offset where to resume; null for the present
     * @param onRecords called when {@link #take} has something
     */
    DebeziumReader(
            DebeziumConnector.Found connector,
            Map<String, String> config,
            @Nullable Map<String, Object> offset,
            Runnable onRecords) {
        this.config = new HashMap<>(config);
        this.config.put("custom.metric.tags", "run=" + INSTANCES.incrementAndGet());
        this.onRecords = onRecords;
        this.thread = Threads.startDaemon("debezium " + config.get("name"), () -> run(connector, offset));
    }

    /** The name under which Debezium asks for its offset. */
    static Map<String, String> partition(Map<String, String> config) {
        return Map.of("server", config.getOrDefault("topic.prefix", ""));
    }

    private void run(DebeziumConnector.Found connector, @Nullable Map<String, Object> start) {
        boolean isDone = false;
        while (!isDone && !isStopped && failure == null) {
            isDone = runTask(connector, start);
        }
    }

    /** Returns false if the task was stopped before its first record, because it began to read before its log could be watched. */
    private boolean runTask(DebeziumConnector.Found connector, @Nullable Map<String, Object> start) {
        boolean isWatched = false;
        CoordinatorThread coordinator = null;
        try {
            PluginOffsets offsets = PluginOffsets.of(null);
            if (start != null) {
                offsets.put(partition(config), start);
            }
            try (PluginSource source = new PluginSource(connector.classes(), connector.name(), config, offsets)) {
                try {
                    isWatched = !"no_data".equals(config.get("snapshot.mode"))
                            || new BinlogWatch(this::onUnread).attachTo(source.task());
                    if (isWatched) {
                        read(source, offsets);
                    }
                } catch (Exception e) {
                    fail(e); // before the slow stop
                }
                coordinator = CoordinatorThread.of(source.task());
            }
        } catch (Throwable e) {
            fail(e);
        } finally {
            if (coordinator != null) {
                coordinator.end();
            }
        }
        return isWatched;
    }

    /** Equal changes are merged. A flood of different ones, while the stream is busy, is replaced by one for all tables. */
    private void onUnread(UnreadChange change) {
        unread.add(unread.size() < MAX_UNREAD ? change : new UnreadChange(change.reason(), null, false));
    }

    @Override
    public List<UnreadChange> takeUnread() {
        List<UnreadChange> taken = List.copyOf(unread);
        taken.forEach(unread::remove);
        return taken;
    }

    private void read(PluginSource source, PluginOffsets offsets) throws Exception {
        while (!isStopped) {
            Map<String, Object> safe = safeOffset.getAndSet(null);
            if (safe != null) {
                offsets.put(partition(config), safe);
                source.acknowledge(List.of());
            }
            List<SourceRecord> records = source.poll();
            if (!records.isEmpty()) {
                while (!isStopped && !batches.offer(records, OFFER_MILLIS, TimeUnit.MILLISECONDS)) {
                    onRecords.run();
                }
                onRecords.run();
            }
        }
    }

    private void fail(Throwable cause) {
        if (isStopped || failure != null) {
            LOG.debug("Debezium did not stop cleanly.", cause);
        } else {
            failure = cause;
            onRecords.run();
        }
    }

    @Override
    public boolean isFull() {
        List<SourceRecord> next = batches.peek();
        return next != null && next.size() >= LARGE_BATCH_RECORDS;
    }

    @Override
    public List<SourceRecord> take() throws Exception {
        Throwable failed = failure;
        List<SourceRecord> records = batches.poll();
        if (records != null || failed == null) {
            return records == null ? List.of() : records;
        }
        throw Causes.asException(failed);
    }

    @Override
    public void acknowledge(Map<String, Object> offset) {
        safeOffset.set(offset);
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public void close() {
        stop();
        Threads.join(thread, STOP_MILLIS);
    }
}
