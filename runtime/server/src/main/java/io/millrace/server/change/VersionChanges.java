package io.millrace.server.change;

import io.millrace.app.pipeline.PlanFaults;
import io.millrace.app.pipeline.Repeatability;
import io.millrace.app.pipeline.StoredVersions.Version;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.delivery.Destination;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.catalog.CatalogStore;
import io.millrace.server.catalog.PipelineOrders;
import io.millrace.server.change.Predecessors.Predecessor;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;

/**
 * Decides how a pipeline gets from the version that has run to another one. It continues with the old state if that is exact, is rebuilt if
 * that neither loses history nor repeats it, and otherwise waits for the user's choice. Thread-safe.
 */
public final class VersionChanges {
    private final VersionChange.Context context;
    private final Predecessors predecessors;
    private final Renames renames;

    private final CatalogStore catalog;

    /** By pipeline: the last comparison, which takes two compilations. */
    private final Map<String, Mapped> mappings = new ConcurrentHashMap<>();

    private volatile boolean waitsForApply;

    private record Mapped(PlannedScript old, PlannedScript wanted, StateMapping mapping) {}

    /** How the new version starts. */
    public sealed interface Verdict {}

    /**
     * With the state and the lineage of the old one, where that stops.
     *
     * @param sources the tables that it goes on reading in a copy
     * @param rewritten its own tables whose rows get new column names
     */
    public record Continue(StateMapping mapping, List<RenamedTable> sources, List<RenamedTable> rewritten)
            implements Verdict {
        public Continue(StateMapping mapping) {
            this(mapping, List.of(), List.of());
        }

        public boolean isRename() {
            return !sources.isEmpty() || !rewritten.isEmpty();
        }
    }

    /** With state of its own, beside the old one. */
    public record Resume(VersionChange change) implements Verdict {}

    /** With a fork of what is still valid in the old state, or without state. */
    public record Rebuild(VersionChange change) implements Verdict {}

    /**
     * As the successor of other pipelines, or of its own last version before its file was removed.
     *
     * @param change from the first predecessor; null to start without state
     * @param movedSinks the sinks outside Millrace that continue with what their predecessors have delivered
     */
    public record Inherit(
            List<Predecessor> predecessors, @Nullable VersionChange change, Set<String> movedSinks)
            implements Verdict {}

    /** Not yet. */
    public record Wait(MillraceException reason) implements Verdict {}

    public VersionChanges(
            VersionChange.Context context, Predecessors predecessors, Renames renames, CatalogStore catalog) {
        this.catalog = catalog;
        this.renames = renames;
        this.predecessors = predecessors;
        this.context = context;
    }

    /** From now on, no edit takes effect before it is applied by a command. */
    public void waitForApply() {
        waitsForApply = true;
    }

    /** @param choice {@link OnChange#WAIT} only lets an edit through that needs no decision */
    public void choose(String pipeline, PlannedScript script, OnChange choice) {
        PipelineOrders.Choice given =
                new PipelineOrders.Choice(context.project().states().id(script), choice);
        catalog.changeOrders(pipeline, orders -> orders.withChoice(given));
    }

    /** A choice holds for one change; the same SQL may come back later. */
    public void forgetChoice(String pipeline, PlannedScript applied) {
        if (command(pipeline, applied).isPresent()) {
            catalog.changeOrders(pipeline, orders -> orders.withChoice(null));
        }
        mappings.computeIfPresent(pipeline, (same, last) -> last.wanted().equals(applied) ? null : last);
    }

    /** The user's choice for a version: by command, or else in its SQL. */
    public OnChange choiceFor(String pipeline, PlannedScript script) {
        return command(pipeline, script)
                .filter(choice -> choice != OnChange.WAIT)
                .orElseGet(() -> Configuration.fromMap(script.configuration()).get(OnChange.OPTION));
    }

    private Optional<OnChange> command(String pipeline, PlannedScript script) {
        return Optional.ofNullable(catalog.image().orders(pipeline).choice())
                .filter(given ->
                        given.version().equals(context.project().states().id(script)))
                .map(PipelineOrders.Choice::onChange);
    }

    /** @param maintained the names of the tables that the new version defines by a query */
    public VersionChange compare(String pipeline, PlannedScript old, PlannedScript wanted, Set<String> maintained) {
        return new VersionChange(context, pipeline, old, wanted, maintained, () -> {
            Mapped last = mappings.get(pipeline);
            if (last != null && last.old().equals(old) && last.wanted().equals(wanted)) {
                return last.mapping();
            }
            StateMapping mapping = context.runtime().map(old, wanted);
            if (mapping != null) {
                mappings.put(pipeline, new Mapped(old, wanted, mapping));
            }
            return mapping;
        });
    }

    /** What happens now. */
    public Verdict decide(String pipeline, VersionChange change) {
        return onceApplied(pipeline, change, decideOnceApplied(pipeline, change));
    }

    /** For a pipeline that has found one of its tables in a new topic; null unless that is a copy in which it can continue. */
    @Nullable
    Verdict decideAfterReplacement(String pipeline, VersionChange change) {
        Continue verdict = renames.continuation(pipeline, change, false, true);
        if (verdict == null || verdict.sources().isEmpty()) {
            return null;
        }
        return context.project().states().has(pipeline, change.wanted())
                ? verdict
                : onceApplied(pipeline, change, verdict);
    }

    private Verdict onceApplied(String pipeline, VersionChange change, Verdict verdict) {
        if (!waitsForApply
                || verdict instanceof Wait
                || command(pipeline, change.wanted()).isPresent()
                || context.project().states().isNext(pipeline, change.wanted())) {
            return verdict;
        }
        return new Wait(new MillraceException(
                ErrorCode.USAGE,
                "The new version of " + pipeline + " waits until it is applied",
                "'millrace plan' shows what it changes, and 'millrace apply " + pipeline + "' starts it.",
                null));
    }

    /** What happens when the edit is let through. */
    private Verdict decideOnceApplied(String pipeline, VersionChange change) {
        Verdict verdict = renames.continuation(pipeline, change, false, false);
        verdict = verdict != null ? verdict : decideForRenamedLayers(pipeline, change);
        verdict = verdict != null ? verdict : decideByState(pipeline, change);
        return verdict instanceof Wait
                ? Objects.requireNonNullElse(renames.continuation(pipeline, change, true, false), verdict)
                : verdict;
    }

    /** Null unless tables that it reads and tables that it writes have been renamed together, without harm. */
    private @Nullable Verdict decideForRenamedLayers(String pipeline, VersionChange change) {
        VersionChange renamed = predecessors
                .current(pipeline)
                .flatMap(old -> predecessors.overRenamedSources(old, pipeline, change.wanted()))
                .map(change::with)
                .orElse(change);
        return renamed.hasRenamedSources()
                        && context.rule().ofEdit(renamed, predecessors).harms().isEmpty()
                ? new Rebuild(renamed)
                : null;
    }

    private static VersionChange withRenamedSources(VersionChange change, Predecessor from) {
        return from.overRenamedSources().get().map(change::with).orElse(change);
    }

    private Verdict decideByState(String pipeline, VersionChange change) {
        StateMapping mapping = change.mapping();
        if (mapping != null && change.isExact() && !mapping.dropsState()) {
            return new Continue(mapping);
        } else if (change.canResumeOwnState()) {
            return new Resume(change);
        }
        HistoryRule.OfEdit cost = context.rule().ofEdit(change, predecessors);
        Harms harms = cost.harms();
        if (mapping != null && change.isExact() && harms.isEmpty()) {
            return new Continue(mapping);
        }
        if (!PlanFaults.correctedBy(change.old(), change.wanted()).isEmpty()) {
            return decideForCorrection(
                    pipeline,
                    change,
                    harms.and(
                            change.mapping() == null ? List.of() : withExternalCalls(change.old()),
                            "the earlier rows of %s would get new answers from lookups, models or asynchronous functions"));
        }
        boolean onlyDrops = cost.onlyDropsState();
        OnChange choice = choiceFor(pipeline, change.wanted());
        if (harms.isEmpty() || (choice == OnChange.REBUILD && !change.isExact())) {
            return new Rebuild(change);
        } else if (onlyDrops && choice == OnChange.KEEP_STATE && !change.isExact()) {
            return new Rebuild(change);
        }
        if (mapping != null
                && !onlyDrops
                && !change.old().changedFunctions(change.wanted()).isEmpty()) {
            return decideForNewCode(pipeline, change, harms);
        }
        String obstacle = onlyDrops ? null : change.keepStateObstacle(mapping);
        if (mapping == null || obstacle != null) {
            return new Wait(reason(pipeline, harms, "is not possible: " + obstacle));
        }
        return choice == OnChange.WAIT
                ? new Wait(reason(pipeline, harms, keepingState(mapping, onlyDrops)))
                : new Continue(mapping);
    }

    /** The tables that hold answers from outside, which may be different when they are asked for again. */
    private List<String> withExternalCalls(PlannedScript script) {
        return script.sinks().stream()
                .map(PlannedTable::name)
                .filter(table ->
                        Repeatability.of(script, table, context.runtime().userClasses())
                                        .externalCall()
                                != null)
                .toList();
    }

    /** A choice in the SQL is meant for the user's own edits, so an upgrade loses nothing without a command. */
    private Verdict decideForCorrection(String pipeline, VersionChange change, Harms harms) {
        if (harms.isEmpty() || command(pipeline, change.wanted()).orElse(null) == OnChange.REBUILD) {
            return new Rebuild(change);
        }
        StateMapping mapping = change.mapping();
        String obstacle = change.keepStateObstacle(mapping);
        String keep = "\nmillrace apply " + pipeline + " --keep-state   ";
        if (mapping == null || obstacle != null) {
            keep += "is not possible: " + obstacle;
        } else if (command(pipeline, change.wanted()).orElse(null) == OnChange.KEEP_STATE) {
            return new Continue(mapping);
        } else {
            keep += "is right only if the fault has not met your data; it " + keepingState(mapping, false);
        }
        return new Wait(new MillraceException(
                ErrorCode.DATA,
                "The corrected plan of " + pipeline + " waits for a decision. If it were rebuilt, " + harms.describe(),
                "Copy the rows that you need, and then run:\nmillrace apply " + pipeline
                        + " --rebuild   computes what has changed from the input that is left" + keep,
                null));
    }

    /** Only the user can know that new code fits the old state, so keeping that takes a command each time. */
    private Verdict decideForNewCode(String pipeline, VersionChange change, Harms harms) {
        StateMapping mapping =
                context.runtime().map(change.old().withCode(change.wanted().code()), change.wanted());
        String obstacle = change.keepStateObstacle(mapping);
        if (mapping != null
                && obstacle == null
                && command(pipeline, change.wanted()).orElse(null) == OnChange.KEEP_STATE) {
            return new Continue(mapping);
        }
        MillraceException reason = reason(
                pipeline,
                harms,
                mapping == null || obstacle != null
                        ? "is not possible: " + obstacle
                        : keepingState(mapping, false)
                                + "; updates and deletes of earlier rows are right only if the new code gives the same results for them");
        return new Wait(new MillraceException(
                ErrorCode.DATA,
                "The code of " + String.join(", ", change.old().changedFunctions(change.wanted())) + " has changed. "
                        + reason.getMessage(),
                reason.hint(),
                null));
    }

    /**
     * Whether sinks outside Millrace are continued or started again cannot be told when their query has changed along with the pipeline's name.
     *
     * @return why the version waits for that choice; null if it does not
     */
    public @Nullable MillraceException undecidedSinks(String pipeline, PlannedScript script, List<Predecessor> found) {
        if (choiceFor(pipeline, script) != OnChange.WAIT) {
            return null;
        }
        for (Predecessor predecessor : found) {
            String sinks = String.join(", ", predecessors.withAnotherQuery(pipeline, script, predecessor));
            if (!sinks.isEmpty()) {
                return new MillraceException(
                        ErrorCode.DATA,
                        pipeline + " waits for a decision, because " + predecessor.pipeline() + " has written " + sinks
                                + " with another query, so earlier rows might be sent a second time",
                        """
                        Undo the change, or choose:
                        millrace apply %1$s --keep-state   treats it as an edit of %2$s, and continues where that has stopped
                        millrace apply %1$s --rebuild      treats it as another pipeline, which sends all its rows""".formatted(pipeline, predecessor.pipeline()),
                        null);
            }
        }
        return null;
    }

    /** Fails if a new pipeline would send a sink what another one has sent it. The start is retried, since the other's file may be about to go. */
    void requireNoCopy(String pipeline, PlannedScript script) {
        Optional<String> original = choiceFor(pipeline, script) == OnChange.REBUILD
                ? Optional.empty()
                : predecessors.original(pipeline, script);
        if (original.isPresent()) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    pipeline + " would send earlier rows a second time, because " + original.get()
                            + " writes the same query to the same sink",
                    "Remove the statement from " + original.get() + ", and " + pipeline
                            + " continues where that has stopped. To send all rows twice, put SET '"
                            + OnChange.OPTION.key() + "' = 'rebuild' into the new file.",
                    null);
        }
    }

    /** The sinks for which the user has chosen that they get all rows, whatever their predecessors have delivered. */
    public Set<String> restartedSinks(String pipeline, PlannedScript script, List<Predecessor> found) {
        return choiceFor(pipeline, script) != OnChange.REBUILD
                ? Set.of()
                : found.stream()
                        .flatMap(predecessor -> predecessors.withAnotherQuery(pipeline, script, predecessor).stream())
                        .collect(Collectors.toSet());
    }

    /** How a pipeline without a current version starts when its tables have predecessors. */
    Verdict decideStart(String pipeline, PlannedScript script, Set<String> maintained, List<Predecessor> found) {
        MillraceException undecided = undecidedSinks(pipeline, script, found);
        if (undecided != null) {
            return new Wait(undecided);
        }
        String former = found.get(0).pipeline();
        if (!former.equals(pipeline)
                && context.project().states().isUndone(former, script)
                && choiceFor(pipeline, script) == OnChange.WAIT) {
            return new Wait(new MillraceException(
                    ErrorCode.DATA,
                    pipeline + " waits for a decision, because its SQL was rolled back when it belonged to " + former,
                    "Save the SQL that is to run, or choose:\nmillrace apply " + pipeline
                            + " --rebuild   runs the SQL in the file",
                    null));
        }
        Set<String> restarted = restartedSinks(pipeline, script, found);
        String gap = found.get(0).canFork() && choiceFor(pipeline, script) != OnChange.KEEP_STATE
                ? predecessors.gapSince(found.get(0).version())
                : null;
        Version first = found.get(0).canFork() && restarted.isEmpty() && gap == null
                ? found.get(0).version()
                : null;
        VersionChange change = first == null
                ? null
                : withRenamedSources(
                        new VersionChange(
                                predecessors.contextOf(first),
                                first.pipeline(),
                                first.script(),
                                script,
                                maintained,
                                () -> context.runtime().map(first.script(), script)),
                        found.get(0));
        List<Predecessor> others = found.subList(first == null ? 0 : 1, found.size());
        OnChange choice = choiceFor(pipeline, script);
        Harms harms = choice == OnChange.REBUILD
                ? Harms.NONE
                : context.rule().ofSuccession(script, change, first, others, predecessors);
        if (choice == OnChange.WAIT) {
            harms = harms.and(
                    predecessors.logsAfterExpiry(pipeline, script, maintained, found),
                    "%s might get earlier rows a second time");
        }
        if (!harms.isEmpty()) {
            return new Wait(new MillraceException(
                    ErrorCode.DATA,
                    pipeline + " waits for a decision. If it replaced "
                            + found.get(0).describe(pipeline) + ", " + harms.describe(),
                    "Undo the change, or choose:\n"
                            + (gap == null
                                    ? ""
                                    : "millrace apply " + pipeline + " --keep-state   keeps the state, although " + gap
                                            + "\n")
                            + "millrace apply " + pipeline
                            + " --rebuild   computes what has changed from the input that is left",
                    null));
        }
        Set<String> movedSinks = others.stream()
                .flatMap(predecessor -> predecessor.tables().stream())
                .map(Destination::table)
                .filter(table -> !maintained.contains(table) && !restarted.contains(table))
                .collect(Collectors.toSet());
        return new Inherit(found, change, movedSinks);
    }

    private static MillraceException reason(String pipeline, Harms harms, String keepingState) {
        String apply = "millrace apply " + pipeline;
        return new MillraceException(
                ErrorCode.DATA,
                "The new version of " + pipeline + " waits for a decision. If it were rebuilt, " + harms.describe(),
                "Undo the change, or choose:\n"
                        + apply + " --keep-state   " + keepingState + "\n"
                        + apply + " --rebuild      computes what has changed from the input that is left",
                null);
    }

    private static String keepingState(StateMapping mapping, boolean onlyDrops) {
        if (onlyDrops) {
            return "keeps the state that the new SQL uses, and drops the rest";
        }
        List<String> empty = mapping.startingEmpty();
        return "applies the new SQL to events from now on"
                + (mapping.dropsState() ? "; state that it does not use is dropped" : "")
                + (empty.isEmpty() ? "" : "; starting empty: " + String.join(", ", empty));
    }
}
