package io.millrace.app.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.data.MillraceException;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.change.GraphVersion;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.recovery.InputProgress;
import io.millrace.engine.recovery.RestorePoints;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StoredProgress;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlFile;
import io.millrace.testkit.Await;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.MemorySource;
import io.millrace.testkit.ObservedFiles;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A crash or a failure at any file operation of a transition leaves a pipeline as it was before, or as it is after it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TransitionCrashTest {
    private static final String NAME = "shop";
    private static final String BROKER = "localhost:9092";
    private static final RestartPolicy RESUMES = new RestartPolicy(true, true, false);

    private final TableTraits traits = new TableTraits(getClass().getClassLoader());
    private final PlannedScript first = plan("logged");
    private final PlannedScript second = plan("audited");
    private final PlannedScript third = plan("archived");
    private final StateMapping secondToThird = new StateMapping(version(second), version(third));

    /** The first version has left state and a record of its log. The second one is current, and has a restore point. */
    private Path sample;

    @BeforeAll
    void runTwoVersions(@TempDir Path root) throws Exception {
        sample = root;
        PipelineStates states = new PipelineStates(root, BROKER);
        run(states, first);
        transitions(states).carry(NAME, second, new StateMapping(version(first), version(second)));
        run(states, second);
        states.setKnownLineages(NAME, new KnownLineages(Set.of("6f1c"), false, Map.of()));
    }

    private record Change(String name, Consumer<PipelineStates> work) {
        @Override
        public String toString() {
            return name;
        }
    }

    Stream<Change> changes() {
        RefillPlan refill = RefillPlan.exact(secondToThird, RefillPlan.Tables.CONTINUED);
        return Stream.of(
                new Change("carry", states -> transitions(states).carry(NAME, third, secondToThird)),
                new Change("fork", states -> transitions(states).fork(NAME, third, refill, List.of())),
                new Change(
                        "inherit",
                        states -> transitions(states)
                                .inherit(NAME, third, states.folderOf(NAME).orElseThrow(), refill, List.of())),
                new Change("take over", states -> transitions(states).takeOver(NAME, first)),
                new Change("discard", states -> transitions(states).discard(NAME, first)),
                new Change("roll back", states -> states.rollBack(NAME, second)),
                new Change("rewind", states -> {
                    List<RestorePoints.Point> points = transitions(states).points(NAME);
                    List<Transition.Skip> skips = List.of(new Transition.Skip("orders-0", 7, 9));
                    transitions(states).rewind(NAME, third, points.get(points.size() - 1), refill, skips);
                }),
                new Change(
                        "reset and resend",
                        states -> states.atomically(NAME, () -> {
                            transitions(states).reset(NAME);
                            transitions(states).resend(NAME, second);
                        })),
                new Change(
                        "end",
                        states -> states.atomically(NAME, () -> {
                            transitions(states).retire(NAME);
                            states.end(NAME);
                        })),
                new Change(
                        "expire",
                        states -> states.atomically(NAME, () -> {
                            RemovedStates removed = new RemovedStates(states, transitions(states));
                            removed.markRemoved(NAME, 1);
                            removed.deleteState(NAME);
                        })),
                new Change("delete", states -> states.delete(NAME)));
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aCrashLeavesTheOldOrTheNewState(Change change, @TempDir Path root) throws IOException {
        copy(sample, root);
        String before = contents(root);
        Map<String, String> left = new TreeMap<>();

        change.work().accept(observed(root, operation -> left.putIfAbsent(contents(root), operation)));

        String after = contents(root);
        assertThat(after).isNotEqualTo(before);
        left.forEach((contents, operation) ->
                assertThat(contents).as("before: %s", operation).isIn(before, after));
        assertThat(left).containsKeys(before, after);
    }

    @Test
    void aResetCanBeRepeatedAfterAnyFailure(@TempDir Path temp) throws IOException {
        aFailureLeavesTheOldOrTheNewState(
                changes()
                        .filter(each -> each.name().startsWith("reset"))
                        .findAny()
                        .orElseThrow(),
                temp);
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("changes")
    void aFailureLeavesTheOldOrTheNewState(Change change, @TempDir Path temp) throws IOException {
        String before = contents(sample);
        Path root = copy(sample, temp.resolve("root"));
        AtomicInteger operations = new AtomicInteger();
        change.work().accept(observed(root, operation -> operations.incrementAndGet()));
        String after = contents(root);

        for (int failing = 0; failing < operations.get(); failing++) {
            FileTrees.delete(root);
            copy(sample, root);
            AtomicInteger left = new AtomicInteger(failing);
            List<String> failed = new ArrayList<>();
            PipelineStates states = observed(root, operation -> {
                if (left.getAndDecrement() == 0) {
                    failed.add(operation);
                    throw new IOException("No space left on device");
                }
            });
            try {
                change.work().accept(states);
            } catch (MillraceException | UncheckedIOException e) {
                assertThat(contents(root)).as("%s has failed", failed).isIn(before, after);
                if (contents(root).equals(before)) {
                    change.work().accept(states);
                }
            }
            assertThat(contents(root)).as("after a failure of %s", failed).isEqualTo(after);
        }
    }

    @Test
    void whatACrashLeavesBehindIsDeletedByTheNextStart(@TempDir Path temp) throws IOException {
        Path root = copy(sample, temp.resolve("root"));
        Path left = temp.resolve("crash");
        Path pipeline = left.resolve(NAME);
        transitions(observed(root, operation -> {
                    if (operation.startsWith("rename") && operation.endsWith(PipelineFolder.MANIFEST)) {
                        copy(root, left);
                    }
                }))
                .carry(NAME, third, secondToThird);
        assertThat(PipelineFolder.subfolders(pipeline)).isNotEqualTo(PipelineFolder.subfolders(sample.resolve(NAME)));

        Objects.requireNonNull(new PipelineStates(left, BROKER).open(NAME, second, RESUMES, false))
                .folder()
                .close();

        for (String folder : List.of("", StateTransitions.DELIVERED)) {
            assertThat(PipelineFolder.subfolders(pipeline.resolve(folder)))
                    .isEqualTo(PipelineFolder.subfolders(sample.resolve(NAME).resolve(folder)));
        }
    }

    @Test
    void progressAndDeliveriesOutliveTheState(@TempDir Path root) throws IOException {
        PipelineStates states = new PipelineStates(copy(sample, root), BROKER);
        Path state = states.folderOf(NAME).orElseThrow();
        InputProgress progress = StoredProgress.read(state);
        List<Transition.Skip> skips = List.of(new Transition.Skip("orders-0", 7, 9));
        Transition.NONE.withSkips(skips).write(StateFiles.of(state));
        RemovedStates removed = new RemovedStates(states, transitions(states));

        removed.markRemoved(NAME, 1);
        removed.deleteState(NAME);

        Path summary = transitions(states).folderOf(NAME, second);
        assertThat(sizes(summary)).containsOnlyKeys("plan.json", "progress.json", "transition.json");
        assertThat(StoredProgress.read(summary)).isEqualTo(progress);
        assertThat(transitions(states).continuedLogs(NAME, second)).containsExactly("audited");

        transitions(states).inherit(NAME, second, null, null, List.of());
        Objects.requireNonNull(states.open(NAME, second, RESUMES, false))
                .folder()
                .close();
        assertThat(states.skips(NAME)).isEqualTo(skips);
        assertThat(removed.find(NAME)).isNull();
    }

    /** All that is valid in the pipeline's folder, as a new process finds it, without the names that are chosen anew in each run. */
    private static String contents(Path root) throws IOException {
        Path folder = root.resolve(NAME);
        PipelineManifest manifest = new PipelineFolder(folder).manifest();
        List<String> lines = new ArrayList<>();
        for (Map.Entry<String, String> state : manifest.folders().entrySet()) {
            lines.add(state.getKey() + " " + sizes(folder.resolve(state.getValue())));
            manifest = manifest.withFolder(state.getKey(), null);
        }
        for (String name : manifest.delivered()) {
            Path record = folder.resolve(StateTransitions.DELIVERED).resolve(name);
            lines.add(Files.readString(record.resolve("record.json")) + sizes(record));
        }
        lines.sort(null);
        return Json.mapper().writeValueAsString(manifest.withDelivered(List.of())) + "\n" + String.join("\n", lines);
    }

    private static Map<String, Long> sizes(Path folder) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        for (String name : StateFiles.of(folder).names()) {
            sizes.put(name, Files.size(folder.resolve(name)));
        }
        sizes.remove("lock");
        return sizes;
    }

    private static PipelineStates observed(Path root, ObservedFiles.Hook hook) {
        return new PipelineStates(ObservedFiles.observe(root, hook), BROKER);
    }

    private StateTransitions transitions(PipelineStates states) {
        return new StateTransitions(states, traits);
    }

    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path path : tree.toList()) {
                Path target = to.resolve(from.relativize(path));
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(path, target);
                }
            }
        }
        return to;
    }

    private void run(PipelineStates states, PlannedScript script) throws Exception {
        MemorySource orders = orders();
        int events = script.equals(first) ? 3 : 5;
        for (int i = 0; i < events; i++) {
            orders.append("orders-0", TestRow.row(i % 2, i));
        }
        Graph graph;
        try (GraphCompiler compiler = compiler(script, orders)) {
            graph = compiler.link();
        }
        StateSettings state = Objects.requireNonNull(states.open(NAME, script, RESUMES, false))
                .withOutputs(transitions(states).outputs(NAME, script, false, graph));
        PipelineSettings settings = PipelineSettings.of(1, letters -> {}).withState(state);
        try (NativePipeline pipeline = NativePipeline.start(NAME, graph, settings)) {
            Await.until("all is committed", () -> orders.commits().contains(Map.of("orders-0", (long) events)));
            pipeline.stop();
        }
    }

    private static MemorySource orders() {
        return new MemorySource(TestRows.rowType("shop INT, amount INT"), "orders-0");
    }

    private static GraphVersion version(PlannedScript script) {
        try (GraphCompiler compiler = compiler(script, orders())) {
            return GraphVersion.of(compiler, "");
        }
    }

    /** The tables are declared as topics, which says how versions treat them, but are in memory. */
    private static GraphCompiler compiler(PlannedScript script, MemorySource orders) {
        MemoryConnectors connectors = new MemoryConnectors().source("orders", orders);
        script.sinks().forEach(sink -> connectors.sink(sink.name(), request -> new MemorySink(request.consumedType())));
        return GraphCompiler.prepare(
                PlanReader.read(script.compiled().json()),
                connectors,
                Configuration.fromMap(script.configuration()),
                FunctionClasses.of(TransitionCrashTest.class.getClassLoader()));
    }

    private static PlannedScript plan(String log) {
        String sql = """
                CREATE TABLE orders (shop INT, amount INT)
                WITH ('connector' = 'kafka', 'topic' = 'orders', 'format' = 'json', %1$s);
                CREATE TABLE totals (shop INT PRIMARY KEY NOT ENFORCED, total INT)
                WITH ('connector' = 'upsert-kafka', 'topic' = 'totals', 'key.format' = 'json', 'value.format' = 'json', %1$s);
                CREATE TABLE %2$s (shop INT, amount INT)
                WITH ('connector' = 'kafka', 'topic' = '%2$s', 'format' = 'json', %1$s);
                INSERT INTO totals SELECT shop, SUM(amount) FROM orders GROUP BY shop;
                INSERT INTO %2$s SELECT * FROM orders;
                """.formatted("'properties.bootstrap.servers' = '" + BROKER + "'", log);
        return Planner.plan(
                Script.read(List.of(new SqlFile("shop.sql", sql)), Map.of()),
                PlannerOptions.defaults().withCacheDirectory(null));
    }
}
