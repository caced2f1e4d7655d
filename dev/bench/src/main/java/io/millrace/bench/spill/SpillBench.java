package io.millrace.bench.spill;

import io.millrace.base.FileTrees;
import io.millrace.base.Json;
import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.ChildJvm;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs queries whose state exceeds the memory budget, each in a process of its own, with files in a temporary folder. */
public final class SpillBench implements AutoCloseable {
    /** The heap of either engine, apart from its state. */
    private static final long WORKING_HEAP_BYTES = 512L << 20;

    private static final long CHECK_MILLIS = 10;

    private final SpillSettings settings;
    private final Path folder;
    private final Path state;
    private final boolean isCacheLimited;

    /**
     * A restart after {@code kill -9}.
     *
     * @param restartMillis from the start of the JVM until a new result is delivered
     * @param cpuMillis the CPU time of the new process up to then
     */
    public record Restart(long keys, long spilledBytes, long replayedRows, long restartMillis, long cpuMillis) {}

    private record Outcome(SpillUsage usage, long processMillis, long processCpuMillis) {}

    public SpillBench(SpillSettings settings) throws IOException, InterruptedException {
        this.settings = settings;
        this.folder = Files.createTempDirectory("millrace-bench");
        this.state = folder.resolve("state");
        this.isCacheLimited = settings.pageCacheBytes() > 0 && PageCacheLimit.worksIn(folder);
    }

    /** False if no limit was asked for, or this machine cannot enforce it. */
    public boolean isCacheLimited() {
        return isCacheLimited;
    }

    /** Runs a query in memory, and then on each engine within the budget. */
    public SpillResult compare(SpillQuery query, boolean isSkewed, int multiple, List<BenchEngine> engines)
            throws IOException, InterruptedException {
        long keys = query.keysFor(multiple * settings.budgetBytes());
        SpillRun reference = run(SpillRun.Goal.FINISH, query, isSkewed, keys, BenchEngine.NATIVE);
        SpillUsage inMemory = fromScratch(reference, false).usage();
        if (inMemory.spilledBytes() > 0) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The state does not fit the heap of the run in memory, " + settings.referenceHeap(),
                    "Raise --heap, or lower --budget.",
                    null);
        }
        Map<String, SpillUsage> usages = new LinkedHashMap<>();
        for (BenchEngine engine : engines) {
            usages.put(
                    engine.id(),
                    fromScratch(run(SpillRun.Goal.FINISH, query, isSkewed, keys, engine), true)
                            .usage());
        }
        return new SpillResult(query, isSkewed, multiple, keys, inMemory, usages);
    }

    /** Builds the aggregate's state on the native engine, kills the process, and starts another. */
    public Restart restart(long stateBytes) throws IOException, InterruptedException {
        SpillQuery query = SpillQuery.AGGREGATE;
        long keys = query.keysFor(stateBytes);
        SpillRun fill = run(SpillRun.Goal.FILL, query, true, keys, BenchEngine.NATIVE);
        Outcome filled = execute(fill, limitedJvm(fill), false);
        if (isCacheLimited) {
            PageCacheLimit.evict(state);
        }
        SpillRun resume = run(SpillRun.Goal.RESUME, query, true, keys, BenchEngine.NATIVE);
        Outcome resumed = execute(resume, limitedJvm(resume), false);
        FileTrees.delete(state);
        return new Restart(
                keys,
                filled.usage().spilledBytes(),
                SpillProcess.REPLAYED_ROWS,
                resumed.processMillis(),
                resumed.processCpuMillis());
    }

    private SpillRun run(SpillRun.Goal goal, SpillQuery query, boolean isSkewed, long keys, BenchEngine engine) {
        return new SpillRun(
                goal,
                query,
                isSkewed,
                keys,
                engine,
                settings.budgetBytes(),
                settings.workers(),
                state.resolve("pipeline").toString(),
                folder.resolve("plans").toString());
    }

    private Outcome fromScratch(SpillRun run, boolean isWithinBudget) throws IOException, InterruptedException {
        Outcome outcome = isWithinBudget
                ? execute(run, limitedJvm(run), isCacheLimited)
                : execute(run, List.of("-Xmx" + settings.referenceHeap()), false);
        FileTrees.delete(state);
        return outcome;
    }

    /** The native engine has its budget on the heap, and RocksDB has it outside. */
    private static List<String> limitedJvm(SpillRun run) {
        return run.engine().isFlink()
                ? List.of("-Xmx" + WORKING_HEAP_BYTES)
                : List.of(
                        "-Xmx" + (WORKING_HEAP_BYTES + run.budgetBytes()),
                        "-D" + MemoryBudget.PROPERTY + "=" + run.budgetBytes());
    }

    /** Starts a process, waits for its answer, and kills it. */
    private Outcome execute(SpillRun run, List<String> memory, boolean limitsCache)
            throws IOException, InterruptedException {
        if (!run.engine().isFlink()) {
            run.plan();
        }
        Path request = folder.resolve("run.json");
        Path answer = folder.resolve("result.json");
        Files.deleteIfExists(answer);
        Json.mapper().writeValue(request.toFile(), run);
        List<String> options = new ArrayList<>(run.engine().jvmOptions());
        options.addAll(memory);
        options.add("-Djava.io.tmpdir=" + Files.createDirectories(state));
        options.addAll(settings.jvmOptions());
        List<Path> jars = run.engine().isFlink() ? settings.flinkJars() : List.of();
        long startNanos = System.nanoTime();
        Process process = ChildJvm.withJars(
                        SpillProcess.class, options, List.of(request.toString(), answer.toString()), jars)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            PageCacheLimit cache = new PageCacheLimit(process.toHandle(), state, settings.pageCacheBytes());
            while (!Files.exists(answer)) {
                if (process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS) && !Files.exists(answer)) {
                    throw new MillraceException(
                            ErrorCode.INTERNAL,
                            "The " + run.query().id() + " on " + run.engine().id() + " ended with exit code "
                                    + process.exitValue());
                }
                if (limitsCache) {
                    cache.check();
                }
            }
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
            long cpuMillis =
                    process.info().totalCpuDuration().map(Duration::toMillis).orElse(0L);
            if (run.goal() == SpillRun.Goal.FINISH) {
                process.waitFor(1, TimeUnit.MINUTES); // a profiler writes its file at the exit
            }
            return new Outcome(Json.mapper().readValue(answer.toFile(), SpillUsage.class), millis, cpuMillis);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Override
    public void close() throws IOException {
        FileTrees.delete(folder);
    }
}
