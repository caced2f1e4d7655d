package io.millrace.connect.kafka;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Topics with the rows of a served table as versions of its pipeline have them that readers do not see: one that catches up, and
 * the one before, for a way back. They are called {@code millrace.version.1f2e3d4c.millrace.served.revenue}.
 */
public final class VersionTopics {
    static final String VERSIONS = "millrace.versions";

    private static final String PREFIX = "millrace.version.";
    private static final int ID_LENGTH = 8;
    private static final long TIMEOUT_SECONDS = 10;
    private static final long POLL_MILLIS = 20;

    private VersionTopics() {}

    /** What is enough of a lineage's id to tell the versions of a pipeline apart. */
    static String shortId(String lineage) {
        return lineage.length() <= ID_LENGTH ? lineage : lineage.substring(0, ID_LENGTH);
    }

    /** @param topic the table's */
    static String name(String lineage, String topic) {
        return PREFIX + shortId(lineage) + "." + topic;
    }

    /** Whether a topic is of no use to people: rows of versions that nobody sees, or whose tables are whose. */
    public static boolean isHidden(String topic) {
        return topic.startsWith(PREFIX) || topic.equals(VERSIONS);
    }

    /** Whether it has rows of a version of a table. */
    public static boolean isOf(String table, String topic) {
        return topic.startsWith(PREFIX)
                && topic.substring(topic.indexOf('.', PREFIX.length()) + 1).equals(table);
    }

    /** With as many partitions as the table has, so that its rows are where they will be. */
    static NewTopic of(String name, int partitions) {
        return new NewTopic(name, Optional.of(partitions), Optional.empty())
                .configs(Map.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        "compact",
                        TopicConfig.SEGMENT_BYTES_CONFIG,
                        Integer.toString(64 << 20)));
    }

    /** The topics of all versions of a table that there are. */
    static Set<String> of(Admin admin, String topic) throws ExecutionException, InterruptedException {
        return existing(admin).stream()
                .filter(each -> isOf(topic, each))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Deletes topics, if they are there, and waits until they are gone. */
    static void delete(Admin admin, Set<String> topics) throws ExecutionException, InterruptedException {
        Set<String> there = existing(admin);
        there.retainAll(topics);
        if (there.isEmpty()) {
            return;
        }
        try {
            await(admin.deleteTopics(there).all());
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                throw e;
            }
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (existing(admin).stream().anyMatch(there::contains) && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private static Set<String> existing(Admin admin) throws ExecutionException, InterruptedException {
        return new TreeSet<>(await(admin.listTopics().names()));
    }

    private static <T> T await(KafkaFuture<T> future) throws ExecutionException, InterruptedException {
        try {
            return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException("no answer within " + TIMEOUT_SECONDS + " s", e);
        }
    }
}
