package io.millrace.server.running;

import io.millrace.app.foreign.KnownDrift;
import io.millrace.app.pipeline.LayeredFreshness;
import io.millrace.engine.align.Timeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableState;
import io.millrace.server.image.TableCondition;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.supervisor.Supervisor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the conditions of a table, for reads here and for replicas: what is wrong with the pipelines behind it, whether they run here or in a job. Thread-safe. */
public final class TableWarnings {

    private final Timeline timeline;

    private final LayeredFreshness layers;
    private final KnownDrift drift;
    private final Function<String, @Nullable Supervisor> supervisors;
    private final RemotePipelines elsewhere;

    /** @param script null if no version has started */
    private record PipelineFacts(
            Freshness freshness,
            @Nullable PlannedScript script,
            Map<String, Long> leftOutRows,
            Map<String, Long> lostEvents,
            List<String> caveats,
            boolean hasFaultyPlan) {}

    /** @param supervisors by pipeline */
    public TableWarnings(
            ProjectGraph graph, Function<String, @Nullable Supervisor> supervisors, RemotePipelines elsewhere) {

        this.timeline = graph.timeline();

        this.layers = graph.freshness();
        this.drift = graph.drift();
        this.supervisors = supervisors;
        this.elsewhere = elsewhere;
    }

    /** @param isProtected whether it has row policies */
    List<TableCondition> of(TableDescriptor table, boolean isProtected) {
        Map<String, Freshness> freshness = new TreeMap<>();
        List<TableCondition> conditions = new ArrayList<>();
        for (String pipeline : new TreeSet<>(timeline.pipelinesBehind(table.topic()))) {
            PipelineFacts facts = factsOf(pipeline);
            freshness.put(pipeline, facts.freshness());
            if (facts.script() != null) {
                ResultWarnings results = new ResultWarnings(table, facts.script(), timeline);
                conditions.addAll(results.leftOut(pipeline, facts.leftOutRows(), isProtected));
                conditions.addAll(results.lost(pipeline, facts.lostEvents()));
                conditions.addAll(results.differences(facts.caveats()));
                drift.of(facts.script()).stream()
                        .map(each -> new TableCondition.Drifted(each.fact(), each.advice()))
                        .filter(each -> !conditions.contains(each))
                        .forEach(conditions::add);
            }
            if (facts.hasFaultyPlan()) {
                conditions.add(new TableCondition.FaultyPlan(pipeline));
            }
        }

        conditions.addAll(0, staleness(table, freshness));
        return conditions;
    }

    /** Why the present rows of a table were never the answer to its query; empty if they were. */
    List<TableCondition> ofRows(ServedTable table) {
        String topic = table.descriptor().topic();
        boolean hasNoResult =
                timeline.writerWithoutPoint(topic) != null || table.state().word() == TableState.Word.CATCHING_UP;
        if ((hasNoResult && table.moment().size() == 0) || timeline.isLoading(topic)) {
            return List.of(new TableCondition.Unpopulated(
                    timeline.stoppedBehind(topic).keySet().stream().allMatch(this::isStarting)));
        } else if (timeline.isBetweenPoints(topic)) {
            return List.of(new TableCondition.BetweenPoints());
        } else if (isReshaped(table.descriptor())) {
            return List.of(new TableCondition.Reshaped());
        }
        return timeline.mixesPoints(topic) ? List.of(new TableCondition.MixedPoints()) : List.of();
    }

    /** A new version delivers its rows before the table is replaced. Read with a former type, they would be rounded or NULL. */
    private boolean isReshaped(TableDescriptor table) {
        String writer = timeline.writerOf(table.topic());
        Supervisor supervisor = writer == null ? null : supervisors.apply(writer);
        PlannedScript script = supervisor == null ? null : supervisor.deliveringScript();
        return script != null
                && script.sinks().stream()
                        .filter(sink -> sink.isServed() && sink.name().equals(table.name()))
                        .map(sink -> sink.columns().stream()
                                .map(column -> new TableColumn(column.name(), column.type()))
                                .collect(Collectors.toSet()))
                        .anyMatch(columns -> !columns.containsAll(table.columns()));
    }

    /** One without a supervisor is about to get one, or runs in a job. */
    private boolean isStarting(String pipeline) {
        Supervisor supervisor = supervisors.apply(pipeline);
        return supervisor == null || supervisor.isActive();
    }

    private PipelineFacts factsOf(String pipeline) {
        Supervisor local = supervisors.apply(pipeline);
        if (local != null) {
            return new PipelineFacts(
                    local.freshness(),
                    local.runningScript(),
                    local.leftOutRows(),
                    local.lostEvents(),
                    timeline.caveatsOf(pipeline),
                    local.hasFaultyPlan());
        }
        RemotePipelines.Hosted hosted = elsewhere.hosted().get(pipeline);
        return new PipelineFacts(
                elsewhere.freshness(pipeline),
                hosted == null ? null : hosted.script(),
                elsewhere.leftOutRows(pipeline),
                elsewhere.lostEvents(pipeline),
                elsewhere.caveats(pipeline),
                false);
    }

    /** The readers of a pipeline that is stalled or behind are stale too. Only the cause is named. */
    private List<TableCondition> staleness(TableDescriptor table, Map<String, Freshness> own) {
        List<TableCondition> conditions = new ArrayList<>();
        Map<String, Long> stopped = timeline.stoppedBehind(table.topic());
        stopped.forEach((pipeline, since) -> conditions.add(stopped(pipeline, since)));
        boolean hasStall = own.values().stream().anyMatch(Freshness::isStalled);
        Map<String, Freshness> ages = hasStall ? own : new TreeMap<>(layers.observe(own, System.currentTimeMillis()));
        ages.forEach((pipeline, freshness) -> {
            boolean isCause = hasStall
                    ? freshness.isStalled()
                    : freshness.isStale()
                            && timeline.writersReadBy(pipeline).stream()
                                    .noneMatch(writer -> ages.getOrDefault(writer, Freshness.CURRENT)
                                            .isStale());
            if (isCause && !stopped.containsKey(pipeline)) {
                conditions.add(
                        hasStall
                                ? new TableCondition.Stalled(pipeline, freshness.sinceMillis())
                                : new TableCondition.Behind(pipeline, freshness.sinceMillis()));
            }
        });
        return conditions;
    }

    private TableCondition stopped(String pipeline, long sinceMillis) {
        Supervisor supervisor = supervisors.apply(pipeline);
        return supervisor != null && supervisor.isActive()
                ? new TableCondition.Starting(pipeline, sinceMillis)
                : new TableCondition.Stopped(pipeline, sinceMillis);
    }
}
