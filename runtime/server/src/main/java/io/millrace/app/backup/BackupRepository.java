package io.millrace.app.backup;

import io.millrace.base.AtomicFile;
import io.millrace.connect.file.FileLocation;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.pipeline.BackupControl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The backups of one project, in a folder or a bucket.
 *
 * <pre>
 * millrace-backups   the {@link Identity} of the folder that wrote here last
 * backups/ID         a {@link Manifest} for each backup
 * chunks/SHA256      the contents, shared by all backups; see {@link ChunkStore}
 * </pre>
 *
 * A backup exists once its manifest does, which is written last. Nothing that another backup needs is ever changed.
 */
public final class BackupRepository {
    static final String MARKER = "millrace-backups";

    private static final int ATTEMPTS = 3;
    private static final DateTimeFormatter ID =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final String location;
    private final Path root;

    /** @param location a folder, or {@code s3://bucket/prefix} */
    public BackupRepository(String location) {
        this.root = Storage.at(location);
        this.location = FileLocation.isHere(root) ? root.toString() : location;
    }

    /** For messages, and for another process: a folder is absolute. */
    public String location() {
        return location;
    }

    /** The ids of the backups, oldest first. */
    public List<String> ids() {
        try {
            return list();
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IO, "The backups in " + location + " cannot be listed: " + Storage.reason(e), null, e);
        }
    }

    /** When the backup with an id was taken. */
    public static Instant timeOf(String id) {
        return ID.parse(id, Instant::from);
    }

    private List<String> list() throws IOException {
        return Storage.list(root.resolve("backups")).keySet().stream()
                .filter(name -> name.matches("\\d{8}-\\d{6}-\\d{3}"))
                .toList();
    }

    Manifest manifest(String id) throws IOException {
        return Document.read(manifestFile(id), Manifest.class);
    }

    private Path manifestFile(String id) {
        return root.resolve("backups").resolve(id);
    }

    ChunkStore chunks() {
        return new ChunkStore(root.resolve("chunks"));
    }

    /**
     * Takes a backup. The caller is the only one that does so for the project.
     *
     * @param keep how many backups remain afterwards; 0 keeps all
     * @param mayTakeOver whether to continue backups that another copy of the project has written
     */
    BackupControl.Result add(ProjectLayout project, JobStates jobs, int keep, boolean mayTakeOver) {
        if (FileLocation.isHere(root) && (project.folder().startsWith(root) || root.startsWith(project.home()))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    location + " overlaps with the files that are backed up",
                    "Give the backups a folder of their own.",
                    null);
        }
        try {
            Identity identity = Identity.of(project.home());
            claim(identity, mayTakeOver);
            for (int attempt = 1; ; attempt++) {
                try {
                    return write(project, jobs, identity, keep);
                } catch (PinnedFiles.ChangedException e) {
                    if (attempt == ATTEMPTS) {
                        throw e;
                    }
                }
            }
        } catch (IOException | UncheckedIOException e) {
            throw new MillraceException(
                    ErrorCode.IO,
                    "The backup to " + location + " failed: " + Storage.reason(e),
                    "Check the location, its permissions and its free space. Earlier backups are intact.",
                    e);
        }
    }

    /** Otherwise a trial restore, or a new machine that starts empty, would expire the backups of the real project. */
    private void claim(Identity identity, boolean mayTakeOver) throws IOException {
        Identity owner = owner();
        if (owner != null && !owner.project().equals(identity.project())) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    location + " holds the backups of another project",
                    "Use another location. To continue that project here, run 'millrace restore' first.",
                    null);
        } else if (owner != null && !owner.equals(identity) && !mayTakeOver) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    "The backups in " + location + " are written by another copy of this project",
                    "If this copy replaces it, run 'millrace backup' once; the schedule continues from then on.",
                    null);
        }
        Document.write(root.resolve(MARKER), identity); // each time, so that no lifecycle rule finds it old
    }

    private @Nullable Identity owner() throws IOException {
        try {
            return Document.read(root.resolve(MARKER), Identity.class);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private BackupControl.Result write(ProjectLayout project, JobStates jobs, Identity identity, int keep)
            throws IOException {
        List<String> ids = new ArrayList<>(list());
        String newest = ids.isEmpty() ? null : ids.get(ids.size() - 1);
        ChunkStore chunks = chunks();
        Manifest manifest;
        long pauseMillis;
        try (PinnedFiles pins = new PinnedFiles(project.home())) {
            ProjectImage image = ProjectImage.take(project, pins, jobs);
            pauseMillis = image.pauseMillis();
            manifest = new Manifest(
                    System.currentTimeMillis(),
                    identity,
                    project.data() != null,
                    chunks.store(image.files(), unchangedSince(newest, identity)));
        }
        // Ids are in order, even if the clock was set back.
        long idMillis = Math.max(
                manifest.takenAtMillis(), newest == null ? 0 : timeOf(newest).toEpochMilli() + 1);
        String id = ID.format(Instant.ofEpochMilli(idMillis));
        claim(identity, false);
        Document.write(manifestFile(id), manifest);
        ids.add(id);
        int expired = keep == 0 ? 0 : Math.max(0, ids.size() - keep);
        for (String old : ids.subList(0, expired)) {
            Files.delete(manifestFile(old));
        }
        if (expired > 0 && FileLocation.isHere(root)) {
            AtomicFile.sync(root.resolve("backups")); // a power failure must not bring them back without their contents
        }
        deleteUnused(chunks, ids.subList(expired, ids.size()));
        return new BackupControl.Result(
                id, location, manifest.files().size(), manifest.bytes(), chunks.writtenBytes(), pauseMillis, expired);
    }

    /** The files of an earlier backup whose identities mean something on this machine. */
    private List<StoredFile> unchangedSince(@Nullable String id, Identity identity) {
        try {
            Manifest earlier = id == null ? null : manifest(id);
            return earlier != null && earlier.origin().equals(identity) ? earlier.files() : List.of();
        } catch (IOException e) {
            return List.of(); // all files are read
        }
    }

    private void deleteUnused(ChunkStore chunks, List<String> kept) throws IOException {
        Set<String> needed = new HashSet<>();
        for (String id : kept) {
            try {
                needed.addAll(StoredFile.chunksOf(manifest(id).files()));
            } catch (IOException e) {
                LoggerFactory.getLogger(BackupRepository.class)
                        .warn(
                                "No space is freed in {} while backup {} is unreadable: {}",
                                location,
                                id,
                                Storage.reason(e));
                return;
            }
        }
        chunks.keepOnly(needed);
    }
}
