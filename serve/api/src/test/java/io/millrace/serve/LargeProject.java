package io.millrace.serve;

import io.millrace.serve.pipeline.CpuMeter;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineStatus.Edge;
import io.millrace.serve.pipeline.PipelineStatus.Kind;
import io.millrace.serve.pipeline.PipelineStatus.Node;
import io.millrace.serve.pipeline.PipelineStatus.Split;
import io.millrace.serve.project.ProjectOutline;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The statuses and the graph of 200 materialized views in two layers: {@code mart_N} reads {@code stage_N} through a plain view.
 * {@code stage_7} is behind because of a join, and {@code stage_9} has failed.
 */
final class LargeProject {
    private static final int PAIRS = 100;

    private long samples;

    List<PipelineStatus> statuses() {
        samples++;
        return IntStream.range(0, PAIRS)
                .boxed()
                .flatMap(n -> List.of(status("stage_" + n, "events"), status("mart_" + n, "stage_" + n)).stream())
                .toList();
    }

    /** The first load of a database: one view waits for a copy, one reads it, one waits for that one, and one has lost its broker. */
    List<PipelineStatus> loading() {
        long nowMillis = System.currentTimeMillis();
        long beganMillis = nowMillis - 42_000;
        Freshness working = Freshness.of(beganMillis, null, Freshness.TOLERANCE_MILLIS, nowMillis);
        Freshness stalled = Freshness.of(beganMillis, beganMillis, Freshness.TOLERANCE_MILLIS, nowMillis);
        return List.of(
                PipelineStatus.notStarted("copied").withNote("Table items is being copied."),
                status("ranks", "sales")
                        .catchingUp(true)
                        .withProgress(true, stalled.waitingForPipeline(true))
                        .withNote("Waiting for pipeline sales to run."),
                status("sales", "orders")
                        .catchingUp(true)
                        .withProgress(true, working)
                        .withNote("Loading: 10 of 90 rows."),
                status("visits", "clicks")
                        .catchingUp(true)
                        .withProgress(true, stalled)
                        .withNote("Waiting for Kafka."));
    }

    private PipelineStatus status(String name, String input) {
        long rowsIn = 1_000 * samples;
        long rowsOut = name.equals("stage_7") ? 40 * rowsIn : rowsIn;
        long lag = name.equals("stage_7") ? 5_000_000 : name.equals("mart_3") ? 50 : 0;
        PipelineStatus status = new PipelineStatus(
                name,
                PipelineStatus.Engine.NATIVE,
                PipelineStatus.State.RUNNING,
                null,
                1_000 * samples,
                List.of(
                        SamplePipeline.node("0", input, Kind.SOURCE, 0, rowsIn, 0, 0, 0),
                        new Node(
                                "1",
                                "join on id0",
                                "join on id",
                                Kind.OPERATOR,
                                rowsIn,
                                rowsOut,
                                0,
                                9,
                                900,
                                null,
                                null,
                                0,
                                null,
                                1.5,
                                "orders.sql:3:1"),
                        SamplePipeline.node("2", name, Kind.SINK, rowsOut, 0, 0, 0, 0)),
                List.of(new Edge("0", "1", rowsIn), new Edge("1", "2", rowsOut)),
                List.of(new Split(
                        "0",
                        input,
                        "the_topic_of_this_source_has_a_long_name-0",
                        lag,
                        1_700_000_000_000L,
                        rowsIn,
                        PipelineStatus.Activity.ACTIVE)),
                3.0,
                9.0,
                samples,
                name.equals("mart_42") ? 17 : 0,
                0);
        return name.equals("stage_9")
                ? status.with(
                        PipelineStatus.State.FAILED, new PipelineStatus.Problem("The disk is gone.", null, 1, null))
                : status;
    }

    /** {@code stage_7} uses several cores, so that it counts as busy from the first interval on. */
    static Map<String, Map<CpuMeter.Stage, Long>> cpuNanos(Set<String> pipelines) {
        Map<String, Map<CpuMeter.Stage, Long>> nanos = new HashMap<>();
        pipelines.forEach(name -> nanos.put(name, Map.of()));
        nanos.put("stage_7", Map.of(CpuMeter.Stage.COMPUTING, 3_000_000_000L));
        nanos.put("mart_5", Map.of(CpuMeter.Stage.READING, 50_000_000L));
        return nanos;
    }

    static ProjectOutline outline() {
        List<ProjectOutline.Node> nodes = new ArrayList<>();
        List<ProjectOutline.Edge> edges = new ArrayList<>();
        nodes.add(node("events", ProjectOutline.Kind.SOURCE, "stage_0", ""));
        for (int n = 0; n < PAIRS; n++) {
            nodes.add(node("stage_" + n, ProjectOutline.Kind.TABLE, "stage_" + n, "staging"));
            nodes.add(node("clean_" + n, ProjectOutline.Kind.VIEW, "mart_" + n, "marts/team_" + n % 10));
            nodes.add(node("mart_" + n, ProjectOutline.Kind.TABLE, "mart_" + n, "marts/team_" + n % 10));
            edges.add(new ProjectOutline.Edge("events", "stage_" + n));
            edges.add(new ProjectOutline.Edge("stage_" + n, "clean_" + n));
            edges.add(new ProjectOutline.Edge("clean_" + n, "mart_" + n));
        }
        return new ProjectOutline(nodes, edges);
    }

    /**
     * 101 relations as an import writes them, with all views in one folder. Each subject has three tables, twelve views of those, and five views of
     * views. Every third view also reads {@code users}.
     */
    static ProjectOutline imported(boolean hasSchemas) {
        StringBuilder lines = new StringBuilder();
        for (String subject : List.of("bills", "orders", "parcels", "tickets", "visits")) {
            String name = hasSchemas ? subject + "." + subject : subject;
            for (int n = 0; n < 12; n++) {
                lines.append(name + "_" + n + ": " + name + " " + name + (n % 2 == 0 ? "_kinds" : "_notes"))
                        .append(n % 3 == 0 ? " users\n" : "\n");
            }
            for (int n = 0; n < 5; n++) {
                lines.append(name + "_report_" + n + ": " + name + "_" + n + " " + name + "_" + (n + 5) + "\n");
            }
        }
        ProjectOutline flat = outline(lines.toString());
        return new ProjectOutline(
                flat.nodes().stream()
                        .map(node -> node(
                                node.name(),
                                node.kind(),
                                node.name().equals("orders_3") ? "stage_7" : "stage_0",
                                node.kind() == ProjectOutline.Kind.SOURCE ? "" : "views"))
                        .toList(),
                flat.edges());
    }

    /** Each line is a table and its inputs. What has no line is a source. */
    static ProjectOutline outline(String lines) {
        Map<String, ProjectOutline.Node> nodes = new LinkedHashMap<>();
        List<ProjectOutline.Edge> edges = new ArrayList<>();
        lines.lines().map(line -> List.of(line.split(":? "))).forEach(names -> {
            for (String input : names.subList(1, names.size())) {
                nodes.putIfAbsent(input, node(input, ProjectOutline.Kind.SOURCE, "stage_0", ""));
                edges.add(new ProjectOutline.Edge(input, names.get(0)));
            }
            nodes.put(names.get(0), node(names.get(0), ProjectOutline.Kind.TABLE, "stage_0", ""));
        });
        return new ProjectOutline(List.copyOf(nodes.values()), edges);
    }

    private static ProjectOutline.Node node(String name, ProjectOutline.Kind kind, String pipeline, String folder) {
        return new ProjectOutline.Node(name, name, kind, null, List.of(pipeline), List.of(), folder);
    }
}
