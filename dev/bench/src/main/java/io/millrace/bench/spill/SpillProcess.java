package io.millrace.bench.spill;

import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.bench.checksum.Checksums;
import io.millrace.bench.keys.Hold;
import io.millrace.bench.run.FlinkJob;
import io.millrace.bench.run.Job;
import io.millrace.bench.run.Looks;
import io.millrace.bench.run.NativeJob;
import io.millrace.bench.run.ProcessUsage;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Runs a {@link SpillRun} and measures it; the main class of a process of its own. */
public final class SpillProcess {
    /** Rows after the last snapshot, which a restart has to process again. */
    static final long REPLAYED_ROWS = 100_000;

    private final SpillRun run;
    private final Job job;
    private final Looks looks = new Looks();
    private long stateBytes;
    private long spilledBytes;

    private SpillProcess(SpillRun run, Job job) {
        this.run = run;
        this.job = job;
        looks.look(0);
    }

    /** @param arguments the file with the {@link SpillRun}, and the file for the {@link SpillUsage}, both JSON */
    public static void main(String[] arguments) throws Exception {
        SpillRun run = Json.mapper().readValue(Path.of(arguments[0]).toFile(), SpillRun.class);

        if (run.goal() == SpillRun.Goal.FILL) {
            Hold.at(run.keys());
        }
        try (Job job = run.engine().isFlink()
                ? FlinkJob.start(run.script(), run.workers(), run.flinkOptions(NativeJob.SNAPSHOT_MILLIS))
                : NativeJob.start(run.plan(), run.workers(), run.folder(), NativeJob.SNAPSHOT_MILLIS)) {
            SpillUsage usage = new SpillProcess(run, job).measure();
            AtomicFile.write(Path.of(arguments[1]), Json.mapper().writeValueAsBytes(usage));
            while (run.goal() != SpillRun.Goal.FINISH && System.in.read() >= 0) {
                // until it is killed, or the benchmark has ended
            }
        } catch (RuntimeException | Error e) {
            e.printStackTrace();
            System.exit(1); // Flink's threads would keep the process alive
        }
        System.exit(0);
    }

    private SpillUsage measure() throws IOException, InterruptedException {
        switch (run.goal()) {
            case FINISH -> until(() -> false, Looks.INTERVAL_MILLIS);
            case FILL -> fill((NativeJob) job);
            case RESUME -> {
                NativeJob resumed = (NativeJob) job;
                if (resumed.resumedEpoch() == 0) {
                    throw new IllegalStateException("the pipeline started from scratch instead of resuming");
                }
                until(() -> resumed.lastEpoch() > resumed.resumedEpoch(), 1);
            }
        }
        Looks.Part whole = looks.from(0);
        Looks.Part changes = looks.from(Math.min(run.keys(), whole.rows()));
        return new SpillUsage(
                whole.wallMillis(),
                whole.cpuMillis(),
                changes.cpuMillis() == 0 ? 0 : changes.rows() * 1e3 / changes.cpuMillis(),
                ProcessUsage.peakMemoryBytes(),
                stateBytes,
                spilledBytes,
                PageCacheLimit.ioBytes(ProcessHandle.current(), PageCacheLimit.READ),
                Checksums.take(SpillQuery.SINK));
    }

    private void fill(NativeJob filled) throws InterruptedException {
        until(() -> filled.rowsRead() >= run.keys(), Looks.INTERVAL_MILLIS);
        until(
                () -> {
                    StateKeeper.Saved saved = filled.snapshot();
                    return saved != null && saved.epoch() >= filled.lastEpoch();
                },
                Looks.INTERVAL_MILLIS);
        long rows = filled.rowsRead() + REPLAYED_ROWS;
        long epoch = filled.lastEpoch();
        Hold.at(rows);
        until(() -> filled.rowsRead() >= rows - REPLAYED_ROWS / 10 && filled.lastEpoch() > epoch, 1);
    }

    /** Watches the job until a condition holds or the job ends; throws what has made it fail. */
    private void until(BooleanSupplier condition, long intervalMillis) throws InterruptedException {
        boolean isOver = false;
        while (!isOver) {
            isOver = job.await(intervalMillis) || condition.getAsBoolean();
            looks.look(job.rowsRead());
            List<MemoryBudget.Usage> usage = MemoryBudget.ofProcess().usage();
            stateBytes = Math.max(
                    stateBytes,
                    usage.stream().mapToLong(MemoryBudget.Usage::memoryBytes).sum());
            spilledBytes = Math.max(
                    spilledBytes,
                    usage.stream().mapToLong(MemoryBudget.Usage::diskBytes).sum());
        }
    }
}
