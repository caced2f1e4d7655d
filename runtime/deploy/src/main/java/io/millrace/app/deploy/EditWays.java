package io.millrace.app.deploy;

import static java.util.Objects.requireNonNull;

import io.millrace.app.deploy.ClusterEdit.Input;
import io.millrace.app.deploy.ClusterEdit.Way;
import io.millrace.app.job.JobSpec;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.service.MovingPipelines;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.job.JobPipeline;
import io.millrace.engine.job.JobPlan;
import io.millrace.engine.job.JobStatus;
import io.millrace.engine.job.Migration;
import io.millrace.engine.job.PipelineProgress;
import io.millrace.engine.run.NodeCounters;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds out where the new version of one pipeline of a job can get its state. The result must be the same as in {@code millrace up}. */
final class EditWays {
    private static final Step IN_SERVER = new Step(Way.IN_SERVER, null);

    private final MovingPipelines pipelines;
    private final PipelineRuntime runtime;
    private final Running job;
    private final JobPlan plan;
    private final JobStatus.Point point;
    private final Set<String> inFiles;
    private final Map<String, PlannedScript> running;
    private final Map<String, PlannedScript> wanted;

    /** @param status with a point */
    record Running(Deployment job, JobSpec spec, JobStatus status) {}

    /** @param migration null if the new version takes the old state as it is, or none of it */
    record Step(Way way, @Nullable Migration migration) {}

    EditWays(MovingPipelines pipelines, PipelineRuntime runtime, Running job, Map<String, PlannedScript> wanted) {
        this.pipelines = pipelines;
        this.runtime = runtime;
        this.job = job;
        this.plan = job.spec().compileWithoutState(runtime.userClasses());
        this.point = requireNonNull(job.status().point());
        this.inFiles = pipelines.namesIn(Set.copyOf(job.job().files()));
        this.running = job.spec().scripts();
        this.wanted = wanted;
    }

    Step of(String name, Input input) {
        PlannedScript old = running.get(name);
        PlannedScript next = requireNonNull(wanted.get(name));
        if (!inFiles.contains(name) || job.job().local().contains(name)) {
            return IN_SERVER;
        } else if (old == null) {
            return ofNew(name, next);
        } else if (pipelines.hasKnownFault(name, old)
                || !old.changedFunctions(next).isEmpty()) {
            return IN_SERVER;
        } else if (input != Input.REPLACED && old.sql().equals(next.sql())) {
            return new Step(Way.UNCHANGED, null);
        }
        StateMapping mapping = runtime.mapUnshared(old, next);
        if (mapping == null) {
            return IN_SERVER;
        } else if (input != Input.REPLACED && continues(old, next, mapping)) {
            return new Step(
                    Way.CONTINUE, mapping.isIdentity() ? null : Migration.continuing(mapping, linkedSources(name)));
        }
        Way way = wayOfTables(name, old, next, mapping);
        return way == Way.IN_SERVER || !canCatchUp(next, mapping, old) ? IN_SERVER : rebuild(name, way, input, mapping);
    }

    private Set<Integer> linkedSources(String pipeline) {
        return plan.linkedWriters(job.spec().allNames().indexOf(pipeline)).keySet();
    }

    private Step ofNew(String name, PlannedScript script) {
        StateMapping itself = pipelines.hasState(name) ? null : runtime.mapUnshared(script, script);
        if (itself == null || !canCatchUp(script, itself, null)) {
            return IN_SERVER;
        } else if (pipelines.destinations(script).stream().noneMatch(EditWays::isLog)) {
            return new Step(Way.REBUILD, null);
        }
        return canReplace(script) ? new Step(Way.REPLACE, null) : IN_SERVER;
    }

    private static boolean isLog(Destination table) {
        return table.kind() == Destination.Kind.LOG;
    }

    /** A log outside Millrace keeps its earlier rows, whatever the query was. */
    private boolean continues(PlannedScript old, PlannedScript next, StateMapping mapping) {
        List<Destination> tables = pipelines.destinations(next);
        Set<String> served = pipelines.tables(next).written().keySet();
        Set<String> logs = tables.stream()
                .filter(table -> isLog(table) && !served.contains(table.table()))
                .map(Destination::table)
                .collect(Collectors.toSet());
        return Set.copyOf(tables).equals(Set.copyOf(pipelines.destinations(old)))
                && (mapping.isIdentity()
                        || (mapping.isExact(logs::contains) && pipelines.keepsHistory(old, next, mapping, Set.of())));
    }

    /** Whether the tables can get the rows that differ, or have to be replaced. */
    private Way wayOfTables(String name, PlannedScript old, PlannedScript next, StateMapping mapping) {
        List<Destination> before = pipelines.destinations(old);
        List<Destination> after = pipelines.destinations(next);
        if (after.containsAll(before) && after.stream().noneMatch(EditWays::isLog)) {
            boolean knowsOldRows = before.stream()
                    .allMatch(table -> mapping.hasSameKey(table.table())
                            && (table.kind() == Destination.Kind.SERVED
                                    || journals(name).contains(table.table())));
            return knowsOldRows ? Way.REBUILD : Way.IN_SERVER;
        }
        // The server copies the rows of a table whose columns only get new names.
        boolean isReplaced = before.size() == 1
                && canReplace(next)
                && pipelines.tables(old).written().equals(pipelines.tables(next).written())
                && (isLog(after.get(0))
                        || !before.get(0).key().equals(after.get(0).key()))
                && (mapping.isUnchanged(after.get(0).table())
                        || !mapping.hasSameRows(after.get(0).table()));
        return isReplaced ? Way.REPLACE : Way.IN_SERVER;
    }

    private Set<String> journals(String pipeline) {
        return point.journals().getOrDefault(pipeline, Set.of());
    }

    /** Whether a script is one materialized view, all of whose readers can start again together with it. */
    private boolean canReplace(PlannedScript script) {
        JobPipeline.Tables tables = pipelines.tables(script);
        if (script.sinks().size() != 1 || tables.maintained().size() != 1) {
            return false;
        }
        String topic = tables.written().values().iterator().next();
        return pipelines.readersOf(topic).stream().allMatch(reader -> {
            PlannedScript next = wanted.get(reader);
            return next != null
                    && pipelines.tables(next).read().containsValue(topic)
                    && (running.containsKey(reader) || !pipelines.hasState(reader));
        });
    }

    /** @param old null if there is no earlier version */
    private boolean canCatchUp(PlannedScript script, StateMapping mapping, @Nullable PlannedScript old) {
        List<Destination> tables = pipelines.destinations(script);
        List<Destination> taken = running.values().stream()
                .filter(other -> !other.equals(old))
                .flatMap(other -> pipelines.destinations(other).stream())
                .toList();
        Set<String> withoutWatermark = new HashSet<>(job.spec().writtenTopics());
        withoutWatermark.removeAll(point.tables().keySet());
        return tables.size() == script.sinks().size()
                && script.sinks().stream().noneMatch(PlannedTable::raisesAlerts)
                && tables.stream().allMatch(table -> taken.stream().noneMatch(table::isSamePlace))
                && (isRepeatable(mapping)
                        || Collections.disjoint(pipelines.tables(script).read().values(), withoutWatermark));
    }

    /** Whether the result depends only on the current rows of the input, and not on when they came. */
    private static boolean isRepeatable(StateMapping mapping) {
        return mapping.to().graph().nodes().stream()
                .filter(node -> node instanceof GraphNode.OperatorNode)
                .allMatch(ResultsInState::acceptsResults);
    }

    /**
     * A candidate computes all rows of its tables, and gets all rows of another candidate's. So it may need sources again that the server would
     * not, which is right only if that gives the same.
     */
    private Step rebuild(String name, Way way, Input input, StateMapping mapping) {
        PlannedScript next = requireNonNull(wanted.get(name));
        RefillPlan refill = refill(next, mapping, table -> false);
        boolean forks = input == Input.KEPT && refill.keepsAnything();
        Set<String> reread = forks
                ? refill.rereadSources()
                : next.sources().stream().map(PlannedTable::name).collect(Collectors.toSet());
        RefillPlan inServer = refill(next, mapping, table -> true);
        boolean isSame = input == Input.REPLACED
                || isRepeatable(mapping)
                || (forks ? reread.equals(inServer.rereadSources()) : !inServer.keepsAnything());
        if (!isSame || !pipelines.keepsHistory(requireNonNull(running.get(name)), next, mapping, reread)) {
            return IN_SERVER;
        }
        List<NodeCounters> counters = job.status()
                .pipelines()
                .getOrDefault(name, PipelineProgress.NOTHING)
                .nodes();
        return new Step(way, forks ? Migration.forking(refill, linkedSources(name), counters) : null);
    }

    private RefillPlan refill(PlannedScript script, StateMapping mapping, Predicate<String> hasJournal) {
        boolean isAppendOnly = pipelines.destinations(script).stream().anyMatch(EditWays::isLog);
        return RefillPlan.exact(mapping, new RefillPlan.Tables() {
            @Override
            public RefillPlan.Need need(String table) {
                return isAppendOnly ? RefillPlan.Need.HISTORY : RefillPlan.Need.ROWS;
            }

            @Override
            public boolean hasJournal(String table) {
                return hasJournal.test(table);
            }
        });
    }
}
