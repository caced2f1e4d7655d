package io.millrace.bench.run;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What it costs that state outlives its process: how long epochs wait, how much is written, how long a restart takes. */
public final class RecoveryBench {
    /** Comes while the process is killed, and to the one after it. */
    private static final long CHANGES = 2_000_000_000L;

    private final List<Long> keys;
    private final int workers;
    private final String heap;
    private final List<String> jvmOptions;
    private final Consumer<String> progress;
    private final ObjectMapper json = Json.mapper();

    /**
     * @param keys sizes of state
     * @param heap largest heap of a process
     * @param progress told what is going on, a line at a time
     */
    public RecoveryBench(
            List<Long> keys, int workers, String heap, List<String> jvmOptions, Consumer<String> progress) {
        this.keys = keys;
        this.workers = workers;
        this.heap = heap;
        this.jvmOptions = jvmOptions;
        this.progress = progress;
    }

    /** Runs all; each result is given as soon as it is there. */
    public void run(Consumer<RecoveryResult> results) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("millrace-bench");
        try {
            for (long number : keys) {
                progress.accept(String.format(Locale.ROOT, "%,d keys ...", number));
                StateRun state = new StateRun(
                        "aggregate",
                        number,
                        CHANGES,
                        workers,
                        folder.resolve("plans").toString());
                StateProcess.plan(state);
                String kept = folder.resolve("state-" + number).toString();
                RecoveryResult first = start(new RecoveryRun(state, kept, false), folder);
                long killed = System.nanoTime();
                start(new RecoveryRun(state, kept, true), folder);
                results.accept(first.restartedAfter(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killed)));
                FileTrees.delete(Path.of(kept));
            }
        } finally {
            FileTrees.delete(folder);
        }
    }

    /** Starts a process, waits for its result, and kills it. */
    private RecoveryResult start(RecoveryRun run, Path folder) throws IOException, InterruptedException {
        Path request = folder.resolve("run.json");
        Path answer = folder.resolve("result.json");
        Files.deleteIfExists(answer);
        json.writeValue(request.toFile(), run);
        List<String> options = new ArrayList<>(BenchEngine.NATIVE.jvmOptions());
        options.addAll(jvmOptions);
        options.add(0, "-Xmx" + heap);
        Process process = ChildJvm.start(
                RecoveryProcess.class,
                options,
                List.of(request.toString(), answer.toString()),
                ProcessBuilder.Redirect.DISCARD);
        try {
            while (!Files.exists(answer)) {
                if (process.waitFor(1, TimeUnit.MILLISECONDS)) {
                    throw new MillraceException(
                            ErrorCode.INTERNAL,
                            "The process of " + run + " ended with exit code " + process.exitValue());
                }
            }
            return json.readValue(answer.toFile(), RecoveryResult.class);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** The head of the table. */
    public static String head() {
        return String.format(
                Locale.ROOT,
                "%12s %10s %14s %12s %16s %12s%n",
                "keys",
                "state MB",
                "pause ms",
                "snapshot s",
                "1% changed MB",
                "restart s");
    }

    public static String line(RecoveryResult result) {
        return String.format(
                Locale.ROOT,
                "%12d %10.0f %14.1f %12.1f %16.1f %12.1f%n",
                result.keys(),
                result.stateBytes() / 1e6,
                result.pauseMillis(),
                result.snapshotMillis() / 1e3,
                result.changedBytes() / 1e6,
                result.restartMillis() / 1e3);
    }
}
