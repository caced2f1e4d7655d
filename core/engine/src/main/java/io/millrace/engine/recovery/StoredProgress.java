package io.millrace.engine.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.AtomicFile;
import io.millrace.base.DamagedFileException;
import io.millrace.base.Json;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.InputDigest;
import io.millrace.dataflow.LastEvent;
import io.millrace.dataflow.SourceCoverage;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.state.StateInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads from a state folder how far its pipeline has come, without its plan and without the state of its shards. */
public final class StoredProgress {
    private static final int ATTEMPTS = 10;
    private static final String SUMMARY = "progress.json";
    private static final int SUMMARY_FORMAT = 1;

    private StoredProgress() {}

    /**
     * No destination can have a later epoch of a state, unless records were lost.
     *
     * @param epoch {@link Long#MAX_VALUE} if the epoch log is damaged
     */
    public record LastEpoch(String lineage, long epoch) {}

    /** Learns the names of nodes as the readers of the files look them up. */
    private static final class AnyNodes extends ArrayList<String> {
        @Override
        public int indexOf(Object key) {
            if (super.indexOf(key) < 0) {
                add((String) key);
            }
            return super.indexOf(key);
        }
    }

    /** What is left of a state that was deleted. */
    private record Summary(int format, InputProgress progress) {}

    /** Has {@link #read} answer for a folder without state. */
    public static void writeSummary(InputProgress progress, Path path) throws IOException {
        AtomicFile.write(path.resolve(SUMMARY), Json.mapper().writeValueAsBytes(new Summary(SUMMARY_FORMAT, progress)));
    }

    /** Whether a folder has only the summary of a state. */
    public static boolean isSummary(Path path) {
        return Files.exists(path.resolve(SUMMARY));
    }

    private static InputProgress readSummary(Path file) throws IOException {
        JsonNode json = Json.mapper().readTree(Files.readAllBytes(file));
        if (json.path("format").asInt() != SUMMARY_FORMAT) {
            throw new IOException(file + " is damaged, or has a format that this release does not know");
        }
        return Json.mapper().treeToValue(json, Summary.class).progress();
    }

    /** The folder must have a snapshot or a summary; its pipeline may be running. */
    public static InputProgress read(Path path) throws IOException {
        if (isSummary(path)) {
            return readSummary(path.resolve(SUMMARY));
        }
        StateFolder folder = new StateFolder(path, "");
        for (int attempt = 1; ; attempt++) {
            long first = folder.newestSnapshot();
            try {
                return read(folder, first);
            } catch (IOException | MillraceException e) {
                if (attempt == ATTEMPTS || folder.newestSnapshot() == first) {
                    throw e;
                }
            }
        }
    }

    /**
     * By split, the first position that a recovery may read again: that of the oldest valid snapshot. The pipeline may be running.
     *
     * @param idleSinceMillis a state whose last epoch is in a snapshot from before this time replays nothing
     */
    public static Map<String, Long> replayPositions(Path path, long idleSinceMillis) throws IOException {
        Map<String, Long> positions = new HashMap<>();
        if (!StateFolder.hasSnapshot(path)) {
            return positions;
        }
        StateFolder folder = new StateFolder(path, "");
        List<Long> snapshots = folder.snapshots();
        long newest = snapshots.get(0);
        long oldest = snapshots.get(snapshots.size() - 1);
        List<String> nodes = new AnyNodes();
        EpochLogReader.Contents log = EpochLogReader.read(folder, nodes, oldest);
        if (log.next() <= newest && folder.files().modifiedMillis(StateFolder.snapshot(newest)) < idleSinceMillis) {
            return positions;
        }
        for (Frontier source : SavedState.readHead(folder, oldest, nodes, (kind, part) -> false)
                .values()) {
            source.positions().forEach((split, position) -> positions.merge(split, position, Math::min));
        }
        for (EpochRecord epoch : log.epochs()) {
            epoch.opened().forEach(opened -> positions.merge(opened.split().split(), opened.position(), Math::min));
        }
        return positions;
    }

    /** Needs no snapshot, and reads only the newest file of the epoch log. Null if the folder has no state. */
    public static @Nullable LastEpoch lastEpoch(Path path) throws IOException {
        if (!Files.exists(path.resolve(StateFolder.LINEAGE))) {
            return null;
        }
        StateFolder folder = new StateFolder(path, "");
        long last = Math.max(0, folder.newestSnapshot() - 1);
        List<Long> files = folder.epochFiles();
        if (!files.isEmpty()) {
            long first = files.get(files.size() - 1);
            last = Math.max(last, Math.max(first - 1, lastIn(folder, first)));
        }
        return new LastEpoch(folder.lineage().id(), last);
    }

    private static long lastIn(StateFolder folder, long file) throws IOException {
        try {
            return EpochLogReader.lastIn(folder, file).epoch();
        } catch (DamagedFileException e) {
            return Long.MAX_VALUE; // the state must not pass as outdated: its start reports the damage
        }
    }

    private static InputProgress read(StateFolder folder, long first) throws IOException {
        List<String> nodes = new AnyNodes();
        Map<String, Long> watermarks = new HashMap<>();
        Map<String, Frontier> sources = new TreeMap<>();
        Map<SplitName, LastEvent> lastEvents = new HashMap<>();
        SavedState.readHead(folder, first, nodes, (kind, part) -> takeWatermark(kind, part, watermarks))
                .forEach((index, at) -> {
                    String key = nodes.get(index);
                    sources.put(key, at.withWatermark(watermarks.getOrDefault(key, Watermarks.UNKNOWN)));
                    at.lastEvents().forEach((split, event) -> lastEvents.put(new SplitName(index, split), event));
                });
        EpochLogReader.Contents log = EpochLogReader.read(folder, nodes, first);
        List<InputProgress.Step> steps = new ArrayList<>();
        log.epochs().forEach(epoch -> steps.add(step(epoch, nodes, lastEvents)));
        long delivered = Math.max(first - 1, EpochRecord.lastDelivered(log.epochs(), log.arrived()));
        return new InputProgress(folder.lineage().id(), first - 1, sources, delivered, steps);
    }

    /** The instances of splits come first in a snapshot; see {@code StateParts} for their layout. */
    private static boolean takeWatermark(byte kind, StateInput part, Map<String, Long> watermarks) throws IOException {
        if (kind != PartKinds.INSTANCE && kind != PartKinds.SPILLED_INSTANCE && !PartKinds.isCounting(kind)) {
            return kind == PartKinds.DATAFLOW;
        }
        String node = part.readUTF();
        if (part.readInt() >= 0) {
            return false;
        }
        String source = part.readUTF();
        part.readUTF();
        part.readLong();
        if (node.equals(source)) {
            watermarks.merge(source, part.readLong(), Math::max);
        }
        return true;
    }

    private static InputProgress.Step step(
            EpochRecord epoch, List<String> nodes, Map<SplitName, LastEvent> lastEvents) {
        Map<String, Frontier> changes = new TreeMap<>();
        Map<String, List<SourceCoverage.Range>> ranges = new TreeMap<>();
        BiConsumer<Integer, Frontier> change = (source, next) -> changes.merge(nodes.get(source), next, Frontier::then);
        for (EpochRecord.Opened opened : epoch.opened()) {
            change.accept(opened.split().source(), at(opened.split(), opened.position(), null));
        }
        for (EpochRecord.Range range : epoch.ranges()) {
            LastEvent last = lastEvents.compute(range.split(), (split, before) -> range.lastEvent(before));
            change.accept(range.split().source(), at(range.split(), range.to(), last));
            InputDigest digest = range.digest();
            long events = digest == null ? range.to() - range.from() : digest.events();
            ranges.computeIfAbsent(nodes.get(range.split().source()), key -> new ArrayList<>())
                    .add(new SourceCoverage.Range(range.split().split(), range.from(), range.to(), events));
        }
        for (EpochRecord.SourceWatermark watermark : epoch.watermarks()) {
            change.accept(watermark.source(), Frontier.UNREAD.withWatermark(watermark.millis()));
        }
        return new InputProgress.Step(epoch.epoch(), changes, ranges);
    }

    private static Frontier at(SplitName split, long position, @Nullable LastEvent last) {
        return new Frontier(Map.of(split.split(), position), last == null ? Map.of() : Map.of(split.split(), last), "");
    }
}
