package io.millrace.server.change;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.data.MillraceException;
import io.millrace.engine.change.StateMapping;
import io.millrace.planner.result.PlannedScript;
import io.millrace.server.change.Predecessors.Predecessor;
import io.millrace.server.decision.Consent;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectPlans;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares the stored versions of pipelines with new ones. It changes nothing. Thread-safe. */
public final class VersionChanges {
    private final VersionChange.Context context;
    private final Predecessors predecessors;
    private final Renames renames;

    private final DroppedState droppedState;
    private final ProjectPlans plans;

    /** By pipeline: the last comparison, which takes two compilations. */
    private final Map<String, Mapped> mappings = new ConcurrentHashMap<>();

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

    public VersionChanges(
            VersionChange.Context context, ProjectPlans plans, ProjectGraph graph, StoredVersions stored) {
        this.context = context;
        this.plans = plans;
        this.renames = new Renames(context, plans, stored);
        this.predecessors = new Predecessors(context, plans, graph, stored, renames);
        this.droppedState = new DroppedState(context, plans, stored, predecessors);
    }

    VersionChange.Context context() {
        return context;
    }

    public Renames renames() {
        return renames;
    }

    public Predecessors predecessors() {
        return predecessors;
    }

    public DroppedState droppedState() {
        return droppedState;
    }

    Set<String> maintainedBy(String pipeline) {
        return plans.maintainedBy(pipeline);
    }

    /** @param stateCheck given the last version; see {@link StateCheck#examine} */
    public StoredFacts facts(
            String name,
            PlannedScript ofFile,
            PipelineStates.Versions chosen,
            Consent consent,
            @Nullable String inputChange,
            Function<PlannedScript, @Nullable MillraceException> stateCheck) {
        MillraceException doubt = null;
        if (inputChange == null) {
            doubt = stateCheck.apply(Objects.requireNonNullElse(chosen.now(), chosen.wanted()));
            doubt = doubt != null
                    ? doubt
                    : new HeldVersions(context.project().states(), context.runtime()).outdatedRollback(name, ofFile);
            doubt = doubt != null ? doubt : context.runtime().functionJars().mismatch(name, chosen.wanted());
        }
        return new StoredFacts(this, name, chosen, consent, inputChange, doubt);
    }

    /** @param inheritedLogs those that the new version takes over from other pipelines */
    public StoredEditFacts compare(
            String pipeline, PlannedScript old, PlannedScript wanted, Set<String> inheritedLogs) {
        return new StoredEditFacts(
                context,
                predecessors,
                renames,
                new VersionChange(
                        context,
                        pipeline,
                        old,
                        wanted,
                        maintainedBy(pipeline),
                        inheritedLogs,
                        () -> mapStored(pipeline, old, wanted)));
    }

    private @Nullable StateMapping mapStored(String pipeline, PlannedScript old, PlannedScript wanted) {
        StateMapping mapping = map(pipeline, old, wanted);
        return mapping == null ? null : mapping.forStateIn(context.transitions().folderOf(pipeline, old));
    }

    private @Nullable StateMapping map(String pipeline, PlannedScript old, PlannedScript wanted) {
        Mapped last = mappings.get(pipeline);
        if (last != null && last.old().equals(old) && last.wanted().equals(wanted)) {
            return last.mapping();
        }
        StateMapping mapping = context.runtime().map(old, wanted);
        if (mapping != null) {
            mappings.put(pipeline, new Mapped(old, wanted, mapping));
        }
        return mapping;
    }

    /** Frees the comparison that has led to a version. */
    public void applied(String pipeline, PlannedScript script) {
        mappings.computeIfPresent(pipeline, (same, last) -> last.wanted().equals(script) ? null : last);
    }
}
