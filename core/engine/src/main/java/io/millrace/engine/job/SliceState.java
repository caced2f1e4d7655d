package io.millrace.engine.job;

import io.millrace.engine.run.GraphSlice;
import io.millrace.engine.run.InstanceId;
import io.millrace.spill.SpillFile;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Keeps the state of one slice in the {@link Blobs} of its lanes. A shard is stored as a snapshot, which is its parts and their spilled
 * files, and a {@link ShardLog}. The parts of splits and exchanges are small, and are written at each checkpoint.
 */
final class SliceState implements GraphSlice.Log {
    /** A checkpoint begins no further snapshot that can wait once it has written this much, and as much as its input was. */
    private static final long SNAPSHOT_BYTES = 32 << 20;

    private final int pipeline;
    private final Map<Integer, Blobs> blobs;
    private final ToIntFunction<InstanceId> laneOf;
    private final Map<Integer, ShardLog> logs = new TreeMap<>();

    /** By lane and blob, the parts that it has written. */
    private final Map<Integer, Map<String, Saved>> saved = new HashMap<>();

    /** @param files the blobs of the spilled files that the part names */
    private record Saved(long runs, List<String> files) {}

    /** @param blobs by lane */
    SliceState(int pipeline, Map<Integer, Blobs> blobs, ToIntFunction<InstanceId> laneOf) {
        this.pipeline = pipeline;
        this.blobs = blobs;
        this.laneOf = laneOf;
    }

    /** Called before the first epoch, even if the blobs are empty. */
    void restore(GraphSlice slice) throws IOException {
        for (int lane : partsOfInstances(slice.parts()).keySet()) { // no split is open yet
            logs.put(lane, new ShardLog(blobsOf(lane), BlobNames.log(pipeline), snapshotBytes(lane)));
        }
        for (Blobs lane : blobs.values()) {
            for (String name : lane.names(BlobNames.parts(pipeline))) {
                slice.restore(new StateInput(lane.open(name)), file -> lane.file(BlobNames.files(pipeline), file));
            }
        }
        measure(partsOfInstances(slice.parts()));
        long begunNanos = System.nanoTime();
        for (Map.Entry<Integer, ShardLog> log : logs.entrySet()) {
            if (!log.getValue().isEmpty()) {
                slice.replay(log.getKey(), log.getValue().read());
            }
        }
        addWork(System.nanoTime() - begunNanos);
    }

    @Override
    public void append(int lane, ByteBuffer record) {
        Objects.requireNonNull(logs.get(lane)).append(record);
    }

    /** The slice has computed for so long. */
    void addWork(long nanos) {
        logs.values().forEach(log -> log.addWork(nanos));
    }

    /** For a checkpoint. The task stands still during a snapshot, so those of its shards are spread over several checkpoints. */
    void save(GraphSlice slice) {
        List<GraphSlice.Part> parts = slice.parts();
        Map<Integer, List<GraphSlice.Part>> byLane = partsOfInstances(parts);
        Set<String> exchanges = saveExchanges(parts);
        for (int lane : blobs.keySet()) {
            if (!logs.containsKey(lane)) {
                snapshot(lane, byLane.getOrDefault(lane, List.of()), exchanges);
            }
        }
        measure(byLane);
        long leftBytes = Math.max(
                SNAPSHOT_BYTES,
                logs.values().stream().mapToLong(ShardLog::intervalBytes).sum());
        List<Map.Entry<Integer, ShardLog>> byUrgency = new ArrayList<>(logs.entrySet());
        byUrgency.sort(Comparator.comparingDouble(each -> -each.getValue().urgency()));
        for (Map.Entry<Integer, ShardLog> each : byUrgency) {
            int lane = each.getKey();
            ShardLog log = each.getValue();
            if (log.needsSnapshot() || (leftBytes > 0 && log.urgency() >= 1)) {
                snapshot(lane, byLane.getOrDefault(lane, List.of()), exchanges);
                log.snapshotTaken(snapshotBytes(lane));
                leftBytes -= snapshotBytes(lane);
            }
            log.checkpoint();
        }
    }

    /** The last epoch cannot be run again from the logs. */
    void requireSnapshots() {
        logs.values().forEach(ShardLog::requireSnapshot);
    }

    /** Replaces all logs with snapshots, so that the blobs are what a state folder has. */
    void settle(GraphSlice slice) {
        logs.values().forEach(ShardLog::abandon);
        save(slice);
    }

    private void measure(Map<Integer, List<GraphSlice.Part>> byLane) {
        logs.forEach((lane, log) -> log.measure(byLane.getOrDefault(lane, List.of()).stream()
                .mapToLong(GraphSlice.Part::heapBytes)
                .sum()));
    }

    /** By lane. */
    private Map<Integer, List<GraphSlice.Part>> partsOfInstances(List<GraphSlice.Part> parts) {
        Map<Integer, List<GraphSlice.Part>> byLane = new TreeMap<>();
        for (GraphSlice.Part part : parts) {
            InstanceId instance = part.name().instance();
            if (instance != null) {
                byLane.computeIfAbsent(laneOf.applyAsInt(instance), first -> new ArrayList<>())
                        .add(part);
            }
        }
        return byLane;
    }

    /** They go into every lane, since any range of lanes may become a slice. Returns the names of their blobs. */
    private Set<String> saveExchanges(List<GraphSlice.Part> parts) {
        Set<String> names = new HashSet<>();
        for (GraphSlice.Part part : parts) {
            if (part.name().instance() == null) {
                byte[] bytes = part.bytes().toBytes();
                blobs.values().forEach(lane -> lane.put(nameOf(part), bytes));
                names.add(nameOf(part));
            }
        }
        return names;
    }

    private void snapshot(int lane, List<GraphSlice.Part> parts, Set<String> exchanges) {
        Blobs own = blobsOf(lane);
        Map<String, Saved> before = saved.getOrDefault(lane, Map.of());
        Map<String, Saved> after = new HashMap<>();
        Set<String> current = new HashSet<>(exchanges);
        for (GraphSlice.Part part : parts) {
            Saved known = before.get(nameOf(part));
            Saved now =
                    known != null && known.runs() == part.runs() && logs.containsKey(lane) ? known : write(own, part);
            after.put(nameOf(part), now);
            current.add(nameOf(part));
            current.addAll(now.files());
        }
        saved.put(lane, after);
        for (String prefix : List.of(BlobNames.parts(pipeline), BlobNames.files(pipeline))) {
            own.names(prefix).stream().filter(name -> !current.contains(name)).forEach(own::remove);
        }
    }

    private Saved write(Blobs lane, GraphSlice.Part part) {
        String name = nameOf(part);
        String prefix = BlobNames.files(pipeline);
        lane.remove(name);
        List<SpillFile> files =
                StateOutput.stream(part.content(), chunk -> lane.archive(name, chunk.bytes(), chunk.length()));
        for (SpillFile file : files) {
            lane.putFile(prefix, file);
            file.release();
        }
        return new Saved(
                part.runs(), files.stream().map(file -> prefix + file.name()).toList());
    }

    /** Spilled files do not count, because a snapshot does not write them. */
    private long snapshotBytes(int lane) {
        return blobsOf(lane).names(BlobNames.parts(pipeline)).stream()
                .mapToLong(blobsOf(lane)::size)
                .sum();
    }

    private Blobs blobsOf(int lane) {
        return Objects.requireNonNull(blobs.get(lane));
    }

    private String nameOf(GraphSlice.Part part) {
        return BlobNames.parts(pipeline) + part.name();
    }
}
