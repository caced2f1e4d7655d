package io.millrace.app.projects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.app.CommandRun;
import io.millrace.app.FlinkProcesses;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.projects.RandomProject.Relation;
import io.millrace.base.FileTrees;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectPlanner;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs random projects on the real server, several at a time, and compares them with DuckDB. Events are sent in rounds.
 *
 * <ul>
 *   <li>During a round, one statement over all tables of a project has to give DuckDB's answer for one point of the input.
 *   <li>After a round, a read that waits for acknowledged writes has to give the answer for exactly that point.
 *   <li>Every state that a table's topic has ever committed has to be the answer for some point.
 * </ul>
 *
 * Pipelines are restarted at random, and the process is killed with events in flight. With {@code -Doracle.cluster=true}, each batch
 * also moves to a Flink cluster, is rescaled, loses its TaskManager and returns; see {@link BatchJob}.
 */
@Tag("slow")
@Tag("smoke")
class RandomProjectsTest {
    private static final long FIRST_SEED = Long.getLong("oracle.from", 0);
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 4);
    private static final int SEEDS_AT_A_TIME = Integer.getInteger("oracle.batch", 10);

    /** A process is killed in the last of so many batches. A new one is slow for a while, so long runs may want more. */
    private static final int BATCHES_PER_KILL = Integer.getInteger("oracle.batchesPerKill", 1);

    private static final boolean HAS_CLUSTER = Boolean.getBoolean("oracle.cluster");

    /** The status of many pipelines is expensive for a server that is busy starting them. */
    private static final Duration ASK_INTERVAL = Duration.ofMillis(500);

    private static final Duration FAILURE_GRACE = Await.LIMIT.dividedBy(2);

    private final Map<Long, String> failures = new TreeMap<>();
    private final List<Case> cases = new ArrayList<>();
    private static final String NO_ANSWER_YET = "55000";

    private int agreedReads;
    private int refusedReads;
    private int committedStates;
    private int kills;
    private long askedNanos = System.nanoTime();

    @TempDir
    private Path root;

    private Path folder;
    private Server server;
    private @Nullable BatchJob job;

    private record Case(RandomProject project, Reference reference) {}

    private interface Check {
        /** What is wrong; null if nothing is. */
        @Nullable
        String of(Case each) throws Exception;
    }

    @Test
    void everyStateIsTheAnswerForAPointOfTheInput() throws Exception {
        try (FlinkProcesses flink = HAS_CLUSTER ? FlinkProcesses.start(root.resolve("checkpoints")) : null) {
            runBatches(flink);
        }
        assertThat(failures.values()).isEmpty();
        // Reads are refused during a move, and while a job and the server are at different offsets.
        assertThat(agreedReads).as("reads that were answered").isGreaterThan(HAS_CLUSTER ? SEEDS : 2 * refusedReads);
    }

    private void runBatches(@Nullable FlinkProcesses flink) throws Exception {
        long end = FIRST_SEED + SEEDS;
        for (long first = FIRST_SEED; first < end; ) {
            folder = Files.createDirectories(root.resolve("from" + first).resolve("sources"))
                    .getParent();
            server = new Server(folder, 0);
            try {
                for (int batch = 1; batch <= BATCHES_PER_KILL && first < end; batch++) {
                    long last = Math.min(end, first + SEEDS_AT_A_TIME);
                    run(first, last, batch == BATCHES_PER_KILL || last == end, flink);
                    first = last;
                }
            } catch (Exception | AssertionError e) {
                throw new AssertionError(
                        "among the seeds from " + first + "; the server said:\n" + server.log()
                                + (flink == null ? "" : "\nand the cluster:\n" + flink.log()),
                        e);
            } finally {
                server.close();
            }
            FileTrees.delete(folder);
            System.out.printf(
                    "Up to seed %d: %d reads at one point, %d refused, %d committed states, %d kills, failed: %s%n",
                    first - 1, agreedReads, refusedReads, committedStates, kills, failures.keySet());
        }
    }

    private void run(long first, long end, boolean isKilled, @Nullable FlinkProcesses flink) throws Exception {
        Random random = new Random(first);
        try (Connection duck = DriverManager.getConnection("jdbc:duckdb:")) {
            Reference.prepare(duck);
            cases.clear();
            for (long seed = first; seed < end; seed++) {
                RandomProject project = new RandomProject(seed, flink == null ? "" : BatchJob.SETTINGS);
                cases.add(new Case(project, new Reference(duck, project)));
            }
            deploy();
            if (flink != null) {
                deferCompaction();
                job = new BatchJob(
                        flink, folder, cases.stream().map(Case::project).toList(), random);
                System.out.println("From seed " + first + ": " + job);
            }
            int killedIn = !isKilled ? -1 : job == null ? random.nextInt(RandomInput.ROUNDS) : job.roundWithoutChange();
            for (int round = 0; round < RandomInput.ROUNDS; round++) {
                if (job == null || job.changeIn(round) == BatchJob.Change.NONE) {
                    runRound(round, random, round == killedIn);
                } else {
                    runRoundWithChange(round, random, job);
                }
            }
            checkCommittedStates();
            check(each -> ExportCheck.difference(server, "p" + each.project().seed() + "_"));
            if (!isKilled) {
                for (Case each : cases) {
                    for (String path : each.project().files().keySet()) {
                        Files.delete(folder.resolve(path));
                    }
                }
            }
        }
    }

    private void deploy() throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        for (Case each : cases) {
            each.project()
                    .input()
                    .sources()
                    .forEach(source -> topics.add(new NewTopic(
                            source.name(), Optional.of(source.streams().size()), Optional.empty())));
        }
        server.admin().createTopics(topics).all().get();
        planAhead();
        for (Case each : cases) {
            for (Map.Entry<String, String> file : each.project().files().entrySet()) {
                Files.writeString(folder.resolve(file.getKey()), file.getValue());
            }
        }
        awaitRunning();
    }

    /** A batch with a cluster can outlast the ten minutes after which compaction removes the states that are checked at its end. */
    private void deferCompaction() throws Exception {
        ConfigEntry lag = new ConfigEntry(
                TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG,
                Long.toString(Duration.ofDays(1).toMillis()));
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        check(each -> {
            for (Relation table : each.project().tables()) {
                changes.put(
                        new ConfigResource(ConfigResource.Type.TOPIC, ServedFormat.topic(table.name())),
                        List.of(new AlterConfigOp(lag, AlterConfigOp.OpType.SET)));
            }
            return null;
        });
        server.admin().incrementalAlterConfigs(changes).all().get();
    }

    /** Fills the plan cache, since Flink's planner is several times as fast in this process, where it has run before. */
    private void planAhead() {
        System.setProperty("millrace.cache", CommandRun.cache().toString());
        Map<String, String> variables = Map.of("BROKER", server.broker());
        try (PipelineRuntime runtime = PipelineRuntime.createOffline(server.broker(), new Terminal())) {
            for (Case each : cases) {
                List<ProjectFile> files = new ArrayList<>();
                each.project()
                        .files()
                        .forEach((path, sql) -> files.add(ProjectFile.read(
                                path, () -> new SqlFile(folder.resolve(path).toString(), sql), variables)));
                ProjectCatalog catalog = new ProjectCatalog(files, variables, ProjectCatalog.Options.DEFAULT);
                try {
                    catalog.pipelines().forEach(new ProjectPlanner(catalog, runtime::plan)::plan);
                } catch (SqlError e) {
                    fail(each, "it cannot be planned: " + e.render());
                }
            }
        }
    }

    private void awaitRunning() throws Exception {
        Await.until("all tables are served", Server.LIMIT, () -> {
            if (System.nanoTime() - askedNanos < ASK_INTERVAL.toNanos()) {
                return false;
            }
            JsonNode pipelines = server.get("/api/pipelines").path("pipelines");
            askedNanos = System.nanoTime();
            Set<String> tables = Set.copyOf(server.get("/api/tables").findValuesAsText("name"));
            boolean areAllServed = true;
            for (Case each : cases) {
                for (JsonNode pipeline : pipelinesOf(each, pipelines)) {
                    if (pipeline.path("state").asText().equals("failed")) {
                        // The server may have seen a file before the one that defines its input.
                        long sinceMillis = pipeline.at("/problem/sinceMillis").asLong();
                        if (System.currentTimeMillis() - sinceMillis < FAILURE_GRACE.toMillis()) {
                            areAllServed = false;
                        } else {
                            fail(each, "it does not run: " + pipeline.path("problem"));
                        }
                    }
                    areAllServed &= !pipeline.path("state").asText().equals("starting");
                }
                areAllServed &= failures.containsKey(each.project().seed())
                        || (!pipelinesOf(each, pipelines).isEmpty() // the status is a sample, and may be older
                                && each.project().tables().stream().allMatch(table -> tables.contains(table.name())));
            }
            return areAllServed;
        });
    }

    private static List<JsonNode> pipelinesOf(Case each, JsonNode pipelines) {
        return pipelines
                .valueStream()
                .filter(pipeline -> pipeline.path("name")
                        .asText()
                        .startsWith("p" + each.project().seed() + "_"))
                .toList();
    }

    private void runRound(int round, Random random, boolean isKilled) throws Exception {
        JsonNode pipelines = server.get("/api/pipelines").path("pipelines");
        check(each -> {
            List<RandomInput.Event> events = each.project().input().round(round);
            int readAfter = isKilled ? -1 : random.nextInt(events.size());
            String wrong = null;
            for (int i = 0; i < events.size() - (isKilled ? 1 : 0); i++) {
                send(each, events.get(i));
                wrong = i == readAfter ? readDuring(each, round) : wrong;
            }
            if (random.nextInt(10) == 0) {
                List<JsonNode> own = pipelinesOf(each, pipelines);
                String name = own.get(random.nextInt(own.size())).path("name").asText();
                if (job == null || !job.runs(name)) {
                    server.post("/api/pipelines/" + name + "/restart");
                }
            }
            return wrong;
        });
        if (isKilled) {
            // The last events of all projects are being processed at the moment of the kill.
            check(each -> {
                List<RandomInput.Event> events = each.project().input().round(round);
                send(each, events.get(events.size() - 1));
                return null;
            });
            server.close();
            kills++;
            server = new Server(folder, server.brokerPort());
            awaitRunning();
            check(each -> readDuring(each, round));
        }
        check(each -> readAfter(each, round));
    }

    /** Each project gets its first event before the change, its last one afterwards, and the others at random steps of it. */
    private void runRoundWithChange(int round, Random random, BatchJob changed) throws Exception {
        Map<Case, Deque<RandomInput.Event>> unsent = new HashMap<>();
        check(each -> {
            unsent.put(each, new ArrayDeque<>(each.project().input().round(round)));
            send(each, unsent.get(each).remove());
            return null;
        });
        changed.apply(
                changed.changeIn(round),
                () -> assertDoesNotThrow(() -> {
                    check(each -> random.nextInt(4) == 0 ? readDuring(each, round) : null);
                    check(each -> {
                        if (unsent.get(each).size() > 1 && random.nextBoolean()) {
                            send(each, unsent.get(each).remove());
                        }
                        return null;
                    });
                }));
        check(each -> {
            for (RandomInput.Event event : unsent.get(each)) {
                send(each, event);
            }
            return readDuring(each, round);
        });
        changed.awaitPlaces(server);
        check(each -> readAfter(each, round));
    }

    private void send(Case each, RandomInput.Event event) throws Exception {
        RandomInput.Source source = each.project().input().sourceOf(event.stream());
        server.producer()
                .send(new ProducerRecord<>(
                        source.name(),
                        source.streams().indexOf(event.stream()),
                        bytes(event.key()),
                        bytes(event.value())))
                .get();
    }

    private @Nullable String readDuring(Case each, int round) throws SQLException {
        try (Statement statement = server.sql().createStatement()) {
            Map<String, List<String>> seen;
            try {
                seen = read(each, statement, false);
            } catch (SQLException e) {
                if (!NO_ANSWER_YET.equals(e.getSQLState())) {
                    throw e;
                }
                refusedReads++;
                return null; // each table by itself is checked in its topic
            }
            List<List<Integer>> points = each.project().input().pointsOf(round);
            agreedReads++;
            for (List<Integer> point : points) {
                if (each.reference().at(point).equals(seen)) {
                    return null;
                }
            }
            return "in round " + round + ", a statement saw " + seen + ", which is the answer for none of " + points;
        }
    }

    private @Nullable String readAfter(Case each, int round) throws Exception {
        List<Map<String, List<String>>> seen = new ArrayList<>();
        try (Statement statement = server.sql().createStatement()) {
            Await.until("a read includes all writes of " + each.project(), Server.LIMIT, () -> {
                try {
                    return seen.add(read(each, statement, true));
                } catch (SQLException e) {
                    if (!String.valueOf(e.getMessage()).contains("within")) {
                        throw e;
                    }
                    return false; // a busy machine
                }
            });
        }
        Map<String, List<String>> wanted =
                each.reference().at(each.project().input().pointBefore(round + 1));
        return seen.get(0).equals(wanted)
                ? null
                : "after round " + round + ", the tables are\n" + seen.get(0) + "\nand not\n" + wanted;
    }

    private static Map<String, List<String>> read(Case each, Statement statement, boolean waits) throws SQLException {
        statement.execute("SET millrace.read_your_writes = " + (waits ? "on" : "off"));
        List<Relation> tables = each.project().tables();
        return Reference.rows(statement, RandomProject.readAll(tables), tables);
    }

    private void checkCommittedStates() throws Exception {
        Map<String, List<List<String>>> states = server.committedStates(cases.stream()
                .map(Case::project)
                .filter(project -> !failures.containsKey(project.seed()))
                .flatMap(project -> project.tables().stream()
                        .filter(table ->
                                !project.isPartitioned(table) && (job == null || !job.mixesPoints(project, table))))
                .map(Relation::name)
                .toList());
        check(each -> {
            for (Relation table : each.project().tables()) {
                int round = 0;
                for (List<String> state : states.getOrDefault(table.name(), List.of())) {
                    committedStates++;
                    round = firstRoundWith(each, table, state, round);
                    if (round == RandomInput.ROUNDS) {
                        return table.name() + " once had " + state + "; all its states: " + states.get(table.name());
                    }
                }
            }
            return null;
        });
    }

    /** A table never returns to an earlier round. */
    private static int firstRoundWith(Case each, Relation table, List<String> state, int from) throws SQLException {
        for (int round : IntStream.range(from, RandomInput.ROUNDS).toArray()) {
            for (List<Integer> point : each.project().input().pointsOf(round)) {
                if (state.equals(each.reference().at(point).get(table.name()))) {
                    return round;
                }
            }
        }
        return RandomInput.ROUNDS;
    }

    private void check(Check check) throws Exception {
        for (Case each : cases) {
            String wrong = failures.containsKey(each.project().seed()) ? null : check.of(each);
            if (wrong != null) {
                fail(each, wrong);
            }
        }
    }

    private void fail(Case each, String wrong) {
        String report = wrong + "\n" + each.project();
        if (failures.putIfAbsent(each.project().seed(), report) == null) {
            System.out.println("FAILED: " + report);
        }
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }
}
