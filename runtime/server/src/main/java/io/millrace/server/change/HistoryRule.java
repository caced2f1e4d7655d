package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StoredVersions.Version;
import io.millrace.backbone.BrokerException;
import io.millrace.backbone.TopicInfo;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.RefillPlan;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.change.Predecessors.Predecessor;
import io.millrace.server.decision.EditFacts;
import io.millrace.server.decision.Harms;
import io.millrace.server.project.ProjectGraph;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rule for every transition that drops state or starts a pipeline empty: no table may include fewer events afterwards, and no append-only
 * destination may get earlier rows again. A transition with {@link Harms} needs the user's decision. A source that cannot tell what it has
 * counts as a loss. It changes nothing.
 *
 * <p>{@code maintained} are the names of the tables that a script defines by a query.
 */
public final class HistoryRule {
    private final VersionChange.Context context;

    HistoryRule(VersionChange.Context context) {
        this.context = context;
    }

    /** What an edit or a rollback costs if the new version is rebuilt. */
    EditFacts.Cost ofEdit(VersionChange change, Predecessors predecessors) {
        String pipeline = change.pipeline();
        try {
            // The tables of a split file start from the state that is dropped here.
            boolean isSplit = change.isExact() && predecessors.haveMoved(pipeline, change.old(), change.wanted());
            String dropped = isSplit ? null : change.droppedHistory();
            if (change.isExact() && dropped == null) {
                return new EditFacts.Cost(Harms.NONE, false);
            }
            String lost = lostHistory(
                    change,
                    predecessors,
                    predecessors.current(pipeline).orElse(null),
                    predecessors.of(pipeline, change.wanted()));
            Harms harms = of(change, lost == null ? dropped : lost);
            return new EditFacts.Cost(
                    harms, lost == null && dropped != null && harms.others().isEmpty());
        } catch (BrokerException | MillraceException e) {
            return new EditFacts.Cost(
                    new Harms(null, List.of("rows might be lost; the sources cannot be checked: " + e.getMessage())),
                    false);
        }
    }

    /**
     * What it costs to start a renamed, moved or returning pipeline.
     *
     * @param change from the version {@code first}, whose state it starts with; both are null if it starts empty
     * @param others the other predecessors of its tables
     */
    Harms ofSuccession(
            PlannedScript script,
            @Nullable VersionChange change,
            @Nullable Version first,
            List<Predecessor> others,
            Predecessors predecessors) {
        return change == null
                ? Harms.of(lossSince(predecessors, others, script.sources()), Set.of())
                : of(change, lostHistory(change, predecessors, first, others));
    }

    /** What it costs to restart from scratch because an input was replaced, as by a reset upstream or a recreated topic. */
    Harms ofRestart(String pipeline, PlannedScript script, Set<String> maintained) {
        List<PlannedTable> replaced = context.appendOnly().of(script, maintained);
        String loss = script.sources().stream()
                .filter(source -> !hasGainedKey(source))
                .map(source -> context.history().loss(source, pipeline, script))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> context.appendOnly().lossBelow(replaced));
        Set<String> logs = new TreeSet<>(context.appendOnly().logsBelow(replaced));
        // Other sources continue from the positions that a log has reached, and a changed file counts as new input.
        if (ProjectGraph.readsServedTables(script)) {
            RebuildHarms harms = new RebuildHarms(context.runtime(), context.project());
            script.sinks().stream()
                    .filter(sink -> harms.isLog(sink, maintained))
                    .forEach(sink -> logs.add(sink.name()));
        }
        return Harms.of(loss, logs);
    }

    /**
     * What it costs the readers of these tables, at any depth, if the tables are replaced, as by a reset.
     *
     * @param resends whether the user has asked to send all rows again
     */
    Harms forReaders(List<PlannedTable> tables, boolean resends) {
        return Harms.of(
                context.appendOnly().lossBelow(tables),
                resends ? Set.of() : context.appendOnly().logsBelow(tables));
    }

    /**
     * Fails if the readers of a pipeline's tables could not be computed again without harm. They cannot keep their state afterwards, so this is
     * the last moment at which the user has a choice.
     */
    public void requireResettable(String pipeline, PlannedScript script, boolean resends) {
        Harms harms = forReaders(
                script.sinks().stream().filter(PlannedTable::isServed).toList(), resends);
        if (!harms.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    pipeline + " cannot be reset: the pipelines that read its tables would restart from scratch, and "
                            + harms.describe(),
                    harms.loss() == null
                            ? "Add --resend to accept that."
                            : "To accept the loss, put SET '" + OnChange.OPTION.key()
                                    + "' = 'rebuild' into that pipeline's file.",
                    null);
        }
    }

    /**
     * Why a reset would discard rows that the pipeline's sources no longer give; null if it would not.
     *
     * @param ofFile stands in for a version that stores no state, or whose state is damaged
     */
    public @Nullable String lossOfReset(String pipeline, @Nullable PlannedScript ofFile) {
        PipelineStates states = context.project().states();
        try {
            PlannedScript stored = states.folderOf(pipeline)
                    .map(folder -> states.scriptOf(pipeline, folder))
                    .orElse(null);
            if (stored != null) {
                return firstLoss(stored, source -> context.history().loss(source, pipeline, stored));
            }
        } catch (MillraceException e) {
            // What a damaged state includes is not known, so the sources must have every event.
        }
        return ofFile == null ? null : lossOfReset(ofFile);
    }

    /** The same for a version that may include every event of its sources. */
    public @Nullable String lossOfReset(PlannedScript script) {
        try {
            return firstLoss(script, source -> context.history().loss(source, script));
        } catch (MillraceException e) {
            return "its sources cannot be checked: " + e.getMessage();
        }
    }

    private @Nullable String firstLoss(PlannedScript script, Function<PlannedTable, @Nullable String> loss) {
        try {
            return script.sources().stream()
                    .filter(source -> !hasGainedKey(source))
                    .map(loss)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(null);
        } catch (BrokerException e) {
            return "its sources cannot be checked: " + e.getMessage();
        }
    }

    /** What it costs to compute these append-only tables of a script from the beginning for a rewind. */
    Harms ofRewind(PlannedScript script, List<PlannedTable> tables, boolean resends) {
        Harms below = forReaders(tables, resends);
        String loss = script.sources().stream()
                .map(source -> context.history().loss(source, script))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(below.loss());
        return new Harms(loss, below.others());
    }

    /** What it costs to replace these append-only tables when their pipeline starts without state and without a verdict. */
    public Harms ofEmptyStart(PlannedScript script, List<PlannedTable> tables) {
        return Harms.of(context.appendOnly().loss(script, tables), Set.of());
    }

    private static Harms of(VersionChange change, @Nullable String loss) {
        return Harms.of(loss, change.repeatedLogs())
                .and(change.uncorrectedTables(), "rows that only the old SQL produced would stay in %s");
    }

    /**
     * Why a table would include fewer events after a change than before; null if none would.
     *
     * @param old the version that the change starts from, if it is stored
     * @param others the predecessors whose state the change does not start from
     */
    private @Nullable String lostHistory(
            VersionChange change, Predecessors predecessors, @Nullable Version old, List<Predecessor> others) {
        RefillPlan refill = change.refill();
        List<PlannedTable> reread = change.wanted().sources().stream()
                .filter(source ->
                        refill == null || refill.historySources(change::isLog).contains(source.name()))
                .toList();
        // The change itself compares the sources that both versions read.
        List<PlannedTable> added = reread.stream()
                .filter(source -> change.old().sources().stream()
                        .noneMatch(before -> context.history().overlap(source, before)))
                .toList();
        String loss = change.lostHistory();
        if (loss == null && old != null && !added.isEmpty()) {
            loss = predecessors.historyOf(old).loss(added);
        }
        return loss != null ? loss : lossSince(predecessors, others, reread);
    }

    private static @Nullable String lossSince(
            Predecessors predecessors, List<Predecessor> earlier, List<PlannedTable> reread) {
        return earlier.stream()
                .map(each -> predecessors.historyOf(each.version()).loss(reread))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** Such a table was replaced by one that holds its whole result, so its compaction loses nothing. */
    private boolean hasGainedKey(PlannedTable source) {
        TopicInfo topic = source.isServed() && source.primaryKey().isEmpty()
                ? context.history().describe(source, ProjectGraph.topic(source))
                : null;
        return topic != null && topic.isCompacted();
    }
}
