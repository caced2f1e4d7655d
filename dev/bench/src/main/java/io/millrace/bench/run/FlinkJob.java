package io.millrace.bench.run;

import io.millrace.base.WorkFolder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.table.api.TableEnvironment;

/** A query that Flink plans and runs, on a cluster in this process that ends with the job. */
public final class FlinkJob implements Job {
    private static final List<String> LISTENERS = List.of(
            "rest.bind-address",
            "rest.address",
            "jobmanager.bind-host",
            "jobmanager.rpc.address",
            "taskmanager.bind-host",
            "taskmanager.host");

    private final JobClient client;
    private final CompletableFuture<?> result;

    private FlinkJob(JobClient client) {
        this.client = client;
        this.result = client.getJobExecutionResult();
    }

    /**
     * @param script definitions, and one {@code INSERT} at the end
     * @param configuration Flink's options by key
     */
    public static FlinkJob start(Script script, int workers, Map<String, String> configuration) {
        Map<String, String> options = defaults();
        options.put("parallelism.default", String.valueOf(workers));
        options.putAll(configuration);
        TableEnvironment environment = TableEnvironment.create(Configuration.fromMap(options));
        List<String> statements =
                script.statements().stream().map(SqlStatement::text).toList();
        try {
            statements.subList(0, statements.size() - 1).forEach(environment::executeSql);
            return new FlinkJob(
                    environment.executeSql(statements.getLast()).getJobClient().orElseThrow());
        } catch (RuntimeException e) {
            throw failure(e);
        }
    }

    private static Map<String, String> defaults() {
        Path folder = WorkFolder.get();
        Map<String, String> options = new HashMap<>(SourceCounters.OPTIONS);
        LISTENERS.forEach(address -> options.put(address, "127.0.0.1"));
        options.put("state.backend.type", "hashmap");
        options.put("pipeline.object-reuse", "true"); // as in the native engine
        options.put("restart-strategy.type", "disable");
        options.put("table.local-time-zone", "UTC");
        options.put(
                "execution.checkpointing.dir",
                folder.resolve("checkpoints").toUri().toString());
        options.put("io.tmp.dirs", folder.toString());
        options.put("web.tmpdir", folder.toString());
        options.put("taskmanager.memory.network.min", "128m");
        options.put("taskmanager.memory.network.max", "128m");
        return options;
    }

    @Override
    public long rowsRead() {
        return SourceCounters.rowsRead();
    }

    @Override
    public boolean await(long timeoutMillis) throws InterruptedException {
        try {
            result.get(timeoutMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw failure(e);
        }
    }

    private static MillraceException failure(Exception e) {
        return new MillraceException(
                ErrorCode.UNAVAILABLE, "Flink's job failed: " + ExceptionUtils.getRootCauseMessage(e), null, e);
    }

    @Override
    public void close() {
        if (!result.isDone()) {
            var unused = client.cancel();
        }
    }
}
