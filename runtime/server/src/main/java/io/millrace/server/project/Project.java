package io.millrace.server.project;

import io.millrace.app.pipeline.PipelineStates;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A folder of SQL files, and what they have in common.
 *
 * @param variables values for <code>${NAME}</code>
 * @param bootstrapServers the log of the served tables
 * @param ownsLog whether that log is in this process, so that topics are ours to make
 * @param workers threads of each pipeline
 * @param states where pipelines keep what outlives this process
 * @param runFolders subfolders whose files run like those at the top
 */
public record Project(
        Path folder,
        Map<String, String> variables,
        String bootstrapServers,
        boolean ownsLog,
        int workers,
        PipelineStates states,
        List<String> runFolders) {
    public Project {
        variables = Map.copyOf(variables);
        runFolders = List.copyOf(runFolders);
    }

    /** The same project with its files somewhere else. */
    public Project withFolder(Path other) {
        return new Project(other, variables, bootstrapServers, ownsLog, workers, states, runFolders);
    }

    public Project withStates(PipelineStates other) {
        return new Project(folder, variables, bootstrapServers, ownsLog, workers, other, runFolders);
    }

    public Project(
            Path folder,
            Map<String, String> variables,
            String bootstrapServers,
            boolean ownsLog,
            int workers,
            PipelineStates states) {
        this(folder, variables, bootstrapServers, ownsLog, workers, states, List.of());
    }
}
