package io.millrace.backbone;

import static io.millrace.backbone.BrokerException.Reason.BROKER_AWAY;
import static io.millrace.backbone.BrokerException.Reason.BROKER_FAILED;
import static io.millrace.backbone.BrokerException.Reason.TOPIC_MISSING;
import static io.millrace.backbone.BrokerException.Reason.TOPIC_REFUSED;

import io.millrace.access.Rights;
import io.millrace.data.NearestName;
import io.millrace.kafka.KafkaClients;
import io.millrace.kafka.LocalTopics;
import io.millrace.kafka.TopicAdmin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/** The topics of a broker, embedded or not. Every call waits for the broker's answer, up to a time limit. */
public final class Topics implements AutoCloseable {
    private static final Duration LISTING_INTERVAL = Duration.ofMillis(10);

    private final KafkaClients clients;
    private final String bootstrapServers;
    private final Duration timeout;

    /** With a broker in this process, it is created only for what {@link LocalTopics} cannot answer. */
    private @Nullable Admin admin;

    /**
     * Connects when first used.
     *
     * @param bootstrapServers {@code host:port}, several separated by commas
     * @param timeout how long a call waits for an answer
     */
    public Topics(String bootstrapServers, Duration timeout) {
        this(KafkaClients.of(bootstrapServers, "millrace-topics"), timeout);
    }

    /** The same with a table's own client settings, such as its login. */
    public Topics(KafkaClients clients, Duration timeout) {
        this.bootstrapServers = clients.bootstrapServers();
        this.timeout = timeout;
        this.clients = clients;
        this.admin = clients.localLog().isPresent() ? null : connect();
    }

    /** Its first retries are quick, because a new topic usually has its leaders within a few milliseconds. */
    private Admin connect() {
        return clients.with(AdminClientConfig.RETRY_BACKOFF_MS_CONFIG, LISTING_INTERVAL.toMillis())
                .admin(timeout);
    }

    private synchronized Admin admin() {
        if (admin == null) {
            admin = connect();
        }
        return admin;
    }

    /** The topics of an embedded broker. */
    public static Topics of(EmbeddedBroker broker) {
        return new Topics(broker.bootstrapServers(), Duration.ofSeconds(10));
    }

    /**
     * Creates the topic if there is none of that name; an existing one is left as it is.
     *
     * @return whether it was created
     * @throws BrokerException with {@code TOPIC_REFUSED} for a name, partition count or setting the broker refuses
     */
    public boolean create(TopicSpec spec) {
        Optional<Integer> partitions = spec.partitions() == 0 ? Optional.empty() : Optional.of(spec.partitions());
        NewTopic topic = new NewTopic(spec.name(), partitions, Optional.empty()).configs(spec.config());
        try {
            TopicAdmin topics = topicAdmin();
            // The settings of other topics are the user's.
            return Rights.isInternal(spec.name()) ? topics.createIfMissing(topic) : topics.createExactly(topic);
        } catch (AuthorizationException | AuthenticationException e) {
            throw failed("create the topic '" + spec.name() + "'", e);
        } catch (InvalidPartitionsException | InvalidConfigurationException | PolicyViolationException e) {
            throw new BrokerException(
                    TOPIC_REFUSED, "The broker refuses the topic '" + spec.name() + "': " + e.getMessage(), e);
        } catch (KafkaException e) {
            throw failed("create the topic '" + spec.name() + "'", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Gives a topic a setting that it has no value of its own for. */
    public void setIfDefault(String name, String setting, String value) {
        try {
            topicAdmin().setIfDefault(name, setting, value);
        } catch (KafkaException e) {
            throw failed("set '" + setting + "' of the topic '" + name + "' to " + value, e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** By topic, the settings for which it has values of its own. Topics that are missing, or may not be described, are left out. */
    public Map<String, Map<String, String>> ownSettings(Collection<String> names) {
        Map<String, Map<String, String>> settings = new HashMap<>();
        List<ConfigResource> resources = names.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList();
        if (resources.isEmpty()) {
            return settings;
        }
        for (var topic : admin().describeConfigs(resources).values().entrySet()) {
            try {
                settings.put(
                        topic.getKey().name(),
                        topicAdmin().await(topic.getValue()).entries().stream()
                                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                                .collect(Collectors.toMap(ConfigEntry::name, entry -> String.valueOf(entry.value()))));
            } catch (UnknownTopicOrPartitionException | AuthorizationException e) {
                // It is left out.
            } catch (KafkaException e) {
                throw failed("describe the topic '" + topic.getKey().name() + "'", e);
            } catch (InterruptedException e) {
                throw interrupted(e);
            }
        }
        return settings;
    }

    /**
     * Changes how long a topic keeps its events, even if it is compacted.
     *
     * @param retention null to keep them forever
     */
    public void setRetention(String name, @Nullable Duration retention) {
        List<AlterConfigOp> changes = new ArrayList<>();
        String millis = retention == null ? "-1" : Long.toString(retention.toMillis());
        changes.add(new AlterConfigOp(new ConfigEntry(TopicConfig.RETENTION_MS_CONFIG, millis), OpType.SET));
        if (retention != null) {
            changes.add(new AlterConfigOp(
                    new ConfigEntry(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_DELETE),
                    OpType.APPEND));
        }
        call(
                e -> explain("change the retention of", name, e),
                topics -> topics.await(admin().incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), changes))
                        .all()));
    }

    private BrokerException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new BrokerException(BROKER_AWAY, "Interrupted while waiting for " + bootstrapServers + ".", cause);
    }

    /** The names of all topics but Kafka's internal ones, sorted. */
    public List<String> list() {
        Optional<LocalTopics> local = LocalTopics.of(clients);
        if (local.isPresent()) {
            return local.get().names().stream()
                    .filter(name -> !Topic.isInternal(name))
                    .toList();
        }
        return ids(name -> true).keySet().stream().sorted().toList();
    }

    /**
     * A topic's partitions, settings and offsets.
     *
     * @throws BrokerException with {@code TOPIC_MISSING}, naming the nearest topic there is
     */
    public TopicInfo describe(String name) {
        return call(e -> explain("describe", name, e), topics -> {
            List<TopicPartition> partitions = TopicAdmin.partitions(List.of(topics.describe(name)));
            Map<String, String> config = new HashMap<>();
            topics.settingsOf(name)
                    .entries()
                    .forEach(entry -> config.put(entry.name(), entry.value() == null ? "" : entry.value()));
            return new TopicInfo(
                    name,
                    partitions.size(),
                    config,
                    byNumber(topics.offsets(partitions, OffsetSpec.earliest())),
                    byNumber(topics.offsets(partitions, OffsetSpec.latest())));
        });
    }

    private static Map<Integer, Long> byNumber(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .collect(Collectors.toMap(each -> each.getKey().partition(), Map.Entry::getValue));
    }

    /**
     * Removes a topic and its events.
     *
     * @throws BrokerException with {@code TOPIC_MISSING}, naming the nearest topic there is
     */
    public void delete(String name) {
        delete(name, TopicCollection.ofTopicNames(List.of(name)));
    }

    /** The ids of some topics, by name. */
    public Map<String, Uuid> ids(Predicate<String> isWanted) {
        return call(
                        e -> failed("list the topics", e),
                        topics -> topics.await(admin().listTopics().listings()))
                .stream()
                .filter(topic -> isWanted.test(topic.name()))
                .collect(Collectors.toMap(TopicListing::name, TopicListing::topicId));
    }

    /** Removes a topic only if it still has this id. A broker that has no ids deletes it by name. */
    public void delete(String name, Uuid id) {
        if (Uuid.ZERO_UUID.equals(id)) {
            delete(name);
        } else {
            delete(name, TopicCollection.ofTopicIds(List.of(id)));
        }
    }

    /** Also waits until the broker's own view has caught up with the controller's answer, or whoever asks next would still find the topic. */
    private void delete(String name, TopicCollection topic) {
        call(e -> explain("delete", name, e), topics -> {
            topics.await(admin().deleteTopics(topic).all());
            long deadline = System.nanoTime() + timeout.toNanos();
            while (topics.names().contains(name)) {
                if (System.nanoTime() > deadline) {
                    throw away("see the topic '" + name + "' removed", new TimeoutException());
                }
                LockSupport.parkNanos(LISTING_INTERVAL.toNanos());
            }
            return true;
        });
    }

    private BrokerException explain(String action, String name, Throwable cause) {
        if (cause instanceof UnknownTopicOrPartitionException
                || cause instanceof InvalidTopicException
                || cause instanceof UnknownTopicIdException) {
            Collection<String> existing = list();
            String known = existing.isEmpty() ? " The broker has no topics yet." : "";
            return new BrokerException(
                    TOPIC_MISSING,
                    "The topic '" + name + "' does not exist on " + bootstrapServers + "."
                            + NearestName.sentence(name, existing) + known,
                    cause);
        }
        return failed(action + " the topic '" + name + "'", cause);
    }

    private BrokerException failed(String action, Throwable cause) {
        if (cause instanceof org.apache.kafka.common.errors.TimeoutException) {
            return away(action, cause);
        }
        return new BrokerException(
                BROKER_FAILED,
                "The broker at " + bootstrapServers + " could not " + action + ": " + cause.getMessage(),
                cause);
    }

    private BrokerException away(String action, Throwable cause) {
        return new BrokerException(
                BROKER_AWAY,
                "No broker answered at " + bootstrapServers + " within " + timeout.toMillis() + " ms, while trying to "
                        + action + ". Check the address, and that the broker runs.",
                cause);
    }

    /** The client keeps the time limit; the margin lets its own answer, which says more, come first. */
    private TopicAdmin topicAdmin() {
        return new TopicAdmin(admin(), timeout.plusSeconds(1));
    }

    @FunctionalInterface
    private interface Call<T> {
        T on(TopicAdmin topics) throws InterruptedException;
    }

    private <T> T call(Function<KafkaException, BrokerException> onFailure, Call<T> call) {
        try {
            return call.on(topicAdmin());
        } catch (KafkaException e) {
            throw onFailure.apply(e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    @Override
    public synchronized void close() {
        if (admin != null) {
            admin.close(Duration.ofSeconds(1));
        }
    }
}
