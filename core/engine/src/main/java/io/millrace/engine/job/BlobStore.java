package io.millrace.engine.job;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.run.Lanes;
import io.millrace.spill.LengthPrefixed;
import io.millrace.spill.ScratchFile;
import io.millrace.spill.SpillFile;
import io.millrace.spill.SpillFolder;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The checkpointed state of a task: the {@link Blobs} of its lanes, in local files that never change once a checkpoint has them. So the host
 * uploads each file once. Used by the task's thread.
 */
public final class BlobStore implements AutoCloseable {
    /** Files are compacted when they have more dead bytes than this, and than live ones. */
    private static final long MIN_DEAD_BYTES = 1 << 20;

    /** Beyond so many bytes between two checkpoints, an archived blob continues in a file of its own, which is never compacted. */
    private static final long MAX_PACKED_BYTES = 1 << 18;

    private final SpillFolder folder = new SpillFolder();
    private final Map<Integer, Blobs> byLane = new TreeMap<>();

    // What has been written since the last checkpoint. Output dies much sooner than the rest.
    private final ScratchFile state = new ScratchFile(folder);
    private final ScratchFile output = new ScratchFile(folder);
    private final IdentityHashMap<List<ScratchFile.Block>, Archive> archives = new IdentityHashMap<>();

    /** By name, all other files. It retains each until a checkpoint finds it unused. */
    private final Map<String, SpillFile> files = new TreeMap<>();

    /** Those of them that it will not read again. */
    private final Set<String> evictable = new HashSet<>();

    /** Those that it has released for that reason, and of which it uses only the name and the size. */
    private final Set<String> evicted = new TreeSet<>();

    private final class Archive {
        final ScratchFile file = new ScratchFile(folder);
        long bytes;
    }

    /**
     * All that {@link #restore} needs.
     *
     * @param index the number of files (int) and their names, and then the number of lanes and their {@linkplain Blobs#writeIndex indexes}
     * @param files to be released by the caller
     * @param evicted the names of further files, which only the host has
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Checkpoint(byte[] index, List<SpillFile> files, List<String> evicted) {}

    /** Opens a file of a checkpoint by its name. */
    @FunctionalInterface
    public interface Download {
        InputStream open(String name) throws IOException;
    }

    public BlobStore(Lanes lanes) {
        lanes.forEach(lane -> byLane.put(lane, new Blobs(this)));
    }

    /** Takes what a checkpoint of any task has of its lanes. */
    public void restore(InputStream index, Download download) throws IOException {
        DataInput in = new StateInput(index);
        List<String> names = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            names.add(in.readUTF());
        }
        for (int left = in.readInt(); left > 0; left--) {
            Blobs lane = byLane.get(in.readInt());
            byte[] ofLane = LengthPrefixed.read(in);
            if (lane != null) {
                lane.readIndex(
                        new StateInput(new ByteArrayInputStream(ofLane)), number -> fetch(names.get(number), download));
            }
        }
    }

    public Map<Integer, Blobs> byLane() {
        return Collections.unmodifiableMap(byLane);
    }

    /** Copies a file, unless it has that one. */
    SpillFile fetch(String name, Download download) {
        return files.computeIfAbsent(name, missing -> {
            try (InputStream bytes = download.open(name)) {
                return folder.copy(name, bytes);
            } catch (IOException e) {
                throw new MillraceException(
                        ErrorCode.IO,
                        "The file " + name + " of the job's state cannot be copied to "
                                + SpillFolder.temporaryDirectory() + ": " + e,
                        "Check the cluster's checkpoint storage, and the free space on this TaskManager.",
                        e);
            }
        });
    }

    SpillFile keep(SpillFile file) {
        return files.computeIfAbsent(file.name(), first -> file.retain());
    }

    ScratchFile.Block write(String blob, byte[] bytes, int length) {
        return (blob.startsWith(BlobNames.OUTPUT) ? output : state).write(bytes, length);
    }

    ScratchFile.Block archive(List<ScratchFile.Block> blob, byte[] bytes, int length) {
        Archive own = archives.computeIfAbsent(blob, first -> new Archive());
        own.bytes += length;
        if (own.bytes <= MAX_PACKED_BYTES) {
            return state.write(bytes, length);
        }
        ScratchFile.Block block = own.file.write(bytes, length);
        evictable.add(block.file().name());
        return block;
    }

    /** The host keeps these files for as long as checkpoints name them, so local copies that nothing reads are deleted. */
    public void evict(Set<String> names) {
        for (String name : names) {
            if (evictable.remove(name)) {
                evicted.add(name);
                Objects.requireNonNull(files.get(name)).release();
            }
        }
    }

    private Stream<SpillFile> localFiles() {
        return files.values().stream().filter(file -> !evicted.contains(file.name()));
    }

    public Checkpoint checkpoint() {
        Map<String, Long> liveBytes = seal();
        Set<String> sparse = sparseFiles(liveBytes);
        if (!sparse.isEmpty()) {
            byLane.values().forEach(lane -> lane.moveOutOf(sparse));
            var unused = seal();
        }
        Map<String, Integer> numbers = new HashMap<>();
        StateOutput index = StateOutput.of(out -> {
            out.writeInt(files.size());
            for (String name : files.keySet()) {
                numbers.put(name, numbers.size());
                out.writeUTF(name);
            }
            out.writeInt(byLane.size());
            for (Map.Entry<Integer, Blobs> lane : byLane.entrySet()) {
                out.writeInt(lane.getKey());
                LengthPrefixed.write(
                        StateOutput.of(own -> lane.getValue()
                                        .writeIndex(own, file -> Objects.requireNonNull(numbers.get(file.name()))))
                                .toBytes(),
                        out);
            }
        });
        return new Checkpoint(
                index.toBytes(), localFiles().map(SpillFile::retain).toList(), List.copyOf(evicted));
    }

    /** Ends the files that are being written, and deletes the unused ones. Returns the live bytes of each file that is left. */
    private Map<String, Long> seal() {
        Map<SpillFile, long[]> used = new LinkedHashMap<>();
        byLane.values()
                .forEach(lane ->
                        lane.forEachUse((file, bytes) -> used.computeIfAbsent(file, first -> new long[1])[0] += bytes));
        Map<String, Long> liveBytes = new HashMap<>();
        used.forEach((file, bytes) -> liveBytes.put(keep(file).name(), bytes[0]));
        keepOnly(liveBytes.keySet());
        return liveBytes;
    }

    private void keepOnly(Set<String> names) {
        state.clear();
        output.clear();
        archives.values().forEach(archive -> archive.file.clear());
        archives.clear();
        localFiles().filter(file -> !names.contains(file.name())).forEach(SpillFile::release);
        files.keySet().retainAll(names);
        evictable.retainAll(names);
        evicted.retainAll(names);
    }

    /** The files with the smallest share of live bytes, as many as it takes to get rid of the excess. */
    private Set<String> sparseFiles(Map<String, Long> liveBytes) {
        ToLongFunction<SpillFile> live = file -> liveBytes.getOrDefault(file.name(), 0L);
        long allLive = files.values().stream().mapToLong(live).sum();
        long excess =
                files.values().stream().mapToLong(SpillFile::size).sum() - allLive - Math.max(allLive, MIN_DEAD_BYTES);
        List<SpillFile> byShare = new ArrayList<>(files.values());
        byShare.sort(Comparator.comparingDouble(file -> (double) live.applyAsLong(file) / file.size()));
        Set<String> sparse = new HashSet<>();
        for (SpillFile file : byShare) {
            if (excess > 0 && live.applyAsLong(file) < file.size()) {
                sparse.add(file.name());
                excess -= file.size() - live.applyAsLong(file);
            }
        }
        return sparse;
    }

    @Override
    public void close() {
        keepOnly(Set.of());
        folder.close();
    }
}
