package io.millrace.server.running;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.app.pipeline.StateTransitions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.recovery.SourceMove;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.change.AppendOnlyTables;
import io.millrace.server.change.Predecessors;
import io.millrace.server.change.ReaderMove;
import io.millrace.server.change.RenamedTable;
import io.millrace.server.change.TableCopy;
import io.millrace.server.change.VersionChange;
import io.millrace.server.change.VersionChanges;
import io.millrace.server.project.Notices;
import io.millrace.server.project.ProjectGraph;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Prepares the stored state and the append-only tables for the start of a version, as its verdict says. Thread-safe. */
public final class VersionStarts {
    private final VersionChange.Context context;
    private final StateTransitions transitions;
    private final AppendOnlyTables appendOnly;
    private final Consumer<List<PlannedTable>> acceptForReaders;
    private final Consumer<RenamedTable> onRename;
    private final Notices notices;
    private final TableCopy copies;

    /** By pipeline: the verdict for a version that has not started yet. */
    private final Map<String, Decided> decided = new ConcurrentHashMap<>();

    /** By state folder: the last run in it, which may have ended. */
    private final Map<Path, WeakReference<RunningPipeline>> runs = new ConcurrentHashMap<>();

    private record Decided(PlannedScript script, VersionChanges.Verdict verdict) {}

    VersionStarts(
            VersionChange.Context context,
            Consumer<List<PlannedTable>> acceptForReaders,
            Consumer<RenamedTable> onRename,
            Notices notices) {
        this.onRename = onRename;
        this.acceptForReaders = acceptForReaders;
        this.context = context;
        this.transitions = context.transitions();
        this.appendOnly = context.appendOnly();
        this.notices = notices;
        this.copies = new TableCopy(context.project().bootstrapServers());
    }

    void decided(String pipeline, PlannedScript script, VersionChanges.Verdict verdict) {
        decided.put(pipeline, new Decided(script, verdict));
    }

    public void forget(String pipeline) {
        decided.remove(pipeline);
    }

    /** A fork is taken from this run's newest state. */
    void runs(String pipeline, PlannedScript script, RunningPipeline run) {
        runs.values().removeIf(ended -> ended.get() == null);
        runs.put(transitions.folderOf(pipeline, script), new WeakReference<>(run));
    }

    /**
     * Can be repeated after a failure.
     *
     * @param maintained the names of the tables that the version defines by a query
     * @param isBeside whether the current version keeps running
     * @param acceptsLoss whether the user chose to rebuild from what is left
     */
    void prepare(String pipeline, PlannedScript script, Set<String> maintained, boolean isBeside, boolean acceptsLoss) {
        Decided pending = decided.get(pipeline);
        PipelineStates states = context.project().states();
        VersionChanges.Verdict verdict = pending != null
                        && pending.script().equals(script)
                        && (pending.verdict() instanceof VersionChanges.Continue || !states.has(pipeline, script))
                ? pending.verdict()
                : null;
        finishCopies(pipeline);
        if (verdict instanceof VersionChanges.Continue continued) {
            carry(pipeline, script, continued);
        }
        VersionChange change = verdict instanceof VersionChanges.Rebuild rebuild
                ? rebuild.change()
                : verdict instanceof VersionChanges.Resume resume
                        ? resume.change()
                        : verdict instanceof VersionChanges.Inherit inherit ? inherit.change() : null;
        Set<String> replaced = new TreeSet<>(maintained);
        if (change != null) {
            replaced.removeAll(change.continued());
            change.renamedTables().forEach(onRename);
            copyRenamed(pipeline, change);
        }
        boolean resumes = appendOnly.resumes(pipeline, script);
        List<PlannedTable> emptied = appendOnly.toReplace(pipeline, script, replaced);
        if (!acceptsLoss && verdict == null) {
            requireReplaceable(pipeline, script, emptied);
        }
        if (acceptsLoss) {
            acceptForReaders.accept(emptied);
        }
        for (PlannedTable table : emptied) {
            appendOnly.empty(pipeline, table);
            notices.say(pipeline, "The table " + table.name() + " is rebuilt, and so are the tables that read it.");
        }
        appendOnly.create(script, maintained);
        List<SourceMove> moves = change == null ? List.of() : change.locateRenamedSources();
        if (verdict instanceof VersionChanges.Rebuild rebuild) {
            rebuild(pipeline, script, rebuild.change().refill(), moves);
            decided.put(pipeline, new Decided(script, new VersionChanges.Resume(rebuild.change())));
        } else if (verdict instanceof VersionChanges.Inherit inherit) {
            inherit(pipeline, script, inherit, moves);
        } else if (verdict == null && !appendOnly.of(script, maintained).isEmpty()) {
            transitions.discard(pipeline, script); // the tables are empty now
        } else {
            transitions.discardCopies(pipeline, script, context.runtime());
        }
        if (isBeside) {
            transitions.prepareBeside(pipeline, script);
            return;
        }
        transitions.prepareAlone(pipeline, script);
        transitions.moveDeliveries(pipeline, script, moves);
        if (!resumes) {
            Set<String> continued = change == null ? null : change.continued();
            Set<String> moved = verdict instanceof VersionChanges.Inherit inherit ? inherit.movedSinks() : Set.of();
            transitions.restartLogs(
                    pipeline,
                    script,
                    log -> !moved.contains(log)
                            && (continued == null ? maintained.contains(log) : !continued.contains(log)));
        }
    }

    private void requireReplaceable(String pipeline, PlannedScript script, List<PlannedTable> tables) {
        String loss = context.rule().ofEmptyStart(script, tables).loss();
        if (loss != null) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "This version of " + pipeline + " has to rebuild its tables, but " + loss
                            + ", so rows would be lost",
                    "Undo the change, or run 'millrace reset " + pipeline
                            + "' to rebuild from the events that are left.",
                    null);
        }
    }

    private void carry(String pipeline, PlannedScript script, VersionChanges.Continue verdict) {
        PipelineStates states = context.project().states();
        List<SourceMove> moves = verdict.sources().stream()
                .<SourceMove>map(table ->
                        ReaderMove.of(context, pipeline, Objects.requireNonNull(currentScript(pipeline)), table))
                .toList();
        verdict.rewritten().forEach(table -> awaitSnapshotsOfReaders(table.fromTopic()));
        verdict.rewritten().forEach(table -> copies.stage(table, states.id(script)));
        transitions.carry(pipeline, script, verdict.mapping(), moves);
        decided.remove(pipeline);
        if (!verdict.rewritten().isEmpty()) {
            finishCopies(pipeline);
        }
        notices.say(
                pipeline,
                "The new version of " + pipeline + " keeps the state, and continues where the old one stopped.");
    }

    /** A reader finds its place in a copy by the id of the topic that it has read, which only its snapshots record. */
    private void awaitSnapshotsOfReaders(String topic) {
        for (String pipeline : context.project().states().pipelines()) {
            PlannedScript script = isRunning(pipeline) ? currentScript(pipeline) : null;
            if (script != null
                    && script.sources().stream()
                            .anyMatch(source -> source.isServed()
                                    && ProjectGraph.topic(source).equals(topic))) {
                awaitSnapshot(pipeline);
            }
        }
    }

    private @Nullable PlannedScript currentScript(String pipeline) {
        PipelineStates states = context.project().states();
        return states.folderOf(pipeline)
                .map(folder -> states.scriptOf(pipeline, folder))
                .orElse(null);
    }

    /** A crash may have interrupted the renaming of columns. */
    private void finishCopies(String pipeline) {
        PlannedScript current = currentScript(pipeline);
        if (current != null) {
            copies.finish(
                    current.sinks().stream()
                            .filter(PlannedTable::isServed)
                            .map(ProjectGraph::topic)
                            .toList(),
                    context.project().states().id(current));
        }
    }

    private void copyRenamed(String pipeline, VersionChange change) {
        for (RenamedTable table : change.copied()) {
            transitions.copyDeliveryOfRenamed(
                    change.pipeline(),
                    change.old(),
                    table.from().name(),
                    pipeline,
                    change.wanted(),
                    table.to().name(),
                    context.runtime());
            copies.toNewTopic(table);
            notices.say(
                    pipeline,
                    "The table " + table.to().name() + " starts with the rows of "
                            + table.from().name() + ".");
        }
    }

    private void rebuild(String pipeline, PlannedScript script, @Nullable RefillPlan refill, List<SourceMove> moves) {
        if (refill == null || !refill.keepsAnything()) {
            transitions.discard(pipeline, script);
            return;
        }
        awaitSnapshot(pipeline);
        transitions.fork(pipeline, script, refill, moves);
        Set<String> reread = refill.rereadSources();
        notices.say(
                pipeline,
                "The new version of " + pipeline + " starts from the state of the old one"
                        + (reread.isEmpty()
                                ? "."
                                : ", and reads " + String.join(", ", reread) + " from the beginning."));
    }

    private void inherit(
            String pipeline, PlannedScript script, VersionChanges.Inherit verdict, List<SourceMove> moves) {
        VersionChange change = verdict.change();
        if (change == null) {
            transitions.inherit(pipeline, script, null, null, moves);
            return;
        }
        Predecessors.Predecessor from = verdict.predecessors().get(0);
        RefillPlan refill = change.refill();
        boolean keepsState = refill != null && refill.keepsAnything();
        transitions.inherit(pipeline, script, from.folder(), keepsState ? refill : null, moves);
        if (keepsState) {
            notices.say(pipeline, pipeline + " starts from the state of " + from.describe(pipeline) + ".");
        }
    }

    /** Whether the current version runs, and so holds its state. */
    boolean isRunning(String pipeline) {
        RunningPipeline run = currentRun(pipeline);
        return run != null && run.status().state() == PipelineStatus.State.RUNNING;
    }

    public @Nullable RunningPipeline currentRun(String pipeline) {
        return context.project()
                .states()
                .folderOf(pipeline)
                .map(runs::get)
                .map(WeakReference::get)
                .orElse(null);
    }

    /** The events since an older snapshot may have expired. */
    public void awaitSnapshot(String pipeline) {
        RunningPipeline run = currentRun(pipeline);
        try {
            if (run != null) {
                run.awaitSnapshot();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the start was interrupted", null, e);
        }
    }
}
