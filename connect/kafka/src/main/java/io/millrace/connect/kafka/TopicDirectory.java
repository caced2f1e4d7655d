package io.millrace.connect.kafka;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.LocalTopics;
import io.millrace.kafka.TopicAdmin;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The topics of a broker: which there are, with how many partitions, and making one. */
final class TopicDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TopicDirectory.class);

    /** How the broker that runs in a process of Millrace calls its listener; other brokers have other names. */
    private static final String LISTENER_OF_OURS = "LOCAL";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DEFAULT_TOMBSTONE_RETENTION = Duration.ofDays(1);

    private final ClientProperties properties;
    private final String bootstrapServers;
    private final BrokerRetries retries;

    /** With the embedded broker, it is taken only for what {@link LocalTopics} cannot answer. */
    private @Nullable SharedAdmin shared;

    private boolean isClosed;

    TopicDirectory(ClientProperties properties, BrokerRetries retries) throws InterruptedException {
        this.properties = properties;
        this.bootstrapServers = properties.bootstrapServers();
        this.retries = retries;
        try {
            this.shared = properties.clients().localLog().isPresent() ? null : SharedAdmin.take(properties);
        } catch (KafkaException e) {
            throw retries.translate(e);
        }
    }

    private synchronized Admin admin() {
        if (shared == null) {
            if (isClosed) {
                throw new TimeoutException("the client is closed");
            }
            shared = SharedAdmin.take(properties);
        }
        return shared.admin();
    }

    private TopicAdmin topicAdmin() {
        return new TopicAdmin(admin(), TIMEOUT);
    }

    private Optional<LocalTopics> local() {
        return LocalTopics.of(properties.clients());
    }

    private boolean existsLocally(String topic) {
        return local().filter(topics -> topics.exists(topic)).isPresent();
    }

    /**
     * The topics of a selection, by name.
     *
     * @throws MillraceException with {@code NOT_FOUND} if a topic does not exist, naming the nearest that does
     */
    SortedMap<String, TopicDescription> topics(TopicSelection selection) throws InterruptedException {
        LocalTopics local = local().orElse(null);
        if (local != null) {
            List<String> wanted = selection.pattern() == null ? selection.topics() : selection.matching(local.names());
            Map<String, TopicDescription> found = local.describe(wanted);
            if (found.keySet().containsAll(wanted)) {
                return new TreeMap<>(found);
            }
        }
        return retries.retry(() -> {
            Set<String> existing = topicAdmin().names();
            List<String> wanted = selection.pattern() == null ? selection.topics() : selection.matching(existing);
            for (String topic : wanted) {
                requireExisting(topic, existing);
            }
            return new TreeMap<>(
                    topicAdmin().await(admin().describeTopics(wanted).allTopicNames()));
        });
    }

    /** Those of the topics that exist. */
    Map<String, TopicDescription> describe(Set<String> topics) throws InterruptedException {
        LocalTopics local = local().orElse(null);
        return local != null ? local.describe(topics) : retries.retry(() -> describeOnce(topics));
    }

    /** The same without a retry. */
    Map<String, TopicDescription> describeOnce(Set<String> topics) throws InterruptedException {
        LocalTopics local = local().orElse(null);
        return local != null ? local.describe(topics) : topicAdmin().describeExisting(topics);
    }

    /** Where partitions end, with events of transactions that are open. */
    Map<TopicPartition, Long> ends(Collection<TopicPartition> partitions) throws InterruptedException {
        return offsets(partitions, OffsetSpec.latest(), LocalLog.Partition::endOffset);
    }

    Map<TopicPartition, Long> beginnings(Collection<TopicPartition> partitions) throws InterruptedException {
        return offsets(partitions, OffsetSpec.earliest(), LocalLog.Partition::startOffset);
    }

    private Map<TopicPartition, Long> offsets(
            Collection<TopicPartition> partitions, OffsetSpec which, ToLongFunction<LocalLog.Partition> locally)
            throws InterruptedException {
        Optional<Map<TopicPartition, Long>> known = local().flatMap(topics -> topics.offsets(partitions, locally));
        if (known.isPresent()) {
            return known.get();
        }
        return retries.retry(() -> topicAdmin().offsets(partitions, which));
    }

    /** Without a retry. The embedded broker leaves out the partitions that it does not serve. */
    Map<TopicPartition, Long> endsOnce(Collection<TopicPartition> partitions, IsolationLevel isolation)
            throws InterruptedException {
        if (partitions.isEmpty() || local().isPresent()) {
            return LocalLog.offsets(
                    bootstrapServers, isolation, partitions, LocalLog.Partition::endOffset, missing -> false);
        }
        return topicAdmin().offsets(partitions, OffsetSpec.latest(), isolation);
    }

    /** For people: the open transaction that begins at an offset, as exactly as the broker tells this client. */
    String nameOfTransaction(TopicPartition partition, long offset) throws InterruptedException {
        String name = "a transaction";
        try {
            for (ProducerState producer : topicAdmin()
                    .await(admin().describeProducers(List.of(partition)).partitionResult(partition))
                    .activeProducers()) {
                if (producer.currentTransactionStartOffset().orElse(-1) == offset) {
                    name = "the transaction of producer " + producer.producerId();
                    ListTransactionsOptions filter =
                            new ListTransactionsOptions().filterProducerIds(List.of(producer.producerId()));
                    return topicAdmin().await(admin().listTransactions(filter).all()).stream()
                            .map(found -> "the transaction '" + found.transactionalId() + "'")
                            .findFirst()
                            .orElse(name);
                }
            }
        } catch (KafkaException e) {
            LOG.debug("The transaction at offset {} of {} cannot be described.", offset, partition, e);
        }
        return name;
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
                .filter(name -> !Topic.isInternal(name) && !InternalTopics.isHidden(name))
                .toList();
        return NearestName.of(topic, ofUsers)
                .map(nearest -> "Did you mean '" + nearest + "'?")
                .orElseGet(() -> ofUsers.isEmpty()
                        ? "The broker has no topics yet."
                        : "Topics are " + String.join(", ", ofUsers) + ".");
    }

    /** Makes the topic unless it exists, and waits until the broker tells of it: that takes it a moment. */
    void create(NewTopic topic) throws InterruptedException {
        if (!existsLocally(topic.name())) {
            retries.retry(() -> topicAdmin().createIfMissing(topic));
        }
    }

    /** Gives an existing topic a setting that it has no value of its own for. */
    void setIfDefault(String topic, String setting, String value) throws InterruptedException {
        topicAdmin().setIfDefault(topic, setting, value);
    }

    /** How long a topic keeps tombstones: {@code Long.MAX_VALUE} without compaction, and Kafka's default if it cannot be asked. */
    long tombstoneRetentionMillis(String topic) throws InterruptedException {
        Config config = compactionSettings(topic).orElse(null);
        Duration retention = config == null
                ? DEFAULT_TOMBSTONE_RETENTION
                : TopicAdmin.tombstoneRetention(config, DEFAULT_TOMBSTONE_RETENTION);
        return retention == null ? Long.MAX_VALUE : retention.toMillis();
    }

    /** The {@code cleanup.policy} of a topic. One that may not be asked could be both. */
    String cleanupPolicy(String topic) throws InterruptedException {
        Config config = compactionSettings(topic).orElse(null);
        if (config == null) {
            return "compact,delete";
        }
        ConfigEntry policy = config.get("cleanup.policy");
        return policy == null || policy.value() == null ? "delete" : policy.value();
    }

    /** Empty if the topic does not exist or may not be asked. */
    private Optional<Config> compactionSettings(String topic) throws InterruptedException {
        Optional<Config> local = properties.clients().localLog().flatMap(log -> log.compactionSettings(topic));
        if (local.isPresent()) {
            return local;
        }

        return retries.retry(() -> {
            try {
                return Optional.of(topicAdmin().settingsOf(topic));
            } catch (AuthorizationException | UnknownTopicOrPartitionException e) {
                return Optional.empty();
            }
        });
    }

    /** Deletes those of the topics that exist, and waits until they are gone. */
    void delete(Set<String> topics) throws InterruptedException {
        retries.retry(() -> {
            topicAdmin().deleteIfPresent(topics);
            return true;
        });
    }

    /** The names of all topics. */
    Set<String> names() throws InterruptedException {
        LocalTopics local = local().orElse(null);
        return local != null ? local.names() : retries.retry(() -> topicAdmin().names());
    }

    /**
     * Sees to it that a topic can be written to: makes it if the broker would make it at the first event anyway.
     *
     * @param topic how it is to be made
     * @throws MillraceException with {@code NOT_FOUND} if it does not exist and the broker does not make topics by itself
     */
    void ensureWritable(NewTopic topic) throws InterruptedException {
        boolean missing = !existsLocally(topic.name())
                && retries.retry(() -> {
                    Set<String> existing = topicAdmin().names();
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
        Set<String> existing = names();
        if (existing.contains(topic.name())) {
            return;
        }
        boolean isOurs = retries.retry(() -> makesTopicsItself()
                && brokerSetting("inter.broker.listener.name").equals(LISTENER_OF_OURS));
        if (isOurs) {
            create(topic);
            LOG.info("Created topic '{}', which was missing. {}", topic.name(), nearest(topic.name(), existing));
        }
    }

    private boolean makesTopicsItself() throws InterruptedException {
        return brokerSetting("auto.create.topics.enable").equals("true");
    }

    private String brokerSetting(String name) throws InterruptedException {
        Collection<Node> nodes = topicAdmin().await(admin().describeCluster().nodes());
        ConfigResource broker = new ConfigResource(
                ConfigResource.Type.BROKER, nodes.iterator().next().idString());
        Map<ConfigResource, Config> configs =
                topicAdmin().await(admin().describeConfigs(List.of(broker)).all());
        ConfigEntry entry = configs.get(broker).get(name);
        return entry == null || entry.value() == null ? "" : entry.value();
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (shared != null) {
            shared.release();
        }
    }
}
