package io.millrace.backbone;

import io.millrace.base.DiskSpace;
import io.millrace.kafka.InternalTopics;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.server.authorizer.Action;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses produce requests before the disk is full or the process has no file descriptors left. Kafka survives neither. Thread-safe.
 *
 * <p>The authorizer is the only plug-in that Kafka asks before it appends. A denial would tell the client that it lacks a permission, so
 * this throws, and Kafka answers with the exception's code and message. Users' topics get an error that producers report at once. Feeds and
 * results get one that producers retry, so that pipelines wait. The small topics that commands and alerts write are never refused.
 */
final class DiskGuard {

    private static final Logger LOG = LoggerFactory.getLogger(DiskGuard.class);
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final List<String> RESULTS = List.of(InternalTopics.SERVED_PREFIX, InternalTopics.VERSION_PREFIX);
    private static final List<String> NEVER_REFUSED = List.of(
            InternalTopics.EPOCHS,
            InternalTopics.FEEDS,
            InternalTopics.FEED_SOURCES,
            InternalTopics.VERSIONS,
            InternalTopics.TABLES,
            InternalTopics.SEQUENCES,
            InternalTopics.ALERTS,
            InternalTopics.SCHEMAS,
            InternalTopics.AUDIT,
            InternalTopics.RESENT_DEAD_LETTERS);

    private final Path folder;
    private volatile DiskSpace space;
    private volatile long lookedNanos;
    private boolean isReported;
    private volatile @Nullable String segmentProblem;

    DiskGuard(Path folder) {
        this.folder = folder;
        this.space = DiskSpace.of(folder);
        this.lookedNanos = System.nanoTime() - LOOK_NANOS;
    }

    /** As of a moment ago. */
    DiskSpace space() {
        if (System.nanoTime() - lookedNanos >= LOOK_NANOS) {
            look();
        }
        return space;
    }

    /** Throws if these actions of a produce request write to a topic for which there is no room. */
    void check(List<Action> actions) {
        DiskSpace now = space();
        String tooMany = segmentProblem;
        if (now.isLow() || tooMany != null) {
            for (Action action : actions) {
                if (action.resourcePattern().resourceType() == ResourceType.TOPIC) {
                    String topic = action.resourcePattern().name();
                    if (now.isLow()) {
                        check(topic, now);
                    } else {
                        refuse(topic, tooMany, false);
                    }
                }
            }
        }
    }

    /** @param space which is low */
    static void check(String topic, DiskSpace space) {
        refuse(topic, space.problem(), space.isCritical());
    }

    private static void refuse(String topic, @Nullable String problem, boolean isCritical) {
        if (topic.startsWith(InternalTopics.CATALOG_PREFIX)) {
            return; // DROP has to work on a full disk
        } else if (RESULTS.stream().anyMatch(topic::startsWith) || topic.equals(InternalTopics.DEAD_LETTERS)) {
            if (isCritical) {
                throw new KafkaStorageException(problem);
            }
        } else if (topic.startsWith(InternalTopics.FEED_PREFIX)) {
            throw new KafkaStorageException(problem);
        } else if (!NEVER_REFUSED.contains(topic) && !topic.startsWith(InternalTopics.CONNECT_PREFIX)) {
            throw new PolicyViolationException(problem);
        }
    }

    /**
     * Kafka keeps every segment open, also from its start on. They may take five eighths of the descriptors, which leaves the pipelines enough to
     * finish their input.
     */
    void noteSegments(long segments, long descriptors) {
        String problem = segments <= descriptors / 8 * 5
                ? null
                : "The log in " + folder + " has " + segments + " files, and the process may open only " + descriptors
                        + ". Raise that limit (ulimit -Hn, or LimitNOFILE in systemd), set a retention, or delete a topic.";
        if (problem != null && segmentProblem == null) {
            LOG.warn("The broker refuses new events. {}", problem);
        }
        segmentProblem = problem;
    }

    private synchronized void look() {
        DiskSpace now = DiskSpace.of(folder);
        space = now;
        lookedNanos = System.nanoTime();
        if (now.isLow() && !isReported) {
            LOG.warn("The broker refuses new events. {}", now.problem());
        } else if (!now.isLow() && isReported) {
            LOG.info("The disk of {} has room again; the broker accepts new events.", folder);
        }
        isReported = now.isLow();
    }
}
