package io.millrace.app.backup;

import io.millrace.app.pipeline.PipelineStates;
import io.millrace.app.pipeline.ProjectFormat;
import io.millrace.app.rules.Protection;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Where the parts of a project are.
 *
 * @param folder with the SQL files
 * @param data the data directory of the embedded broker; null with an external broker
 * @param secure users and certificates
 */
public record ProjectLayout(Path folder, @Nullable Path data, Path secure) {
    // The names of the parts in a backup.
    static final String FILES = "project/";
    static final String LOG = "log/";
    static final String STATE = "state/";
    static final String SECURE = "secure/";

    public ProjectLayout {
        folder = folder.toAbsolutePath().normalize();
        data = data == null ? null : data.toAbsolutePath().normalize();
        secure = secure.toAbsolutePath().normalize();
    }

    /** Where Millrace keeps its own files of the project. */
    Path marks() {
        return FolderClaim.marks(folder);
    }

    /** The folder that has the state, and so has to be writable. */
    Path home() {
        return data == null ? marks() : data;
    }

    public Path protection() {
        return Protection.fileBeside(states());
    }

    /** A file with the name of the project's time zone. */
    public Path timeZone() {
        return home().resolve("time-zone");
    }

    /** The folder of the pipelines; null if the project has no data on this machine. */
    public @Nullable Path statesIfHere() {
        return hasData() ? states() : null;
    }

    Path states() {
        return home().resolve("pipelines");
    }

    public ProjectFormat format() {
        return ProjectFormat.beside(states());
    }

    /** Runs the migrations that need only files, if there is any state. No process may run the project. */
    public void migrateFiles() {
        if (format().read() < ProjectFormat.CURRENT && hasState()) {
            format().migrate(new PipelineStates(states(), RestoreEffects.BROKER), null);
        }
    }

    /** The format of the project's data here, or of its jobs if it has only those. Without either it is the current one. */
    public int storedFormat() {
        if (hasData() || Files.exists(format().file())) {
            return format().read();
        }
        Path deployed = marks().resolve("deployed");
        try {
            boolean hasJobs = Files.isDirectory(deployed)
                    && Storage.list(deployed).keySet().stream().anyMatch(name -> name.endsWith(".json"));
            return new ProjectLayout(folder, null, secure).format().read(hasJobs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Called before anything is stored, so that new data is never taken for that of an earlier release. */
    public void recordFormatIfNew() {
        try {
            if (!hasData() && !Files.exists(format().file())) {
                format().write(ProjectFormat.CURRENT);
            }
        } catch (IOException e) {
            // No data can be stored there either, which its writer reports.
        }
    }

    private boolean hasData() {
        return hasState() || Files.exists(timeZone());
    }

    /** Whether a pipeline has run on this folder. */
    public boolean hasState() {
        return Files.exists(states());
    }

    /** Tells this folder from the project's folders on other machines. */
    public String folderId() {
        try {
            return Identity.of(home()).copy();
        } catch (IOException e) {
            return UUID.randomUUID().toString(); // the folder is read-only
        }
    }

    /** Tells this project from others, also after it has moved to another folder. */
    public String id() {
        try {
            return Identity.of(home()).project();
        } catch (IOException e) {
            return folder.toString(); // the folder is read-only
        }
    }
}
