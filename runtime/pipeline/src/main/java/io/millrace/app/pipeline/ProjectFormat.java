package io.millrace.app.pipeline;

import io.millrace.base.AtomicFile;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * The one number that says how a project's data is stored. Its file has that number as a line of text; data without the file has format 0.
 * Backups and the state store carry it too.
 */
public record ProjectFormat(Path file) {
    public static final int CURRENT = 5;
    public static final String FILE = "format";

    /** @param states the folder with a folder for each pipeline */
    public static ProjectFormat beside(Path states) {
        return new ProjectFormat(states.resolveSibling(FILE));
    }

    /** For a folder of states that the user has named, whose parent is not ours. No pipeline's name begins with a dot. */
    public static ProjectFormat within(Path states) {
        return new ProjectFormat(states.resolve("." + FILE));
    }

    /** @throws MillraceException if a later release has written the data */
    public int read() {
        if (!Files.isDirectory(file.toAbsolutePath().resolveSibling(""))) {
            return 0;
        }
        int format;
        try {
            format = Integer.parseUnsignedInt(Files.readString(file).strip());
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException | NumberFormatException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The format of the project's data cannot be read from " + file + ": " + e.getMessage(),
                    "Restore the file. If this release or an earlier one has written the data, you can delete it instead.",
                    e);
        }
        if (format > CURRENT) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The project's data has format " + format + " according to " + file
                            + ", and this release knows formats up to " + CURRENT,
                    "Use the release that wrote it, or restore a backup from before that upgrade.",
                    null);
        }
        return format;
    }

    /**
     * The same, but the current format for a folder without data, whose file is missing too.
     *
     * @param hasData whether anything is stored
     */
    public int read(boolean hasData) {
        return hasData || Files.exists(file) ? read() : CURRENT;
    }

    public void write(int format) throws IOException {
        AtomicFile.write(file, format + "\n");
    }

    /**
     * Runs the migrations that the data lacks, and records each. Only the process that owns the folder may call this.
     *
     * @param running null to stop before the first migration that needs more than files
     */
    public void migrate(PipelineStates states, Migration.@Nullable Running running) {
        for (int format = read() + 1; format <= CURRENT; format++) {
            Migration migration = migrationTo(format);
            if (running == null && migration.needsRunning()) {
                return;
            }
            try {
                migration.run(states, running);
                write(format);
            } catch (IOException e) {
                throw new MillraceException(
                        ErrorCode.IO,
                        "The data in " + states.root() + " cannot be migrated to format " + format + ": " + e,
                        "Check its permissions and the free disk space. The next start continues the migration.",
                        e);
            }
        }
    }

    private static Migration migrationTo(int format) {
        return ServiceLoader.load(Migration.class, Migration.class.getClassLoader()).stream()
                .map(ServiceLoader.Provider::get)
                .filter(migration -> migration.format() == format)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "The migration to format " + format + " is missing; it is in the library millrace-upgrade"));
    }
}
