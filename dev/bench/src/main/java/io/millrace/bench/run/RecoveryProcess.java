package io.millrace.bench.run;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.AtomicFile;
import io.millrace.base.Json;
import io.millrace.bench.keys.Hold;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Builds state that outlives the process, looks at its snapshots, and goes on until it is killed; or goes on where another one was.
 * The main class of a process of its own.
 */
public final class RecoveryProcess {
    private static final long SNAPSHOT_MILLIS = 1_000;

    private RecoveryProcess() {}

    /** @param arguments the file with the {@link RecoveryRun}, and the file for the {@link RecoveryResult}, both JSON */
    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = Json.mapper();
        RecoveryRun run = json.readValue(Path.of(arguments[0]).toFile(), RecoveryRun.class);
        PlannedScript planned = StateProcess.plan(run.state());
        long keys = run.state().keys();
        Hold.at(run.isRestart() ? Long.MAX_VALUE : keys);
        try (NativeJob job = NativeJob.start(planned, run.state().workers(), run.folder(), SNAPSHOT_MILLIS)) {
            RecoveryResult result = run.isRestart() ? awaitNewResult(job, keys) : look(job, keys);
            AtomicFile.write(Path.of(arguments[1]), json.writeValueAsBytes(result));
            while (!job.await(TimeUnit.MINUTES.toMillis(1))) {
                // until it is killed
            }
        }
    }

    private static RecoveryResult awaitNewResult(NativeJob job, long keys) throws InterruptedException {
        while (job.lastEpoch() <= job.resumedEpoch()) {
            fail(job, 1);
        }
        return new RecoveryResult(keys, 0, 0, 0, 0, 0);
    }

    private static RecoveryResult look(NativeJob job, long keys) throws InterruptedException, IOException {
        StateKeeper.Saved all = snapshotAfter(job, keys);
        StateKeeper.Saved changed = all;
        long rows = keys;
        // Now and then one is whole.
        for (int tries = 0; tries < 2 && (tries == 0 || changed.writtenBytes() > all.bytes() / 2); tries++) {
            rows += Math.max(1, keys / 100);
            Hold.at(rows);
            changed = snapshotAfter(job, rows);
        }
        Hold.at(Long.MAX_VALUE); // the rest comes while the process is killed
        return new RecoveryResult(
                keys,
                all.bytes(),
                Math.max(all.pauseNanos(), changed.pauseNanos()) / 1e6,
                all.tookMillis(),
                changed.writtenBytes(),
                0);
    }

    /** A snapshot that has all of the first {@code rows}. */
    private static StateKeeper.Saved snapshotAfter(NativeJob job, long rows) throws InterruptedException {
        while (job.rowsRead() < rows) {
            fail(job, Looks.INTERVAL_MILLIS);
        }
        long epoch = job.lastEpoch();
        StateKeeper.Saved saved = job.snapshot();
        while (saved == null || saved.epoch() <= epoch) {
            fail(job, Looks.INTERVAL_MILLIS);
            epoch = Math.max(epoch, job.lastEpoch());
            saved = job.snapshot();
        }
        return saved;
    }

    /** Waits a little; throws what has made the job fail. */
    private static void fail(NativeJob job, long millis) throws InterruptedException {
        if (job.await(millis)) {
            throw new IllegalStateException("the job ended though its source is held");
        }
    }
}
