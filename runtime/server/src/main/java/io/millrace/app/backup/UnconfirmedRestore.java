package io.millrace.app.backup;

import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps a restored project from starting until its user has confirmed that it may use the external systems of the original, which may still
 * be running. The marker is a file in {@code .millrace} with one line for each affected table.
 */
public final class UnconfirmedRestore {
    private static final String FILE = "restore-unconfirmed";

    private UnconfirmedRestore() {}

    private static Path file(Path folder) {
        return FolderClaim.marks(folder).resolve(FILE);
    }

    /** @param effects see {@link RestoreEffects}; without any, nothing has to be confirmed */
    static void mark(Path folder, List<String> effects) throws IOException {
        if (!effects.isEmpty()) {
            AtomicFile.write(file(folder), String.join("\n", effects));
        }
    }

    /** What the user has to confirm; empty if the project may start. */
    public static List<String> effects(Path folder) throws IOException {
        return Files.exists(file(folder)) ? Files.readAllLines(file(folder)) : List.of();
    }

    public static void confirm(Path folder) throws IOException {
        if (Files.exists(file(folder))) {
            Files.delete(file(folder));
        }
    }

    public static void requireConfirmed(Path folder) throws IOException {
        List<String> effects = effects(folder);
        if (!effects.isEmpty()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    folder + " was restored from a backup, and uses the same external systems as the original:\n  "
                            + String.join("\n  ", effects),
                    "Stop the original, or change those addresses in this copy. Then start it once with --confirm-restore.",
                    null);
        }
    }
}
