package io.millrace.kafka;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Answers an admin client's most frequent questions from the {@link LocalLog}. A start asks them for each table, and a broker answers a
 * request for the names of all topics with the metadata of all partitions.
 */
public final class LocalTopics {
    private final LocalLog log;
    private final String address;

    private LocalTopics(LocalLog log, String address) {
        this.address = address;
        this.log = log;
    }

    /** Empty if these clients have to ask over a connection; see {@link KafkaClients#localLog}. */
    public static Optional<LocalTopics> of(KafkaClients clients) {
        return clients.localLog().map(log -> new LocalTopics(log, clients.bootstrapServers()));
    }

    /** The names of all topics in order, including Kafka's internal ones. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        log.partitions().forEach(partition -> names.add(partition.topic()));
        return names;
    }

    public boolean exists(String topic) {
        return log.partitionCount(topic) > 0;
    }

    /** Those of the topics that exist, without their leaders and replicas. */
    public Map<String, TopicDescription> describe(Collection<String> topics) {
        Map<String, TopicDescription> found = new HashMap<>();
        for (String topic : topics) {
            Uuid id;
            int count;
            do { // the topic may be recreated between the two calls
                id = log.topicId(topic);
                count = log.partitionCount(topic);
            } while (!id.equals(log.topicId(topic)));
            if (count > 0 && !id.equals(Uuid.ZERO_UUID)) {
                List<TopicPartitionInfo> partitions = IntStream.range(0, count)
                        .mapToObj(number -> new TopicPartitionInfo(number, Node.noNode(), List.of(), List.of()))
                        .toList();
                found.put(topic, new TopicDescription(topic, Topic.isInternal(topic), partitions, Set.of(), id));
            }
        }
        return found;
    }

    /**
     * The start or end of each partition, where the end includes open transactions. Empty if the broker does not serve one of them now; an
     * admin client then waits for it, or says why.
     */
    public Optional<Map<TopicPartition, Long>> offsets(
            Collection<TopicPartition> partitions, ToLongFunction<LocalLog.Partition> offset) {
        return Optional.of(LocalLog.offsets(
                        address, IsolationLevel.READ_UNCOMMITTED, partitions, offset, missing -> false))
                .filter(found -> found.keySet().containsAll(partitions));
    }
}
