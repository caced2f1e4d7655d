package io.millrace.app.backup;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.data.MillraceException;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a restore means for the systems outside the backup, which have moved on since. */
final class RestoreEffects {
    /** Stands for the project's broker in stored plans. */
    static final String BROKER = "restored-broker:9092";

    private RestoreEffects() {}

    /** Has the {@link JobStates.Paused#effects} of the last backup that has paused jobs. */
    static Path jobsFile(ProjectLayout project) {
        return project.marks().resolve("backed-up-jobs");
    }

    /** A line for each table of a restored project that may repeat or miss rows, and for each job. */
    static List<String> of(ProjectLayout project) throws IOException {
        PipelineStates states = new PipelineStates(project.states(), BROKER);
        TableTraits traits = new TableTraits(RestoreEffects.class.getClassLoader());
        List<String> lines = new ArrayList<>();
        for (String pipeline : new TreeSet<>(states.pipelines())) {
            try {
                PlannedScript script = states.folderOf(pipeline)
                        .map(folder -> states.scriptOf(pipeline, folder))
                        .orElse(null);
                for (PlannedTable table : script == null ? List.<PlannedTable>of() : script.tables()) {
                    String effect = effect(table, traits, project.data() != null);
                    if (effect != null) {
                        lines.add(pipeline + ": " + table.name() + " " + effect);
                    }
                }
            } catch (MillraceException e) {
                lines.add(pipeline + ": any of its sinks may get rows again. " + e.getMessage());
            }
        }
        if (Files.exists(jobsFile(project))) {
            lines.addAll(Files.readAllLines(jobsFile(project)));
        }
        for (String file : Storage.list(project.marks().resolve("deployed")).keySet()) {
            if (file.endsWith(".json")) {
                lines.add(file.substring(0, file.lastIndexOf('.'))
                        + ": takes over the original's job on a cluster, whose state is not in the backup");
            }
        }
        return lines;
    }

    private static @Nullable String effect(PlannedTable table, TableTraits traits, boolean hasLog) {
        String broker = table.options().getOrDefault("properties.bootstrap.servers", table.isServed() ? BROKER : "");
        boolean isRestored = hasLog && broker.equals(BROKER);
        if (table.isSink() && table.raisesAlerts()) {
            return "may send its alerts again";
        } else if (table.isSink() && !isRestored && !traits.discardsRows(table)) {
            return traits.isIdempotent(table)
                    ? "may have newer rows; they are overwritten as their keys change, and none is removed"
                    : "may get rows a second time";
        } else if (table.isSource() && traits.isFed(table)) {
            return hasLog
                    ? "lacks the events since the backup, unless their source still has them"
                    : "takes its feed over from the original";
        }
        return null;
    }
}
