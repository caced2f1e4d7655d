package io.millrace.engine.recovery;

import io.millrace.data.MillraceException;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Copies the newest intact snapshot of a folder and the epochs after it into another folder, for another graph. */
public final class StateCopy {
    private final StateFolder source;
    private final List<String> oldKeys;
    private final StateFolder target;
    private final Renaming renaming;

    /** By index in the old graph; empty for a node that is dropped. */
    private final List<String> newKeys;

    /** What becomes of the nodes of the old graph, by index. */
    public interface Renaming {
        /** Null if the node is dropped. */
        @Nullable
        String newKey(int node);

        /** Whether it still asks the same of outside systems, and writes the same to the same place. */
        boolean isUnchanged(int node);

        /** Null unless the node is a source that continues in a copy of its log. */
        @Nullable
        SourceMove moveOf(int node);

        /** A part of the dataflow's state for the new graph, with its first byte; null to drop it. */
        @Nullable
        StateOutput part(byte kind, StateInput part) throws IOException;

        /** Adds the parts that only the new graph has, after the others. */
        default void addParts(Parts parts) throws IOException {}
    }

    /** Takes parts of a snapshot, and releases them. */
    @FunctionalInterface
    public interface Parts {
        void add(StateOutput part) throws IOException;
    }

    private StateCopy(StateFolder source, List<String> oldKeys, StateFolder target, Renaming renaming) {
        this.source = source;
        this.oldKeys = oldKeys;
        this.target = target;
        this.renaming = renaming;
        this.newKeys = IntStream.range(0, oldKeys.size())
                .mapToObj(node -> Objects.requireNonNullElse(renaming.newKey(node), ""))
                .toList();
    }

    /** Keeps the lineage. All is on disk when this returns; after a failure, the target must be deleted. Returns the snapshot's extent. */
    public static SnapshotExtent copy(StateFolder source, List<String> oldKeys, Path target, Renaming renaming)
            throws IOException {
        Files.createDirectories(target);
        Files.copy(source.path(StateFolder.LINEAGE), target.resolve(StateFolder.LINEAGE));
        try (StateFolder opened = StateFolder.open(target, source.lineage().pipeline())) {
            StateCopy copy = new StateCopy(source, oldKeys, opened, renaming);
            SnapshotExtent snapshot = copy.copyNewestSnapshot();
            copy.copyEpochs(snapshot.firstEpoch(), Long.MAX_VALUE);
            return snapshot;
        }
    }

    /** Copies the snapshot, and only the epochs that its parts span, into another lineage. Returns the snapshot's extent. */
    public static SnapshotExtent fork(StateFolder source, List<String> oldKeys, StateFolder target, Renaming renaming)
            throws IOException {
        StateCopy copy = new StateCopy(source, oldKeys, target, renaming);
        SnapshotExtent snapshot = copy.copyNewestSnapshot();
        copy.copyEpochs(snapshot.firstEpoch(), snapshot.newestEpoch());
        return snapshot;
    }

    private SnapshotExtent copyNewestSnapshot() throws IOException {
        MillraceException damage = null;
        for (long first : source.snapshots()) {
            try {
                return copySnapshot(first);
            } catch (MillraceException e) {
                damage = damage == null ? e : damage;
            }
        }
        throw damage != null ? damage : EpochLogReader.damaged(source.path(), "its snapshots are missing", null);
    }

    private SnapshotExtent copySnapshot(long first) throws IOException {
        SnapshotExtent state;
        try (SnapshotWriter writer = new SnapshotWriter(target, first, null)) {
            Map<Integer, Frontier> kept =
                    select(SavedState.readHead(source, first, oldKeys, (kind, part) -> false), this::isKept);
            kept.replaceAll(this::moved);
            writer.write(SavedState.sources(newKeys, kept));
            Parts parts = part -> {
                writer.write(part);
                part.release();
            };
            state = SavedState.read(source, first, oldKeys, (kind, part) -> {
                StateOutput copy = renaming.part(kind, part);
                if (copy != null) {
                    parts.add(copy);
                }
            });
            renaming.addParts(parts);
            writer.write(
                    SavedState.end(newKeys, state.newestEpoch(), select(state.delivered(), renaming::isUnchanged)));
            writer.finish();
        }
        target.files().rename(StateFolder.newSnapshot(first), StateFolder.snapshot(first));
        return state;
    }

    private void copyEpochs(long first, long last) throws IOException {
        EpochLogReader.Contents log = EpochLogReader.read(source, oldKeys, first);
        if (last < Long.MAX_VALUE) {
            log = new EpochLogReader.Contents(select(log.epochs(), epoch -> epoch.epoch() <= last), last + 1, last);
        }
        List<EpochRecord> epochs = log.epochs();
        long next = first;
        int done = 0;
        // One round for each run of consecutive epochs; a power failure leaves a gap.
        while (true) {
            try (EpochLog copy = new EpochLog(target, newKeys, next)) {
                for (; done < epochs.size() && epochs.get(done).epoch() == next; done++, next++) {
                    copy.append(moved(kept(epochs.get(done))));
                }
                if (next == log.next()) {
                    copy.arrived(log.arrived());
                    return;
                }
            }
            long afterGap = done < epochs.size() ? epochs.get(done).epoch() : log.next();
            EpochLog.goOn(target, next - 1, afterGap);
            next = afterGap;
        }
    }

    private EpochRecord kept(EpochRecord epoch) {
        return new EpochRecord(
                epoch.epoch(),
                epoch.processingTimeMillis(),
                select(epoch.opened(), opened -> isKept(opened.split())),
                select(epoch.ranges(), range -> isKept(range.split())),
                select(epoch.finished(), this::isKept),
                select(epoch.endedSources(), this::isKept),
                select(epoch.answers(), answers -> renaming.isUnchanged(answers.node())),
                select(epoch.watermarks(), watermark -> isKept(watermark.source())),
                epoch.wakesIdleSplits(),
                epoch.viewClockMillis(),
                epoch.output());
    }

    private Frontier moved(int node, Frontier source) {
        SourceMove move = renaming.moveOf(node);
        return move == null ? source : source.moved(move);
    }

    private EpochRecord moved(EpochRecord epoch) {
        List<EpochRecord.Range> ranges = new ArrayList<>();
        for (EpochRecord.Range range : epoch.ranges()) {
            SplitName split = range.split();
            if (renaming.moveOf(split.source()) == null) {
                ranges.add(range);
            } else if (position(split, range.from()) < position(split, range.to())) {
                ranges.add(new EpochRecord.Range(
                        moved(split), position(split, range.from()), position(split, range.to())));
            }
        }
        return new EpochRecord(
                epoch.epoch(),
                epoch.processingTimeMillis(),
                epoch.opened().stream()
                        .map(each ->
                                new EpochRecord.Opened(moved(each.split()), position(each.split(), each.position())))
                        .toList(),
                ranges,
                epoch.finished().stream().map(this::moved).toList(),
                epoch.endedSources(),
                epoch.answers().stream().map(this::moved).toList(),
                epoch.watermarks(),
                epoch.wakesIdleSplits(),
                epoch.viewClockMillis(),
                epoch.output());
    }

    private EpochRecord.Answers moved(EpochRecord.Answers answers) {
        SplitName split = answers.split();
        return split == null
                ? answers
                : new EpochRecord.Answers(answers.node(), moved(split), answers.shard(), answers.bytes());
    }

    private SplitName moved(SplitName split) {
        SourceMove move = renaming.moveOf(split.source());
        return move == null ? split : new SplitName(split.source(), move.split(split.split()));
    }

    private long position(SplitName split, long position) {
        SourceMove move = renaming.moveOf(split.source());
        return move == null ? position : move.position(split.split(), position);
    }

    private boolean isKept(SplitName split) {
        return isKept(split.source());
    }

    private boolean isKept(int node) {
        return !newKeys.get(node).isEmpty();
    }

    private static <T> List<T> select(List<T> all, Predicate<T> isKept) {
        return all.stream().filter(isKept).toList();
    }

    private static <T> Map<Integer, T> select(Map<Integer, T> byNode, Predicate<Integer> isKept) {
        Map<Integer, T> kept = new TreeMap<>(byNode);
        kept.keySet().removeIf(isKept.negate());
        return kept;
    }
}
