package io.millrace.bench.run;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * How the native engine scales: an aggregate and a join of Nexmark, from memory, on one worker and on several, each on as
 * many cores; and what state costs when there is more of it.
 */
public final class ScalingBench {
    /** The aggregate takes a fifth of the join's time for an event: with as many, it would be over before all is compiled. */
    private static final List<Load> LOADS = List.of(new Load(NexmarkQuery.Q17, 5), new Load(NexmarkQuery.Q20, 1));

    /** Runs of each query, of which the one with the middle gain counts: cores of a virtual machine change their speed. */
    private static final int ROUNDS = 3;

    private static final List<String> SHAPES = List.of("aggregate", "join");

    /** State of fewer bytes is lost in what else comes and goes in a heap. */
    private static final long HEAP_NOISE_BYTES = 4 << 20;

    private final ScalingSettings settings;
    private final Consumer<String> progress;
    private final ObjectMapper json = Json.mapper();

    /** @param times how many times the events of the settings the query reads */
    private record Load(NexmarkQuery query, int times) {}

    /** @param progress told what is going on, a line at a time */
    public ScalingBench(ScalingSettings settings, Consumer<String> progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /** Runs all; each result is given as soon as it is there. */
    public void run(Consumer<WorkersResult> workers, Consumer<StateResult> state)
            throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("millrace-bench");
        try {
            for (Load load : LOADS) {
                List<WorkersResult> rounds = new ArrayList<>();
                for (int round = 1; round <= ROUNDS; round++) {
                    rounds.add(compare(load, folder));
                }
                rounds.sort(Comparator.comparingDouble(WorkersResult::gain));
                workers.accept(rounds.get(ROUNDS / 2));
            }
            for (String shape : SHAPES) {
                for (long keys : settings.keys()) {
                    progress.accept(String.format(Locale.ROOT, "%s of %,d keys ...", shape, keys));
                    StateRun run = new StateRun(
                            shape,
                            keys,
                            settings.changes(),
                            settings.workers(),
                            folder.resolve("plans").toString());
                    StateProcess.plan(run);
                    state.accept(inProcess(StateProcess.class, run, StateResult.class, List.of(), folder));
                }
            }
        } finally {
            FileTrees.delete(folder);
        }
    }

    private WorkersResult compare(Load load, Path folder) throws IOException, InterruptedException {
        double machineGain = stepsPerSecond(settings.workers(), folder) / stepsPerSecond(1, folder);
        QueryResult one = run(load, 1, folder);
        QueryResult several = run(load, settings.workers(), folder);
        return new WorkersResult(load.query(), settings.workers(), canBindCores(), machineGain, one, several);
    }

    private QueryResult run(Load load, int workers, Path folder) throws IOException, InterruptedException {
        progress.accept(load.query().id() + " on " + workers + (workers == 1 ? " worker ..." : " workers ..."));
        long events = settings.events() * load.times();
        QueryRun run = new QueryRun(
                load.query(),
                EventInput.MEMORY,
                BenchEngine.NATIVE,
                events,
                workers,
                Map.of(
                        "EVENTS", String.valueOf(events),
                        "EVENT_RATE", "10000",
                        "SPLITS", String.valueOf(workers)),
                folder.resolve("plans").toString(),
                folder.toString(),
                null);
        QueryProcess.plan(run);
        return inProcess(QueryProcess.class, run, QueryResult.class, onCores(workers), folder);
    }

    private double stepsPerSecond(int threads, Path folder) throws IOException, InterruptedException {
        return inProcess(CoresProcess.class, threads, Double.class, onCores(threads), folder);
    }

    private static List<String> onCores(int number) {
        return canBindCores() ? List.of("taskset", "-c", "0-" + (number - 1)) : List.of();
    }

    /** By {@code taskset}, which Linux has. */
    private static boolean canBindCores() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Arrays.stream(path.split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "taskset")));
    }

    private <T> T inProcess(Class<?> main, Object run, Class<T> answerType, List<String> before, Path folder)
            throws IOException, InterruptedException {
        Path request = folder.resolve("run.json");
        Path answer = folder.resolve("result.json");
        Files.deleteIfExists(answer);
        json.writeValue(request.toFile(), run);
        List<String> options = new ArrayList<>(BenchEngine.NATIVE.jvmOptions());
        options.addAll(settings.jvmOptions());
        options.add(0, "-Xmx" + settings.heap());
        Process process = ChildJvm.start(
                main, options, List.of(request.toString(), answer.toString()), ProcessBuilder.Redirect.DISCARD, before);
        try {
            if (process.waitFor() != 0 || !Files.exists(answer)) {
                throw new MillraceException(
                        ErrorCode.INTERNAL, "The process of " + run + " ended with exit code " + process.exitValue());
            }
            return json.readValue(answer.toFile(), answerType);
        } finally {
            process.destroyForcibly();
        }
    }

    /** The head of the table of {@link WorkersResult}s. */
    public static String workersHead() {
        return String.format(
                Locale.ROOT,
                "%-6s %14s %14s %6s %8s %9s %11s%n",
                "query",
                "1: events/s",
                "n: events/s",
                "gain",
                "machine",
                "possible",
                "cores busy");
    }

    public static String line(WorkersResult result) {
        String problem = result.one().problem() != null
                ? result.one().problem()
                : result.several().problem();
        if (problem != null) {
            return result.query().id() + " " + problem + "\n";
        }
        return String.format(
                Locale.ROOT,
                "%-6s %14.0f %14.0f %6.2f %8.2f %9.2f %11.2f  %d workers%s%n",
                result.query().id(),
                WorkersResult.secondHalfPerSecond(result.one()),
                WorkersResult.secondHalfPerSecond(result.several()),
                result.gain(),
                result.machineGain(),
                result.possibleGain(),
                result.coresUsed(),
                result.workers(),
                result.coresAreBound() ? ", on as many cores" : ", all cores for both: taskset is missing");
    }

    /** The head of the table of {@link StateResult}s. */
    public static String stateHead() {
        return String.format(
                Locale.ROOT,
                "%-10s %12s %12s %14s %14s %14s %14s%n",
                "state of",
                "keys",
                "rows",
                "ns CPU/new row",
                "ns CPU/change",
                "heap bytes/row",
                "counted/row");
    }

    public static String line(StateResult result) {
        return String.format(
                Locale.ROOT,
                "%-10s %12d %12d %14s %14s %14s %14.1f%n",
                result.shape(),
                result.keys(),
                result.stateRows(),
                orDash("%.0f", result.fillNanos()),
                orDash("%.0f", result.changeNanos()),
                orDash("%.1f", result.heapBytes() < HEAP_NOISE_BYTES ? Double.NaN : result.heapBytesPerRow()),
                (double) result.countedBytes() / result.stateRows());
    }

    /** A number, or a dash for one that could not be measured. */
    private static String orDash(String format, double number) {
        return Double.isNaN(number) ? "-" : String.format(Locale.ROOT, format, number);
    }
}
