package io.millrace.connect.kafka;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The topics of a broker: which there are, with how many partitions, and making one. */
final class TopicDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDirectory.class);

    /** How the broker that runs in a process of Millrace calls its listener; other brokers have other names. */
    private static final String LISTENER_OF_OURS = "LOCAL";

    private static final long TIMEOUT_MILLIS = 5_000;
    private static final long VISIBLE_POLL_MILLIS = 20;

    private final SharedAdmin shared;
    private final Admin admin;
    private final String bootstrapServers;
    private final BrokerPatience patience;

    TopicDirectory(ClientProperties properties, BrokerPatience patience) throws InterruptedException {
        this.bootstrapServers = properties.bootstrapServers();
        this.patience = patience;
        try {
            this.shared = SharedAdmin.take(properties);
            this.admin = shared.admin();
        } catch (KafkaException e) {
            throw patience.translate(e);
        }
    }

    /**
     * The topics of a selection, by name.
     *
     * @throws MillraceException with {@code NOT_FOUND} if a topic does not exist, naming the nearest that does
     */
    SortedMap<String, TopicDescription> topics(TopicSelection selection) throws InterruptedException {
        return patience.retry(() -> {
            Set<String> existing = existing();
            List<String> wanted = selection.pattern() == null ? selection.topics() : selection.matching(existing);
            for (String topic : wanted) {
                requireExisting(topic, existing);
            }
            return new TreeMap<>(await(admin.describeTopics(wanted).allTopicNames()));
        });
    }

    /** Those of the topics that exist. */
    Map<String, TopicDescription> describe(Set<String> topics) throws InterruptedException {
        return patience.retry(() -> {
            Map<String, TopicDescription> found = new HashMap<>();
            for (Map.Entry<String, KafkaFuture<TopicDescription>> topic :
                    admin.describeTopics(topics).topicNameValues().entrySet()) {
                try {
                    found.put(topic.getKey(), await(topic.getValue()));
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                        throw e;
                    }
                }
            }
            return found;
        });
    }

    /** The partitions of topics, in order of topic and number. */
    static List<TopicPartition> partitions(Collection<TopicDescription> topics) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (TopicDescription topic : topics) {
            topic.partitions()
                    .forEach(partition -> partitions.add(new TopicPartition(topic.name(), partition.partition())));
        }
        partitions.sort(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));
        return partitions;
    }

    /** Where partitions end, with events of transactions that are open. */
    Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions) throws InterruptedException {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        partitions.forEach(partition -> wanted.put(partition, OffsetSpec.latest()));
        return patience.retry(() -> {
            Map<TopicPartition, Long> ends = new HashMap<>();
            await(admin.listOffsets(wanted).all()).forEach((partition, end) -> ends.put(partition, end.offset()));
            return ends;
        });
    }

    private void requireExisting(String topic, Set<String> existing) {
        if (existing.contains(topic)) {
            return;
        }
        String hint = nearest(topic, existing);
        throw new MillraceException(
                        ErrorCode.NOT_FOUND,
                        "topic '" + topic + "' does not exist on Kafka at " + bootstrapServers,
                        hint,
                        null)
                .with("topic", topic);
    }

    private static String nearest(String topic, Set<String> existing) {
        List<String> ofUsers = existing.stream()
                .filter(name -> !Topic.isInternal(name) && !VersionTopics.isHidden(name))
                .toList();
        return NearestName.of(topic, ofUsers)
                .map(nearest -> "Did you mean '" + nearest + "'?")
                .orElseGet(() -> ofUsers.isEmpty()
                        ? "The broker has no topics yet."
                        : "Topics are " + String.join(", ", ofUsers) + ".");
    }

    /** Makes the topic unless it exists, and waits until the broker tells of it: that takes it a moment. */
    void create(NewTopic topic) throws InterruptedException {
        patience.retry(() -> {
            try {
                await(admin.createTopics(List.of(topic)).values().get(topic.name()));
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof TopicExistsException)) {
                    throw e;
                }
            }
            return true;
        });
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (!patience.retry(this::existing).contains(topic.name()) && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(VISIBLE_POLL_MILLIS);
        }
    }

    private Set<String> existing() throws ExecutionException, InterruptedException {
        return new TreeSet<>(await(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names()));
    }

    /**
     * Sees to it that a topic can be written to: makes it if the broker would make it at the first event anyway.
     *
     * @param topic how it is to be made
     * @throws MillraceException with {@code NOT_FOUND} if it does not exist and the broker does not make topics by itself
     */
    void ensureWritable(NewTopic topic) throws InterruptedException {
        boolean missing = patience.retry(() -> {
            Set<String> existing = existing();
            if (existing.contains(topic.name())) {
                return false;
            }
            if (!makesTopicsItself()) {
                requireExisting(topic.name(), existing);
            }
            return true;
        });
        if (missing) {
            create(topic);
        }
    }

    /**
     * Makes a topic that is to be read and is missing, if the broker is one of ours: it was started for the tables. On
     * another broker a name that is mistyped must not leave a topic behind.
     */
    void ensureReadable(NewTopic topic) throws InterruptedException {
        Set<String> existing = patience.retry(this::existing);
        if (existing.contains(topic.name())) {
            return;
        }
        boolean isOurs = patience.retry(() -> makesTopicsItself()
                && brokerSetting("inter.broker.listener.name").equals(LISTENER_OF_OURS));
        if (isOurs) {
            create(topic);
            LOG.info("Made topic '{}', which was missing. {}", topic.name(), nearest(topic.name(), existing));
        }
    }

    private boolean makesTopicsItself() throws ExecutionException, InterruptedException {
        return brokerSetting("auto.create.topics.enable").equals("true");
    }

    private String brokerSetting(String name) throws ExecutionException, InterruptedException {
        Collection<Node> nodes = await(admin.describeCluster().nodes());
        ConfigResource broker = new ConfigResource(
                ConfigResource.Type.BROKER, nodes.iterator().next().idString());
        Map<ConfigResource, Config> configs =
                await(admin.describeConfigs(List.of(broker)).all());
        ConfigEntry entry = configs.get(broker).get(name);
        return entry == null || entry.value() == null ? "" : entry.value();
    }

    private static <T> T await(KafkaFuture<T> future) throws ExecutionException, InterruptedException {
        try {
            return future.get(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException("no answer within " + TIMEOUT_MILLIS + " ms", e);
        }
    }

    @Override
    public void close() {
        shared.release();
    }
}
