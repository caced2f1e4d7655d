package io.millrace.app.pipeline;

import io.millrace.base.AtomicFile;
import io.millrace.planner.result.PlannerRevision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * The user's decision to keep an outdated plan: a file beside it, with the planner's revision and the id of the plan that was declined.
 * The decision holds until a later revision makes yet another plan.
 */
final class AcceptedPlan {
    /** It begins with the plan's name, so it is copied with the plan. */
    private static final String FILE = StoredPlan.FILE + ".accepted";

    private static final String REVISION = "revision " + PlannerRevision.CURRENT.number();

    private AcceptedPlan() {}

    static void write(Path folder, String freshId) {
        try {
            AtomicFile.write(folder.resolve(FILE), REVISION + "\n" + freshId + "\n");
        } catch (IOException e) {
            throw PipelineStates.failure(folder, e);
        }
    }

    static boolean holds(Path folder, String freshId) {
        try {
            List<String> lines = Files.readAllLines(folder.resolve(FILE));
            return lines.contains(REVISION) || lines.contains(freshId);
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw PipelineStates.failure(folder, e);
        }
    }
}
