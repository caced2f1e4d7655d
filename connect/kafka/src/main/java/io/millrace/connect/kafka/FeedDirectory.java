package io.millrace.connect.kafka;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.CompactedTopic;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ProducerProfile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the feed of a table by what the table reads. The compacted topic {@value InternalTopics#FEED_SOURCES} has an {@link Entry} for
 * each feed, in JSON, under the name of the feed's topic.
 *
 * <p>A feed is named after the first table that read it, with a suffix if another feed has that name. Everything else that needs a
 * name derives it from the feed's: the topic, a replication slot, a client id. A topic without an entry was written by a release that
 * identified feeds by name; the first table of that name adopts it.
 */
final class FeedDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(FeedDirectory.class);
    private static final ObjectMapper JSON = Json.mapper();
    private static final int SUFFIX_LENGTH = 8;

    /** By broker: pipelines start side by side, and each must see the entries of the others. */
    private static final Map<String, Lock> LOCKS = new ConcurrentHashMap<>();

    private final TableOptions options;
    private final FeedIdentity identity;
    private final String source;
    private final @Nullable FeedInputs inputs;

    /**
     * A feed.
     *
     * @param source a digest of its identity
     * @param session the value that it uses for {@link FeedIdentity#sessionOption}; null if the option is not given
     * @param stream the stream that writes its topic; null if its connector has none, or an earlier release wrote it
     * @param group see {@link StreamAssignment}; null if the stream is this feed's alone
     * @param project the project or program that last ran it
     * @param assignment changes whenever the feed moves to another stream
     * @param former the {@link #writer} before that move
     * @param added the only {@link FeedInputs} that it reads, if an earlier feed has the others; otherwise null
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    record Entry(
            String topic,
            String name,
            String source,
            String server,
            @Nullable String session,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String stream,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String group,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String project,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String assignment,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String former,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            List<String> added) {
        /** Without a stream. */
        Entry(String topic, String name, String source, String server, @Nullable String session) {
            this(topic, name, source, server, session, null, null, null, null, null, null);
        }

        Entry adding(List<String> inputs) {
            return new Entry(
                    topic,
                    name,
                    source,
                    server,
                    session,
                    stream,
                    group,
                    project,
                    assignment,
                    former,
                    inputs.isEmpty() ? null : inputs);
        }

        /** The name under which its position is stored. */
        String writer() {
            return stream == null ? topic : stream;
        }

        Entry in(
                String newStream,
                @Nullable String newSession,
                @Nullable String newGroup,
                @Nullable String newProject,
                @Nullable String newAssignment,
                @Nullable String newFormer) {
            return new Entry(
                    topic,
                    name,
                    source,
                    server,
                    newSession,
                    newStream,
                    newGroup,
                    newProject,
                    newAssignment,
                    newFormer,
                    added);
        }
    }

    FeedDirectory(String connector, TableOptions options, FeedIdentity identity, @Nullable FeedInputs inputs) {
        this.inputs = inputs;
        this.options = options;
        this.identity = identity;
        this.source = digest(connector, identity);
    }

    static String digest(String connector, FeedIdentity identity) {
        return digest(List.of(connector, identity.server(), new TreeMap<>(identity.selection())));
    }

    static String digest(List<?> values) {
        return UUID.nameUUIDFromBytes(Json.bytes(values)).toString();
    }

    /** The table with only the inputs that its feed reads. */
    TableDefinition ownPart(Entry feed) {
        return inputs == null || feed.added() == null ? options.table() : inputs.only(feed.added());
    }

    /** The table with the other inputs; null if there are none. */
    @Nullable
    TableDefinition rest(Entry feed) {
        return inputs == null || feed.added() == null ? null : inputs.without(feed.added());
    }

    /** The table as its feed sees it: with the feed's name, topic and session. */
    TableDefinition tableOfFeed(Entry feed) {
        TableDefinition table = ownPart(feed);
        Map<String, String> given = new HashMap<>(table.options());
        given.put(FedOptions.TOPIC.key(), feed.topic());
        if (feed.session() != null && identity.sessionOption() != null) {
            given.put(identity.sessionOption(), feed.session());
        }
        return new TableDefinition(
                table.identifier(),
                feed.name(),
                table.physicalType(),
                table.primaryKey(),
                table.partitionKeys(),
                given);
    }

    /**
     * Finds the table's feed, or assigns one.
     *
     * @param newTopics how to create a topic of some name; null to change nothing on the broker
     * @param streams null if the feed needs no stream
     */
    Entry find(
            ClientProperties properties,
            @Nullable Function<String, NewTopic> newTopics,
            @Nullable StreamAssignment streams)
            throws InterruptedException {
        BrokerRetries retries =
                BrokerRetries.atStart(properties, options.table().name());
        Lock lock = LOCKS.computeIfAbsent(properties.bootstrapServers(), broker -> new ReentrantLock());
        Entry chosen;
        lock.lockInterruptibly();
        try (TopicDirectory topics = new TopicDirectory(properties, retries)) {
            Set<String> existing = topics.names();
            List<Entry> entries = existing.contains(InternalTopics.FEED_SOURCES)
                    ? retries.retry(() -> readEntries(properties))
                    : List.of();
            chosen = choose(entries, existing);
            if (streams == null || !streams.needsAnswer(chosen)) {
                boolean isNew = !existing.contains(chosen.topic());
                Entry feed = streams == null ? chosen : streams.assign(chosen, entries, !isNew);
                if (newTopics != null && (isNew || !entries.contains(feed))) {
                    topics.create(CompactedTopic.newTopic(InternalTopics.FEED_SOURCES, Map.of()));
                    boolean dropsPosition = isNew && existing.contains(FeedLog.POSITIONS);
                    retries.retry(() -> store(properties, feed, dropsPosition));
                    topics.create(newTopics.apply(feed.topic()));
                    logRenamedSession(feed);
                }
                return feed;
            }
        } finally {
            lock.unlock();
        }
        streams.ask(tableOfFeed(chosen)); // without the lock, since the source may be slow to answer
        return find(properties, newTopics, streams);
    }

    /**
     * The feed that the table reads, given the broker's state.
     *
     * @param entries oldest first
     */
    Entry choose(List<Entry> entries, Set<String> existing) {
        String preferred = FedOptions.topic(options);
        boolean isTopicGiven = options.find(FedOptions.TOPIC).isPresent();
        Optional<Entry> owner = entries.stream()
                .filter(entry -> entry.topic().equals(preferred))
                .findFirst();
        if (owner.isPresent() && owner.get().source().equals(source)) {
            return owner.get();
        }
        boolean isAdopted = owner.isEmpty() && existing.contains(preferred);
        if (!isTopicGiven && !isAdopted) {
            Optional<Entry> same = entries.stream()
                    .filter(entry -> entry.source().equals(source))
                    .findFirst();
            if (same.isPresent()) {
                return same.get();
            }
        }
        boolean isTaken = owner.isPresent() && existing.contains(preferred);
        if (isTaken && isTopicGiven) {
            throw options.wrong(
                    "'" + FedOptions.TOPIC.key() + "' is '" + preferred + "', but that topic has the events of another"
                            + " source, which table " + owner.get().name() + " first read",
                    "Give another '" + FedOptions.TOPIC.key() + "', or delete the topic if nothing reads it any more.");
        }
        String topic = isTaken ? preferred + "." + suffix(preferred) : preferred;
        List<Entry> others = entries.stream()
                .filter(entry -> !entry.topic().equals(topic) && existing.contains(entry.topic()))
                .toList();
        Entry feed = new Entry(topic, name(topic, others, isTaken), source, identity.server(), session(topic, others));
        if (inputs == null || !isTaken) {
            return feed;
        }
        return feed.adding(inputs.addedTo(others.stream()
                .filter(other -> (other.topic() + ".").startsWith(preferred + "."))
                .map(Entry::source)
                .collect(Collectors.toSet())));
    }

    private String name(String topic, List<Entry> others, boolean isTaken) {
        String name = options.table().name();
        boolean isUsed = others.stream()
                .anyMatch(other ->
                        other.server().equals(identity.server()) && other.name().equalsIgnoreCase(name));
        return isTaken || isUsed ? name + "_" + suffix(isTaken ? FedOptions.topic(options) : topic) : name;
    }

    private @Nullable String session(String topic, List<Entry> others) {
        String given = givenSession();
        boolean isUsed = given != null
                && others.stream()
                        .anyMatch(other -> other.server().equals(identity.server()) && given.equals(other.session()));
        return isUsed ? given + "_" + suffix(topic) : given;
    }

    private @Nullable String givenSession() {
        String option = identity.sessionOption();
        return option == null ? null : options.table().options().get(option);
    }

    private String suffix(String topic) {
        return UUID.nameUUIDFromBytes((source + topic).getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, SUFFIX_LENGTH);
    }

    private void logRenamedSession(Entry feed) {
        if (!Objects.equals(givenSession(), feed.session())) {
            LOG.warn(
                    "Table {} uses '{}' = '{}', because '{}' belongs to a feed that reads something else.",
                    options.table().name(),
                    identity.sessionOption(),
                    feed.session(),
                    givenSession());
        }
    }

    static List<Entry> readEntries(ClientProperties properties) {
        return List.copyOf(CompactedTopic.readAll(properties.clients(), InternalTopics.FEED_SOURCES, record -> {
                    try {
                        return JSON.readValue(record.value(), Entry.class);
                    } catch (IOException e) {
                        throw new MillraceException(
                                        ErrorCode.DATA,
                                        "a record of topic '" + InternalTopics.FEED_SOURCES
                                                + "' does not describe a feed",
                                        "Only Millrace may write to this topic. Remove the record with a tombstone for its key.",
                                        e)
                                .with("offset", record.offset());
                    }
                })
                .values());
    }

    /** @param dropsPosition whether to forget where a deleted topic of the same name had got to, so that the feed starts over */
    private static boolean store(ClientProperties properties, Entry feed, boolean dropsPosition)
            throws InterruptedException {
        byte[] key = feed.topic().getBytes(StandardCharsets.UTF_8);
        try (Producer<byte[], byte[]> producer = properties.clients().producer(ProducerProfile.INTERACTIVE)) {
            if (dropsPosition) {
                producer.send(new ProducerRecord<>(FeedLog.POSITIONS, 0, key, null))
                        .get();
            }
            producer.send(new ProducerRecord<>(InternalTopics.FEED_SOURCES, 0, key, Json.bytes(feed)))
                    .get();
            return true;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e);
        }
    }
}
