package io.millrace.app.job;

import io.millrace.data.Secrets;
import io.millrace.engine.job.JobPlan;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.PrimitiveArrayTypeInfo;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExternalizedCheckpointRetention;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.configuration.StateBackendOptions;
import org.apache.flink.core.execution.CheckpointingMode;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** The main class of a job's jar. It submits the chain conductor, stages, tail. */
public final class JobMain {
    private static final TypeInformation<byte[]> FRAMES = PrimitiveArrayTypeInfo.BYTE_PRIMITIVE_ARRAY_TYPE_INFO;
    private static final String ROCKS_DB = "org/apache/flink/state/rocksdb/EmbeddedRocksDBStateBackend.class";
    private static final int LONGEST_NAME = 120;

    /** The options of a script that are for Flink; the others are for the engine. */
    private static final List<String> FLINKS_OPTIONS =
            List.of("execution.checkpointing.", "state.", "restart-strategy.");

    private JobMain() {}

    /** Takes no arguments, but the options of {@link JobStart}. */
    public static void main(String[] arguments) throws Exception {
        StreamExecutionEnvironment flink = StreamExecutionEnvironment.getExecutionEnvironment();
        ReadableConfig cluster = flink.getConfiguration();
        Submission submission = new Submission(
                option(cluster, JobStart.OPTION)
                        .orElseThrow(() -> new IllegalArgumentException("Submit this jar with 'millrace deploy'.")),
                option(cluster, JobStart.EXPORT_OPTION).orElse(null));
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

    private static Optional<String> option(ReadableConfig config, String key) {
        return config.getOptional(ConfigOptions.key(key).stringType().noDefaultValue());
    }

    private static Configuration settings(Submission submission, ReadableConfig cluster) throws IOException {
        Map<String, String> own = new HashMap<>(submission.spec().configuration());
        own.keySet().removeIf(key -> FLINKS_OPTIONS.stream().noneMatch(key::startsWith));
        Configuration settings = Configuration.fromMap(Secrets.resolve(own));
        defaults(submission.spec()).forEach((key, value) -> {
            if (!settings.containsKey(key) && option(cluster, key).isEmpty()) {
                settings.setString(key, value);
            }
        });
        // Flink's default backend would keep a second copy of all state on the heap, and write it whole in each
        // checkpoint.
        boolean hasBackend = settings.contains(StateBackendOptions.STATE_BACKEND)
                || cluster.getOptional(StateBackendOptions.STATE_BACKEND).isPresent();
        if (!hasBackend && JobMain.class.getClassLoader().getResource(ROCKS_DB) != null) {
            settings.set(StateBackendOptions.STATE_BACKEND, "rocksdb");
        }
        if (!settings.contains(CheckpointingOptions.INCREMENTAL_CHECKPOINTS)
                && cluster.getOptional(CheckpointingOptions.INCREMENTAL_CHECKPOINTS)
                        .isEmpty()) {
            settings.set(CheckpointingOptions.INCREMENTAL_CHECKPOINTS, true);
        }
        settings.set(
                        CheckpointingOptions.CHECKPOINTING_INTERVAL,
                        submission.spec().checkpointInterval())
                .set(CheckpointingOptions.CHECKPOINTING_CONSISTENCY_MODE, CheckpointingMode.EXACTLY_ONCE)
                .set(CheckpointingOptions.ENABLE_UNALIGNED, false)
                .set(CheckpointingOptions.MAX_CONCURRENT_CHECKPOINTS, 1)
                .set(
                        CheckpointingOptions.EXTERNALIZED_CHECKPOINT_RETENTION,
                        ExternalizedCheckpointRetention.RETAIN_ON_CANCELLATION);
        if (submission.exportTopic() != null) {
            settings.set(RestartStrategyOptions.RESTART_STRATEGY, "none"); // a second attempt would repeat chunks
        }
        return settings;
    }

    /** The options that hold unless a script or the cluster sets them. */
    private static Map<String, String> defaults(JobSpec spec) {
        return Map.of(
                // Leveled compaction rewrites all state every few checkpoints, and they upload it again.
                "state.backend.rocksdb.compaction.style",
                "UNIVERSAL",
                // Blobs are written often and seldom read.
                "state.backend.rocksdb.compression.per.level",
                "NO_COMPRESSION",
                // Tasks stand still during a checkpoint, so slow ones must not follow each other at once.
                CheckpointingOptions.MIN_PAUSE_BETWEEN_CHECKPOINTS.key(),
                spec.checkpointInterval().toMillis() / 2 + " ms");
    }

    private static void build(StreamExecutionEnvironment flink, Submission submission) throws IOException {
        JobPlan plan = submission.plan();
        SingleOutputStreamOperator<byte[]> frames =
                flink.fromSource(new ConductorSource(submission), WatermarkStrategy.noWatermarks(), "epochs", FRAMES);
        place(frames.setParallelism(1).setMaxParallelism(1), "conductor");
        for (int stage = 0; stage <= plan.stageCount(); stage++) {
            boolean isTail = stage == plan.stageCount();
            String work = isTail ? "deliver" : plan.describe(stage);
            frames = frames.keyBy(new LaneKeys(isTail ? 1 : plan.lanes().total()), Types.INT)
                    .transform(
                            work.length() > LONGEST_NAME ? work.substring(0, LONGEST_NAME) + "..." : work,
                            FRAMES,
                            new TaskOperator(submission, stage))
                    .setDescription(work);
            place(isTail ? frames.setParallelism(1).setMaxParallelism(1) : frames, "stage " + stage);
        }
    }

    /** Tasks with the same index share a slot: the tail has to be with the conductor, and most frames then stay in their process. */
    private static void place(SingleOutputStreamOperator<byte[]> operator, String id) {
        operator.uid(id).getTransformation().setCoLocationGroupKey("lanes");
    }
}
