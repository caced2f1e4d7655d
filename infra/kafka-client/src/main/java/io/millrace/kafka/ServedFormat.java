package io.millrace.kafka;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.data.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * How a served table is stored in Kafka: the contract between the connector that writes it and the server that reads it.
 *
 * <p>A record's value is the row as a JSON object ({@link #JSON_OPTIONS}). If the table has a primary key, the topic is compacted,
 * the record's key is a JSON object of the key columns, and a tombstone deletes the row. Rows that are written in transactions
 * carry an {@link EpochHeader}; those that switch the table to another version of its pipeline also carry a
 * {@linkplain #versionHeader version header}.
 */
public final class ServedFormat {
    /** The options of Flink's {@code json} format for keys and values: ISO 8601 timestamps, and decimals without an exponent. */
    public static final Map<String, String> JSON_OPTIONS =
            Map.of("timestamp-format.standard", "ISO-8601", "encode.decimal-as-plain-number", "true");

    private static final int SHORT_ID_LENGTH = 8;
    private static final Duration COMPACTION_LAG = Duration.ofHours(1);
    private static final int SEGMENT_BYTES = 64 << 20;
    private static final Duration SEGMENT_AGE = Duration.ofMinutes(10);

    /** Kafka's default of 1 MB would refuse rows that the engine can process. */
    private static final String MAX_ROW_BYTES = Integer.toString(Limits.MAX_EVENT_BYTES);

    private ServedFormat() {}

    /**
     * Whether a column is hidden: its name starts with {@code $}. It is in the topic's keys and values and may be part of the primary
     * key, but readers of the table never see it.
     */
    public static boolean isHidden(String column) {
        return column.startsWith("$");
    }

    /** The topic of a table that does not name one: {@code millrace.served.revenue}. */
    public static String topic(String tableName) {
        return InternalTopics.SERVED_PREFIX + tableName;
    }

    /**
     * The topic in which earlier releases kept a table's rows for a version that readers did not see, either because it was still
     * catching up or for a rollback: {@code millrace.version.1f2e3d4c.millrace.served.revenue}.
     *
     * @param lineage the id of the version's lineage
     */
    public static String versionTopic(String lineage, String tableTopic) {
        return InternalTopics.VERSION_PREFIX + shortId(lineage) + "." + tableTopic;
    }

    /** Whether {@code topic} is a {@linkplain #versionTopic version topic} of the table. */
    public static boolean isVersionTopic(String topic, String tableTopic) {
        return topic.startsWith(InternalTopics.VERSION_PREFIX)
                && topic.substring(topic.indexOf('.', InternalTopics.VERSION_PREFIX.length()) + 1)
                        .equals(tableTopic);
    }

    /** The prefix of a random id that stands for it in topic names and headers. */
    public static String shortId(String id) {
        return id.length() <= SHORT_ID_LENGTH ? id : id.substring(0, SHORT_ID_LENGTH);
    }

    /**
     * The definition of a table's topic. Kafka never compacts the active segment, so a keyed table's segments roll early.
     *
     * @param partitions empty for the broker's default
     * @param retention empty to keep rows until they are deleted
     */
    public static NewTopic newTopic(
            String name, boolean hasPrimaryKey, Optional<Integer> partitions, Optional<Duration> retention) {
        Map<String, String> config = new HashMap<>();
        config.put(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, MAX_ROW_BYTES);
        if (hasPrimaryKey) {
            config.put(TopicConfig.CLEANUP_POLICY_CONFIG, retention.isPresent() ? "compact,delete" : "compact");
            config.put(TopicConfig.SEGMENT_BYTES_CONFIG, Integer.toString(SEGMENT_BYTES));
            config.put(TopicConfig.SEGMENT_MS_CONFIG, millis(SEGMENT_AGE));
            config.put(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG, "0.5");
        } else {
            config.putAll(keepingAllRows());
        }
        retention.ifPresent(time -> config.put(TopicConfig.RETENTION_MS_CONFIG, millis(time)));
        return new NewTopic(name, partitions, Optional.empty()).configs(config);
    }

    /** Whether these are the limits that {@link #newTopic} gives the segments of a keyed table. */
    public static boolean areSegmentLimits(int bytes, long millis) {
        return bytes == SEGMENT_BYTES && millis == SEGMENT_AGE.toMillis();
    }

    /** Where compaction cannot wait for the readers of a {@linkplain #newTopic topic}, it is delayed, so that they can replay after a crash. */
    public static NewTopic withCompactionLag(NewTopic topic, String bootstrapServers) {
        Map<String, String> config = new HashMap<>(topic.configs());
        boolean waits = InternalTopics.holdsRows(topic.name())
                && LocalLog.at(bootstrapServers).isPresent();
        if (!waits && config.getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, "").contains("compact")) {
            config.put(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG, millis(COMPACTION_LAG));
        }
        return topic.configs(config);
    }

    /** The settings for the topic of a table without a key that keeps all its rows. */
    public static Map<String, String> keepingAllRows() {
        return Map.of(
                TopicConfig.CLEANUP_POLICY_CONFIG, "delete",
                TopicConfig.RETENTION_MS_CONFIG, "-1",
                TopicConfig.RETENTION_BYTES_CONFIG, "-1",
                TopicConfig.MAX_MESSAGE_BYTES_CONFIG, MAX_ROW_BYTES);
    }

    private static String millis(Duration time) {
        return Long.toString(time.toMillis());
    }

    /**
     * The header on each record of a switch to another version, which lets a reader apply them all at once:
     *
     * <pre>
     * millrace.version: 1f2e3d4c 1200
     * </pre>
     *
     * @param switchId tells one switch from another
     * @param records how many records the switch writes to this topic
     */
    public static Header versionHeader(String switchId, long records) {
        return new RecordHeader(InternalTopics.VERSION_HEADER, (switchId + " " + records).getBytes(US_ASCII));
    }

    /**
     * The header that assigns a row to a transaction. Kafka does not tell a consumer where a transaction ends, and delivers it
     * partition by partition; these headers let a reader know when it has all of one.
     *
     * <pre>
     * millrace.epoch: 0b7e41aa 48213                                       every row: writer and epoch
     * millrace.epoch: 0b7e41aa 48213 1767225600000 a:48210:12 b:48190:0    the last row of each topic
     * </pre>
     *
     * <p>A topic with several writers has three more fields, its {@link Share}: {@code a:48210:12:9c1d02e7.0:48211:9c1d02e7.1=48212,9c1d02e7.3=48213}.
     *
     * @param writer the short id of the writing process
     * @param timeMillis when the transaction was written; 0 in the short form
     * @param topics one entry for each served topic of the writer; empty in the short form
     */
    public record EpochHeader(String writer, long epoch, long timeMillis, List<TopicCount> topics) {
        /** Starts the id of a writer that exports from the commit log. */
        public static final String LOG_WRITER_PREFIX = "log-";

        public EpochHeader {
            topics = List.copyOf(topics);
        }

        /** The short form. */
        public EpochHeader(String writer, long epoch) {
            this(writer, epoch, 0, List.of());
        }

        /** Whether the rows were written in a Kafka transaction, whose marker takes the offset after them. */
        public boolean isTransactional() {
            return !writer.startsWith(LOG_WRITER_PREFIX);
        }

        public Header encode() {
            StringBuilder text = new StringBuilder(writer).append(' ').append(epoch);
            if (!topics.isEmpty()) {
                text.append(' ').append(timeMillis);
            }
            for (TopicCount count : topics) {
                text.append(' ').append(count.topic());
                text.append(':').append(count.previousEpoch()).append(':').append(count.rows());
                Optional.ofNullable(count.share())
                        .ifPresent(share -> text.append(':').append(share.encode()));
            }
            return new RecordHeader(InternalTopics.EPOCH_HEADER, text.toString().getBytes(US_ASCII));
        }

        /** Parses the value of the header; null if there is none, or it is malformed. */
        public static @Nullable EpochHeader decode(byte @Nullable [] value) {
            if (value == null) {
                return null;
            }
            try {
                String[] words = new String(value, US_ASCII).split(" ");
                List<TopicCount> topics = new ArrayList<>();
                for (int i = 3; i < words.length; i++) {
                    String[] parts = words[i].split(":");
                    topics.add(new TopicCount(
                            parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2]), Share.decode(parts)));
                }
                long timeMillis = topics.isEmpty() ? 0 : Long.parseLong(words[2]);
                return new EpochHeader(words[0], Long.parseLong(words[1]), timeMillis, topics);
            } catch (NumberFormatException | IndexOutOfBoundsException e) {
                return null;
            }
        }
    }

    /**
     * What a transaction writes to one topic.
     *
     * @param previousEpoch the writer's last earlier epoch that had rows for the topic; -1 if none had
     * @param rows how many rows this transaction has for it
     * @param share null unless the topic has other writers
     */
    public record TopicCount(
            String topic,
            long previousEpoch,
            long rows,
            @Nullable Share share) {
        public TopicCount(String topic, long previousEpoch, long rows) {
            this(topic, previousEpoch, rows, null);
        }
    }

    /**
     * The place of a transaction among those in which the workers of a job write one checkpoint to a topic.
     *
     * @param writer its {@linkplain #writerName name}, which stays the same when the process is replaced
     * @param previous an epoch of the last earlier checkpoint that had rows for the topic; -1 if none is known
     * @param others by name, for each other writer with rows in the checkpoint, an epoch that its transaction has at least
     */
    public record Share(String writer, long previous, Map<String, Long> others) {
        public static String writerName(String lineage, int number) {
            return shortId(lineage) + "." + number;
        }

        /** What the names of all its writers begin with. */
        public String group() {
            return writer.substring(0, writer.indexOf('.') + 1);
        }

        private String encode() {
            return new TreeMap<>(others)
                    .entrySet().stream()
                            .map(other -> other.getKey() + "=" + other.getValue())
                            .collect(Collectors.joining(",", writer + ":" + previous + ":", ""));
        }

        /** @param fields those of a topic */
        private static @Nullable Share decode(String[] fields) {
            if (fields.length < 4) {
                return null;
            }
            Map<String, Long> others = new TreeMap<>();
            for (String other : fields.length <= 5 ? new String[0] : fields[5].split(",")) {
                int equals = other.indexOf('=');
                others.put(other.substring(0, equals), Long.parseLong(other.substring(equals + 1)));
            }
            return new Share(fields[3], Long.parseLong(fields[4]), others);
        }
    }
}
