package io.millrace.engine.recovery;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Marks a state whose sinks have results of events that a source has lost since, as when an external broker was truncated. The mark is an
 * empty file. It stays until the user deletes it or discards the state.
 */
public record LostInput(Path file, long noticedMillis) {
    private static final String NAME = "lost-input";

    public static void mark(StateFolder folder) throws IOException {
        try (StateFiles.Growing mark = folder.files().create(NAME)) {
            mark.sync();
        }
    }

    /** Null if the folder has no mark. */
    public static @Nullable LostInput in(StateFolder folder) {
        Path file = folder.path(NAME);
        long millis = file.toFile().lastModified();
        return millis == 0 ? null : new LostInput(file, millis);
    }

    public String message() {
        return "a source has lost events that the pipeline had read, and its sinks still have the results of those events";
    }

    public String hint(String pipeline) {
        return "Run 'millrace reset " + pipeline
                + "' to compute its served tables again, or correct the sinks and delete the file " + file + ".";
    }
}
