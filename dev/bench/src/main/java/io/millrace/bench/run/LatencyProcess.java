package io.millrace.bench.run;

import io.millrace.base.Json;
import io.millrace.base.Threads;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the pipeline of the latency benchmark until standard input ends; the main class of a process of its own. */
public final class LatencyProcess {
    private static final long LOOK_INTERVAL_MILLIS = 200;

    private LatencyProcess() {}

    /** @param arguments the file with the {@link LatencyRun} as JSON */
    public static void main(String[] arguments) throws Exception {
        LatencyRun run = Json.mapper().readValue(Path.of(arguments[0]).toFile(), LatencyRun.class);

        AtomicBoolean isWanted = new AtomicBoolean(true);
        Threads.startDaemon("watch", () -> awaitEndOfInput(isWanted));
        try (Job job = run.engine().isFlink()
                ? FlinkJob.start(run.query().script(run.variables()), run.workers(), flink(run.isExactlyOnce()))
                : NativeJob.start(NativeJob.translate(plan(run)), run.workers(), run.state())) {
            while (isWanted.get() && !job.await(LOOK_INTERVAL_MILLIS)) {
                // until nobody wants it any more; a failure is thrown
            }
        }
        System.exit(0);
    }

    private static void awaitEndOfInput(AtomicBoolean isWanted) {
        try {
            while (System.in.read() >= 0) {
                // what is written does not matter
            }
        } catch (IOException e) {
            // as good as its end
        }
        isWanted.set(false);
    }

    /** Either guarantee asks of Flink that it takes checkpoints. At least once it holds no record back; no buffer has to fill. */
    private static Map<String, String> flink(boolean isExactlyOnce) {
        return Map.of(
                "execution.checkpointing.interval",
                "1s",
                "execution.checkpointing.mode",
                isExactlyOnce ? "EXACTLY_ONCE" : "AT_LEAST_ONCE",
                "execution.buffer-timeout.interval",
                "0ms");
    }

    static PlannedScript plan(LatencyRun run) {
        PlannerOptions options = PlannerOptions.defaults().withCacheDirectory(Path.of(run.planCache()));

        return Planner.plan(run.query().script(run.variables()), options);
    }
}
