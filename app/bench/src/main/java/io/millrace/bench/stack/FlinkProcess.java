package io.millrace.bench.stack;

import io.millrace.base.Threads;
import io.millrace.bench.run.BenchEngine;
import io.millrace.bench.run.FlinkJob;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.text.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Runs a script on Flink until the job fails or standard input ends; the main class of a process of its own. */
public final class FlinkProcess {
    private FlinkProcess() {}

    /** @param arguments the file with the script */
    public static void main(String[] arguments) throws Exception {
        Threads.startDaemon("input", FlinkProcess::exitAtEndOfInput);
        Path file = Path.of(arguments[0]);
        Script script = Script.of("job", Files.readString(file));
        PlannerOptions options = PlannerOptions.defaults()
                .withConfiguration(BenchEngine.FLINK.configuration())
                .withCacheDirectory(file.resolveSibling("plans"));
        try (FlinkJob job = FlinkJob.start(Planner.plan(script, options), Map.of())) {
            job.await(Long.MAX_VALUE);
        } catch (RuntimeException e) {
            System.err.println("Flink's job has failed: " + e.getMessage());
        }
        System.exit(1); // Flink's threads would keep the process alive
    }

    private static void exitAtEndOfInput() {
        try {
            System.in.readAllBytes();
        } catch (IOException e) {
            // as good as its end
        }
        System.exit(0);
    }
}
