package io.millrace.bench.run;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import io.millrace.bench.checksum.Checksum;
import io.millrace.bench.checksum.Checksums;
import io.millrace.bench.checksum.TopicChecksum;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.engine.graph.Graph;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Runs one query on one engine and measures it; the main class of a process of its own. */
public final class QueryProcess {
    /** Flink commits what it has written when it has taken a checkpoint. */
    private static final String FLINK_COMMITS = "1s";

    private QueryProcess() {}

    /** @param arguments the file with the {@link QueryRun}, and the file for the {@link QueryResult}, both JSON */
    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = Json.mapper();
        QueryRun run = json.readValue(Path.of(arguments[0]).toFile(), QueryRun.class);
        QueryResult result = run(run);
        json.writeValue(Path.of(arguments[1]).toFile(), result);
        // Flink's clusters leave threads behind that nobody waits for.
        System.exit(0);
    }

    /** Plans and runs a query in this process. What makes it fail is in the result. */
    static QueryResult run(QueryRun run) throws InterruptedException, IOException {
        try {
            return measure(run);
        } catch (NotNativeException e) {
            return QueryResult.problem(run, "not native: " + e.getMessage());
        } catch (MillraceException e) {
            return QueryResult.problem(run, String.valueOf(e.getMessage()));
        }
    }

    static PlannedScript plan(QueryRun run) {
        return plan(run, script(run));
    }

    static PlannedScript plan(QueryRun run, Script script) {
        PlannerOptions options = PlannerOptions.defaults()
                .withConfiguration(configuration(run))
                .withCacheDirectory(Path.of(run.planCache()));
        return Planner.plan(script, options);
    }

    private static Script script(QueryRun run) {
        return run.query().script(run.input(), run.topic(), run.variables());
    }

    private static Map<String, String> configuration(QueryRun run) {
        Map<String, String> configuration = new HashMap<>(run.engine().configuration());
        if (run.lasting() != null && run.engine() != BenchEngine.NATIVE) {
            configuration.put("execution.checkpointing.interval", FLINK_COMMITS);
        }
        return configuration;
    }

    private static QueryResult measure(QueryRun run) throws InterruptedException, IOException {
        Checksums.take(run.query().sink());
        Looks looks = new Looks();
        Job job;
        long startNanos;
        long startCpuNanos;
        if (run.engine() != BenchEngine.NATIVE) {
            // Translating the plan into operators is not held against either engine; Flink does it by its planner, and
            // submits the job in the same call.
            job = run.engine().isFlink()
                    ? FlinkJob.start(script(run), run.workers(), configuration(run))
                    : DeployedJob.start(run.broker(), run.workers());
            startNanos = System.nanoTime();
            startCpuNanos = ProcessUsage.cpuNanos();
        } else {
            Graph graph = NativeJob.translate(plan(run));
            startNanos = System.nanoTime();
            startCpuNanos = ProcessUsage.cpuNanos();
            QueryRun.Lasting lasting = run.lasting();
            job = NativeJob.start(
                    graph,
                    run.workers(),
                    lasting == null ? null : NativeJob.state(lasting.folder(), lasting.snapshotMillis()));
        }
        try (job) {
            while (!job.await(Looks.INTERVAL_MILLIS)) {
                looks.look(job.rowsRead());
            }
            looks.look(job.rowsRead());
            long wallMillis = (System.nanoTime() - startNanos) / 1_000_000;
            long cpuMillis = (ProcessUsage.cpuNanos() - startCpuNanos) / 1_000_000;
            QueryResult.Measured measured = new QueryResult.Measured(
                    wallMillis,
                    cpuMillis,
                    ProcessUsage.cpuMillis(),
                    secondHalf(looks),
                    ProcessUsage.peakMemoryBytes(),
                    ProcessUsage.heapBytes(),
                    ProcessUsage.collectionMillis(),
                    content(run),
                    job instanceof DeployedJob deployed ? deployed.bytesBetweenTasks() : null);
            return new QueryResult(run.query(), run.input(), run.engine(), run.events(), null, measured);
        }
    }

    private static QueryResult.SecondHalf secondHalf(Looks looks) {
        Looks.Part part = looks.from((looks.rows() + 1) / 2);
        double share = looks.rows() == 0 ? 0 : (double) part.rows() / looks.rows();
        return new QueryResult.SecondHalf(share, part.wallMillis(), part.cpuMillis());
    }

    private static Checksum content(QueryRun run) throws IOException {
        if (run.query().result() == NexmarkQuery.Result.FILES) {
            return Checksum.ofLines(Path.of(run.output()));
        }
        String topic = run.topic();
        return topic == null
                ? Checksums.take(run.query().sink())
                : TopicChecksum.of(run.broker(), topic, run.query().changesRows());
    }
}
