package io.millrace.connect.cdc;

import io.millrace.connect.TableOptions;
import io.millrace.data.Limits;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** Options that all databases share, by the names of Flink CDC, and what they are in Debezium's words. */
final class DatabaseOptions {
    static final ConfigOption<String> HOSTNAME = text("hostname");
    static final ConfigOption<String> USERNAME = text("username");
    static final ConfigOption<String> PASSWORD = text("password");
    static final ConfigOption<String> DATABASE = text("database-name");
    static final ConfigOption<String> TABLE = text("table-name");

    static final ConfigOption<Duration> HEARTBEAT = ConfigOptions.key("heartbeat.interval")
            .durationType()
            .defaultValue(Duration.ofSeconds(30))
            .withDescription(
                    "How often the database is told how far it has been read though nothing in the table changes.");

    static final ConfigOption<Boolean> INCREMENTAL = ConfigOptions.key("scan.incremental.snapshot.enabled")
            .booleanType()
            .defaultValue(true)
            .withDescription(
                    "Whether a first copy that is interrupted goes on. It is read in the order of the key then.");

    static final ConfigOption<Integer> FETCH_SIZE = ConfigOptions.key("scan.snapshot.fetch.size")
            .intType()
            .noDefaultValue()
            .withDescription("How many rows of the first copy the database sends at a time.");

    static final ConfigOption<Boolean> IGNORE_CONVERSIONS = ConfigOptions.key("scan.conversions.ignore")
            .booleanType()
            .defaultValue(false)
            .withDescription(
                    "Whether declared types round the database's values as a cast does, and may compare them differently.");

    static final ConfigOption<String> COLUMNS = ConfigOptions.key("scan.columns")
            .stringType()
            .defaultValue("all")
            .withDescription("Which columns are copied and stored: all, or those that are read.");

    static final String READ_COLUMNS = "read";

    /** How Flink CDC divides the first copy among readers; here one connection reads it, and may stop behind any row. */
    private static final List<ConfigOption<?>> OF_PARALLEL_COPIES = List.of(
            text("scan.incremental.snapshot.chunk.size"),
            text("scan.incremental.snapshot.chunk.key-column"),
            text("scan.incremental.close-idle-reader.enabled"),
            text("scan.incremental.snapshot.backfill.skip"),
            text("chunk-meta.group.size"),
            text("chunk-key.even-distribution.factor.upper-bound"),
            text("chunk-key.even-distribution.factor.lower-bound"),
            text("connect.max-retries"),
            text("connection.pool.size"));

    /** The name of our converter of values, and the prefix of its settings. */
    static final String CONVERTER = "millrace_values";

    /** Settings of our own among Debezium's: the tables as the user named them, and whether a copy is read in the order of its key. */
    static final String TABLE_NAME = "millrace.table";

    static final String ORDERED_COPY = "millrace.copy.ordered";

    static final String HEARTBEAT_SETTING = "heartbeat.interval.ms";
    static final String SERVER_ID_SETTING = "database.server.id";
    static final String HISTORY_SETTING = "schema.history.internal.kafka.topic";

    /** The settings that name what a stream keeps outside its topics. A table has the values that its feed had before there were streams. */
    static final Set<String> NAMES = Set.of("slot.name", "publication.name", HISTORY_SETTING);

    static final String DEBEZIUM = "debezium.";

    private static final String POLL_SETTING = "poll.interval.ms";
    private static final String POLL_MILLIS = "100";
    private static final String QUEUE_SETTING = "max.queue.size.in.bytes";
    private static final String QUEUE_BYTES = Long.toString(4L * Limits.MAX_EVENT_BYTES);

    private DatabaseOptions() {}

    /**
     * Bounds the rows that a snapshot holds in bytes, unless the user has set these limits. The drivers of MySQL and MariaDB stream rows one at a
     * time. A poll keeps draining Debezium's queue for its whole interval, so the queue only limits a batch if that is short.
     */
    static void limitSnapshotMemory(Map<String, String> config) {
        config.replace(QUEUE_SETTING, QUEUE_BYTES, Integer.toString(4 << 20));
        config.replace(POLL_SETTING, POLL_MILLIS, "5");
    }

    static ConfigOption<String> text(String key) {
        return ConfigOptions.key(key).stringType().noDefaultValue();
    }

    /** Debezium's settings; those behind {@code debezium.} win over what is chosen here. */
    static Map<String, String> read(TableOptions options, ConfigOption<Integer> port, Map<String, String> ofDatabase) {
        if (options.table().primaryKey().isEmpty()) {
            throw options.wrong(
                    "a CDC table needs a primary key that identifies its rows",
                    "Add PRIMARY KEY (...) NOT ENFORCED to its columns; for a table without one in the database, make"
                            + " a text column " + KeylessRows.COLUMN
                            + " the key, and set REPLICA IDENTITY FULL there.");
        }
        if (options.table().primaryKey().contains(KeylessRows.COLUMN)
                && (options.table().primaryKey().size() > 1 || !"initial".equals(ofDatabase.get("snapshot.mode")))) {
            throw options.wrong(
                    KeylessRows.COLUMN + " has to be the whole primary key, and needs a copy of the table",
                    "Remove the other columns from the key, and leave out 'scan.startup.mode'.");
        }
        if (!Set.of(COLUMNS.defaultValue(), READ_COLUMNS).contains(options.get(COLUMNS))) {
            throw options.wrong(
                    "'" + COLUMNS.key() + "' is '" + options.get(COLUMNS) + "'",
                    "It can be all, or read (only the columns that pipelines and queries read).");
        }
        options.get(IGNORE_CONVERSIONS); // Conversions reads it, for each table of the feed
        OF_PARALLEL_COPIES.forEach(option -> options.withoutEffect(option, "the first copy is read by one connection"));
        Map<String, String> config = new HashMap<>();
        config.put("database.hostname", options.get(HOSTNAME));
        config.put("database.port", Integer.toString(options.get(port)));
        config.put("database.user", options.get(USERNAME));
        config.put("database.password", options.get(PASSWORD));
        config.put("topic.prefix", "millrace");
        config.put("name", options.table().name());
        config.put(POLL_SETTING, POLL_MILLIS);
        config.put(HEARTBEAT_SETTING, Long.toString(options.get(HEARTBEAT).toMillis()));
        // a database that restarts is back sooner than in 10 s
        config.put("retriable.restart.connector.wait.ms", "1000");
        config.put(QUEUE_SETTING, QUEUE_BYTES);
        config.put("tombstones.on.delete", "false");
        config.put("skipped.operations", "none"); // not TRUNCATE either
        config.put("decimal.handling.mode", "string");
        config.put("binary.handling.mode", "bytes");
        config.put("include.schema.changes", "false");
        config.put("executor.shutdown.timeout.ms", "1000"); // a copy that nobody takes rows from does not end by itself
        options.find(FETCH_SIZE).ifPresent(rows -> config.put("snapshot.fetch.size", Integer.toString(rows)));
        config.put(ORDERED_COPY, options.get(INCREMENTAL).toString());
        config.putAll(ofDatabase);
        config.putAll(options.allUnder(DEBEZIUM));
        config.merge(
                "converters", CONVERTER, (users, ours) -> users + "," + ours); // the first that takes a column wins
        return config;
    }
}
