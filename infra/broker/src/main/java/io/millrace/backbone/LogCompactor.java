package io.millrace.backbone;

import io.millrace.base.Threads;
import java.io.IOException;
import java.security.DigestException;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import kafka.server.BrokerServer;
import kafka.server.KafkaConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.Cleaner;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.log.LogCleaner;
import org.apache.kafka.storage.internals.log.LogCleanerManager;
import org.apache.kafka.storage.internals.log.LogCleaningAbortedException;
import org.apache.kafka.storage.internals.log.LogCleaningException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogToClean;
import org.apache.kafka.storage.internals.log.PreCleanStats;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs Kafka's cleaner in place of Kafka's own thread, and stops it at the {@link CompactionHolds}. Kafka can only protect records by their
 * age, which does not help after a long outage. It still chooses the logs, and aborts the work on one that is deleted.
 */
final class LogCompactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogCompactor.class);

    private static final double MIN_LIVE_FRACTION = 0.9;

    private final LogCleaner idle;
    private final LogCleanerManager manager;
    private final LogDirFailureChannel diskFailures;
    private final Cleaner cleaner;
    private final long backoffMillis;
    private final CompactionHolds holds;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Never interrupted, since it uses the broker's files. */
    private final Thread thread = Threads.daemon("kafka-log-cleaner-thread-0", this::run);

    /** Kafka's thread would compact while the broker starts. Its cleaner works without threads, but the check of the settings divides by them. */
    static final class WithoutCleanerThreads extends KafkaConfig {
        private final boolean isChecked;

        WithoutCleanerThreads(Map<String, String> settings) {
            super(settings, false);
            this.isChecked = true;
        }

        @Override
        public Integer getInt(String name) {
            return isChecked && name.equals(CleanerConfig.LOG_CLEANER_THREADS_PROP)
                    ? Integer.valueOf(0)
                    : super.getInt(name);
        }
    }

    /** @param broker has started */
    LogCompactor(BrokerServer broker, CompactionHolds holds) throws NoSuchAlgorithmException {
        this.idle = broker.logManager().cleaner();
        CleanerConfig config = idle.currentConfig();
        this.manager = idle.cleanerManager();
        this.diskFailures = broker.logDirFailureChannel();
        this.backoffMillis = config.backoffMs;
        this.holds = holds;
        this.cleaner = new Cleaner(
                0,
                new SkimpyOffsetMap(Math.toIntExact(config.dedupeBufferSize)),
                config.ioBufferSize / 2,
                config.maxMessageSize,
                config.dedupeBufferLoadFactor,
                idle.throttler(),
                Time.SYSTEM,
                this::checkAborted);
    }

    void start() {
        thread.start();
    }

    private void checkAborted(TopicPartition partition) {
        if (closed.getCount() == 0) {
            throw new LogCleaningAbortedException();
        }
        manager.checkCleaningAborted(partition);
    }

    private void run() {
        try {
            boolean hasAdvanced = false;
            while (!closed.await(hasAdvanced ? 0 : backoffMillis, TimeUnit.MILLISECONDS)) {
                try {
                    for (LogCleaner.CleanerThread ofKafka : List.copyOf(idle.cleaners())) {
                        ofKafka.shutdown(); // a change of the broker's settings starts one
                    }
                    hasAdvanced = compactAll();
                    deleteExpired();
                    manager.maintainUncleanablePartitions();
                } catch (LogCleaningException e) {
                    giveUp(e.log, e);
                } catch (RuntimeException e) {
                    hasAdvanced = false;
                    LOG.warn("The compaction of topics has failed, and is tried again.", e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Each log is paused after its turn, so that one that is held does not keep the others waiting. Returns whether any has advanced. */
    private boolean compactAll() {
        Set<TopicPartition> paused = new HashSet<>();
        ToLongFunction<TopicPartition> firstHeld = holds.read();
        boolean hasAdvanced = false;
        try {
            for (LogToClean due = nextDue(); due != null; due = nextDue()) {
                hasAdvanced |= compact(due, firstHeld);
                manager.abortAndPauseCleaning(due.topicPartition());
                paused.add(due.topicPartition());
            }
        } finally {
            manager.resumeCleaning(paused);
        }
        return hasAdvanced;
    }

    private @Nullable LogToClean nextDue() {
        return closed.getCount() == 0
                ? null
                : manager.grabFilthiestCompactedLog(Time.SYSTEM, new PreCleanStats())
                        .orElse(null);
    }

    private boolean compact(LogToClean due, ToLongFunction<TopicPartition> firstHeld) {
        UnifiedLog log = due.log();
        long cleanEnd = due.firstDirtyOffset();
        try {
            LogToClean allowed = before(firstHeld.applyAsLong(due.topicPartition()), due);
            if (allowed != null && !isNearlyCompact(log)) {
                cleanEnd = cleaner.clean(allowed).getKey();
            }
        } catch (LogCleaningAbortedException | KafkaStorageException e) {
            LOG.debug("The compaction of {} was aborted.", due.topicPartition(), e);
        } catch (IOException e) {
            diskFailures.maybeAddOfflineLogDir(log.parentDir(), due.topicPartition() + " cannot be compacted", e);
        } catch (DigestException | RuntimeException e) {
            giveUp(log, e);
        } finally {
            manager.doneCleaning(due.topicPartition(), log.parentDirFile(), cleanEnd);
        }
        return cleanEnd > due.firstDirtyOffset();
    }

    /** Kafka takes all new records for obsolete, and so would copy a table that only grows each time it has doubled. */
    private boolean isNearlyCompact(UnifiedLog log) {
        String topic = log.topicPartition().topic();
        long records = idle.logs().values().stream()
                .filter(each -> each.topicPartition().topic().equals(topic))
                .mapToLong(UnifiedLog::logEndOffset)
                .sum();
        return log.config().maxCompactionLagMs == Long.MAX_VALUE && holds.liveKeys(topic) > MIN_LIVE_FRACTION * records;
    }

    /** The segments that end before an offset; null if they are not worth a copy of the log. */
    private static @Nullable LogToClean before(long offset, LogToClean due) {
        if (offset >= due.firstUncleanableOffset()) {
            return due;
        } else if (offset <= due.firstDirtyOffset()) {
            return null;
        }
        LogToClean part = new LogToClean(due.log(), due.firstDirtyOffset(), offset, false);
        LogConfig config = due.log().config();
        double minRatio = config.maxCompactionLagMs == Long.MAX_VALUE ? config.minCleanableRatio : 0;
        return part.cleanableRatio() > minRatio ? part : null;
    }

    /** Kafka leaves the retention of compacted topics to the cleaner's thread. */
    private void deleteExpired() {
        Map<TopicPartition, UnifiedLog> logs = manager.deletableLogs();
        for (UnifiedLog log : logs.values()) {
            try {
                log.deleteOldSegments();
            } catch (IOException | RuntimeException e) {
                giveUp(log, e);
            }
        }
        manager.doneDeleting(List.copyOf(logs.keySet()));
    }

    private void giveUp(UnifiedLog log, Exception failure) {
        LOG.warn("{} cannot be compacted, and grows until the next start.", log.topicPartition(), failure);
        manager.markPartitionUncleanable(log.parentDir(), log.topicPartition());
    }

    /** Call it before the broker stops. */
    @Override
    public void close() {
        closed.countDown();
        Threads.join(thread, 0);
    }
}
