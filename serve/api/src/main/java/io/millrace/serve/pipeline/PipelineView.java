package io.millrace.serve.pipeline;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline's status with the rates since the sample before, as the API and the page show it.
 *
 * @param cpu null if it is not measured, as on Flink
 * @param includesEventsSinceMillis see {@link TableCoverage#of}
 * @param leftOutRows by table, if an error leaves rows out of it
 * @param commitPaths by served table
 */
public record PipelineView(
        @JsonUnwrapped Summary summary,
        List<NodeView> nodes,
        List<EdgeView> edges,
        List<SplitView> sources,
        @Nullable CpuUse cpu,
        Map<String, Long> includesEventsSinceMillis,
        Map<String, Long> leftOutRows,
        Map<String, PipelineStatus.CommitPath> commitPaths) {
    /** Counters restart with the pipeline, and its first few rows may well be late. */
    private static final long MIN_ALARMING_LATE_ROWS = 100;

    /**
     * The pipeline's own numbers.
     *
     * @param isHealthy whether it is as it should be: it runs, has ended or was stopped, can use what it reads, and is not stale
     * @param inputAgeMillis see {@link Freshness}
     */
    public record Summary(
            String name,
            PipelineStatus.Engine engine,
            PipelineStatus.State state,
            @JsonProperty("healthy") boolean isHealthy,
            @Nullable String note,
            long uptimeMillis,
            long rowsIn,
            long rowsOut,
            double rowsInPerSecond,
            double rowsOutPerSecond,
            long lateRows,
            @Nullable Double latencyP50Millis,
            @Nullable Double latencyP99Millis,
            long epochs,
            long deadLetters,
            long alerts,
            @JsonProperty("catchingUp") boolean isCatchingUp,
            PipelineStatus.@Nullable Problem problem,
            @Nullable Long committedEpoch,
            PipelineStatus.@Nullable Snapshot snapshot,
            long restarts,
            PipelineStatus.@Nullable Next next,
            @Nullable Long stalledSinceMillis,
            boolean waitsForPipeline,
            long inputAgeMillis,
            @JsonProperty("stale") boolean isStale) {}

    /** A node with the rows it puts out a second (a sink: takes in). */
    public record NodeView(
            String id,
            String name,
            String title,
            PipelineStatus.Kind kind,
            long rowsIn,
            long rowsOut,
            double rowsPerSecond,
            long lateRows,
            long stateRows,
            long stateBytes,
            PipelineStatus.@Nullable EventTime eventTime,
            @Nullable Double cpuSeconds,
            @Nullable String place) {}

    public record EdgeView(String from, String to, long rows, double rowsPerSecond) {}

    public record SplitView(
            String node,
            String topic,
            String split,
            @Nullable Long lag,
            @Nullable Long watermarkMillis,
            long rows,
            double rowsPerSecond,
            PipelineStatus.Activity activity) {}

    /** With rates of 0, since they take two samples. */
    public static PipelineView of(PipelineStatus now) {
        return of(now, null, 0, null, new TableCoverage(List.of(now)));
    }

    /**
     * @param before the pipeline's sample before, null at the first: rates are then 0
     * @param seconds between the samples
     */
    static PipelineView of(
            PipelineStatus now,
            @Nullable PipelineStatus before,
            double seconds,
            @Nullable CpuUse cpu,
            TableCoverage coverage) {
        Rates rates = new Rates(now, before, seconds);
        List<NodeView> nodes = new ArrayList<>();
        long rowsIn = 0;
        long rowsOut = 0;
        long lateRows = 0;
        double inPerSecond = 0;
        double outPerSecond = 0;
        for (PipelineStatus.Node node : now.nodes()) {
            double rate = rates.of(nodeKey(node), nodeRows(node));
            nodes.add(new NodeView(
                    node.id(),
                    node.name(),
                    node.title(),
                    node.kind(),
                    node.rowsIn(),
                    node.rowsOut(),
                    rate,
                    node.lateRows(),
                    node.stateRows(),
                    node.stateBytes(),
                    node.eventTime(),
                    node.cpuSeconds(),
                    node.place()));
            lateRows += node.lateRows();
            if (node.kind() == PipelineStatus.Kind.SOURCE) {
                rowsIn += node.rowsOut();
                inPerSecond += rate;
            } else if (node.kind() == PipelineStatus.Kind.SINK) {
                rowsOut += node.rowsIn();
                outPerSecond += rate;
            }
        }
        List<EdgeView> edges = new ArrayList<>();
        for (PipelineStatus.Edge edge : now.edges()) {
            edges.add(new EdgeView(edge.from(), edge.to(), edge.rows(), rates.of(edgeKey(edge), edge.rows())));
        }
        List<SplitView> splits = new ArrayList<>();
        for (PipelineStatus.Split split : now.sources()) {
            splits.add(new SplitView(
                    split.node(),
                    split.topic(),
                    split.split(),
                    split.lag(),
                    split.watermarkMillis(),
                    split.rows(),
                    rates.of(splitKey(split), split.rows()),
                    split.activity()));
        }
        String waste = waste(now, rowsIn);
        boolean isUnusable = waste != null;
        PipelineStatus.Problem ofSource = now.state() == PipelineStatus.State.RUNNING ? now.sourceProblem() : null;
        Freshness freshness = now.freshness();
        String note = freshness.isStale() && !freshness.isStalled()
                ? ("Its results lack input that arrived " + freshness.ageMillis() / 1_000 + " seconds ago. "
                                + Objects.requireNonNullElse(now.note(), ""))
                        .strip()
                : now.note();
        Summary summary = new Summary(
                now.name(),
                now.engine(),
                now.state(),
                now.state().isHealthy() && !freshness.isStale() && !isUnusable && ofSource == null,
                now.state().isHealthy() && isUnusable ? waste : note,
                now.uptimeMillis(),
                rowsIn,
                rowsOut,
                inPerSecond,
                outPerSecond,
                lateRows,
                now.latencyP50Millis(),
                now.latencyP99Millis(),
                now.epochs(),
                now.deadLetters(),
                now.alerts(),
                now.isCatchingUp(),
                now.problem() == null ? ofSource : now.problem(),
                now.committedEpoch(),
                now.snapshot(),
                now.restarts(),
                now.next(),
                freshness.isStalled() ? freshness.sinceMillis() : null,
                freshness.waitsForPipeline(),
                freshness.ageMillis(),
                freshness.isStale());
        return new PipelineView(
                summary, nodes, edges, splits, cpu, coverage.of(now), leftOutRows(now), commitPaths(now));
    }

    private static Map<String, PipelineStatus.CommitPath> commitPaths(PipelineStatus status) {
        Map<String, PipelineStatus.CommitPath> paths = new TreeMap<>();
        for (PipelineStatus.Node node : status.nodes()) {
            PipelineStatus.CommitPath path = node.commitPath();
            if (path != null) {
                paths.put(node.name(), path);
            }
        }
        return paths;
    }

    private static Map<String, Long> leftOutRows(PipelineStatus status) {
        Map<String, Long> counts = new TreeMap<>();
        status.nodes().stream()
                .filter(node -> node.leftOutRows() > 0)
                .forEach(node -> counts.put(node.name(), node.leftOutRows()));
        return counts;
    }

    /** Why most of what was read has no effect; null if it has. */
    private static @Nullable String waste(PipelineStatus status, long rowsIn) {
        // Several nodes can drop the same row.
        long lateRows = status.nodes().stream()
                .mapToLong(PipelineStatus.Node::lateRows)
                .max()
                .orElse(0);
        if (status.deadLetters() > 0
                && status.deadLetters() >= rowsIn) { // an event that cannot be decoded is not counted as a row
            return unusable(status.deadLetters());
        } else if (lateRows >= MIN_ALARMING_LATE_ROWS && 2 * lateRows > rowsIn) {
            return String.format(
                    Locale.ROOT,
                    "Most of its input is late: %,d of %,d rows were dropped. Check the events' times, or give the WATERMARK a longer delay.",
                    lateRows,
                    rowsIn);
        }
        return null;
    }

    private static String unusable(long deadLetters) {
        return String.format(
                Locale.ROOT,
                "Most of its input cannot be used: %,d %s, which %s why.",
                deadLetters,
                deadLetters == 1 ? "event has become a dead letter" : "events have become dead letters",
                deadLetters == 1 ? "says" : "say");
    }

    private static long nodeRows(PipelineStatus.Node node) {
        return node.kind() == PipelineStatus.Kind.SINK ? node.rowsIn() : node.rowsOut();
    }

    private static String nodeKey(PipelineStatus.Node node) {
        return "node/" + node.id();
    }

    private static String edgeKey(PipelineStatus.Edge edge) {
        return "edge/" + edge.from() + "/" + edge.to();
    }

    private static String splitKey(PipelineStatus.Split split) {
        return "split/" + split.node() + "/" + split.topic() + "/" + split.split();
    }

    /** Rows a second since the sample before; a total that fell (a restart) gives 0, not a negative rate. */
    private static final class Rates {

        private final Map<String, Long> before = new HashMap<>();
        private final double seconds;

        Rates(PipelineStatus now, @Nullable PipelineStatus earlier, double seconds) {
            this.seconds = seconds;
            if (earlier == null || earlier.uptimeMillis() > now.uptimeMillis()) {
                return;
            }
            earlier.nodes().forEach(node -> before.put(nodeKey(node), nodeRows(node)));
            earlier.edges().forEach(edge -> before.put(edgeKey(edge), edge.rows()));
            earlier.sources().forEach(split -> before.put(splitKey(split), split.rows()));
        }

        double of(String key, long rows) {
            Long earlier = before.get(key);
            if (earlier == null || rows < earlier || seconds <= 0) {
                return 0;
            }
            return Math.round((rows - earlier) / seconds * 10) / 10.0;
        }
    }
}
