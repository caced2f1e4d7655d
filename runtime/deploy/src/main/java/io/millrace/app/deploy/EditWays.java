package io.millrace.app.deploy;

import io.millrace.app.deploy.ClusterEdit.Way;
import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.service.MovingPipelines;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.PipelineProgress;
import io.millrace.engine.run.NodeCounters;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds out where the new version of one pipeline of a job can get its state. The result must be the same as in {@code millrace up}. */
final class EditWays {
    /** With less state than this, filling a version in the server is cheaper than reading all input again. */
    private static final long LARGE_STATE_ROWS = 100_000;

    private final MovingPipelines pipelines;
    private final PipelineRuntime runtime;
    private final JobSpec job;
    private final JobPlan plan;
    private final JobStatus status;
    private final Map<String, PlannedScript> running;

    /** @param status with a point */
    EditWays(MovingPipelines pipelines, PipelineRuntime runtime, JobSpec job, JobPlan plan, JobStatus status) {
        this.pipelines = pipelines;
        this.runtime = runtime;
        this.job = job;
        this.plan = plan;
        this.status = status;
        this.running = job.scripts();
    }

    Way of(String name, PlannedScript next) {
        PlannedScript old = running.get(name);
        if (old == null) {
            return ofNew(name, next);
        } else if (pipelines.hasKnownFault(name, old)
                || !old.changedFunctions(next).isEmpty()) {
            return Way.IN_SERVER;
        } else if (old.sql().equals(next.sql())) {
            return Way.UNCHANGED;
        }
        StateMapping mapping = runtime.map(old, next);
        List<Destination> before = pipelines.destinations(old);
        List<Destination> after = pipelines.destinations(next);
        if (mapping == null || !after.containsAll(before)) {
            return Way.IN_SERVER;
        } else if (mapping.isIdentity() && before.containsAll(after)) {
            return Way.CONTINUE;
        }
        Set<String> journals = Objects.requireNonNull(status.point()).journals().getOrDefault(name, Set.of());
        boolean knowsOldRows = before.stream()
                .allMatch(table -> mapping.hasSameKey(table.table())
                        && (table.kind() == Destination.Kind.SERVED || journals.contains(table.table())));
        return knowsOldRows
                        && canCatchUp(next, mapping, before)
                        && isWorthRebuilding(name, mapping, journals)
                        && pipelines.keepsHistory(next)
                ? Way.REBUILD
                : Way.IN_SERVER;
    }

    private Way ofNew(String name, PlannedScript script) {
        StateMapping itself = pipelines.hasState(name) ? null : runtime.map(script, script);
        return itself != null && canCatchUp(script, itself, List.of()) ? Way.REBUILD : Way.IN_SERVER;
    }

    /**
     * A candidate's rows are compared by key. It reads the job's tables without their watermarks.
     *
     * @param own the tables that its old version writes
     */
    private boolean canCatchUp(PlannedScript script, StateMapping mapping, List<Destination> own) {
        List<Destination> tables = pipelines.destinations(script);
        List<Destination> taken = running.values().stream()
                .flatMap(other -> pipelines.destinations(other).stream())
                .toList();
        return tables.size() == script.sinks().size()
                && script.sinks().stream().noneMatch(PlannedTable::raisesAlerts)
                && tables.stream()
                        .allMatch(table -> table.kind() != Destination.Kind.LOG
                                && (own.contains(table) || taken.stream().noneMatch(table::isSamePlace)))
                && (isRepeatable(mapping)
                        || Collections.disjoint(pipelines.tables(script).read().values(), topicsWithEventTime()));
    }

    private Set<String> topicsWithEventTime() {
        return job.pipelines().stream()
                .filter(each -> each.script().sinks().stream().anyMatch(table -> table.eventTime() != null))
                .flatMap(each -> each.tables().written().values().stream())
                .collect(Collectors.toSet());
    }

    /** Whether the result depends only on the current rows of the input, and not on when they came. */
    private static boolean isRepeatable(StateMapping mapping) {
        return mapping.to().graph().nodes().stream()
                .filter(node -> node instanceof GraphNode.OperatorNode)
                .allMatch(ResultsInState::acceptsResults);
    }

    /** State that the server would keep must be computed again only if that gives the same. */
    private boolean isWorthRebuilding(String name, StateMapping mapping, Set<String> journals) {
        RefillPlan refill = RefillPlan.exact(mapping, new RefillPlan.Tables() {
            @Override
            public RefillPlan.Need need(String table) {
                return RefillPlan.Need.ROWS;
            }

            @Override
            public boolean hasJournal(String table) {
                return journals.contains(table);
            }
        });
        boolean rereads =
                !mapping.isExact(table -> false) && !refill.rereadSources().isEmpty();
        return (rereads && !refill.keepsAnything())
                || (isRepeatable(mapping) && (rereads || stateRows(name) >= LARGE_STATE_ROWS));
    }

    /** With those of its readers, which would go to the server too. */
    private long stateRows(String name) {
        return plan.withReaders(Set.of(name)).stream()
                .flatMap(each -> status.pipelines().getOrDefault(each, PipelineProgress.NOTHING).nodes().stream())
                .mapToLong(NodeCounters::stateRows)
                .sum();
    }
}
