package io.millrace.engine.change;

import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.journal.Entries;
import io.millrace.engine.journal.JournalLayout;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.SnapshotExtent;
import io.millrace.engine.recovery.SourceMove;
import io.millrace.engine.recovery.SpilledFiles;
import io.millrace.engine.recovery.StateCopy;
import io.millrace.engine.recovery.StateFiles;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.recovery.StateLinks;
import io.millrace.engine.recovery.Transition;
import io.millrace.spill.SpillFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Writes the state of one version as that of the next: the newest snapshot with the parts that are kept, under their new names, and the
 * epochs after it. The new version then resumes as it would after a crash. It keeps the lineage and the epoch numbers, so its sinks
 * continue exactly once.
 */
public final class StateMigration {
    private final Graph from;
    private final Graph to;
    private final PartMigration parts;
    private final List<SourceMove> moves;

    private StateMigration(StateMapping mapping, StateFolder source, SpillFolder spill, List<SourceMove> moves) {
        SpilledFiles spilled = source.spilledFiles();
        this.moves = moves;
        this.from = mapping.from().graph();
        this.to = mapping.to().graph();
        this.parts =
                new PartMigration(from, to, mapping.nodeMatches(), name -> spilled.open(name, spill), spill, moves);
    }

    /**
     * @param target a folder that does not exist; the source is only read
     * @param journals the tables whose journals stay valid
     */
    public static void run(StateMapping mapping, StateFolder source, Path target, Set<String> journals)
            throws IOException {
        run(mapping, source, target, journals, List.of());
    }

    /** The same for a version that reads copies of some logs. */
    public static void run(
            StateMapping mapping, StateFolder source, Path target, Set<String> journals, List<SourceMove> moves)
            throws IOException {
        if (mapping.isIdentity()
                && moves.isEmpty()
                && journals.stream()
                        .allMatch(table -> mapping.renamedColumns(table).isEmpty())) {
            StateLinks.linkNewest(source.path(), target);
            AtomicFile.sync(target);
            return;
        }
        StateMigration migration;
        SnapshotExtent snapshot;
        try (SpillFolder spill = new SpillFolder()) {
            spill.cancelWaiting();
            spill.moveTo(target.resolve(SpilledFiles.DIRECTORY + StateFolder.NEW));
            migration = new StateMigration(mapping, source, spill, moves);
            snapshot = StateCopy.copy(source, migration.from.keys(), target, migration.parts);
        }
        StateLinks.linkAll(source.path(), DeliveredFolder.DESTINATIONS, target);
        for (String table : journals) {
            Map<String, String> columns = mapping.isUnchanged(table) ? mapping.renamedColumns(table) : Map.of();
            if (columns.isEmpty()) {
                StateLinks.linkAll(source.path(), RowJournal.prefix(table), target);
            } else {
                new RowJournal(StateFiles.of(target), table, mapping.to().layout(table))
                        .beginRenamed(
                                new RowJournal(
                                        source.files(), table, mapping.from().layout(table)),
                                snapshot.newestEpoch(),
                                columns);
            }
        }
        Transition transition = Transition.read(source.files());
        Transition.Fill fill = transition.fill();
        transition
                .withFill(fill == null ? null : migration.renamed(fill))
                .withSkips(transition.skips().stream().map(migration::moved).toList())
                .write(StateFiles.of(target));
    }

    private Transition.Skip moved(Transition.Skip skip) {
        String split = skip.split();
        return moves.stream()
                .filter(move -> move.hasSplit(split))
                .map(move -> new Transition.Skip(
                        move.split(split), move.position(split, skip.from()), move.position(split, skip.to())))
                .findFirst()
                .orElse(skip);
    }

    private Transition.Fill renamed(Transition.Fill fill) {
        Set<String> seeded = new TreeSet<>(fill.seeded());
        seeded.removeIf(table -> to.sinksOf(table).isEmpty());
        return new Transition.Fill(
                fill.epochs(),
                fill.chunksPerShard(),
                renamed(fill.empty()),
                renamed(fill.emitting()),
                renamed(fill.idle()),
                seeded);
    }

    private Set<String> renamed(Set<String> keys) {
        return keys.stream()
                .map(key -> parts.newKey(from.keys().indexOf(key)))
                .filter(Objects::nonNull)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Starts another lineage from the newest snapshot of a folder. No sink gets anything of the copied epochs.
     *
     * @param target a folder without state
     * @param destinations those of the new version
     * @param moves the sources that the new version reads in a copy
     */
    public static void fork(
            RefillPlan refill,
            StateFolder source,
            StateFolder target,
            List<Destination> destinations,
            List<Transition.Skip> skips,
            List<SourceMove> moves)
            throws IOException {
        SnapshotExtent snapshot;
        StateMigration migration;
        try (SpillFolder spill = new SpillFolder()) {
            spill.cancelWaiting();
            target.spilledFiles().attach(spill);
            migration = new StateMigration(refill.kept(), source, spill, moves);
            snapshot = StateCopy.fork(source, migration.from.keys(), target, migration.parts);
        }
        Transition.Fill unfinished = Transition.read(source.files()).fill();
        if (unfinished != null
                && snapshot.firstEpoch() <= unfinished.lastEpoch()
                && refill.takesAnyOf(unfinished.empty())) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE, "the state that the version starts from has not been filled completely yet");
        }
        long epoch = snapshot.newestEpoch();
        for (Destination destination : destinations) {
            String table = destination.table();
            if (destination.kind() == Destination.Kind.LOG) {
                continue;
            }
            JournalLayout layout = refill.mapping().to().layout(table);
            boolean takesJournal = refill.takesJournal(table);
            RowJournal copy = new RowJournal(target.files(), table, layout);
            try (Entries rows = takesJournal
                    ? new RowJournal(source.files(), refill.journalOf(table), layout).read(epoch, RowJournal.ALL)
                    : () -> null) {
                copy.begin(epoch, rows);
            }
        }
        Transition.forked(
                        epoch,
                        refill.fill(epoch, migration.parts.size()),
                        skips.stream().map(migration::moved).toList())
                .write(target.files());
    }
}
