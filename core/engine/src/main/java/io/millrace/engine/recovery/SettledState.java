package io.millrace.engine.recovery;

import io.millrace.base.AtomicFile;
import io.millrace.dataflow.Lineage;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.spill.SpillFile;
import io.millrace.spill.SpillFolder;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state of a stopped pipeline in which all parts have the same epoch, and all of that epoch is delivered. Only such a state can move
 * to a cluster, and one comes back from there.
 */
public final class SettledState implements AutoCloseable {
    private final StateFolder folder;
    private final List<String> nodes;
    private final SnapshotExtent extent;
    private final Transition transition;
    private byte[] dataflowPart = {};

    private SettledState(StateFolder folder, List<String> nodes) throws IOException {
        this.folder = folder;
        this.nodes = nodes;

        this.extent = SavedState.read(folder, folder.newestSnapshot(), nodes, (kind, part) -> {
            if (kind == PartKinds.DATAFLOW) {
                dataflowPart = part.readRest();
            }
        });

        this.transition = Transition.read(folder.files());
    }

    /**
     * Takes a folder that has a snapshot.
     *
     * @param nodes names of the graph's nodes
     */
    public static SettledState open(Path path, String pipeline, List<String> nodes) throws IOException {
        StateFolder folder = StateFolder.open(path, pipeline);
        try {
            return new SettledState(folder, nodes);
        } catch (IOException | RuntimeException e) {
            folder.close();
            throw e;
        }
    }

    /** Why this state cannot move, as a clause; null if it can. */
    public @Nullable String obstacle() throws IOException {
        long epoch = extent.firstEpoch() - 1;
        Transition.Fill fill = transition.fill();
        EpochLogReader.Contents log = EpochLogReader.read(folder, nodes, extent.firstEpoch());
        if (EpochRecord.lastDelivered(log.epochs(), log.next() - 1) < log.next() - 1) {
            return "a row fails in its query, or its first load is unfinished";
        } else if (extent.newestEpoch() > epoch || log.next() > extent.firstEpoch()) {
            return "it has run epochs since its last snapshot";
        } else if (fill != null && Math.max(fill.lastEpoch(), transition.forkedAt()) > epoch) {
            return "it has not finished an edit";
        }
        return LostInput.in(folder) == null ? null : "its sinks have results of lost events";
    }

    /** Whether it was opened for the graph with these nodes. */
    public boolean isOf(List<String> otherNodes) {
        return nodes.equals(otherNodes);
    }

    public Lineage lineage() {
        return folder.lineage();
    }

    /** By index of the source. */
    public Map<Integer, Frontier> sources() {
        return extent.sources();
    }

    /** The part of kind {@link PartKinds#DATAFLOW}, behind its first byte. */
    public StateInput dataflowPart() {
        return new StateInput(new ByteArrayInputStream(dataflowPart));
    }

    /** For the journals of its sinks. */
    public StateFiles files() {
        return folder.files();
    }

    public Transition transition() {
        return transition;
    }

    /** Hands over the parts of the dataflow's state. */
    public void read(SavedState.Restoring parts) throws IOException {
        var unused = SavedState.read(folder, extent.firstEpoch(), nodes, parts);
    }

    /** Opens a spilled file that a part names. */
    public SpillFile openSpilled(String name, SpillFolder spill) {
        return folder.spilledFiles().open(name, spill);
    }

    /** See {@link SpilledFiles#project}. */
    public Optional<Path> project() {
        return folder.spilledFiles().project();
    }

    /**
     * Copies the snapshot and the transition into a folder for another graph.
     *
     * @param linked the files whose names begin with one of these are linked into it
     */
    public void copyTo(Path target, StateCopy.Renaming renaming, List<String> linked) throws IOException {
        var unused = StateCopy.copy(folder, nodes, target, renaming);
        for (String prefix : linked) {
            StateLinks.linkAll(folder.path(), prefix, target);
        }
        transition.write(StateFiles.of(target));
    }

    @Override
    public void close() {
        folder.close();
    }

    /**
     * What a new folder gets.
     *
     * @param epoch the last one that has run
     * @param parts in the order of a snapshot; each is released when it has been written
     * @param spilledFiles moved into the folder
     */
    public record Content(
            Lineage lineage,
            List<String> nodes,
            long epoch,
            Map<Integer, Frontier> sources,
            List<Supplier<StateOutput>> parts,
            Map<String, Path> spilledFiles,
            List<Transition.Skip> skips) {}

    /** Writes a new folder. All is on disk when this returns; after a failure, the target must be deleted. */
    public static void write(Path target, Content content) throws IOException {
        long first = content.epoch() + 1;
        try (StateFolder folder = StateFolder.create(target, content.lineage())) {
            for (Map.Entry<String, Path> file : content.spilledFiles().entrySet()) {
                AtomicFile.sync(file.getValue());
                AtomicFile.rename(file.getValue(), folder.path(file.getKey()));
            }
            try (SnapshotWriter writer = new SnapshotWriter(folder, first, null)) {
                writer.write(SavedState.sources(content.nodes(), content.sources()));
                for (Supplier<StateOutput> each : content.parts()) {
                    StateOutput part = each.get();
                    writer.write(part);
                    part.release();
                }
                writer.write(SavedState.end(content.nodes(), content.epoch(), Map.of()));
                writer.finish();
            }
            folder.spilledFiles().writeList(first, content.spilledFiles().keySet());
            if (!content.skips().isEmpty()) {
                Transition.NONE.withSkips(content.skips()).write(folder.files());
            }
            folder.files().rename(StateFolder.newSnapshot(first), StateFolder.snapshot(first));
        }
    }
}
