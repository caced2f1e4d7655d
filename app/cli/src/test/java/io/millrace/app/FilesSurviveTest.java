package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.builtin.DataGenConnector;
import io.millrace.connect.file.FileConnector;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.Steps;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From files to files through a pipeline that keeps its state, and is killed. */
@Tag("slow")
class FilesSurviveTest {
    private static final Map<String, PlannedScript> PLANNED = new ConcurrentHashMap<>();
    private static final int BOXES = 30_000;
    private static final String SQL = """
            CREATE TABLE boxes (id INT, shelf STRING, weight INT)
              WITH ('connector' = 'filesystem', 'path' = '/INPUT/in', 'format' = 'csv');
            CREATE TABLE heavy (id INT, weight INT, shelf STRING) PARTITIONED BY (shelf)
              WITH ('connector' = 'filesystem', 'path' = '/OUTPUT/heavy', 'format' = 'json',
                    'sink.rolling-policy.file-size' = '30 kb');
            INSERT INTO heavy SELECT id, weight, shelf FROM boxes WHERE weight > 20;
            """;

    /** Of a generator with the time of the clock, at a rate that takes about a second. */
    private static final String WINDOWS = """
            CREATE TABLE ticks (made TIMESTAMP(3), WATERMARK FOR made AS made - INTERVAL '0.001' SECOND)
              WITH ('connector' = 'datagen', 'rows-per-second' = '20000', 'number-of-rows' = '20000');
            CREATE TABLE counts (begins TIMESTAMP(3), n BIGINT)
              WITH ('connector' = 'filesystem', 'path' = '/OUTPUT/counts', 'format' = 'csv');
            INSERT INTO counts SELECT window_start, COUNT(*) FROM TABLE(TUMBLE(TABLE ticks, DESCRIPTOR(made), INTERVAL '0.05' SECOND))
              GROUP BY window_start, window_end;
            """;

    @TempDir
    private Path temp;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rows written to files",
                "epoch of files recorded",
                "files closed",
                "file published",
                "epoch handed over",
                "arrival recorded"
            })
    void everyRowIsInTheFilesOnceWhereverAProcessEnds(String step) throws Exception {
        writeBoxes();
        Path run = killed(SQL, step, new Random(step.hashCode()), 3);
        assertThat(lines(run)).isEqualTo(expected(BOXES));
    }

    @Test
    void everyRowOfAGeneratorIsInOneWindowThoughItsTimesAreThoseOfTheClock() throws Exception {
        Path run = killed(WINDOWS, "epoch handed over", new Random(3), 200);
        List<String[]> windows =
                lines(run).stream().map(line -> line.split(",", -1)).toList();
        assertThat(windows.stream().map(window -> window[0])).doesNotHaveDuplicates();
        assertThat(windows.stream()
                        .mapToInt(window -> Integer.parseInt(window[1]))
                        .sum())
                .isEqualTo(20_000);
    }

    /**
     * Runs a pipeline to its end, through two kills.
     *
     * @param step after which it is killed, when that has been done up to {@code most} times
     * @return the folder of the last run
     */
    private Path killed(String sql, String step, Random random, int most) throws Exception {
        Path run = temp.resolve("run-0");
        for (int kill = 1; kill <= 2; kill++) {
            Path used = run;
            Path next = temp.resolve("run-" + kill);
            AtomicInteger left = new AtomicInteger(1 + random.nextInt(most));
            AtomicBoolean isKilled = new AtomicBoolean();
            Steps.watch(done -> {
                if (done.equals(step) && left.decrementAndGet() == 0) {
                    copy(used.resolve("out"), next.resolve("out")); // first: what is recorded later has not arrived
                    copy(used.resolve("state"), next.resolve("state"));
                    isKilled.set(true);
                }
            });
            try (NativePipeline pipeline = start(run, sql)) {
                Await.until("the step is done", () -> isKilled.get() || pipeline.await(1));
            } finally {
                Steps.watch(done -> {});
            }
            assertThat(isKilled.get() || kill > 1)
                    .as("the step is one of this pipeline's")
                    .isTrue();
            run = isKilled.get() ? next : run;
        }
        finish(run, sql);
        return run;
    }

    private void finish(Path run, String sql) throws Exception {
        try (NativePipeline pipeline = start(run, sql)) {
            pipeline.await();
        }
    }

    @Test
    void aFileThatHasGrownIsReadOnAfterAnEnd() throws Exception {
        writeBoxes();
        Path run = temp.resolve("run");
        finish(run, SQL);
        assertThat(lines(run)).isEqualTo(expected(BOXES));
        writeBoxes(BOXES + 10);
        finish(run, SQL);
        assertThat(lines(run)).isEqualTo(expected(BOXES + 10));
    }

    @Test
    void aFileThatWasEditedIsNamed() throws Exception {
        writeBoxes();
        Path run = temp.resolve("run");
        finish(run, SQL);
        Path edited = temp.resolve("in/a.csv");
        Files.writeString(edited, Files.readString(edited).replace("77,s2,77", "77,s2,7"));
        assertThatThrownBy(() -> start(run, SQL))
                .isInstanceOf(ChangedInputException.class)
                .hasMessageContaining("(path=" + edited + ")");
    }

    private void writeBoxes() throws IOException {
        writeBoxes(BOXES);
    }

    /** Two files; whatever there is more than usual goes to the second. */
    private void writeBoxes(int count) throws IOException {
        Files.createDirectories(temp.resolve("in"));
        Files.write(temp.resolve("in/a.csv"), boxes(0, BOXES / 2));
        Files.write(temp.resolve("in/b.csv"), boxes(BOXES / 2, count));
    }

    private static List<String> boxes(int from, int to) {
        List<String> lines = new ArrayList<>(List.of("id,shelf,weight"));
        for (int id = from; id < to; id++) {
            lines.add(id + ",s" + id % 3 + "," + id % 100);
        }
        return lines;
    }

    private static List<String> expected(int boxes) {
        List<String> lines = new ArrayList<>();
        for (int id = 0; id < boxes; id++) {
            if (id % 100 > 20) {
                lines.add("shelf=s" + id % 3 + " {\"id\":" + id + ",\"weight\":" + id % 100 + "}");
            }
        }
        lines.sort(null);
        return lines;
    }

    /** What readers see: lines with the names of their partitions. */
    private static List<String> lines(Path run) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(run.resolve("out"))) {
            for (Path file : files.filter(
                            path -> String.valueOf(path.getFileName()).startsWith("part-"))
                    .toList()) {
                String partition =
                        String.valueOf(Objects.requireNonNull(file.getParent()).getFileName());
                Files.readAllLines(file).forEach(line -> lines.add(partition + " " + line));
            }
        }
        lines.sort(null);
        return lines;
    }

    /** The folder of a run has its state and its results. */
    private NativePipeline start(Path run, String sql) throws IOException {
        Files.createDirectories(run.resolve("out"));
        // Planned once: only the folders differ.
        PlannedScript planned = PLANNED.computeIfAbsent(
                sql,
                key -> Planner.plan(
                        Script.of("boxes.sql", key), PlannerOptions.defaults().withCacheDirectory(null)));
        String plan = planned.compiled()
                .json()
                .replace("/INPUT", temp.toString())
                .replace("/OUTPUT", run.resolve("out").toString());
        PipelineSettings settings = new PipelineSettings(2, 4_000, letters -> {}, InstantSource.system())
                .withState(new StateSettings(StateFolder.open(run.resolve("state"), "boxes"), 20));
        return NativePipeline.start("boxes", graph(plan, planned), settings);
    }

    private static Graph graph(String plan, PlannedScript planned) {
        FunctionClasses functions = new FunctionClasses(FilesSurviveTest.class.getClassLoader(), planned.functions());
        try (GraphCompiler compiler = GraphCompiler.prepare(
                PlanReader.read(plan),
                new ConnectorRegistry(List.of(new FileConnector(), new DataGenConnector())),
                Configuration.fromMap(Map.copyOf(planned.configuration())),
                functions)) {
            return compiler.link();
        }
    }

    private static void copy(Path from, Path to) {
        try {
            copyOnce(from, to);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void copyOnce(Path from, Path to) throws IOException {
        List<Path> files;
        try (Stream<Path> walk = Files.walk(from)) {
            files = walk.toList();
        } catch (UncheckedIOException e) {
            copyOnce(from, to);
            return;
        }
        for (Path file : files) {
            Path copy = to.resolve(from.relativize(file));
            try {
                if (Files.isDirectory(file)) {
                    Files.createDirectories(copy);
                } else {
                    Files.copy(file, copy);
                }
            } catch (NoSuchFileException e) {
                delete(to); // replaced by a newer one meanwhile; a crash has one moment, so look again
                copyOnce(from, to);
                return;
            }
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.sorted((a, b) -> b.compareTo(a)).toList()) {
                Files.delete(path);
            }
        }
    }
}
