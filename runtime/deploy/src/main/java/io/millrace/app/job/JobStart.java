package io.millrace.app.job;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.engine.job.CarriedInput;
import io.millrace.engine.job.Migration;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.run.DataflowPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.flink.configuration.PipelineOptions;
import org.jspecify.annotations.Nullable;

/**
 * The state that a job has begun with. It is the same in every submission that continues that job.
 *
 * @param run identifies the job across savepoints
 * @param importCount see {@link io.millrace.engine.job.JobLog#importCount}
 * @param pipelines by name
 * @param imports the shared folder with the {@link io.millrace.engine.job.ChunkFiles} of its state; null if the broker has all of it
 * @param claim null if {@code millrace deploy} has prepared the broker for it
 */
public record JobStart(
        String run,
        long importCount,
        Map<String, Origin> pipelines,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String imports,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Claim claim) {
    /** The option of Flink that has it, as JSON. */
    public static final String OPTION = "millrace.job.start";

    /** The option that makes a job hand its state back and end: the topic to write it to. */
    public static final String EXPORT_OPTION = "millrace.job.export";

    /** With {@link #EXPORT_OPTION}, a {@link Carry} as JSON. */
    public static final String CARRY_OPTION = "millrace.job.carry";

    /** With {@link #EXPORT_OPTION}, a shared folder for the state that goes back. The topic then gets only the names of its files. */
    public static final String RETURN_OPTION = "millrace.job.return";

    /** With {@link #EXPORT_OPTION}, any value: the job stays until it is canceled. */
    public static final String AWAIT_CANCEL_OPTION = "millrace.job.await-cancel";

    public JobStart(String run, long importCount, Map<String, Origin> pipelines) {
        this(run, importCount, pipelines, null, null);
    }

    /**
     * What a job takes over by itself, at its first start; see {@link JobClaim}.
     *
     * @param topics of its served tables
     * @param isAnew whether it may empty them, and replace an earlier job
     */
    public record Claim(List<String> topics, boolean isAnew) {}

    /** The pipelines whose state a job writes to a shared folder, for its successor, and those of which it writes only the journals. */
    public record Carry(
            String folder,
            Set<String> pipelines,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Set<String> replaced) {
        public Carry {
            replaced = replaced == null ? Set.of() : replaced;
        }

        public String toOption() {
            return Json.mapper().valueToTree(this).toString();
        }
    }

    /**
     * Where an earlier job has left the state of a pipeline; see {@link io.millrace.engine.job.CarriedState}.
     *
     * @param index of the pipeline in that job
     * @param changes null if there are none, as the jars of earlier releases require
     */
    public record Carried(
            String folder,
            int index,
            int laneOffset,
            @JsonInclude(JsonInclude.Include.NON_NULL) CarriedInput.@Nullable Changes changes) {}

    /**
     * @param lineage see {@link io.millrace.dataflow.Lineage#id}
     * @param carried null if its state comes through the broker, or it has none
     */
    public record Origin(
            String lineage,
            DataflowPosition position,
            List<Transition.Skip> skips,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            Carried carried) {
        /** Of a pipeline without state. */
        public static Origin initial(int shards, List<Transition.Skip> skips) {
            return new Origin(
                    UUID.randomUUID().toString(), DataflowPosition.initial().withShards(shards), skips, null);
        }

        /** For one that is carried. */
        public Origin with(CarriedInput.Changes changes) {
            Carried from = Objects.requireNonNull(carried);
            return new Origin(
                    lineage, position, skips, new Carried(from.folder(), from.index(), from.laneOffset(), changes));
        }

        /** For another version, which begins with a copy of this state. */
        public Origin fork(CarriedInput.Changes changes) {
            return new Origin(UUID.randomUUID().toString(), position, skips, carried).with(changes);
        }

        /** Null unless the state is that of another version. */
        public @Nullable Migration migration() {
            return carried == null || carried.changes() == null
                    ? null
                    : carried.changes().migration();
        }

        /** Whether the job begins by giving the pipeline's tables the rows of a new version. */
        public boolean switchesTables() {
            return carried != null
                    && carried.changes() != null
                    && carried.changes().wasCandidate();
        }
    }

    /** @param workers how many the job must be able to have */
    public static JobStart fromScratch(String run, Collection<String> pipelines, int workers) {
        Map<String, Origin> origins = new TreeMap<>();
        pipelines.forEach(name -> origins.put(name, Origin.initial(shardsFor(workers), List.of())));
        return new JobStart(run, 0, origins);
    }

    /** The same for a job that prepares its broker itself. Equal arguments give an equal start, so it has no keys for random numbers yet. */
    public static JobStart claiming(String run, Collection<String> pipelines, int workers, Claim claim) {
        Map<String, Origin> origins = new TreeMap<>();
        DataflowPosition position = initial("", shardsFor(workers));
        for (String name : pipelines) {
            UUID lineage = UUID.nameUUIDFromBytes((run + name).getBytes(StandardCharsets.UTF_8));
            origins.put(name, new Origin(lineage.toString(), position, List.of(), null));
        }
        return new JobStart(run, 0, origins, null, claim);
    }

    /** The start that the job runs with: for a {@link #claiming} one, with the keys in its log. */
    public JobStart completedFrom(KafkaJobLog log) throws InterruptedException {
        if (claim == null) {
            return this;
        }
        Map<String, String> keys = log.randomKeys(pipelines.keySet());
        Map<String, Origin> origins = new TreeMap<>();
        pipelines.forEach((name, origin) -> origins.put(
                name,
                new Origin(
                        origin.lineage(),
                        initial(
                                Objects.requireNonNull(keys.get(name)),
                                origin.position().shards()),
                        List.of(),
                        null)));
        return new JobStart(run, 0, origins);
    }

    private static DataflowPosition initial(String randomKey, int shards) {
        return new DataflowPosition(0, Long.MIN_VALUE, randomKey, shards);
    }

    /** How many shards give each of so many workers one. */
    public static int shardsFor(int workers) {
        if (workers < 1 || workers > Limits.MAX_SHARDS) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "The parallelism of a job must be between 1 and " + Limits.MAX_SHARDS + ", not " + workers,
                    "Check --parallelism and '" + PipelineOptions.MAX_PARALLELISM.key()
                            + "'. For more workers, deploy files as several jobs.",
                    null);
        }
        return Math.max(Limits.SHARDS, Integer.highestOneBit(2 * workers - 1));
    }

    /** The most workers that the job can have. */
    public int maxParallelism() {
        return pipelines.values().stream()
                .mapToInt(origin -> origin.position().shards())
                .max()
                .orElse(Limits.SHARDS);
    }

    /** The pipelines whose state an earlier job has left on the cluster. */
    public Set<String> carriedPipelines() {
        return pipelines.keySet().stream()
                .filter(name -> of(name).carried() != null)
                .collect(Collectors.toSet());
    }

    public Origin of(String pipeline) {
        return Objects.requireNonNull(pipelines.get(pipeline), pipeline);
    }

    public String toOption() {
        return Json.mapper().valueToTree(this).toString();
    }

    static JobStart parse(String option) throws IOException {
        return Json.mapper().readValue(option, JobStart.class);
    }
}
