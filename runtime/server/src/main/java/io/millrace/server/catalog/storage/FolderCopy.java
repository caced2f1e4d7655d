package io.millrace.server.catalog.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.millrace.access.AccessFolder;
import io.millrace.base.AtomicFile;
import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.server.catalog.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A project's folder as the working copy of its catalog. {@code .millrace/catalog/ID} has the revision that it has received. For one thread. */
public final class FolderCopy implements WorkingCopy {
    private static final String POLICIES = "policies";
    private static final String USERS = "users";
    private static final String COLUMNS = "columns/";

    private final Path folder;
    private final Path marks;
    private final Path revisionFile;
    private final @Nullable Shared shared;
    private long revision = -1;

    /**
     * The server's own files, for a project that other machines may continue.
     *
     * @param users null if they are kept outside the project
     */
    public record Shared(Path policies, @Nullable AccessFolder users, JobRecords.Jars jars) {}

    public FolderCopy(Path folder, String catalogId, @Nullable Shared shared) {
        this.folder = folder;
        this.marks = folder.resolve(".millrace");
        this.revisionFile = marks.resolve("catalog").resolve(catalogId);
        this.shared = shared;
    }

    @Override
    public @Nullable String read(String path) {
        return textOf(folder.resolve(path));
    }

    /** Null if there is no such file. */
    public static @Nullable String textOf(Path file) {
        try {
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    @Override
    public void write(String path, @Nullable String text) {
        store(folder.resolve(path), text);
    }

    private static void store(Path file, @Nullable String text) {
        Path parent = requireNonNull(file.toAbsolutePath().getParent());
        try {
            if (text != null) {

                AtomicFile.write(file, text);
            } else if (Files.deleteIfExists(file)) {
                AtomicFile.sync(parent);
            }
        } catch (IOException e) {
            throw failure(file, e);
        }
    }

    @Override
    public String setAside(String path, String text) {
        Path file = marks.resolve("conflicts")
                .resolve(path + "."
                        + UUID.nameUUIDFromBytes(text.getBytes(UTF_8))
                                .toString()
                                .substring(0, 8));
        store(file, text);
        return folder.relativize(file).toString();
    }

    @Override
    public long revision() {
        if (revision < 0) {
            String text = Files.exists(revisionFile)
                    ? String.valueOf(textOf(revisionFile)).strip()
                    : "";
            revision = text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
        }
        return revision;
    }

    @Override
    public void setRevision(long newRevision) {
        if (Files.isDirectory(marks) && Files.isWritable(marks)) { // or else it counts as new at each start
            store(revisionFile, newRevision + "\n");
        }
        revision = newRevision;
    }

    @Override
    public Map<String, String> documents(Set<String> recorded) {
        Map<String, String> texts = new TreeMap<>();
        if (shared == null) {
            return texts;
        }
        Map<String, Path> files = new TreeMap<>(Map.of(POLICIES, shared.policies()));
        if (shared.users() != null) {
            files.put(USERS, shared.users().userFile());
        }
        Path columns = marks.resolve(COLUMNS);
        try {
            FileTrees.list(columns, ".sql").forEach(file -> files.put(COLUMNS + file.getFileName(), file));
        } catch (IOException e) {
            throw failure(columns, e);
        }
        try {
            texts.putAll(new JobRecords(marks, shared.jars()).documents(recorded));
        } catch (IOException e) {
            throw failure(marks, e);
        }
        files.forEach((name, file) -> Optional.ofNullable(textOf(file)).ifPresent(text -> texts.put(name, text)));
        return texts;
    }

    @Override
    public void restoreDocument(String name, String text) {
        if (shared == null) {
            return;
        } else if (name.equals(POLICIES)) {
            store(shared.policies(), text);
        } else if (name.startsWith(COLUMNS)) {
            store(marks.resolve(name), text);
        } else if (JobRecords.isRecord(name)) {
            try {
                new JobRecords(marks, shared.jars()).restore(name, text);
            } catch (IOException e) {
                throw failure(marks.resolve(name), e);
            }
        } else if (name.equals(USERS) && shared.users() != null) {
            try {
                shared.users().restoreUsers(text, revision() == 0);
            } catch (IOException e) {
                throw failure(shared.users().userFile(), e);
            }
        }
    }

    private static MillraceException failure(Path file, IOException cause) {
        return new MillraceException(
                ErrorCode.IO, file + " cannot be used: " + cause, "Check its permissions and the free space.", cause);
    }
}
