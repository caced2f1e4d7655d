package io.millrace.app.backup;

import io.millrace.access.AccessFolder;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.base.PrivateFolder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.project.FolderClaim;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns a backup into a project folder. */
public final class Restore {
    /** In {@code .millrace}, until all files are there. */
    private static final String UNFINISHED = "restore-unfinished";

    private final BackupRepository repository;
    private final String id;
    private final Manifest manifest;
    private final ChunkStore chunks;

    private Restore(BackupRepository repository, String id, Manifest manifest) {
        this.repository = repository;
        this.id = id;
        this.manifest = manifest;
        this.chunks = repository.chunks();
    }

    /** @param wanted null for the newest */
    public static Restore of(BackupRepository repository, @Nullable String wanted) {
        List<String> ids = repository.ids();
        if (ids.isEmpty() || (wanted != null && !ids.contains(wanted))) {
            throw new MillraceException(
                    ErrorCode.NOT_FOUND,
                    "There is no backup " + (wanted == null ? "" : wanted + " ") + "in " + repository.location(),
                    ids.isEmpty() ? "Check the location." : "'millrace restore --list' shows the backups there.",
                    null);
        }
        String id = wanted == null ? ids.get(ids.size() - 1) : wanted;
        try {
            return new Restore(repository, id, repository.manifest(id));
        } catch (IOException e) {
            throw failure(repository, id, e);
        }
    }

    /** Fails for a folder that a killed restore has left. */
    public static void requireFinished(Path folder) {
        if (Files.exists(FolderClaim.marks(folder).resolve(UNFINISHED))) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The restore into " + folder + " did not finish",
                    "Empty the folder and its data directory, and run 'millrace restore' again.",
                    null);
        }
    }

    public String id() {
        return id;
    }

    public Instant takenAt() {
        return Instant.ofEpochMilli(manifest.takenAtMillis());
    }

    public long bytes() {
        return manifest.bytes();
    }

    /** Whether the backup has the log of an embedded broker. */
    public boolean hasLog() {
        return manifest.hasLog();
    }

    /** Reads the whole backup, and fails if a part is missing or damaged. */
    public void verify() {
        try {
            for (StoredFile file : manifest.files()) {
                chunks.read(file, OutputStream.nullOutputStream());
            }
        } catch (IOException e) {
            throw failure(repository, id, e);
        }
    }

    /**
     * Restores into an empty folder, which is empty again after a failure.
     *
     * @param layout asked when the folder has its files, since its settings say where the other parts belong
     * @return where they are. Users go to the default folder if the one of the settings is in use
     */
    public ProjectLayout into(Path folder, Supplier<ProjectLayout> layout) {
        List<Path> filled = new ArrayList<>();
        boolean isFinished = false;
        try {
            take(folder, filled);
            Path unfinished = PrivateFolder.create(FolderClaim.marks(folder)).resolve(UNFINISHED);
            AtomicFile.write(unfinished, id);
            restore(ProjectLayout.FILES, folder);
            ProjectLayout project = layout.get();
            if (project.data() != null) {
                take(project.data(), filled);
                restore(ProjectLayout.LOG, PrivateFolder.create(project.data()));
            }
            restore(ProjectLayout.STATE, project.states());

            project.migrateFiles();
            if (!filesOf(ProjectLayout.SECURE).isEmpty()) {
                if (!isEmpty(project.secure())) {
                    project = new ProjectLayout(folder, project.data(), AccessFolder.of(folder));
                }
                take(project.secure(), filled);
                restore(ProjectLayout.SECURE, project.secure());
            }
            var unused = Identity.create(project.home(), manifest.origin().project());
            UnconfirmedRestore.mark(folder, RestoreEffects.of(project));
            Files.delete(unfinished);
            AtomicFile.sync(project.marks());
            isFinished = true;
            return project;
        } catch (IOException e) {
            throw failure(repository, id, e);
        } finally {
            if (!isFinished) {
                filled.forEach(Restore::empty);
            }
        }
    }

    private static void take(Path folder, List<Path> filled) throws IOException {
        if (!isEmpty(folder)) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    folder.toAbsolutePath().normalize() + " is not empty",
                    filled.isEmpty()
                            ? "A restore overwrites nothing. Name a new or an empty folder."
                            : "It is the data directory of the restored project. Empty it, or name another with --data.",
                    null);
        }
        AtomicFile.createOwnerOnlyDirectories(folder);
        filled.add(0, folder);
    }

    private static Collection<Path> contents(Path folder) throws IOException {
        Map<String, Path> entries = Storage.list(folder);
        entries.remove("lost+found"); // a new volume has it
        return entries.values();
    }

    private static boolean isEmpty(Path folder) throws IOException {
        return contents(folder).isEmpty();
    }

    private static void empty(Path folder) {
        try {
            contents(folder).forEach(FileTrees::deleteQuietly);
        } catch (IOException e) {
            // The marker file keeps the rest from being started.
        }
    }

    private List<StoredFile> filesOf(String part) {
        return manifest.files().stream()
                .filter(file -> file.name().startsWith(part))
                .toList();
    }

    private void restore(String part, Path folder) throws IOException {
        for (StoredFile file : filesOf(part)) {
            chunks.restore(file, StoredFile.resolve(folder, file.name().substring(part.length())));
        }
    }

    private static MillraceException failure(BackupRepository repository, String id, IOException cause) {
        return new MillraceException(
                ErrorCode.IO,
                "Backup " + id + " in " + repository.location() + " cannot be restored: " + Storage.reason(cause),
                "If it is damaged, choose an earlier one with --backup; --list shows them.",
                cause);
    }
}
