package io.millrace.connect.cdc;

import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.FeedIdentity;
import io.millrace.connect.feed.ResourceOwner;
import io.millrace.connect.kafka.StreamSharing;
import io.millrace.dataflow.TableDefinition;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** {@code 'connector' = 'postgres-cdc'}: a table of PostgreSQL, read from its replication slot. */
public final class PostgresConnector extends DatabaseConnector implements ResourceOwner {
    private static final ConfigOption<Integer> PORT =
            ConfigOptions.key("port").intType().defaultValue(5432);
    static final ConfigOption<String> SCHEMA =
            ConfigOptions.key("schema-name").stringType().defaultValue("public");
    private static final ConfigOption<String> SLOT = DatabaseOptions.text("slot.name");
    private static final ConfigOption<String> PLUGIN =
            ConfigOptions.key("decoding.plugin.name").stringType().defaultValue("pgoutput");

    /** The consent to a replication slot in a database that does not limit what it retains. */
    static final ConfigOption<Boolean> UNLIMITED_WAL =
            ConfigOptions.key("slot.unlimited-wal").booleanType().defaultValue(false);

    private static final ConfigOption<String> CHANGELOG = DatabaseOptions.text("changelog-mode");
    private static final ConfigOption<String> START =
            ConfigOptions.key("scan.startup.mode").stringType().defaultValue("initial");

    public PostgresConnector() {
        super(
                "postgres-cdc",
                config -> new DebeziumConnector.Found(
                        "io.debezium.connector.postgresql.PostgresConnector", null, () -> new PostgresCatalog(config)),
                SqlDialect.POSTGRES);
    }

    @Override
    Map<String, String> config(TableOptions options) {
        String table = TablePattern.of(options.get(SCHEMA), options.get(DatabaseOptions.TABLE));
        String slot = options.find(SLOT).orElseGet(() -> slot(options.table().name()));
        options.withoutEffect(CHANGELOG, "the engine derives the old row of an update where it is needed");
        Map<String, String> config = new HashMap<>();
        config.put("database.dbname", options.get(DatabaseOptions.DATABASE));
        config.put(TablePattern.SETTING, table);
        config.put(DatabaseOptions.TABLE_NAME, options.get(SCHEMA) + "." + options.get(DatabaseOptions.TABLE));
        config.put(SlotNames.SHARED, sharedSlot(options));
        config.put(SlotNames.IS_SLOT_GIVEN, Boolean.toString(isGiven(options, SLOT.key(), "debezium.slot.name")));
        config.put(SlotNames.IS_PUBLICATION_GIVEN, Boolean.toString(isGiven(options, "debezium.publication.name")));
        config.put(ReplicationSlot.UNLIMITED, Boolean.toString(options.get(UNLIMITED_WAL)));
        config.put("slot.retry.delay.ms", "1000");
        config.put("snapshot.isolation.mode", "read_committed"); // a copy needs no snapshot of all tables
        config.put("slot.name", slot);
        config.put("plugin.name", options.get(PLUGIN));
        config.put(
                WalReader.SETTING,
                Boolean.toString(options.get(PLUGIN).equals(PLUGIN.defaultValue())
                        && WalReader.follows(options.allUnder(DatabaseOptions.DEBEZIUM))));
        config.put("publication.name", slot);
        config.put("publication.autocreate.mode", "filtered"); // see Publication
        config.put("snapshot.mode", snapshotMode(options, options.get(START)));
        // Else a large table would be sorted on the disk of the database; its index has the order already.
        // Queries that have to sort then look so costly that it would compile each for seconds; version 10 has no jit.
        config.put(
                "database.initial.statements",
                "SELECT set_config(name, 'off', false) FROM pg_settings WHERE name IN ('enable_sort', 'jit')");
        config.put(PostgresSessions.SETTING, PostgresSessions.class.getName());
        config.put("include.unknown.datatypes", "true");
        config.put(DatabaseOptions.CONVERTER + ".type", PostgresValues.class.getName());
        return DatabaseOptions.read(options, PORT, config);
    }

    @Override
    public Optional<Map<String, String>> serverOptions(URI url) {
        Map<String, String> parameters = new HashMap<>(Map.of(
                "channel_binding", "debezium.database.channelBinding",
                "connect_timeout", "debezium.database.connectTimeout"));
        Stream.of("sslmode", "sslrootcert", "sslcert", "sslkey", "options")
                .forEach(name -> parameters.put(name, "debezium.database." + name));
        if (!String.valueOf(url.getScheme()).matches("postgres(ql)?")) {
            return Optional.empty();
        }
        return Optional.of(DatabaseUrl.options(url, identifier(), PORT.defaultValue(), parameters));
    }

    private static boolean isGiven(TableOptions options, String... keys) {
        return Stream.of(keys).anyMatch(options.table().options()::containsKey);
    }

    /** Streams with unusual options get a name of their own, so that they do not compete with the database's usual one. */
    private static String sharedSlot(TableOptions options) {
        Map<String, String> unusual = new TreeMap<>(streamOptions(options));
        unusual.keySet().removeAll(Set.of(DatabaseOptions.USERNAME.key(), PLUGIN.key()));
        String suffix = unusual.isEmpty()
                ? ""
                : "_" + Integer.toHexString(unusual.toString().hashCode());
        return SlotNames.withSuffix(slot(options.get(DatabaseOptions.DATABASE)), suffix);
    }

    @Override
    protected StreamSharing sharing(TableOptions options) {
        return sharing(
                options,
                options.get(PORT),
                options.get(DatabaseOptions.DATABASE),
                table -> SlotNames.mayShare(config(new TableOptions(table))));
    }

    @Override
    protected FeedIdentity identity(TableOptions options) {
        Map<String, String> selection = Map.of(SCHEMA.key(), options.get(SCHEMA), START.key(), options.get(START));
        return identity(options, options.get(PORT), selection, SLOT.key());
    }

    @Override
    public List<Resource> resources(List<TableDefinition> tables) {
        Map<String, List<Map<String, String>>> byDatabase = tables.stream()
                .map(table -> config(new TableOptions(table)))
                .collect(Collectors.groupingBy(
                        config -> ReplicationSlot.server(config) + "/" + config.get("database.dbname"),
                        TreeMap::new,
                        Collectors.toList()));
        List<Resource> all = new ArrayList<>();
        for (List<Map<String, String>> ofDatabase : byDatabase.values()) {
            // Each user can drop only the publications that it owns, but all users see all slots.
            Map<String, Resource> byName = new TreeMap<>();
            ofDatabase.stream()
                    .collect(Collectors.groupingBy(config -> config.getOrDefault("database.user", "")))
                    .values()
                    .forEach(ofUser -> PostgresResources.find(ofUser.get(0), ofUser)
                            .forEach(found ->
                                    byName.merge(found.name(), found, (one, other) -> one.isOfTables() ? one : other)));
            all.addAll(byName.values());
        }
        return all;
    }

    /** @param address {@code postgresql://USER:PASSWORD@HOST:PORT/DATABASE}; the password may be in {@code PGPASSWORD} instead */
    @Override
    public Optional<List<Resource>> resources(URI address) {
        if (!List.of("postgresql", "postgres").contains(String.valueOf(address.getScheme()))
                || address.getHost() == null
                || address.getUserInfo() == null
                || address.getPath().length() < 2) {
            return Optional.empty();
        }
        String[] user = address.getUserInfo().split(":", 2);
        Map<String, String> login = Map.of(
                "database.hostname", address.getHost(),
                "database.port", Integer.toString(address.getPort() < 0 ? PORT.defaultValue() : address.getPort()),
                "database.dbname", address.getPath().substring(1),
                "database.user", user[0],
                "database.password",
                        user.length > 1 ? user[1] : Objects.requireNonNullElse(System.getenv("PGPASSWORD"), ""));
        return Optional.of(PostgresResources.find(login, List.of()));
    }

    private static String slot(String table) {
        return SlotNames.withSuffix("millrace_" + table.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9_]", "_"), "");
    }
}
