package io.millrace.app.service;

import io.millrace.app.pipeline.LayeredFreshness;
import io.millrace.engine.align.Timeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.table.TableDescriptor;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tells the readers of a table what is wrong with the pipelines behind it, whether they run here or in a job. Thread-safe. */
final class TableWarnings {
    private static final String BEHIND = " is behind, and lacks input that has arrived";

    private final Timeline timeline;
    private final LayeredFreshness layers;
    private final Function<String, @Nullable Supervisor> supervisors;
    private final RemotePipelines elsewhere;

    /** @param script null if no version has started */
    private record Condition(
            Freshness freshness,
            @Nullable PlannedScript script,
            Map<String, Long> leftOutRows,
            List<String> caveats,
            boolean hasFaultyPlan) {}

    /** @param supervisors by pipeline */
    TableWarnings(ProjectGraph graph, Function<String, @Nullable Supervisor> supervisors, RemotePipelines elsewhere) {
        this.timeline = graph.timeline();
        this.layers = graph.freshness();
        this.supervisors = supervisors;
        this.elsewhere = elsewhere;
    }

    List<String> of(TableDescriptor table) {
        Map<String, Freshness> freshness = new TreeMap<>();
        List<String> warnings = new ArrayList<>();
        for (String pipeline : new TreeSet<>(timeline.pipelinesBehind(table.topic()))) {
            Condition condition = conditionOf(pipeline);
            freshness.put(pipeline, condition.freshness());
            if (condition.script() != null) {
                ResultWarnings results = new ResultWarnings(table, condition.script(), timeline);
                warnings.addAll(results.leftOut(pipeline, condition.leftOutRows()));
                warnings.addAll(results.differences(condition.caveats()));
                warnings.addAll(results.frozenClocks());
            }
            if (condition.hasFaultyPlan()) {
                warnings.add("Table " + table.name() + " may have wrong rows: pipeline " + pipeline
                        + " runs a faulty plan of an earlier release. See 'millrace status'.");
            }
        }
        warnings.addAll(0, staleness(table, freshness));
        return warnings;
    }

    private Condition conditionOf(String pipeline) {
        Supervisor local = supervisors.apply(pipeline);
        if (local != null) {
            return new Condition(
                    local.freshness(),
                    local.runningScript(),
                    local.leftOutRows(),
                    timeline.caveatsOf(pipeline),
                    local.hasFaultyPlan());
        }
        RemotePipelines.Hosted hosted = elsewhere.hosted().get(pipeline);
        return new Condition(
                elsewhere.freshness(pipeline),
                hosted == null ? null : hosted.script(),
                elsewhere.leftOutRows(pipeline),
                elsewhere.caveats(pipeline),
                false);
    }

    /** The readers of a pipeline that is stalled or behind are stale too. Only the cause is named. */
    private List<String> staleness(TableDescriptor table, Map<String, Freshness> own) {
        List<String> warnings = new ArrayList<>();
        Map<String, Long> stopped = timeline.stoppedBehind(table.topic());
        stopped.forEach((pipeline, since) -> warnings.add(stale(table, pipeline + whyStopped(pipeline), since)));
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
                warnings.add(
                        stale(table, pipeline + (hasStall ? " has been stalled" : BEHIND), freshness.sinceMillis()));
            }
        });
        return warnings;
    }

    private String whyStopped(String pipeline) {
        Supervisor supervisor = supervisors.apply(pipeline);
        return supervisor != null && supervisor.isActive()
                ? " is starting or being rebuilt, and has delivered no result"
                : " has not run";
    }

    private static String stale(TableDescriptor table, String reason, long sinceMillis) {
        return "Table " + table.name() + " is stale: pipeline " + reason + " since "
                + Instant.ofEpochMilli(sinceMillis).truncatedTo(ChronoUnit.SECONDS) + ".";
    }
}
