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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses produce requests before the disk is full, which Kafka does not survive. Thread-safe.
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
        if (now.isLow()) {
            for (Action action : actions) {
                if (action.resourcePattern().resourceType() == ResourceType.TOPIC) {
                    check(action.resourcePattern().name(), now);
                }
            }
        }
    }

    /** @param space which is low */
    static void check(String topic, DiskSpace space) {
        if (topic.startsWith(InternalTopics.CATALOG_PREFIX)) {
            return; // DROP has to work on a full disk
        } else if (RESULTS.stream().anyMatch(topic::startsWith) || topic.equals(InternalTopics.DEAD_LETTERS)) {
            if (space.isCritical()) {
                throw new KafkaStorageException(space.problem());
            }
        } else if (topic.startsWith(InternalTopics.FEED_PREFIX)) {
            throw new KafkaStorageException(space.problem());
        } else if (!NEVER_REFUSED.contains(topic) && !topic.startsWith(InternalTopics.CONNECT_PREFIX)) {
            throw new PolicyViolationException(space.problem());
        }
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
