package io.millrace.bench.run;

import io.millrace.app.job.JobMain;
import io.millrace.app.job.JobSpec;
import io.millrace.app.job.JobStart;
import io.millrace.app.job.KafkaJobLog;
import io.millrace.base.Json;
import io.millrace.base.WorkFolder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.JobPipeline;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.flink.api.common.JobID;
import org.apache.flink.client.program.PackagedProgram;
import org.apache.flink.client.program.PackagedProgramUtils;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.executiongraph.AccessExecutionVertex;
import org.apache.flink.runtime.jobmaster.JobResult;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.graph.StreamGraph;

/**
 * A query as {@code millrace deploy} runs it, on a cluster of one TaskManager in this process. The job finds its query on the class path,
 * as it does in its jar, so a process runs one such job.
 */
final class DeployedJob implements Job {
    private static final String PIPELINE = "bench";
    private static final String LOOPBACK = "127.0.0.1";
    private static final long BUFFER_KIBIBYTES = 32;

    /** As much as {@link FlinkJob} has. */
    private static final long MIN_NETWORK_KIBIBYTES = 128 << 10;

    private final MiniCluster cluster;
    private final JobID id;
    private final CompletableFuture<JobResult> result;
    private final KafkaJobLog log;

    private DeployedJob(MiniCluster cluster, JobID id, KafkaJobLog log) {
        this.cluster = cluster;
        this.id = id;
        this.result = cluster.requestJobResult(id);
        this.log = log;
    }

    /** Writes the job's query to a folder, which has to be on the class path of the process that starts it. */
    static void describe(PlannedScript planned, String broker, Path folder) throws IOException, InterruptedException {
        JobSpec spec = new JobSpec(
                PIPELINE,
                broker,
                Map.of(),
                ZoneId.systemDefault().getId(),
                List.of(new JobSpec.Pipeline(PIPELINE, planned, JobPipeline.Tables.NONE, 1)),
                List.of(),
                Map.of());
        Path file = folder.resolve(JobSpec.FILE);
        Files.createDirectories(file.getParent());
        Json.mapper().writeValue(file.toFile(), spec);
        try (KafkaJobLog log = new KafkaJobLog(broker, "")) {
            log.create();
        }
    }

    /** Compiles the {@linkplain #describe described} query, starts a cluster and submits the job. */
    static DeployedJob start(String broker, int tasks) throws InterruptedException {
        String run = UUID.randomUUID().toString();
        Configuration options = options(JobStart.fromScratch(run, List.of(PIPELINE), tasks));
        StreamGraph graph = call(() -> graph(options, tasks));
        // Each task has a channel to each task of the next stage, with buffers at both ends.
        long buffers = 2L * graph.getStreamNodes().size() * tasks * (tasks + 8);
        String network = Math.max(MIN_NETWORK_KIBIBYTES, buffers * BUFFER_KIBIBYTES) + "k";
        options.setString("taskmanager.memory.network.min", network);
        options.setString("taskmanager.memory.network.max", network);
        MiniCluster cluster = new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(options)
                .setNumTaskManagers(1)
                .setNumSlotsPerTaskManager(tasks)
                .setCommonBindAddress(LOOPBACK)
                .withRandomPorts()
                .build());
        JobID id = call(() -> {
            cluster.start();
            return cluster.submitJob(graph.getJobGraph()).get().getJobID();
        });
        return new DeployedJob(cluster, id, new KafkaJobLog(broker, run));
    }

    private static StreamGraph graph(Configuration options, int tasks) throws Exception {
        try (PackagedProgram program = PackagedProgram.newBuilder()
                .setEntryPointClassName(JobMain.class.getName())
                .setConfiguration(options)
                .build()) {
            return (StreamGraph) PackagedProgramUtils.getPipelineFromProgram(program, options, tasks, false);
        }
    }

    private static Configuration options(JobStart start) {
        Path folder = WorkFolder.get();
        Map<String, String> options = new HashMap<>();
        options.put(JobStart.OPTION, start.toOption());
        options.put("restart-strategy.type", "disable");
        options.put("classloader.check-leaked-classloader", "false");
        options.put("rest.bind-address", LOOPBACK);
        options.put("rest.address", LOOPBACK);
        options.put(
                "execution.checkpointing.dir",
                folder.resolve("checkpoints").toUri().toString());
        options.put("io.tmp.dirs", folder.toString());
        options.put("web.tmpdir", folder.toString());
        return Configuration.fromMap(options);
    }

    private static <T> T call(Callable<T> step) throws InterruptedException {
        try {
            return step.call();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw failure(e);
        }
    }

    private static MillraceException failure(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return new MillraceException(ErrorCode.INTERNAL, "The job failed: " + root.getMessage(), null, failure);
    }

    /** Where the job publishes its status. */
    KafkaJobLog log() {
        return log;
    }

    /** Always 0: a job tells its progress only after checkpoints, which is too late to attribute CPU time to it. */
    @Override
    public long rowsRead() {
        return 0;
    }

    @Override
    public boolean await(long timeoutMillis) throws InterruptedException {
        JobResult ended;
        try {
            ended = result.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw failure(e);
        }
        var unused = call(() -> ended.toJobExecutionResult(DeployedJob.class.getClassLoader()));
        return true;
    }

    /** The sum of Flink's {@code numBytesOut} over all tasks, once the job has ended. */
    long bytesBetweenTasks() throws InterruptedException {
        long bytes = 0;
        for (AccessExecutionVertex task :
                call(() -> cluster.getArchivedExecutionGraph(id).get()).getAllExecutionVertices()) {
            bytes += task.getCurrentExecutionAttempt().getIOMetrics().getNumBytesOut();
        }
        return bytes;
    }

    @Override
    public void close() {
        log.close();
        cluster.closeAsync().join();
    }
}
