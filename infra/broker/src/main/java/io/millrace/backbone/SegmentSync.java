package io.millrace.backbone;

import io.millrace.base.AtomicFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.UnifiedLog;

/**
 * Brings the records of a partition to the disk with one sync. Kafka's own flush also syncs the indexes, which it rebuilds after a crash.
 * Each file is opened again, so an interrupt cannot close the broker's channel. Thread-safe.
 */
final class SegmentSync {
    private final Map<UnifiedLog, Long> syncedEnds = Collections.synchronizedMap(new WeakHashMap<>());

    /** Returns when the disk has the records before an offset. */
    void sync(UnifiedLog log, long offset) throws IOException {
        long end = log.logEndOffset();
        if (!syncedEnds.containsKey(log)) {
            // Kafka does not sync the directory entry of a new partition.
            AtomicFile.sync(Path.of(log.parentDir()));
            syncedEnds.putIfAbsent(log, 0L);
        }
        long synced = Math.max(log.recoveryPoint(), syncedEnds.getOrDefault(log, 0L));
        if (synced >= Math.min(offset, end)) {
            return;
        }
        for (LogSegment segment : log.logSegments(synced, end)) {
            try {
                AtomicFile.sync(segment.log().file().toPath());
                if (segment.baseOffset() >= synced) {
                    AtomicFile.sync(log.dir().toPath());
                }
            } catch (NoSuchFileException e) {
                // It was deleted, or replaced by a compacted segment, which Kafka syncs.
            }
        }
        syncedEnds.merge(log, end, Math::max);
    }

    /** The offset before which this has synced a partition. */
    long syncedEnd(TopicPartition partition) {
        synchronized (syncedEnds) {
            return syncedEnds.entrySet().stream()
                    .filter(log -> log.getKey().topicPartition().equals(partition))
                    .mapToLong(Map.Entry::getValue)
                    .max()
                    .orElse(0);
        }
    }

    /** Syncs all records. A failure takes the broker's directory offline, since the next sync could succeed without them. */
    void syncOrFail(UnifiedLog log, LogDirFailureChannel failures) {
        try {
            sync(log, Long.MAX_VALUE);
        } catch (IOException e) {
            String message = log.topicPartition() + " cannot be synced";
            failures.maybeAddOfflineLogDir(log.parentDir(), message, e);
            throw new KafkaStorageException(message, e);
        }
    }
}
