package io.millrace.app.service;

import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps readers from seeing the partial results of a job that rebuilds its tables on a cluster. Those tables are held, and so are the tables of
 * all pipelines that depend on them, here or on a cluster. Each is released when its inputs are, and it has read them. For one thread.
 */
final class RemoteRebuilds {
    private final RemotePipelines elsewhere;
    private final ProjectGraph graph;
    private final ServedTables served;

    /** The pipelines that may have read partial results, and not yet the rest. */
    private final Set<String> dependents = new HashSet<>();

    /** Of those whose inputs are complete. */
    private final Map<String, LastInput> lastInput = new HashMap<>();

    /** @param isRemote where the pipeline ran when its inputs were complete */
    private record LastInput(boolean isRemote, BooleanSupplier isRead) {}

    /** By pipeline, the topics of the tables that it writes and reads. */
    private record Layers(Map<String, Set<String>> written, Map<String, Set<String>> read) {
        boolean dependsOn(String reader, String writer) {
            Set<String> upstream = new HashSet<>();
            addUpstream(reader, upstream);
            return upstream.contains(writer);
        }

        private void addUpstream(String reader, Set<String> found) {
            Set<String> inputs = read.getOrDefault(reader, Set.of());
            written.forEach((writer, topics) -> {
                if (topics.stream().anyMatch(inputs::contains) && found.add(writer)) {
                    addUpstream(writer, found);
                }
            });
        }
    }

    RemoteRebuilds(RemotePipelines elsewhere, ProjectGraph graph, ServedTables served) {
        this.elsewhere = elsewhere;
        this.graph = graph;
        this.served = served;
    }

    /** Call it repeatedly: jobs advance, and a table is replaced when its topic is. */
    void update() {
        Set<String> rebuilding = elsewhere.catchingUp();
        Set<String> behind = new HashSet<>(rebuilding);
        if (!rebuilding.isEmpty() || !dependents.isEmpty()) {
            Layers layers = layers();
            updateDependents(layers, rebuilding);
            behind.addAll(dependents);
            hold(layers, behind);
        }
        for (ServedTable table : served.all()) {
            String pipeline = table.state().pipeline();
            if (pipeline != null && !behind.contains(pipeline)) {
                served.release(table);
            }
        }
    }

    private Layers layers() {
        Layers layers = new Layers(graph.topicsWritten(), new HashMap<>(graph.topicsRead()));
        elsewhere.tables().forEach((name, tables) -> layers.written()
                .put(name, tables.stream().map(ProjectGraph::topic).collect(Collectors.toSet())));
        layers.read().putAll(elsewhere.topicsRead());
        return layers;
    }

    private void updateDependents(Layers layers, Set<String> rebuilding) {
        Set<String> behind = new HashSet<>(rebuilding);
        behind.addAll(dependents);
        Set<String> waiting = new HashSet<>();
        for (String reader : layers.written().keySet()) {
            // Pipelines that read each other must not wait for each other.
            if (behind.stream()
                    .anyMatch(writer -> layers.dependsOn(reader, writer) && !layers.dependsOn(writer, reader))) {
                waiting.add(reader);
            }
        }
        dependents.addAll(waiting);
        // A pipeline that is moving between the engines is in neither for a moment.
        dependents.removeIf(name -> !waiting.contains(name)
                && layers.written().containsKey(name)
                && hasReadInput(name, layers.written().getOrDefault(name, Set.of())));
        dependents.removeIf(name -> !layers.written().containsKey(name) && !isServed(name));
        lastInput.keySet().removeIf(name -> waiting.contains(name) || !dependents.contains(name));
    }

    private boolean isServed(String pipeline) {
        return served.all().stream()
                .anyMatch(table -> pipeline.equals(table.state().pipeline()));
    }

    private boolean hasReadInput(String pipeline, Set<String> written) {
        boolean isRemote = elsewhere.has(pipeline);
        LastInput input = lastInput.get(pipeline);
        if (input == null || input.isRemote() != isRemote) {
            BooleanSupplier isRead = isRemote ? elsewhere.presentInputRead(pipeline) : presentInputReadHere(written);
            if (isRead == null) {
                return false;
            }
            input = new LastInput(isRemote, isRead);
            lastInput.put(pipeline, input);
        }
        return input.isRead().getAsBoolean();
    }

    /** Null while the pipeline does not run. */
    private @Nullable BooleanSupplier presentInputReadHere(Set<String> written) {
        try {
            return graph.timeline().read(written).acknowledged();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private void hold(Layers layers, Set<String> behind) {
        Map<String, String> writers = new HashMap<>();
        behind.forEach(
                name -> layers.written().getOrDefault(name, Set.of()).forEach(topic -> writers.put(topic, name)));
        for (ServedTable table : served.all()) {
            String writer = writers.get(table.descriptor().topic());
            if (writer != null) {
                served.hold(writer, table.descriptor().name());
            }
        }
    }
}
