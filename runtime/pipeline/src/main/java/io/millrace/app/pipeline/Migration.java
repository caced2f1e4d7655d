package io.millrace.app.pipeline;

import io.millrace.planner.catalog.ProjectCatalog;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Leads a project's stored data to a {@linkplain ProjectFormat format} from the one before it. The module {@code upgrade} provides these as services.
 *
 * <p>A crash may end a migration at any write, and it may meet data that is migrated already, so it must be safe to repeat. It runs before the
 * pipelines start. If one that {@linkplain #needsRunning needs more than files} fails, they start all the same, and it is retried beside them.
 */
public interface Migration {
    /**
     * What a process has once it can run pipelines.
     *
     * @param ownsLog whether all topics of the broker are the project's
     */
    record Running(PipelineRuntime runtime, ProjectCatalog catalog, boolean ownsLog, Consumer<String> notices) {}

    /** The format that it leads to. */
    int format();

    /** Whether it needs more than files. */
    default boolean needsRunning() {
        return false;
    }

    /** @param running not null if it is {@linkplain #needsRunning needed} */
    void run(PipelineStates states, @Nullable Running running) throws IOException;
}
