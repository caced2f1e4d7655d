package io.millrace.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocking, idempotent calls that create and delete topics. They throw the broker's own {@link KafkaException}, or Kafka's
 * retriable {@link TimeoutException} if it does not answer in time.
 */
public final class TopicAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(TopicAdmin.class);
    private static final long POLL_MILLIS = 20;

    /** The topics whose settings this process has warned of. */
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private final Admin admin;
    private final Duration timeout;

    /**
     * @param admin remains the caller's to close
     * @param timeout for each request
     */
    public TopicAdmin(Admin admin, Duration timeout) {
        this.admin = admin;
        this.timeout = timeout;
    }

    /** The names of all topics in order, including Kafka's internal ones. */
    public Set<String> names() throws InterruptedException {
        return new TreeSet<>(await(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names()));
    }

    /** @throws UnknownTopicOrPartitionException if there is no such topic */
    public TopicDescription describe(String topic) throws InterruptedException {
        return await(Objects.requireNonNull(
                admin.describeTopics(List.of(topic)).topicNameValues().get(topic)));
    }

    /** Those of the topics that exist, by name. */
    public Map<String, TopicDescription> describeExisting(Collection<String> topics) throws InterruptedException {
        Map<String, TopicDescription> found = new HashMap<>();
        for (var topic : admin.describeTopics(topics).topicNameValues().entrySet()) {
            try {
                found.put(topic.getKey(), await(topic.getValue()));
            } catch (UnknownTopicOrPartitionException e) {
                // It is left out.
            }
        }
        return found;
    }

    /** The partitions of topics, in order of topic and number. */
    public static List<TopicPartition> partitions(Collection<TopicDescription> topics) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (TopicDescription topic : topics) {
            topic.partitions()
                    .forEach(partition -> partitions.add(new TopicPartition(topic.name(), partition.partition())));
        }
        partitions.sort(Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition));
        return partitions;
    }

    /** With the events of open transactions. */
    public Map<TopicPartition, Long> offsets(Collection<TopicPartition> partitions, OffsetSpec which)
            throws InterruptedException {
        return offsets(partitions, which, IsolationLevel.READ_UNCOMMITTED);
    }

    public Map<TopicPartition, Long> offsets(
            Collection<TopicPartition> partitions, OffsetSpec which, IsolationLevel isolation)
            throws InterruptedException {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        partitions.forEach(partition -> asked.put(partition, which));
        Map<TopicPartition, Long> offsets = new HashMap<>();
        await(admin.listOffsets(asked, new ListOffsetsOptions(isolation)).all())
                .forEach((partition, found) -> offsets.put(partition, found.offset()));
        return offsets;
    }

    /**
     * Creates a topic of Millrace unless one of that name exists, whatever its settings. It leaves out the {@linkplain TopicSettings settings
     * that only tune it} if the cluster refuses them.
     *
     * @return whether this call created it
     */
    public boolean createIfMissing(NewTopic topic) throws InterruptedException {
        Map<String, String> wanted = TopicSettings.complete(Objects.requireNonNullElse(topic.configs(), Map.of()));
        try {
            return createExactly(with(topic, wanted));
        } catch (PolicyViolationException | InvalidConfigurationException | InvalidRequestException e) {
            if (!isRefusalOfSettings(e)) {
                throw e;
            }
            Map<String, String> accepted = TopicSettings.accepted(wanted, tried -> accepts(with(topic, tried)));
            boolean isCreated = createExactly(with(topic, accepted));
            LOG.info(
                    "Topic {} has only the settings {}, because the cluster refuses others: {}",
                    topic.name(),
                    accepted,
                    e.getMessage());
            return isCreated;
        }
    }

    /**
     * The same with exactly the given settings. An existing topic needs no right to create it.
     *
     * @return whether this call created it
     */
    public boolean createExactly(NewTopic topic) throws InterruptedException {
        boolean isCreated = true;
        try {
            await(admin.createTopics(List.of(topic)).all());
        } catch (TopicExistsException e) {
            isCreated = false;
        } catch (AuthorizationException e) {
            // The broker checks the right before it looks for the topic.
            if (!names().contains(topic.name())) {
                throw new TopicAuthorizationException(
                        "topic '" + topic.name() + "' does not exist or is hidden from the user, who may not create it"
                                + (topic.configs() == null || topic.configs().isEmpty()
                                        ? ""
                                        : " with " + topic.configs()),
                        Set.of(topic.name()));
            }
            warnOfOtherSettings(topic);
            return false;
        }
        awaitMetadata(names -> names.contains(topic.name()));
        if (isCreated) {
            awaitLeaders(topic.name());
        }
        return isCreated;
    }

    /**
     * A broker lists a new topic before it accepts writes to it. If it refuses a producer's first batch and accepts the second, it refuses
     * every retry of the first as out of order (KAFKA-15591). Only a partition's leader answers a request for offsets.
     */
    private void awaitLeaders(String topic) throws InterruptedException {
        try {
            offsets(partitions(List.of(describe(topic))), OffsetSpec.latest());
        } catch (KafkaException e) {
            LOG.debug("Topic {} has been created. Its clients report a lack of rights, or an outage.", topic, e);
        }
    }

    private static NewTopic with(NewTopic topic, Map<String, String> settings) {
        return new NewTopic(
                        topic.name(),
                        Optional.of(topic.numPartitions()).filter(count -> count != -1),
                        Optional.of(topic.replicationFactor()).filter(count -> count != -1))
                .configs(settings);
    }

    /** Kafka's exceptions for logins and rights are kinds of {@link InvalidConfigurationException} too. */
    private static boolean isRefusalOfSettings(KafkaException failure) {
        return failure instanceof PolicyViolationException
                || failure instanceof InvalidRequestException
                || failure.getClass() == InvalidConfigurationException.class;
    }

    private boolean accepts(NewTopic topic) throws InterruptedException {
        try {
            await(admin.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true))
                    .all());
            return true;
        } catch (TopicExistsException e) {
            return true;
        } catch (KafkaException e) {
            if (isRefusalOfSettings(e)) {
                return false;
            }
            throw e;
        }
    }

    /** An administrator has created the topic, perhaps with the cluster's defaults. */
    private void warnOfOtherSettings(NewTopic topic) throws InterruptedException {
        try {
            Map<String, String> lacking = TopicSettings.lacking(
                    Objects.requireNonNullElse(topic.configs(), Map.of()), settingsOf(topic.name()));
            if (!lacking.isEmpty() && WARNED.add(topic.name())) {
                LOG.warn(
                        "Topic {} may lose rows, or keep other ones than it should. Have its settings changed to {}.",
                        topic.name(),
                        lacking);
            }
        } catch (AuthorizationException e) {
            LOG.debug("The settings of topic {} may not be read.", topic.name());
        }
    }

    public Config settingsOf(String topic) throws InterruptedException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return await(Objects.requireNonNull(
                admin.describeConfigs(List.of(resource)).values().get(resource)));
    }

    /** Gives an existing topic a setting that it has no value of its own for. */
    public void setIfDefault(String topic, String setting, String value) throws InterruptedException {
        ConfigEntry entry = settingsOf(topic).get(setting);
        if (entry != null
                && entry.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                && !value.equals(entry.value())) {
            AlterConfigOp change = new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET);
            await(admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                    .all());
        }
    }

    /** Deletes those of the topics that exist. */
    public void deleteIfPresent(Set<String> topics) throws InterruptedException {
        Set<String> present = names();
        present.retainAll(topics);
        if (present.isEmpty()) {
            return;
        }
        try {
            await(admin.deleteTopics(present).all());
        } catch (UnknownTopicOrPartitionException | UnknownTopicIdException e) {
            // Another client was faster.
        }
        awaitMetadata(names -> Collections.disjoint(names, present));
    }

    /** The controller answers before the brokers know of a change; this waits for them, but does not fail if they lag. */
    private void awaitMetadata(Predicate<Set<String>> isUpToDate) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!isUpToDate.test(names()) && System.nanoTime() - deadlineNanos < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Waits for the result of any other call of the admin client, with the same timeout and exceptions. */
    public <T> T await(Future<T> result) throws InterruptedException {
        try {
            return result.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e);
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException("no answer within " + timeout.toMillis() + " ms", e);
        }
    }

    /**
     * How long a topic keeps tombstones; null if it is not compacted.
     *
     * @param unknown the answer if the broker does not report the setting
     */
    public static @Nullable Duration tombstoneRetention(Config config, Duration unknown) {
        ConfigEntry policy = config.get(TopicConfig.CLEANUP_POLICY_CONFIG);
        ConfigEntry retention = config.get(TopicConfig.DELETE_RETENTION_MS_CONFIG);
        if (policy != null && !policy.value().contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            return null;
        }
        return retention == null ? unknown : Duration.ofMillis(Long.parseLong(retention.value()));
    }
}
