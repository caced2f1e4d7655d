package io.millrace.server.control;

import io.millrace.engine.align.Timeline;
import io.millrace.server.project.Holds;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectGraph.Topics;
import io.millrace.server.project.RemotePipelines;
import io.millrace.server.project.RemotePipelines.Rebuild;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps readers from seeing the partial results of a job that rebuilds its tables on a cluster. Those tables are held, and so are the tables of
 * all pipelines that depend on them, here or on a cluster. Each is released when its inputs are, and it has read them. The {@link Holds} outlast
 * a restart. For one thread.
 */
final class RemoteRebuilds {
    private final Path project;
    private final RemotePipelines elsewhere;
    private final Local here;
    private final Consumer<Map<String, String>> holdOnly;

    private Holds holds;
    private Holds stored;

    /** By dependent whose inputs are complete. */
    private final Map<String, LastInput> lastInput = new HashMap<>();

    // By pipeline: its topics, and the pipelines that it depends on but that do not depend on it.
    private Map<String, Topics> layers = Map.of();
    private Map<String, Set<String>> upstream = Map.of();

    /** The pipelines that run in this process. */
    interface Local {
        /** By pipeline, as far as they are known. */
        Map<String, Topics> topics();

        /** Whether the project has a pipeline, even if it has not been planned. */
        boolean has(String pipeline);

        /** Changes when the pipeline starts again. */
        @Nullable
        Object runOf(String pipeline);

        /** Says when the pipeline's tables include all input that is there now; null while the pipeline does not run. */
        @Nullable
        BooleanSupplier presentInputRead(String pipeline, Set<String> written);
    }

    /** @param run what ran the pipeline when its inputs were complete */
    private record LastInput(@Nullable Object run, BooleanSupplier isRead) {}

    /**
     * Restores the holds, so it is to be called before tables are served.
     *
     * @param holdOnly see {@link io.millrace.serve.table.ServedTables#holdOnly}
     */
    RemoteRebuilds(Path project, RemotePipelines elsewhere, Local here, Consumer<Map<String, String>> holdOnly) {
        this.project = project;
        this.elsewhere = elsewhere;
        this.here = here;
        this.holdOnly = holdOnly;
        this.stored = Holds.read(project);
        this.holds = stored;
        holdOnly.accept(holds.writers());
    }

    /** Call it repeatedly, as jobs advance. A job must not start before this has returned. */
    void update() {
        Map<String, String> ids = new HashMap<>();
        Set<String> rebuilding = new HashSet<>();
        for (Map.Entry<String, Rebuild> each : elsewhere.rebuilds().entrySet()) {
            Rebuild rebuild = each.getValue();
            ids.put(each.getKey(), rebuild.id());
            // One may have begun and ended unseen.
            if (!rebuild.isFinished() || !rebuild.id().equals(holds.rebuilds().get(each.getKey()))) {
                rebuilding.add(each.getKey());
            }
        }
        Map<String, Set<String>> dependents = Map.of();
        if (!rebuilding.isEmpty() || !holds.writers().isEmpty()) {
            updateLayers();
            dependents = dependents(rebuilding);
        }
        holds = new Holds(
                Holds.FORMAT,
                ids,
                rebuilding.stream().collect(Collectors.toMap(name -> name, this::written)),
                dependents);
        holdOnly.accept(holds.writers());
        if (!holds.equals(stored)) {
            holds.write(project);
            stored = holds;
        }
    }

    private Set<String> written(String pipeline) {
        Topics topics = layers.get(pipeline);
        // A pipeline that is moving to or from a cluster is in neither place for a moment.
        return topics == null ? holds.dependents().getOrDefault(pipeline, Set.of()) : topics.written();
    }

    private void updateLayers() {
        Map<String, Topics> now = new HashMap<>(here.topics());
        Map<String, Set<String>> read = elsewhere.topicsRead();
        elsewhere
                .tables()
                .forEach((name, tables) -> now.put(
                        name,
                        new Topics(
                                tables.stream().map(ProjectGraph::topic).collect(Collectors.toSet()),
                                read.getOrDefault(name, Set.of()))));
        if (!now.equals(layers)) {
            layers = now;
            upstream = upstream(now);
        }
    }

    private static Map<String, Set<String>> upstream(Map<String, Topics> layers) {
        // The project's own timeline ends at deployed pipelines: a read cannot wait for the layers below them.
        Timeline all = new Timeline(InstantSource.system());
        layers.forEach((name, topics) -> all.declare(name, topics.written(), topics.read()));
        Map<String, Set<String>> behind = new HashMap<>();
        layers.forEach((name, topics) -> behind.put(
                name,
                topics.read().stream()
                        .flatMap(topic -> all.pipelinesBehind(topic).stream())
                        .collect(Collectors.toSet())));
        // Pipelines that read each other must not wait for each other.
        Map<String, Set<String>> upstream = new HashMap<>();
        behind.forEach((reader, writers) -> upstream.put(
                reader,
                writers.stream()
                        .filter(writer -> !behind.getOrDefault(writer, Set.of()).contains(reader))
                        .collect(Collectors.toSet())));
        return upstream;
    }

    private Map<String, Set<String>> dependents(Set<String> rebuilding) {
        Set<String> behind = new HashSet<>(rebuilding);
        behind.addAll(holds.dependents().keySet());
        Map<String, Set<String>> dependents = new HashMap<>();
        upstream.forEach((reader, writers) -> {
            if (!Collections.disjoint(writers, behind)) {
                dependents.put(reader, written(reader));
                lastInput.remove(reader);
            }
        });
        for (String name : holds.dependents().keySet()) {
            boolean exists = here.has(name) || elsewhere.has(name);
            if (exists && !dependents.containsKey(name) && !(layers.containsKey(name) && hasReadInput(name))) {
                dependents.put(name, written(name));
            }
        }
        dependents.values().removeIf(Set::isEmpty);
        lastInput.keySet().retainAll(dependents.keySet());
        return dependents;
    }

    private boolean hasReadInput(String pipeline) {
        Object run = here.runOf(pipeline);
        LastInput input = lastInput.get(pipeline);
        if (input == null || !Objects.equals(input.run(), run)) {
            BooleanSupplier isRead = here.presentInputRead(pipeline, written(pipeline));
            if (isRead == null) {
                return false;
            }
            input = new LastInput(run, isRead);
            lastInput.put(pipeline, input);
        }
        return input.isRead().getAsBoolean();
    }
}
