package io.millrace.app.projects;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.projects.DatabaseSeed.Commit;
import io.millrace.app.projects.DatabaseTable.Row;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.ServedFormat;
import io.millrace.kafka.ServedFormat.EpochHeader;
import io.millrace.serve.log.ExactJson;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/**
 * One SQL file that copies tables of many seeds and their counters into served tables. It reads the topics of those, and compares the
 * state after every epoch with the commit that the counter names.
 */
final class DatabasePipeline {
    final String name;

    private final SourceDatabase database;
    private final String counters;
    private final BiConsumer<DatabaseSeed, String> failures;
    private final Map<Long, View> views = new LinkedHashMap<>();
    private final Map<String, Copy> copiesByTopic = new HashMap<>();
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final NavigableMap<Long, List<ConsumerRecord<byte[], byte[]>>> pending = new TreeMap<>();
    private long appliedEpoch;
    private int checkedStates;

    private record Copy(View view, DatabaseTable table, List<String> columns, Map<ByteBuffer, Row> rows) {}

    /** What the pipeline shows of one seed. */
    private static final class View {
        private final DatabaseSeed seed;
        private final List<Copy> copies = new ArrayList<>();
        private @Nullable Integer counter;

        /** The index of the commit that was seen last. */
        private int seen = -1;

        /** The index of the last commit that was seen with every table up to date. */
        private int seenWhole = -1;

        private boolean hasFailed;

        View(DatabaseSeed seed) {
            this.seed = seed;
        }
    }

    DatabasePipeline(
            String name,
            SourceDatabase database,
            String counters,
            List<DatabaseSeed> seeds,
            Function<DatabaseSeed, List<DatabaseTable>> tables,
            BiConsumer<DatabaseSeed, String> failures) {
        this.name = name;
        this.database = database;
        this.counters = counters;
        this.failures = failures;
        positions.put(new TopicPartition(ServedFormat.topic(served(counters)), 0), 0L);
        for (DatabaseSeed seed : seeds) {
            View view = new View(seed);
            views.put(seed.seed, view);
            for (DatabaseTable table : tables.apply(seed)) {
                Copy copy = new Copy(view, table, table.declaredColumns(), new HashMap<>());
                view.copies.add(copy);
                copiesByTopic.put(ServedFormat.topic(served(table.name)), copy);
                positions.put(new TopicPartition(ServedFormat.topic(served(table.name)), 0), 0L);
            }
        }
    }

    private String served(String table) {
        return name + table.substring(database.name.length());
    }

    String sql(boolean hasSinks) {
        StringBuilder sql = new StringBuilder("SET 'table.local-time-zone' = '" + database.localTimeZone() + "';\n");
        Function<String, String> ofCounters =
                as -> "CREATE TABLE " + as + " (seed BIGINT, n INT, PRIMARY KEY (seed) NOT ENFORCED)";
        append(sql, counters, ofCounters, false);
        for (View view : views.values()) {
            for (Copy copy : view.copies) {
                append(sql, copy.table().name, as -> copy.table().declare(as, copy.columns()), hasSinks);
            }
        }
        return sql.toString();
    }

    private void append(StringBuilder sql, String table, Function<String, String> declare, boolean hasSink) {
        sql.append(declare.apply(table) + " WITH (" + database.cdcOptions() + ", 'table-name' = '" + table + "');\n");
        sql.append(declare.apply(served(table)) + " WITH ('connector' = 'served', 'partitions' = '1');\n");
        // The alias keeps the statement from passing for that of a removed pipeline under a new name, which would then
        // run it.
        sql.append("INSERT INTO " + served(table) + " SELECT * FROM " + table + " AS " + name + ";\n");
        if (hasSink) {
            String sink = table + "_sink";
            sql.append(database.sinkDeclaration(declare.apply(sink)) + " WITH (" + database.jdbcOptions()
                    + ", 'table-name' = '" + sink + "');\n");
            sql.append("INSERT INTO " + sink + " SELECT * FROM " + table + ";\n");
        }
    }

    /** Whether its tables show rows yet. */
    boolean hasCopied(Server server) throws Exception {
        return server.get("/api/tables/" + served(counters)).path("rows").size() == views.size();
    }

    /** Its topics are read only now and then, and must still have every epoch. */
    void preventCompaction(Server server) throws Exception {
        AlterConfigOp lag = new AlterConfigOp(
                new ConfigEntry(
                        TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
                        Long.toString(Duration.ofDays(1).toMillis())),
                AlterConfigOp.OpType.SET);
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        positions
                .keySet()
                .forEach(partition ->
                        changes.put(new ConfigResource(ConfigResource.Type.TOPIC, partition.topic()), List.of(lag)));
        server.admin().incrementalAlterConfigs(changes).all().get();
    }

    /** Checks the states that are new, and returns whether the last one is the present. Writers must be idle. */
    boolean hasCaughtUp(Server server) {
        try (Consumer<byte[], byte[]> consumer = server.consumer()) {
            consumer.assign(positions.keySet());
            positions.forEach(consumer::seek);
            Map<TopicPartition, Long> ends = consumer.endOffsets(positions.keySet());
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                for (ConsumerRecord<byte[], byte[]> event : consumer.poll(Duration.ofMillis(20))) {
                    pending.computeIfAbsent(header(event).epoch(), epoch -> new ArrayList<>())
                            .add(event);
                }
            }
            positions.replaceAll((partition, before) -> consumer.position(partition));
        }
        while (!pending.isEmpty() && isNext(pending.firstEntry().getValue())) {
            appliedEpoch = pending.firstKey();
            apply(pending.pollFirstEntry().getValue());
        }
        return views.values().stream().allMatch(view -> view.hasFailed || isCurrent(view));
    }

    private static boolean isCurrent(View view) {
        return view.seenWhole >= 0
                && view.seed.commits.get(view.seenWhole).counter()
                        == view.seed.last().counter();
    }

    private static EpochHeader header(ConsumerRecord<byte[], byte[]> event) {
        return EpochHeader.decode(
                event.headers().lastHeader(InternalTopics.EPOCH_HEADER).value());
    }

    /** Whether these are all events of their epoch, and no earlier epoch is missing. */
    private boolean isNext(List<ConsumerRecord<byte[], byte[]>> events) {
        List<ServedFormat.TopicCount> counts =
                header(events.get(events.size() - 1)).topics();
        return counts.stream().mapToLong(ServedFormat.TopicCount::rows).sum() == events.size()
                && counts.stream().allMatch(count -> count.previousEpoch() <= appliedEpoch);
    }

    private void apply(List<ConsumerRecord<byte[], byte[]>> events) {
        Set<View> changed = new HashSet<>();
        for (ConsumerRecord<byte[], byte[]> event : events) {
            Copy copy = copiesByTopic.get(event.topic());
            JsonNode row = ExactJson.tree(event.value());
            View view = copy == null
                    ? views.get(ExactJson.tree(event.key()).path("seed").asLong())
                    : copy.view();
            changed.add(view);
            if (copy == null) {
                view.counter = event.value() == null ? null : row.path("n").asInt();
            } else if (event.value() == null) {
                copy.rows().remove(ByteBuffer.wrap(event.key()));
            } else {
                copy.rows().put(ByteBuffer.wrap(event.key()), copy.table().row(row, copy.columns()));
            }
        }
        changed.stream().filter(view -> !view.hasFailed).forEach(this::check);
    }

    private void check(View view) {
        checkedStates++;
        List<Commit> commits = view.seed.commits;
        List<String> wrong = List.of(
                view.counter == null
                        ? "there are rows, but no counter"
                        : "the counter went back, or was never committed");
        // Until all tables have been copied from a restored database, some may have the states that it has lost.
        boolean awaitsCopy = view.seenWhole < view.seed.restoredCommit();
        for (int i = Math.max(0, view.seen); i < commits.size() && view.counter != null; i++) {
            if (commits.get(i).counter() != view.counter) {
                continue;
            }
            wrong = new ArrayList<>();
            boolean isWhole = true;
            for (Copy copy : view.copies) {
                List<String> differences = differences(copy, commits.get(i));
                isWhole &= differences.isEmpty();
                if (!mayBeStale(copy, i)) {
                    wrong.addAll(differences);
                }
            }
            if (wrong.isEmpty()) {
                view.seen = i;
                view.seenWhole = isWhole ? i : view.seenWhole;
                return;
            }
        }
        if (awaitsCopy) {
            return;
        }
        fail(
                view,
                "after epoch " + appliedEpoch + ", " + name + " showed a state that the database never had. At counter "
                        + view.counter + " of " + view.seed.last().counter() + ":",
                wrong);
    }

    /** A change that is not in the log shows once the table has been copied again, while other tables move on. */
    private static boolean mayBeStale(Copy copy, int commit) {
        List<Commit> commits = copy.view().seed.commits;
        return commits.subList(Math.min(commit + 1, copy.view().seenWhole + 1), commit + 1).stream()
                .anyMatch(each -> each.unlogged() == copy.table());
    }

    private static List<String> differences(Copy copy, Commit commit) {
        return copy.table()
                .differences(commit.rows().get(copy.table()), copy.rows().values(), copy.columns());
    }

    /** Fails the seeds whose present state has not arrived. */
    void failLaggards() {
        for (View view : views.values()) {
            if (!view.hasFailed && !isCurrent(view)) {
                fail(
                        view,
                        name + " stays at counter " + view.counter + " of "
                                + view.seed.last().counter() + ":",
                        view.copies.stream()
                                .flatMap(copy -> differences(copy, view.seed.last()).stream())
                                .toList());
            }
        }
    }

    /** What the JDBC sink has got wrong, or not written yet. */
    Map<DatabaseSeed, List<String>> sinkDifferences() throws SQLException {
        Map<DatabaseSeed, List<String>> wrong = new LinkedHashMap<>();
        for (View view : views.values()) {
            for (Copy copy : view.copies) {
                for (String difference : view.seed.sinkDifferences(copy.table(), copy.columns())) {
                    wrong.computeIfAbsent(view.seed, seed -> new ArrayList<>()).add(difference);
                }
            }
        }
        return wrong;
    }

    int checkedStates() {
        return checkedStates;
    }

    private void fail(View view, String what, List<String> details) {
        view.hasFailed = true;
        failures.accept(view.seed, what + "\n  " + String.join("\n  ", details));
    }
}
