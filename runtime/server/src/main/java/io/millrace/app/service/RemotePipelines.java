package io.millrace.app.service;

import io.millrace.planner.PlannedTable;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Pipelines of a folder that run on other machines. They are shown and controlled like those of this process. */
public interface RemotePipelines extends AutoCloseable {
    /** All run here. */
    RemotePipelines NOTHING = new RemotePipelines() {
        @Override
        public boolean has(String name) {
            return false;
        }

        @Override
        public List<PipelineStatus> statuses() {
            return List.of();
        }

        @Override
        public Map<String, List<PlannedTable>> tables() {
            return Map.of();
        }

        @Override
        public @Nullable PipelineStatus apply(String name, PipelineControl.Action action) {
            return null;
        }
    };

    /** Whether the SQL file of this name runs elsewhere, and so not here. */
    boolean has(String name);

    /** As they were last. Never waits for another machine. */
    List<PipelineStatus> statuses();

    /** The served tables of each. */
    Map<String, List<PlannedTable>> tables();

    /** See {@link PipelineControl#apply}. */
    @Nullable
    PipelineStatus apply(String name, PipelineControl.Action action);

    @Override
    default void close() {}
}
