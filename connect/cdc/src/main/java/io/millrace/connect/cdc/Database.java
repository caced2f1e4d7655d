package io.millrace.connect.cdc;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * How a stream reaches its database.
 *
 * @param config Debezium's settings, from the options of the stream's oldest reader
 */
record Database(DebeziumConnector.Found connector, Map<String, String> config, SqlDialect dialect) {
    private static final long CHECK_INTERVAL_MILLIS = 5_000;

    /** Debezium's heartbeats show how far a quiet log has been read. They cost the database nothing. */
    static final long HEARTBEAT_MILLIS = 200;

    /** Servers and readers of a binary log have numbers that differ; a wide range makes that likely. */
    private static final int FIRST_SERVER_ID = 5_400;

    private static final int SERVER_IDS = 1_000_000;

    /** @param names see {@link Catalog#chooseNames} */
    Catalog connect(Map<String, String> names) throws Exception {
        Catalog catalog = connector.catalog().call();
        catalog.use(names);
        return catalog;
    }

    static long checkIntervalNanos(Map<String, String> config) {
        long heartbeatMillis = Long.parseLong(config.getOrDefault(DatabaseOptions.HEARTBEAT_SETTING, "0"));
        return TimeUnit.MILLISECONDS.toNanos(
                heartbeatMillis > 0 ? Math.min(CHECK_INTERVAL_MILLIS, heartbeatMillis) : CHECK_INTERVAL_MILLIS);
    }

    long checkIntervalNanos() {
        return checkIntervalNanos(config);
    }

    /** Whether Debezium sends a record several times a second. It does not if the user has it run a query with each heartbeat. */
    boolean hasFastHeartbeats() {
        return !config.containsKey("heartbeat.action.query");
    }

    /**
     * The settings for reading a log.
     *
     * @param reader a name that no other reader of the server's log has
     */
    Map<String, String> logConfig(
            Catalog catalog, Map<String, String> names, Collection<Selection> selections, String reader) {
        Map<String, String> all = new HashMap<>(config);
        all.putAll(names);
        all.putAll(Selection.include(selections));
        all.putAll(catalog.settings(List.of()));
        all.put("snapshot.mode", "no_data");
        all.put("provide.transaction.metadata", "true");
        all.put("name", reader);
        all.putIfAbsent(DatabaseOptions.SERVER_ID_SETTING, serverId(reader));
        if (hasFastHeartbeats()) {
            all.put(DatabaseOptions.HEARTBEAT_SETTING, Long.toString(HEARTBEAT_MILLIS));
        }
        return all;
    }

    /**
     * @param settings from {@link #logConfig}
     * @param offset where to resume; null for the present
     */
    LogReader readLog(Map<String, String> settings, @Nullable Map<String, Object> offset, Runnable onRecords) {
        return Boolean.parseBoolean(settings.get(WalReader.SETTING))
                ? new WalReader(settings, offset, onRecords)
                : new DebeziumReader(connector, settings, offset, onRecords);
    }

    static String serverId(String reader) {
        return Integer.toString(FIRST_SERVER_ID + Math.floorMod(reader.hashCode(), SERVER_IDS));
    }
}
