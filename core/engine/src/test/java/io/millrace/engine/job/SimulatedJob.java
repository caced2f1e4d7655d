package io.millrace.engine.job;

import static java.util.Objects.requireNonNull;

import io.millrace.engine.run.Lanes;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One attempt of a job: its real tasks, which the test's thread hosts as Flink would. Closing it is a failure of all of them. */
final class SimulatedJob implements AutoCloseable {
    private static final long MAX_PAUSE_NANOS = 5_000_000;

    private final Random random;
    private final Conductor conductor;

    /** By stage. */
    private final List<List<Task>> stages = new ArrayList<>();

    /**
     * What all attempts of a job have in common.
     *
     * @param carried the state that it takes over from an earlier job
     * @param initialState deletes what it starts from
     */
    record Spec(
            JobPlan plan,
            JobLog log,
            CarriedState.@Nullable Folder imports,
            List<CarriedInput> carried,
            Runnable initialState) {}

    /** @param indexes by stage, those of its tasks' stores */
    record Checkpoint(long id, Conductor.State state, List<List<byte[]>> indexes, Map<String, byte[]> files) {}

    private record Task(Lanes lanes, BlobStore store, JobTask task, Queue<ByteBuffer> input) {
        void receiveAll() throws Exception {
            while (!input.isEmpty()) {
                task.receive(input.remove());
            }
        }
    }

    /** @param export null unless it only hands its state over */
    SimulatedJob(Spec spec, int workers, @Nullable Checkpoint from, @Nullable StateExchange export, Random random)
            throws IOException {
        this.random = random;
        JobPlan plan = spec.plan();
        StateExchange exchange =
                export == null ? new StateExchange(spec.imports(), null, CarriedState.Export.NOTHING) : export;
        conductor = new Conductor(
                plan,
                spec.log(),
                from == null ? Conductor.State.initial(plan) : from.state(),
                export != null,
                () -> {});
        List<Lanes> ranges = ranges(plan.lanes().total(), workers);
        for (int stage = 0; stage < plan.tailStage(); stage++) {
            List<Task> tasks = new ArrayList<>();
            for (Lanes lanes : ranges) {
                BlobStore store = restore(spec, stage, lanes, from);
                Frames frames =
                        new Frames(to(stage + 1), stage + 1 == plan.tailStage() ? List.of(plan.lanes()) : ranges);
                JobTask task = stage == plan.stageCount()
                        ? new WriterTask(plan, lanes, store, frames, exchange)
                        : new Stage(plan, stage, lanes, store, new MemoryBudget(64 << 20), frames, exchange);
                tasks.add(new Task(lanes, store, task, new ArrayDeque<>()));
            }
            stages.add(tasks);
        }
        BlobStore store = restore(spec, plan.tailStage(), plan.lanes().only(0), from);
        Tail tail = new Tail(plan, store, spec.log(), spec.initialState()::run, exchange);
        stages.add(List.of(new Task(plan.lanes(), store, tail, new ArrayDeque<>())));
    }

    private static List<Lanes> ranges(int lanes, int workers) {
        return IntStream.range(0, workers)
                .mapToObj(index ->
                        new Lanes((index * lanes + workers - 1) / workers, ((index + 1) * lanes - 1) / workers, lanes))
                .toList();
    }

    private static BlobStore restore(Spec spec, int stage, Lanes lanes, @Nullable Checkpoint from) throws IOException {
        BlobStore store = new BlobStore(lanes);
        if (from != null) {
            for (byte[] index : from.indexes().get(stage)) {
                store.restore(
                        new ByteArrayInputStream(index),
                        name -> new ByteArrayInputStream(
                                requireNonNull(from.files().get(name))));
            }
        } else {
            for (CarriedInput each : spec.carried()) {
                each.read(stage, store);
            }
        }
        return store;
    }

    private Consumer<ByteBuffer> to(int stage) {
        return frame -> stages.get(stage).stream()
                .filter(task -> task.lanes().contains(Frames.laneOf(frame)))
                .findFirst()
                .orElseThrow()
                .input()
                .add(ByteBuffer.allocate(frame.remaining()).put(frame).flip());
    }

    private List<Task> shuffled(List<Task> tasks) {
        List<Task> order = new ArrayList<>(tasks);
        Collections.shuffle(order, random);
        return order;
    }

    /** Runs the next round, or imports some state. Returns false if the job has ended. */
    boolean step() throws Exception {
        long nanos = conductor.poll(to(0));
        while (nanos > 0 && nanos != Conductor.IDLE) {
            LockSupport.parkNanos(Math.min(nanos, MAX_PAUSE_NANOS));
            nanos = conductor.poll(to(0));
        }
        for (List<Task> tasks : stages) {
            for (Task task : shuffled(tasks)) {
                task.receiveAll();
            }
        }
        return nanos != Conductor.ENDED;
    }

    Checkpoint checkpoint(long id) throws Exception {
        List<List<byte[]>> indexes = new ArrayList<>();
        Map<String, byte[]> files = new HashMap<>();
        for (List<Task> tasks : stages) {
            List<byte[]> ofStage = new ArrayList<>();
            for (Task task : shuffled(tasks)) {
                task.receiveAll();
                task.task().beforeCheckpoint();
                task.task().checkpoint(id);
                BlobStore.Checkpoint content = task.store().checkpoint();
                ofStage.add(content.index());
                for (SpillFile file : content.files()) {
                    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                    file.copyTo(bytes);
                    file.release();
                    files.put(file.name(), bytes.toByteArray());
                }
            }
            indexes.add(ofStage);
        }
        return new Checkpoint(id, conductor.state(), indexes, files);
    }

    void notifyCompleted(long id) throws Exception {
        for (Task task : shuffled(stages.stream().flatMap(List::stream).toList())) {
            task.task().checkpointCompleted(id);
        }
    }

    @Override
    public void close() {
        for (Task task : stages.stream().flatMap(List::stream).toList()) {
            task.task().close();
            task.store().close();
        }
        conductor.close();
    }
}
