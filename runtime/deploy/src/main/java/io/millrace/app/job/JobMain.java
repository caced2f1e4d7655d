package io.millrace.app.job;

import io.millrace.data.Secrets;
import io.millrace.engine.job.JobPlan;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.Partitioner;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.java.typeutils.ValueTypeInfo;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExternalizedCheckpointRetention;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.core.execution.CheckpointingMode;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/** The main class of a job's jar. It submits the chain conductor, stages, writers, tail. */
public final class JobMain {
    /** Shows that the cluster sees the files of a folder. */
    public static final String PROBE_FILE = "probe";

    private static final TypeInformation<Frame> FRAMES = new ValueTypeInfo<>(Frame.class);
    private static final int LONGEST_NAME = 120;

    /** The options of a script that are for Flink; the others are for the engine. */
    private static final List<String> FLINKS_OPTIONS =
            List.of("execution.checkpointing.", "state.", "restart-strategy.");

    private JobMain() {}

    /** Takes the options of {@link JobStart}; or as its only argument a folder, and then fails unless that has the {@link #PROBE_FILE}. */
    public static void main(String[] arguments) throws Exception {
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.getExecutionEnvironment();
        if (arguments.length == 1) {
            probe(flink, new SharedFolder(arguments[0]));
            return;
        }
        ReadableConfig cluster = flink.getConfiguration();
        JobStart start = JobStart.parse(option(cluster, JobStart.OPTION)
                .orElseThrow(() -> new IllegalArgumentException("Submit this jar with 'millrace deploy'.")));
        Submission submission = new Submission(
                JobClaim.take(JobSpec.ofThisJob(), start).toOption(),
                option(cluster, JobStart.EXPORT_OPTION).orElse(null),
                option(cluster, JobStart.CARRY_OPTION).orElse(null),
                option(cluster, JobStart.RETURN_OPTION).orElse(null),
                option(cluster, JobStart.AWAIT_CANCEL_OPTION).isPresent());

        flink.configure(settings(submission, cluster));
        int lanes = submission.plan().lanes().total();
        flink.setMaxParallelism(lanes)
                .setParallelism(Math.min(lanes, flink.getParallelism()))
                .setBufferTimeout(0);
        if (submission.exportTopic() != null) {
            flink.getCheckpointConfig().disableCheckpointing();
        }
        build(flink, submission);
        var unused = flink.executeAsync();
    }

    /** The client asks only for the plan of this job, so it never runs. */
    private static void probe(StreamExecutionEnvironment flink, SharedFolder folder) throws Exception {
        if (!folder.has(PROBE_FILE)) {
            throw new FileNotFoundException(
                    folder + " is not shared with 'millrace deploy', which uses the broker instead");
        }
        flink.fromData(0).sinkTo(new DiscardingSink<>());
        var unused = flink.executeAsync();
    }

    private static Optional<String> option(ReadableConfig config, String key) {
        return config.getOptional(ConfigOptions.key(key).stringType().noDefaultValue());
    }

    private static Configuration settings(Submission submission, ReadableConfig cluster) throws IOException {
        Map<String, String> own = new HashMap<>(submission.spec().configuration());
        own.keySet().removeIf(key -> FLINKS_OPTIONS.stream().noneMatch(key::startsWith));
        Configuration settings = Configuration.fromMap(Secrets.resolve(own));
        // Tasks stand still during a checkpoint, so slow ones must not follow each other at once.
        ConfigOption<Duration> pause = CheckpointingOptions.MIN_PAUSE_BETWEEN_CHECKPOINTS;
        if (!settings.contains(pause) && cluster.getOptional(pause).isEmpty()) {
            settings.set(pause, submission.spec().checkpointInterval().dividedBy(2));
        }
        settings.set(
                        CheckpointingOptions.CHECKPOINTING_INTERVAL,
                        submission.spec().checkpointInterval())
                .set(CheckpointingOptions.CHECKPOINTING_CONSISTENCY_MODE, CheckpointingMode.EXACTLY_ONCE)
                .set(CheckpointingOptions.ENABLE_UNALIGNED, false)
                .set(CheckpointingOptions.FILE_MERGING_ENABLED, false)
                .set(CheckpointingOptions.MAX_CONCURRENT_CHECKPOINTS, 1)
                .set(
                        CheckpointingOptions.EXTERNALIZED_CHECKPOINT_RETENTION,
                        ExternalizedCheckpointRetention.RETAIN_ON_CANCELLATION);
        if (submission.exportTopic() != null) {
            settings.set(RestartStrategyOptions.RESTART_STRATEGY, "none"); // a second attempt would repeat chunks
        }
        return settings;
    }

    private static void build(StreamExecutionEnvironment flink, Submission submission) throws IOException {
        JobPlan plan = submission.plan();
        int lanes = plan.lanes().total();
        Partitioner<Integer> taskOfLane =
                (lane, tasks) -> KeyGroupRangeAssignment.computeOperatorIndexForKeyGroup(lanes, tasks, lane);
        SingleOutputStreamOperator<Frame> frames =
                flink.fromSource(new ConductorSource(submission), WatermarkStrategy.noWatermarks(), "epochs", FRAMES);
        place(frames.setParallelism(1).setMaxParallelism(1), "conductor");
        for (int stage = 0; stage <= plan.tailStage(); stage++) {
            boolean isTail = stage == plan.tailStage();
            String work = isTail ? "deliver" : stage == plan.stageCount() ? "write" : plan.describe(stage);
            frames = frames.partitionCustom(taskOfLane, Frame::lane)
                    .transform(
                            work.length() > LONGEST_NAME ? work.substring(0, LONGEST_NAME) + "..." : work,
                            FRAMES,
                            new TaskOperator(submission, stage))
                    .setDescription(work);
            place(isTail ? frames.setParallelism(1).setMaxParallelism(1) : frames, "stage " + stage);
        }
    }

    /** Tasks with the same index share a slot: the tail has to be with the conductor, and most frames then stay in their process. */
    private static void place(SingleOutputStreamOperator<Frame> operator, String id) {
        operator.uid(id).getTransformation().setCoLocationGroupKey("lanes");
    }
}
