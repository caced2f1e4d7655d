package io.millrace.connect.cdc;

import io.millrace.connect.OutputSettings;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.connect.kafka.FedOptions;
import io.millrace.connect.kafka.StreamSharing;
import java.net.URI;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** {@code 'connector' = 'mysql-cdc'}: a table of MySQL or MariaDB, read from its binary log. */
public final class MysqlConnector extends DatabaseConnector {
    private static final ConfigOption<Integer> PORT =
            ConfigOptions.key("port").intType().defaultValue(3306);
    private static final ConfigOption<String> SERVER_ID = DatabaseOptions.text("server-id");
    private static final ConfigOption<String> TIME_ZONE = DatabaseOptions.text("server-time-zone");
    private static final ConfigOption<String> START =
            ConfigOptions.key("scan.startup.mode").stringType().defaultValue("initial");

    static final ConfigOption<Boolean> IGNORE_CASCADES = ConfigOptions.key("scan.cascades.ignore")
            .booleanType()
            .defaultValue(false)
            .withDescription(
                    "Whether the table is read although cascades of its foreign keys are not in the binary log.");

    /** Says each of its steps by Java's own logging, which nobody has set up; held, since loggers are forgotten. */
    private static final Logger READER_OF_LOG = Logger.getLogger("com.github.shyiko.mysql.binlog");

    static {
        READER_OF_LOG.setLevel(Level.WARNING);
    }

    public MysqlConnector() {
        super("mysql-cdc", new MysqlFamily(), SqlDialect.MYSQL);
    }

    @Override
    Map<String, String> config(TableOptions options) {
        String database = options.get(DatabaseOptions.DATABASE);
        String table = TablePattern.of(database, options.get(DatabaseOptions.TABLE));
        Map<String, String> config = new HashMap<>();
        config.put(TablePattern.DATABASES, database);
        config.put(TablePattern.SETTING, table);
        config.put(DatabaseOptions.TABLE_NAME, database + "." + options.get(DatabaseOptions.TABLE));
        options.find(SERVER_ID)
                .ifPresent(range -> config.put(DatabaseOptions.SERVER_ID_SETTING, range.split("-")[0].trim()));
        // The server then sends a heartbeat every 400 ms. The client must not reconnect by itself, in the middle of a
        // transaction.
        config.put("connect.keep.alive.interval.ms", "500");
        config.put("connect.keep.alive", "false");
        options.get(IGNORE_CASCADES); // MysqlCatalog reads it, for each table of the feed
        putValueSettings(options, config);
        config.put("include.schema.changes", "true"); // see LoggedDdl
        // Debezium parses the DDL of all tables. ChangeRouter notices if it has skipped that of a table that is read.
        config.put("schema.history.internal.skip.unparseable.ddl", "true");
        config.put("snapshot.mode", snapshotMode(options, options.get(START)));
        // The log of the database has rows without names of columns: Debezium keeps which there were when.
        config.put("schema.history.internal", "io.debezium.storage.kafka.history.KafkaSchemaHistory");
        config.put(DatabaseOptions.HISTORY_SETTING, FedOptions.topic(options) + ".schema");
        DefaultBroker.bootstrapServers(options.table().options())
                .ifPresent(servers -> config.put("schema.history.internal.kafka.bootstrap.servers", servers));
        DefaultBroker.login(options.table().options()).forEach((name, value) -> {
            config.put("schema.history.internal.producer." + name, value);
            config.put("schema.history.internal.consumer." + name, value);
        });
        return DatabaseOptions.read(options, PORT, config);
    }

    @Override
    protected StreamSharing sharing(TableOptions options) {
        return sharing(options, options.get(PORT), "", table -> Optional.of(true));
    }

    /** The copy is read in UTC and as text, so that neither the server's zone nor the JVM's shifts a value; see {@link MysqlValues}. */
    private static void putValueSettings(TableOptions options, Map<String, String> config) {
        config.put(DatabaseOptions.CONVERTER + ".type", MysqlValues.class.getName());
        config.put("time.precision.mode", "structured");
        config.put("driver.timezone", "+00:00");
        config.put("driver.connectionTimeZone", "+00:00");
        config.put("driver.forceConnectionTimeZoneToSession", "true");
        config.put("driver.yearIsDateType", "false");
        config.put("driver.sessionVariables", OutputSettings.MYSQL);
        String zone = options.find(TIME_ZONE).orElse(null);
        if (zone == null) {
            return;
        }
        try {
            config.put(
                    DatabaseOptions.CONVERTER + "." + MysqlValues.TIME_ZONE,
                    ZoneId.of(zone, ZoneId.SHORT_IDS).getId());
        } catch (DateTimeException e) {
            throw options.wrong(
                    "'" + TIME_ZONE.key() + "' is '" + zone + "', which is not a time zone",
                    "Give a name such as Europe/Berlin, or an offset such as +08:00.");
        }
    }

    @Override
    protected FeedIdentity identity(TableOptions options) {
        return identity(options, options.get(PORT), Map.of(START.key(), options.get(START)), null);
    }

    @Override
    public Optional<Map<String, String>> serverOptions(URI url) {
        return String.valueOf(url.getScheme()).matches("mysql|mariadb")
                ? Optional.of(DatabaseUrl.options(
                        url, identifier(), PORT.defaultValue(), Map.of("ssl-mode", "debezium.database.ssl.mode")))
                : Optional.empty();
    }
}
