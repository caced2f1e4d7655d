package io.millrace.bench.stack;

import io.millrace.base.Json;
import io.millrace.base.Threads;
import io.millrace.bench.run.FlinkJob;
import io.millrace.planner.text.Script;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Runs a script on Flink until the job fails or standard input ends; the main class of a process of its own. */
public final class FlinkProcess {
    private FlinkProcess() {}

    /** @param arguments the file with the script, the parallelism, and Flink's options as JSON */
    public static void main(String[] arguments) throws Exception {
        Threads.startDaemon("input", FlinkProcess::exitAtEndOfInput);
        Script script = Script.of("job", Files.readString(Path.of(arguments[0])));
        Map<String, String> options = Json.mapper().readerForMapOf(String.class).readValue(arguments[2]);
        try (FlinkJob job = FlinkJob.start(script, Integer.parseInt(arguments[1]), options)) {
            job.await(Long.MAX_VALUE);
        } catch (RuntimeException e) {
            System.err.println(e.getMessage());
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
