package io.millrace.engine.recovery;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.LastEvent;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a pipeline finds when it starts: the newest snapshot that is whole and that its destinations are not behind, and the
 * epochs to run again on top of it.
 *
 * @param folder where it is
 * @param firstEpoch the first epoch that is run again on top of the snapshot, which is called by it
 * @param stateBytes size of the state
 * @param sources where each source was when the snapshot was begun, by its index
 * @param epochs the epochs since then, as far as their input is still there
 * @param nextEpoch the next new epoch
 * @param arrived the last epoch that had arrived everywhere
 * @param hasLost whether a power failure has taken input of epochs, or records of epochs that are at a destination
 */
public record SavedState(
        StateFolder folder,
        long firstEpoch,
        long stateBytes,
        Map<Integer, Frontier> sources,
        List<EpochRecord> epochs,
        long nextEpoch,
        long arrived,
        boolean hasLost) {

    private static final Logger LOG = LoggerFactory.getLogger(SavedState.class);

    /** Gets the first parts of a snapshot. */
    @FunctionalInterface
    interface HeadParts {
        /** Returns whether it wants the next one. */
        boolean take(byte kind, StateInput part) throws IOException;
    }

    /** Asks a source what is left of its splits. */
    @FunctionalInterface
    public interface Inputs {
        /**
         * Where splits end.
         *
         * @param source index of the source
         * @param at where it was, and what it said about that
         */
        Map<String, Long> ends(int source, Frontier at);

        /** The splits in which other events have taken the positions of these. */
        default Set<String> replaced(int source, Map<String, LastEvent> lastEvents) {
            return Set.of();
        }

        /** Called before the state is reported as unusable for this reason; may throw an exception that leads further. */
        default void noSnapshotFits(String reason) {}
    }

    /** What the last part of a snapshot says: how far epochs had come when it was whole. */
    private record End(long epoch, Map<Integer, Long> delivered) {}

    /**
     * Finds what a pipeline left.
     *
     * @param nodes names of the graph's nodes
     * @param remembered by sink, the last epoch that its destination has, for those that remember
     * @param inputs what is left of the input
     * @return null if the pipeline has never run
     */
    public static @Nullable SavedState find(
            StateFolder folder, List<String> nodes, Map<Integer, Long> remembered, Inputs inputs) {
        try {
            MillraceException damage = null;
            Set<String> lost = new TreeSet<>();
            for (long first : folder.snapshots()) {
                try {
                    // All of it is gone through, so that nothing is taken over from a file that is damaged further on.
                    SnapshotExtent snapshot = read(folder, first, nodes, (kind, part) -> {});
                    SavedState found = fit(folder, snapshot, nodes, remembered, inputs, lost);
                    if (found != null) {
                        folder.discardSnapshotsAfter(first);
                        return found.goOn(remembered.values());
                    }
                    LOG.warn(
                            "The snapshot {} is ahead of what is left of its input or of its results; an older one is used.",
                            folder.path(StateFolder.snapshot(first)));
                } catch (ChangedInputException e) {
                    throw e; // an older snapshot does not know better
                } catch (MillraceException e) {
                    if (e.code() != ErrorCode.DATA) {
                        throw e; // such as an outage of a source, which is no reason to discard this snapshot
                    }
                    LOG.warn(
                            "{} ({}); an older snapshot is used if there is one.",
                            e.getMessage(),
                            folder.path(StateFolder.snapshot(first)));
                    damage = damage == null ? e : damage;
                }
            }
            if (damage != null) {
                throw damage;
            } else if (folder.snapshots().isEmpty()) {
                if (folder.epochFiles().isEmpty()) {
                    return null;
                }
                throw EpochLogReader.damaged(folder.path(), "its snapshots are missing", null);
            }
            String reason = "events that the pipeline had read, or results that it had delivered, no longer exist, so "
                    + "that its state does not fit them"
                    + (lost.isEmpty() ? "" : ": the log of " + String.join(", ", lost) + " was truncated");
            inputs.noSnapshotFits(reason);
            throw new MillraceException(
                            ErrorCode.DATA,
                            reason,
                            lost.isEmpty()
                                    ? null
                                    : "Restore the log, or a copy of the state that is as old as the log.",
                            null)
                    .with("path", folder.path());
        } catch (IOException e) {
            throw new MillraceException(ErrorCode.IO, "the pipeline's state cannot be read: " + e, null, e)
                    .with("path", folder.path());
        }
    }

    /**
     * The same for the state of a standby, with the epochs that it has not run yet.
     *
     * @return null unless it fits all that is there, with nothing lost: then {@link #find} has to decide
     */
    public static @Nullable SavedState after(
            SnapshotExtent state,
            StateFolder folder,
            List<String> nodes,
            Map<Integer, Long> remembered,
            Inputs inputs) {
        try {
            SavedState found = fit(folder, state, nodes, remembered, inputs, new TreeSet<>());
            boolean isWhole = found != null
                    && found.nextEpoch == found.firstEpoch + found.epochs.size()
                    && found.newest(remembered.values()) < found.nextEpoch
                    && folder.newestSnapshot() <= found.nextEpoch;
            return isWhole ? found : null;
        } catch (IOException | MillraceException e) {
            LOG.debug("The state of the standby does not fit {}.", folder.path(), e);
            return null;
        }
    }

    /**
     * Whether the newest snapshot has an instance of a node that is not among these. False if it cannot be read, which {@link #find} reports.
     *
     * @param telling the nodes that only snapshots of this graph have, so that the rest need not be read
     */
    public static boolean hasOtherNodes(StateFolder folder, List<String> nodes, List<String> telling) {
        boolean[] hasOthers = {false};
        try {
            if (!telling.isEmpty() && !folder.snapshots().isEmpty()) {
                var unused = readHead(folder, folder.newestSnapshot(), nodes, (kind, part) -> {
                    String node = kind == PartKinds.DATAFLOW || kind == PartKinds.EXCHANGE ? null : part.readUTF();
                    hasOthers[0] = node != null && !nodes.contains(node);
                    return node == null || !(hasOthers[0] || telling.contains(node));
                });
            }
        } catch (IOException | MillraceException e) {
            LOG.debug("The newest snapshot in {} cannot be read.", folder.path(), e);
        }
        return hasOthers[0];
    }

    /** The same for a folder that a pipeline may be running in. */
    public static boolean hasOtherNodes(Path folder, List<String> nodes, List<String> telling) {
        try {
            return StateFolder.hasSnapshot(folder) && hasOtherNodes(new StateFolder(folder, ""), nodes, telling);
        } catch (IOException | MillraceException e) {
            LOG.debug("The state in {} cannot be read.", folder, e);
            return false;
        }
    }

    /** Goes through a snapshot, and hands over the parts of the dataflow's state. */
    static SnapshotExtent read(StateFolder folder, long first, List<String> nodes, Restoring dataflow)
            throws IOException {
        String name = StateFolder.snapshot(first);
        Path file = folder.path(name);
        Map<Integer, Frontier> sources = Map.of();
        End end = null;
        long stateBytes;
        folder.spilledFiles().check(first);
        try (SnapshotReader reader = new SnapshotReader(folder, name)) {
            for (InputStream part = reader.nextPart(); part != null; part = reader.nextPart()) {
                int kind = part.read();
                if (kind == PartKinds.SOURCES || kind == PartKinds.SOURCES_WITH_LAST_EVENTS) {
                    sources = readSources(nodes, new StateInput(part), kind == PartKinds.SOURCES_WITH_LAST_EVENTS);
                } else if (kind == PartKinds.END) {
                    end = readEnd(nodes, new StateInput(part));
                } else {
                    dataflow.part((byte) kind, new StateInput(part));
                }
            }
            stateBytes = reader.stateBytes();
        } catch (EOFException e) {
            throw EpochLogReader.damaged(file, "it ends too early", e);
        }
        if (end == null) {
            throw EpochLogReader.damaged(file, "its last part is missing", null);
        }
        return new SnapshotExtent(first, end.epoch(), sources, end.delivered(), stateBytes);
    }

    /** Reads where the sources were, and no more of a snapshot than is asked for. */
    static Map<Integer, Frontier> readHead(StateFolder folder, long first, List<String> nodes, HeadParts parts)
            throws IOException {
        Map<Integer, Frontier> sources = null;
        boolean wantsMore = true;
        try (SnapshotReader reader = new SnapshotReader(folder, StateFolder.snapshot(first))) {
            while (sources == null || wantsMore) {
                StateInput part = reader.next();
                if (part == null) {
                    break;
                }
                byte kind = part.readByte();
                if (kind == PartKinds.SOURCES || kind == PartKinds.SOURCES_WITH_LAST_EVENTS) {
                    sources = readSources(nodes, part, kind == PartKinds.SOURCES_WITH_LAST_EVENTS);
                } else if (kind != PartKinds.END && wantsMore) {
                    wantsMore = parts.take(kind, part);
                }
            }
        }
        return sources == null ? Map.of() : sources;
    }

    /**
     * What there is to do on top of a state; null if it is ahead of what is left of input or results.
     *
     * @param lost receives the split that the state is ahead of
     */
    private static @Nullable SavedState fit(
            StateFolder folder,
            SnapshotExtent state,
            List<String> nodes,
            Map<Integer, Long> remembered,
            Inputs inputs,
            Set<String> lost)
            throws IOException {
        long first = state.firstEpoch();
        Map<Integer, Frontier> sources = state.sources();
        for (Map.Entry<Integer, Long> delivered : state.delivered().entrySet()) {
            Long there = remembered.get(delivered.getKey());
            if (there != null && there < delivered.getValue()) {
                return null;
            }
        }
        EpochLogReader.Contents log = EpochLogReader.read(folder, nodes, first);
        Map<SplitName, Long> ends = new HashMap<>();
        for (Map.Entry<Integer, Frontier> source :
                withOpened(sources, log.epochs()).entrySet()) {
            for (Map.Entry<String, Long> split : IntactInput.ends(
                            inputs, source.getKey(), source.getValue(), log.epochs())
                    .entrySet()) {
                if (source.getValue().positions().getOrDefault(split.getKey(), 0L) > split.getValue()) {
                    lost.add(split.getKey());
                    return null;
                }
                ends.put(new SplitName(source.getKey(), split.getKey()), split.getValue());
            }
        }
        List<EpochRecord> epochs = before(ends, log.epochs());
        boolean hasLost = epochs.size() < log.epochs().size();
        SavedState found =
                new SavedState(folder, first, state.stateBytes(), sources, epochs, log.next(), log.arrived(), hasLost);
        return found.lastEpoch() < state.newestEpoch() ? null : found;
    }

    /** With the splits that were found since the snapshot. */
    private static Map<Integer, Frontier> withOpened(Map<Integer, Frontier> sources, List<EpochRecord> epochs) {
        Map<Integer, Frontier> all = new TreeMap<>();
        sources.forEach((index, source) ->
                all.put(index, new Frontier(new TreeMap<>(source.positions()), source.lastEvents(), source.notes())));
        for (EpochRecord epoch : epochs) {
            for (EpochRecord.Opened opened : epoch.opened()) {
                Frontier source = all.get(opened.split().source());
                if (source != null) {
                    source.positions().putIfAbsent(opened.split().split(), opened.position());
                }
            }
        }
        return all;
    }

    /** The epochs before the first one of which some input is lost. */
    private static List<EpochRecord> before(Map<SplitName, Long> ends, List<EpochRecord> epochs) {
        for (int i = 0; i < epochs.size(); i++) {
            for (EpochRecord.Range range : epochs.get(i).ranges()) {
                if (range.to() > ends.getOrDefault(range.split(), Long.MAX_VALUE)) {
                    return epochs.subList(0, i);
                }
            }
        }
        return epochs;
    }

    /** The same when all epochs have been run again: there may be many. */
    public SavedState withoutEpochs() {
        return new SavedState(folder, firstEpoch, stateBytes, Map.of(), List.of(), nextEpoch, arrived, hasLost);
    }

    /** The last epoch that the state will have when all have been run again. */
    public long lastEpoch() {
        return epochs.isEmpty() ? firstEpoch - 1 : epochs.get(epochs.size() - 1).epoch();
    }

    /**
     * Makes sure that epochs which are lost are not taken for others later: new ones get numbers that no destination knows.
     *
     * @param remembered the last epochs that destinations have
     */
    private SavedState goOn(Collection<Long> remembered) throws IOException {
        long newest = newest(remembered);
        if (!hasLost && newest < nextEpoch) {
            return this;
        }
        if (hasLost && isBehind(remembered)) {
            LostInput.mark(folder);
        }
        LOG.warn(
                "Some data from just before the restart is lost, as after a power failure: {} ({}).",
                isBehind(remembered)
                        ? "results of events that no longer exist may stay, and others may be delivered again"
                        : "only sinks without transactions can have results of it",
                folder.path());
        long next = newest + 2;
        EpochLog.goOn(folder, lastEpoch(), next);
        return new SavedState(folder, firstEpoch, stateBytes, sources, epochs, next, arrived, true);
    }

    /** Whether one of these epochs, which destinations have, is not among those that are left. */
    public boolean isBehind(Collection<Long> remembered) {
        return remembered.stream().anyMatch(epoch -> epoch > lastEpoch());
    }

    /** The last epoch that anybody knows of. */
    private long newest(Collection<Long> remembered) {
        return remembered.stream().reduce(Math.max(nextEpoch - 1, arrived), Math::max);
    }

    /** Takes the parts of the dataflow's state, one after the other. */
    @FunctionalInterface
    public interface Restoring {
        /** @param kind the first byte, which {@code part} does not have any more */
        void part(byte kind, StateInput part) throws IOException;
    }

    /** Hands over the parts of the dataflow's state. */
    public void restoreTo(Restoring dataflow) {
        String name = StateFolder.snapshot(firstEpoch);
        try (SnapshotReader reader = new SnapshotReader(folder, name)) {
            for (StateInput part = reader.next(); part != null; part = reader.next()) {
                byte kind = part.readByte();
                if (kind != PartKinds.SOURCES && kind != PartKinds.SOURCES_WITH_LAST_EVENTS && kind != PartKinds.END) {
                    dataflow.part(kind, part);
                }
            }
        } catch (IOException e) {
            throw EpochLogReader.damaged(folder.path(name), String.valueOf(e.getMessage()), e);
        }
    }

    /** The newest snapshot on disk, which a standby's state may be before or after. */
    StateKeeper.Saved snapshot() {
        try {
            long first = folder.newestSnapshot();
            return new StateKeeper.Saved(
                    first, folder.files().modifiedMillis(StateFolder.snapshot(first)), stateBytes, 0, -1, 0);
        } catch (IOException e) {
            return new StateKeeper.Saved(nextEpoch, 0, stateBytes, 0, -1, 0); // whoever needs the file reads it
        }
    }

    static StateOutput sources(List<String> nodes, Map<Integer, Frontier> sources) {
        return StateOutput.of(out -> {
            out.writeByte(PartKinds.SOURCES_WITH_LAST_EVENTS);
            out.writeInt(sources.size());
            for (Map.Entry<Integer, Frontier> source : new TreeMap<>(sources).entrySet()) {
                out.writeUTF(nodes.get(source.getKey()));
                out.writeText(source.getValue().notes());
                out.writeInt(source.getValue().positions().size());
                for (Map.Entry<String, Long> split :
                        new TreeMap<>(source.getValue().positions()).entrySet()) {
                    out.writeText(split.getKey());
                    out.writeLong(split.getValue());
                }
                out.writeInt(source.getValue().lastEvents().size());
                for (Map.Entry<String, LastEvent> split :
                        new TreeMap<>(source.getValue().lastEvents()).entrySet()) {
                    out.writeText(split.getKey());
                    split.getValue().write(out);
                }
            }
        });
    }

    private static Map<Integer, Frontier> readSources(List<String> nodes, StateInput in, boolean hasLastEvents)
            throws IOException {
        Map<Integer, Frontier> sources = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            int node = nodes.indexOf(in.readUTF());
            String notes = in.readText();
            Map<String, Long> positions = new TreeMap<>();
            for (int splits = in.readInt(); splits > 0; splits--) {
                positions.put(in.readText(), in.readLong());
            }
            Map<String, LastEvent> lastEvents = new TreeMap<>();
            for (int splits = hasLastEvents ? in.readInt() : 0; splits > 0; splits--) {
                lastEvents.put(in.readText(), LastEvent.read(in));
            }
            sources.put(node, new Frontier(positions, lastEvents, notes));
        }
        return sources;
    }

    /**
     * The last part of a snapshot.
     *
     * @param epoch the last epoch that is in any part of it
     * @param delivered by sink, the last epoch of which rows have arrived
     */
    static StateOutput end(List<String> nodes, long epoch, Map<Integer, Long> delivered) {
        return StateOutput.of(out -> {
            out.writeByte(PartKinds.END);
            out.writeLong(epoch);
            out.writeInt(delivered.size());
            for (Map.Entry<Integer, Long> sink : new TreeMap<>(delivered).entrySet()) {
                out.writeUTF(nodes.get(sink.getKey()));
                out.writeLong(sink.getValue());
            }
        });
    }

    private static End readEnd(List<String> nodes, StateInput in) throws IOException {
        long epoch = in.readLong();
        Map<Integer, Long> delivered = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            delivered.put(nodes.indexOf(in.readUTF()), in.readLong());
        }
        return new End(epoch, delivered);
    }
}
