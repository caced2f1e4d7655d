package io.millrace.app.job;

import io.millrace.base.Json;
import io.millrace.engine.job.BlobStore;
import io.millrace.engine.job.CarriedInput;
import io.millrace.engine.job.CarriedState;
import io.millrace.engine.job.JobLog;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.StateExchange;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the operators of one submission of a job know besides its jar.
 *
 * @param start a {@link JobStart} as JSON
 * @param exportTopic null unless the job only hands its state back
 * @param carry a {@link JobStart.Carry} as JSON; null unless it exports state for a successor
 * @param returns see {@link JobStart#RETURN_OPTION}
 * @param awaitsCancel see {@link JobStart#AWAIT_CANCEL_OPTION}
 */
record Submission(
        String start,
        @Nullable String exportTopic,
        @Nullable String carry,
        @Nullable String returns,
        boolean awaitsCancel)
        implements Serializable {
    /** By start. A job has a class loader of its own, so this has what its tasks in one process share. */
    private static final Map<String, Loaded> LOADED = new HashMap<>();

    /** By the index of their tasks, which run in one slot. */
    private static final Map<Integer, MemoryBudget> BUDGETS = new ConcurrentHashMap<>();

    private record Loaded(JobSpec spec, JobStart start, JobPlan plan) {}

    private Loaded load() throws IOException {
        synchronized (LOADED) {
            Loaded loaded = LOADED.get(start);
            if (loaded == null) {
                JobSpec spec = JobSpec.ofThisJob();
                JobStart parsed = JobStart.parse(start);
                loaded = new Loaded(spec, parsed, spec.compile(parsed, Submission.class.getClassLoader(), true));
                LOADED.put(start, loaded);
            }
            return loaded;
        }
    }

    JobSpec spec() throws IOException {
        return load().spec();
    }

    JobPlan plan() throws IOException {
        return load().plan();
    }

    JobLog openLog() throws IOException {
        Loaded loaded = load();
        return new KafkaJobLog(
                loaded.spec().broker(), loaded.start().run(), loaded.start().importCount(), exportTopic);
    }

    /** Gives a task that has no checkpoint the state that an earlier job has left for it. */
    void readCarried(int stage, BlobStore store) throws IOException {
        Loaded loaded = load();
        for (int index = 0; index < loaded.plan().size(); index++) {
            JobStart.Carried from =
                    loaded.start().of(loaded.plan().pipeline(index).name()).carried();
            if (from != null) {
                new CarriedInput(
                                new SharedFolder(from.folder()),
                                from.index(),
                                Objects.requireNonNullElse(from.changes(), CarriedInput.Changes.NONE),
                                loaded.plan(),
                                index)
                        .read(stage, store);
            }
        }
    }

    /** To be called when a checkpoint has been delivered, after which no task reads that state again. */
    void deleteInitialState() throws IOException {
        load().start().pipelines().values().stream()
                .flatMap(origin -> Stream.ofNullable(origin.carried()))
                .map(carried -> new SharedFolder(carried.folder()))
                .distinct()
                .forEach(SharedFolder::delete);
        Optional.ofNullable(folder(load().start().imports())).ifPresent(SharedFolder::delete);
    }

    StateExchange exchange() throws IOException {
        return new StateExchange(folder(load().start().imports()), folder(returns), carriedExport());
    }

    private static @Nullable SharedFolder folder(@Nullable String location) {
        return location == null ? null : new SharedFolder(location);
    }

    private CarriedState.Export carriedExport() throws IOException {
        if (carry == null) {
            return CarriedState.Export.NOTHING;
        }
        JobStart.Carry parsed = Json.mapper().readValue(carry, JobStart.Carry.class);
        return new CarriedState.Export(
                new SharedFolder(parsed.folder()), indexes(parsed.pipelines()), indexes(parsed.replaced()));
    }

    private Set<Integer> indexes(Set<String> pipelines) throws IOException {
        return pipelines.stream().map(spec().allNames()::indexOf).collect(Collectors.toSet());
    }

    /** An equal share of the process's memory for each of its slots. */
    static MemoryBudget budgetOfSlot(int taskIndex, int slots) {
        return BUDGETS.computeIfAbsent(
                taskIndex, first -> new MemoryBudget(MemoryBudget.ofProcess().limitBytes() / slots));
    }
}
