package io.millrace.connect.jdbc;

import io.millrace.connect.LookupCaches;
import io.millrace.connect.TableOptions;
import io.millrace.data.NotNativeException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.connector.jdbc.core.table.JdbcConnectorOptions;
import org.apache.flink.table.connector.source.lookup.LookupOptions;
import org.jspecify.annotations.Nullable;

/**
 * Where a table is and how to get there: what reading, looking up and writing have in common.
 *
 * @param table its name in the SQL script, for messages
 * @param name its name in the database, as the user wrote it
 * @param url of the database; it may hold a password and is shown by {@link #server} only
 * @param driver class of the driver; null: the one that comes along
 * @param patience how long the database may be away; null if the user does not say
 */
record JdbcOptions(
        String table,
        String name,
        String url,
        Dialect dialect,
        @Nullable String driver,
        @Nullable String user,
        @Nullable String password,
        @Nullable Duration patience) {
    static final String PATIENCE = JdbcConnectorOptions.MAX_RETRY_TIMEOUT.key();

    /** Those of reading. */
    static final List<ConfigOption<?>> SCAN = List.of(
            JdbcConnectorOptions.SCAN_PARTITION_COLUMN,
            JdbcConnectorOptions.SCAN_PARTITION_NUM,
            JdbcConnectorOptions.SCAN_PARTITION_LOWER_BOUND,
            JdbcConnectorOptions.SCAN_PARTITION_UPPER_BOUND,
            JdbcConnectorOptions.SCAN_FETCH_SIZE,
            JdbcConnectorOptions.SCAN_AUTO_COMMIT,
            JdbcConnectorOptions.FILTER_HANDLING_POLICY);

    /** Those of looking up. */
    static final List<ConfigOption<?>> LOOKUP = Stream.<ConfigOption<?>>concat(
                    LookupCaches.OPTIONS.stream(),
                    Stream.concat(OldCacheOptions.ALL.stream(), Stream.of(LookupOptions.MAX_RETRIES)))
            .toList();

    /** Those of writing. */
    static final List<ConfigOption<?>> SINK = List.of(
            JdbcConnectorOptions.SINK_BUFFER_FLUSH_MAX_ROWS,
            JdbcConnectorOptions.SINK_BUFFER_FLUSH_INTERVAL,
            JdbcConnectorOptions.SINK_MAX_RETRIES,
            JdbcConnectorOptions.SINK_PARALLELISM);

    /** @param others options that have a meaning for the table in another use */
    static JdbcOptions read(TableOptions options, List<List<ConfigOption<?>>> others) {
        others.forEach(options::allow);
        String url = options.get(JdbcConnectorOptions.URL).trim();
        options.notNative(List.of(JdbcConnectorOptions.COMPATIBLE_MODE), "Remove it: the URL selects the dialect.");
        Dialect dialect = Dialect.of(url);
        if (dialect == null) {
            String kind = url.replaceFirst("(?s)^(jdbc:[^:]*).*", "$1");
            throw new NotNativeException(
                    "database '" + kind + "' of table " + options.table().name(),
                    "Reach it through a plugin of Kafka Connect, with 'connector' = 'kafka-connect'.");
        }
        String user = options.find(JdbcConnectorOptions.USERNAME).orElse(null);
        String password = options.find(JdbcConnectorOptions.PASSWORD).orElse(null);
        if ((user == null) != (password == null)) {
            throw options.wrong("'username' and 'password' must be given together", "A password may be empty.");
        }
        return new JdbcOptions(
                options.table().name(),
                options.get(JdbcConnectorOptions.TABLE_NAME).trim(),
                url,
                dialect,
                options.find(JdbcConnectorOptions.DRIVER).orElse(null),
                user,
                password,
                options.find(JdbcConnectorOptions.MAX_RETRY_TIMEOUT).orElse(null));
    }

    /** The database for messages: no parameters of the address, since a password may be among them. */
    String server() {
        return dialect.product() + " at "
                + url.replaceFirst("[?;].*", "")
                        .replaceFirst("^jdbc:[a-z]+:(//)?", "")
                        .replaceFirst("^.*@", "");
    }

    /** Whether one connection can serve both tables. */
    boolean connectsLike(JdbcOptions other) {
        return url.equals(other.url) && Objects.equals(user, other.user) && Objects.equals(password, other.password);
    }

    /** The same with the driver that comes along. */
    JdbcOptions withoutDriver() {
        return new JdbcOptions(table, name, url, dialect, null, user, password, patience);
    }

    /** Without a password in it, should anybody print it. */
    @Override
    public String toString() {
        return table + " (" + name + " of " + server() + ")";
    }
}
