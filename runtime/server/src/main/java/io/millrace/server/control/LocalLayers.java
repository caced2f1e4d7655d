package io.millrace.server.control;

import io.millrace.engine.align.Timeline;
import io.millrace.server.project.ProjectGraph;
import io.millrace.server.project.ProjectGraph.Topics;
import io.millrace.server.running.ProjectPipelineFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The pipelines of this process, as {@link RemoteRebuilds} sees them. For one thread. */
final class LocalLayers implements RemoteRebuilds.Local {
    private final ProjectPipelineFactory factory;
    private final ProjectGraph graph;

    /** Stands in for the pipelines that have not been planned since the start. */
    private @Nullable Map<String, Topics> stored;

    LocalLayers(ProjectPipelineFactory factory) {
        this.factory = factory;
        this.graph = factory.graph();
    }

    @Override
    public Map<String, Topics> topics() {
        if (stored == null) {
            stored = graph.storedTopics();
        }
        stored.keySet().removeIf(name -> graph.knows(name) || !has(name));
        Map<String, Topics> all = new HashMap<>(stored);
        all.putAll(graph.topics());
        return all;
    }

    @Override
    public boolean has(String pipeline) {
        return factory.plans().catalog().pipeline(pipeline).isPresent();
    }

    @Override
    public @Nullable Object runOf(String pipeline) {
        return factory.starts().currentRun(pipeline);
    }

    @Override
    public @Nullable BooleanSupplier presentInputRead(String pipeline, Set<String> written) {
        Timeline timeline = graph.timeline();
        if (!graph.isShown(pipeline)) {
            return null;
        }
        try {
            return timeline.read(written).acknowledged();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
