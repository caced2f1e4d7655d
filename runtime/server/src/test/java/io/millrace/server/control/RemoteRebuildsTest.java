package io.millrace.server.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.ProjectGraph.Topics;
import io.millrace.server.project.RemotePipelines;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code shops} runs on a cluster. Here, {@code total} reads it, {@code report} reads that, and {@code other} reads nothing. */
class RemoteRebuildsTest {
    private final Map<String, Topics> planned = new HashMap<>();
    private final Set<String> existing = new HashSet<>(Set.of("total", "report", "other"));

    /** By pipeline, how many events it has read of {@link #events}. */
    private final Map<String, Integer> read = new HashMap<>();

    private int events = 1;
    private RemotePipelines.Rebuild rebuild = new RemotePipelines.Rebuild("first", false);
    private Map<String, String> held = Map.of();
    private RemoteRebuilds rebuilds;

    @TempDir
    private Path folder;

    @BeforeEach
    void start() {
        plan();
        restart();
    }

    private void plan() {
        planned.put("total", new Topics(topics("total"), topics("shops")));
        planned.put("report", new Topics(topics("report"), topics("total")));
        planned.put("other", new Topics(topics("other"), Set.of()));
    }

    private static Set<String> topics(String table) {
        return Set.of("millrace.served." + table);
    }

    private void restart() {
        held = Map.of();
        rebuilds = new RemoteRebuilds(folder, new Cluster(), new Here(), writers -> held = writers);
    }

    /** Each look releases one layer at most. */
    private Set<String> settle() {
        for (int i = 0; i < 5; i++) {
            rebuilds.update();
        }
        return Set.copyOf(held.values());
    }

    private void finish(String id) {
        rebuild = new RemotePipelines.Rebuild(id, true);
    }

    @Test
    void layersAreReleasedInOrderWhenTheyHaveReadTheRebuildEvenAfterARestart() {
        read.putAll(Map.of("total", events, "report", events));
        assertThat(settle()).containsExactlyInAnyOrder("shops", "total", "report");
        events++;
        finish("first");
        assertThat(settle()).containsExactlyInAnyOrder("total", "report");

        planned.clear();
        restart();
        assertThat(held.values()).as("before the first look").containsExactlyInAnyOrder("total", "report");
        assertThat(settle()).as("before they are planned").containsExactlyInAnyOrder("total", "report");
        plan();
        read.put("report", events);
        assertThat(settle()).containsExactlyInAnyOrder("total", "report");

        read.put("total", events++);
        assertThat(settle()).containsExactly("report");
        read.put("report", events++);
        assertThat(settle()).isEmpty();
        restart();
        assertThat(settle()).isEmpty();
    }

    @Test
    void aRebuildThatEndedUnseenHoldsItsDependentsUntilTheyAreRemoved() throws Exception {
        Files.writeString(
                Files.createDirectories(folder.resolve(".millrace/deployed")).resolve("holds"), """
                {"format":1,"rebuilds":{"shops":"first"},"rebuilding":{},"dependents":{"other":["millrace.served.other"]}}""");
        finish("first");
        restart();
        assertThat(settle()).containsExactly("other");

        finish("second");
        assertThat(settle()).containsExactlyInAnyOrder("total", "report", "other");
        planned.clear();
        existing.clear();
        assertThat(settle()).isEmpty();
    }

    @Test
    void layersThatReadEachOtherDoNotWaitForEachOther() {
        planned.put("total", new Topics(topics("total"), Set.of("millrace.served.shops", "millrace.served.report")));
        assertThat(settle()).containsExactlyInAnyOrder("shops", "total", "report");
        finish("first");
        read.putAll(Map.of("total", events, "report", events));
        assertThat(settle()).isEmpty();
    }

    private final class Here implements RemoteRebuilds.Local {
        @Override
        public Map<String, Topics> topics() {
            return planned;
        }

        @Override
        public boolean has(String pipeline) {
            return existing.contains(pipeline);
        }

        @Override
        public Object runOf(String pipeline) {
            return pipeline;
        }

        @Override
        public BooleanSupplier presentInputRead(String pipeline, Set<String> written) {
            int present = events;
            return () -> read.getOrDefault(pipeline, 0) >= present;
        }
    }

    private final class Cluster implements RemotePipelines {
        @Override
        public boolean has(String name) {
            return name.equals("shops");
        }

        @Override
        public Map<String, Rebuild> rebuilds() {
            return Map.of("shops", rebuild);
        }

        @Override
        public Map<String, List<PlannedTable>> tables() {
            PlannedTable shops = new PlannedTable(
                    "shops", "shops", false, List.of(), List.of(), Map.of("connector", "served"), false, true);
            return Map.of("shops", List.of(shops));
        }

        @Override
        public List<PipelineStatus> statuses() {
            return List.of();
        }

        @Override
        public @Nullable PipelineStatus apply(String name, PipelineControl.Action action) {
            return null;
        }
    }
}
