package io.millrace.server.change;

import io.millrace.app.pipeline.Removal;
import io.millrace.app.pipeline.RemovedStates;
import io.millrace.app.pipeline.StoredVersions;
import io.millrace.app.pipeline.StoredVersions.Version;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlError;
import io.millrace.server.decision.StartFacts;
import io.millrace.server.project.ProjectPlans;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Catches what the matching of {@link Predecessors} misses, such as a view whose name and query change together. If one edit removes state
 * that cannot be computed again, and adds a table over the same expired input, that table waits for a decision. Thread-safe.
 */
public final class DroppedState {
    private static final Logger LOG = LoggerFactory.getLogger(DroppedState.class);

    private final ProjectPlans plans;
    private final StoredVersions stored;
    private final Predecessors predecessors;
    private final RemovedStates removed;

    public DroppedState(
            VersionChange.Context context, ProjectPlans plans, StoredVersions stored, Predecessors predecessors) {
        this.plans = plans;
        this.stored = stored;
        this.predecessors = predecessors;
        this.removed = new RemovedStates(context.project().states(), context.transitions());
    }

    /** If a pipeline has left the files, stores which ones have come with that edit, so that they still wait after a restart. */
    public void record(String pipeline) {
        try {
            if (predecessors.isRemoved(pipeline)
                    && predecessors.current(pipeline).isPresent()
                    && removed.find(pipeline) == null) {
                removed.markRemoved(pipeline, System.currentTimeMillis(), notStarted());
            }
        } catch (MillraceException e) {
            LOG.warn("The removal of {} cannot be recorded: {}", pipeline, e.getMessage());
        }
    }

    private List<String> notStarted() {
        return plans.catalog().pipelines().stream()
                .map(Pipeline::name)
                .filter(name -> !predecessors.isRemoved(name)
                        && predecessors.current(name).isEmpty())
                .toList();
    }

    /** See {@link StartFacts#droppedHistory}; for a pipeline that has no predecessor. */
    Optional<StartFacts.OtherPipeline> removedFor(String pipeline, PlannedScript script) {
        if (predecessors.current(pipeline).isPresent()
                || script.sinks().stream().noneMatch(PlannedTable::isServed)) {
            return Optional.empty();
        }
        Set<String> seen = new HashSet<>();
        for (Version old : stored.all()) {
            List<String> added = seen.add(old.pipeline()) ? addedInPlaceOf(old) : List.of();
            String loss = added.contains(pipeline) && isIrreplaceable(old)
                    ? predecessors.historyOf(old).loss(script.sources())
                    : null;
            if (loss != null && added.stream().noneMatch(other -> !other.equals(pipeline) && continues(other, old))) {
                return Optional.of(new StartFacts.OtherPipeline(old.pipeline(), loss));
            }
        }
        return Optional.empty();
    }

    /** The pipelines that came with the edit that removed a version, or would if the files were applied. */
    private List<String> addedInPlaceOf(Version old) {
        if (!predecessors.isRemoved(old.pipeline()) || predecessors.isActive(old)) {
            return List.of();
        }
        Removal removal = removed.find(old.pipeline());
        if (removal != null) {
            return removal.added();
        }
        return old.isCurrent() ? notStarted() : List.of();
    }

    /** Whether a version has a table that the files no longer define, and that its sources could not give again. */
    private boolean isIrreplaceable(Version old) {
        return old.script().sinks().stream().anyMatch(table -> table.isServed() && !plans.isWritten(table.name()))
                && predecessors.hasState(old)
                && predecessors.historyOf(old).loss(old.script().sources()) != null;
    }

    private boolean continues(String pipeline, Version old) {
        try {
            PlannedScript script = plans.plan(pipeline);
            return script != null
                    && old.script().sinks().size() == 1
                    && predecessors.computesTheSame(old, pipeline, script);
        } catch (SqlError e) {
            return false; // its own supervisor reports it
        }
    }
}
