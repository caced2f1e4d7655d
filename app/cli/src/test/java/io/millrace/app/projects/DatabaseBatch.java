package io.millrace.app.projects;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The seeds that run side by side in one database, with their pipelines. */
final class DatabaseBatch implements AutoCloseable {
    final SourceDatabase database;
    final List<DatabaseSeed> seeds = new ArrayList<>();

    /** One in PostgreSQL, and none elsewhere. */
    final List<ImportedSchema> imported;

    private final Path folder;
    private final String counters;
    private final String prefix;
    private final Consumer<String> failures;
    private final Map<Path, DatabasePipeline> running = new LinkedHashMap<>();
    private int checkedStates;
    private boolean isAbandoned;

    DatabaseBatch(SourceDatabase database, long first, long end, Path folder, Consumer<String> failures)
            throws SQLException {
        this.database = database;
        this.folder = folder;
        this.failures = failures;
        prefix = database.name + first;
        imported = database.name.equals("postgres") ? List.of(new ImportedSchema(database, first, folder)) : List.of();
        counters = database.name + "_counters" + first;
        database.execute("CREATE TABLE " + counters + " (seed bigint PRIMARY KEY, n int)");
        for (long seed = first; seed < end; seed++) {
            seeds.add(new DatabaseSeed(seed, database, counters));
        }
    }

    void startMain() throws IOException {
        start(
                new DatabasePipeline(prefix + "_main", database, counters, seeds, seed -> seed.followed, this::fail),
                true);
    }

    void startSecond() throws IOException {
        start(
                new DatabasePipeline(prefix + "_late", database, counters, seeds, seed -> seed.joining, this::fail),
                false);
    }

    /** Replaces the main pipeline, which has to be the only one, by one without sinks. */
    void replaceMain() throws IOException {
        Path main = running.keySet().iterator().next();
        start(
                new DatabasePipeline(prefix + "_last", database, counters, seeds, seed -> seed.followed, this::fail),
                false);
        remove(main);
    }

    private void start(DatabasePipeline pipeline, boolean hasSinks) throws IOException {
        running.put(Files.writeString(folder.resolve(pipeline.name + ".sql"), pipeline.sql(hasSinks)), pipeline);
    }

    /** Removes the pipeline that was started last. */
    void removePipeline() throws IOException {
        remove(List.copyOf(running.keySet()).get(running.size() - 1));
    }

    private void remove(Path file) throws IOException {
        Files.delete(file);
        checkedStates += running.remove(file).checkedStates();
    }

    boolean owns(String pipeline) {
        return pipeline.startsWith(prefix + "_");
    }

    List<DatabasePipeline> pipelines() {
        return List.copyOf(running.values());
    }

    DatabasePipeline newest() {
        return pipelines().get(running.size() - 1);
    }

    /** The tables that the newest pipeline is the first to read. */
    List<String> newTables() {
        return seeds.stream()
                .flatMap(seed -> running.size() == 1
                        ? seed.followed.stream()
                        : seed.joining.stream().filter(table -> !seed.followed.contains(table)))
                .map(table -> table.name)
                .toList();
    }

    boolean hasCaughtUp(Server server) {
        boolean all = true;
        for (DatabasePipeline pipeline : running.values()) {
            all &= pipeline.hasCaughtUp(server);
        }
        return all;
    }

    /** The status of each pipeline that is not healthy. */
    List<JsonNode> unhealthy(Server server) throws Exception {
        List<JsonNode> found = new ArrayList<>();
        for (DatabasePipeline pipeline : running.values()) {
            JsonNode status = server.get("/api/pipelines/" + pipeline.name);
            if (!status.path("healthy").asBoolean()) {
                found.add(status);
            }
        }
        return found;
    }

    void checkDeadLetters(Server server) throws Exception {
        for (DatabasePipeline pipeline : running.values()) {
            List<String> reasons = server.get("/api/dead-letters?limit=50&pipeline=" + pipeline.name)
                    .findValuesAsText("reason");
            if (!reasons.isEmpty()) {
                fail(pipeline.name + " has dead letters:\n  "
                        + String.join("\n  ", reasons.stream().distinct().toList()));
            }
        }
    }

    void dropTables() throws SQLException {
        for (DatabaseSeed seed : seeds) {
            seed.drop();
        }
        database.execute("DROP TABLE " + counters);
    }

    int checkedStates() {
        return checkedStates;
    }

    void fail(DatabaseSeed seed, String what) {
        isAbandoned = true;
        failures.accept("seed " + seed.seed + " in " + database.name + ": " + what + "\nIts tables:\n" + seed
                + "\nTo repeat it alone: " + options(seed.seed, 1) + "\nWith the other seeds: "
                + options(seeds.get(0).seed, seeds.size()));
    }

    void fail(String what) {
        isAbandoned = true;
        failures.accept(database.name + ": " + what + "\nTo repeat it: " + options(seeds.get(0).seed, seeds.size()));
    }

    /** After a failure, the later steps of a batch are skipped. */
    boolean isAbandoned() {
        return isAbandoned;
    }

    private String options(long from, int count) {
        return "-Doracle.databases=" + database.name + " -Doracle.from=" + from + " -Doracle.seeds=" + count;
    }

    @Override
    public void close() throws SQLException {
        for (DatabaseSeed seed : seeds) {
            seed.close();
        }
    }
}
