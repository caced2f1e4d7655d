package io.millrace.app.pipeline;

import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.GraphNode;
import io.millrace.plan.GlobalWindowAggregate;
import io.millrace.plan.GroupWindowAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.WindowAggregate;
import io.millrace.plan.WindowDeduplicate;
import io.millrace.plan.WindowJoin;
import io.millrace.plan.WindowRank;
import io.millrace.plan.spec.WindowSpec;
import io.millrace.plan.spec.WindowingStrategy;
import io.millrace.serve.pipeline.PipelineStatus;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Which nodes of a plan wait for the watermark, and until when. */
final class EventTimes {
    private static final Set<String> WAITING =
            Set.of("IntervalJoin", "TemporalJoin", "TemporalSort", "OverAggregate", "Match");

    private final Plan plan;
    private final ZoneId zone;

    /** @param configuration with the time zone in which windows over {@code TIMESTAMP_LTZ} lie */
    EventTimes(Plan plan, Map<String, String> configuration) {
        this.plan = plan;
        String name = configuration.getOrDefault("table.local-time-zone", "default");
        this.zone = name.equals("default") ? ZoneId.systemDefault() : ZoneId.of(name);
    }

    /** Null for a node that does not wait for event time. */
    PipelineStatus.@Nullable EventTime of(GraphNode node, long watermarkMillis) {
        PlanNode planned = plan.nodes().stream()
                .filter(one -> one.id() == node.planNodeId())
                .findFirst()
                .orElse(null);
        if (planned == null) {
            return null; // the engine has added it
        }
        WindowingStrategy windowing = windowing(planned);
        if (windowing == null
                ? !WAITING.contains(planned.getClass().getSimpleName()) || !readsEventTime(planned)
                : !windowing.isRowtime()) {
            return null;
        }
        if (watermarkMillis == Watermarks.UNKNOWN || watermarkMillis == Watermarks.END_OF_INPUT) {
            return new PipelineStatus.EventTime(null, null);
        }
        return new PipelineStatus.EventTime(
                watermarkMillis, windowing == null ? null : nextEnd(windowing, watermarkMillis));
    }

    private boolean readsEventTime(PlanNode node) {
        return node.inputs().stream()
                .flatMap(input -> plan.node(input.sourceId()).outputType().getChildren().stream())
                .anyMatch(type ->
                        LogicalTypeChecks.canBeTimeAttributeType(type) && LogicalTypeChecks.isRowtimeAttribute(type));
    }

    private static @Nullable WindowingStrategy windowing(PlanNode node) {
        if (node instanceof WindowAggregate window) {
            return window.windowing();
        } else if (node instanceof GlobalWindowAggregate window) {
            return window.windowing();
        } else if (node instanceof GroupWindowAggregate window) {
            return window.windowing();
        } else if (node instanceof WindowRank window) {
            return window.windowing();
        } else if (node instanceof WindowDeduplicate window) {
            return window.windowing();
        }
        return node instanceof WindowJoin window ? window.leftWindowing() : null;
    }

    private @Nullable Long nextEnd(WindowingStrategy windowing, long watermarkMillis) {
        boolean isZoned = windowing.timeAttributeType().is(LogicalTypeRoot.TIMESTAMP_WITH_LOCAL_TIME_ZONE);
        long shiftMillis = isZoned
                ? zone.getRules()
                                .getOffset(Instant.ofEpochMilli(watermarkMillis))
                                .getTotalSeconds()
                        * 1000L
                : 0;
        if (windowing.window() instanceof WindowSpec.Tumbling window) {
            return after(watermarkMillis, window.sizeMillis(), window.offsetMillis() - shiftMillis);
        } else if (windowing.window() instanceof WindowSpec.Hopping window) {
            return after(
                    watermarkMillis, window.slideMillis(), window.offsetMillis() + window.sizeMillis() - shiftMillis);
        } else if (windowing.window() instanceof WindowSpec.Cumulative window) {
            return after(watermarkMillis, window.stepMillis(), window.offsetMillis() - shiftMillis);
        }
        return null;
    }

    /** A window has fired when the watermark is at its last millisecond. */
    private static long after(long watermarkMillis, long stepMillis, long offsetMillis) {
        return (Math.floorDiv(watermarkMillis + 1 - offsetMillis, stepMillis) + 1) * stepMillis + offsetMillis;
    }
}
