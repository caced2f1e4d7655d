package io.millrace.connect.kafka;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a topic was deleted and made anew: it has the same name and another id, and its offsets begin again, so that a
 * reader that went on at its position would leave events out.
 *
 * <p>A consumer cannot fetch from the new topic before it has new metadata. So the ids are asked for when it has, before what
 * it has fetched is used; the rest of the time this costs nothing. Belongs to one reader.
 */
final class TopicRenewal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicRenewal.class);
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final KafkaSource source;
    private final ClientProperties properties;
    private final BrokerRetries retries;
    private final String table;
    private final Fetcher updates;
    private final Map<String, Uuid> sourceIds;

    /** As this reader knows them: each has to hear of a change by itself. */
    private final Map<String, Uuid> ids;

    private final Set<String> missing = new HashSet<>();
    private long lastLookNanos = System.nanoTime() - INTERVAL_NANOS;
    private @Nullable TopicDirectory directory;

    /**
     * @param updates the reader's fetcher, which hears of new metadata
     */
    TopicRenewal(KafkaSource source, BrokerRetries retries, Fetcher updates) {
        this.source = source;
        this.properties = source.scan().properties();
        this.retries = retries;
        this.table = source.request().table().name();
        this.updates = updates;
        this.sourceIds = source.topicIds();
        this.ids = new HashMap<>(sourceIds);
    }

    /** Whether a topic may be another since the last look, or one that was missing may be back; asked after every poll. */
    boolean mayBeDue(boolean hasEvents) {
        return (updates.hasNewMetadata() || !missing.isEmpty())
                && (hasEvents || System.nanoTime() - lastLookNanos >= INTERVAL_NANOS);
    }

    /**
     * Looks at the topics that are read.
     *
     * @return those that were made anew since the last look
     */
    Map<String, TopicDescription> find(Set<String> topics) throws InterruptedException {
        updates.forgetNewMetadata(); // before asking, so that what changes meanwhile is asked for again
        lastLookNanos = System.nanoTime();
        Map<String, TopicDescription> found = describe(topics);
        Map<String, TopicDescription> renewed = new HashMap<>();
        for (String topic : topics) {
            TopicDescription now = found.get(topic);
            if (now == null) {
                if (missing.add(topic)) {
                    LOG.warn("Topic '{}' was deleted; waiting until it exists again (table={}).", topic, table);
                }
                continue;
            }
            missing.remove(topic);
            Uuid before = ids.put(topic, now.topicId());
            if (before != null && !before.equals(now.topicId())) {
                // Before the source has the new id, or a snapshot could store it with positions of the old topic.
                source.requireUnreplaced(Set.of(topic));
                LOG.warn("Topic '{}' was recreated; reading continues at its beginning (table={}).", topic, table);
                renewed.put(topic, now);
            }
            sourceIds.put(topic, now.topicId());
        }
        if (missing.isEmpty()) {
            close(); // the next look may be days away, and the client has a thread
        }
        return renewed;
    }

    private Map<String, TopicDescription> describe(Set<String> topics) throws InterruptedException {
        if (directory == null) {
            directory = new TopicDirectory(properties, retries);
        }
        return directory.describe(topics);
    }

    /** Whether the topic was not there at the last look. */
    boolean isMissing(String topic) {
        return missing.contains(topic);
    }

    /** The topic that is waited for; null if none is. */
    @Nullable
    String missing() {
        return missing.isEmpty() ? null : missing.iterator().next();
    }

    @Override
    public void close() {
        if (directory != null) {
            directory.close();
            directory = null;
        }
    }
}
