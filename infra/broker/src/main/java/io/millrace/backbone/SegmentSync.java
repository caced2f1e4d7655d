package io.millrace.backbone;

import io.millrace.base.AtomicFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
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
}
