package io.millrace.upgrade;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.StoredPlan;
import io.millrace.base.AtomicFile;
import io.millrace.dataflow.Steps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The stored plans of all versions and restore points. */
final class PlanFiles {
    /** A pipeline, its restore points, one of them, and its plan. */
    private static final int MAX_DEPTH = 3;

    private PlanFiles() {}

    static List<Path> of(PipelineStates states) throws IOException {
        List<Path> all = new ArrayList<>();
        for (String pipeline : states.pipelines()) {
            try (Stream<Path> files = Files.find(
                    states.root().resolve(pipeline),
                    MAX_DEPTH,
                    (file, unused) -> String.valueOf(file.getFileName()).equals(StoredPlan.FILE))) {
                files.forEach(all::add);
            }
        }
        return all;
    }

    /** A plan's time is that of its version, and stays. */
    static void replace(Path file, String text) throws IOException {
        Path next = file.resolveSibling(".migrated.tmp");
        AtomicFile.write(next, text);
        Files.setLastModifiedTime(next, Files.getLastModifiedTime(file));
        AtomicFile.rename(next, file);
        Steps.done("plan migrated");
    }
}
