package io.millrace.app.service;

import io.millrace.app.rules.ProjectSchema;
import io.millrace.base.AtomicFile;
import io.millrace.data.MillraceException;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Changes a project's files, and waits until the server has taken the change up. Its methods throw {@code SqlFailure}. */
final class FileChanges {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Held for a whole statement. */
    final ReentrantLock lock = new ReentrantLock();

    private final ProjectPipelineFactory factory;
    private final Supplier<@Nullable ProjectCatalog> applied;

    private final Path folder;

    /** @param applied the newest catalog whose changes have been handed to the pipelines; null when the server stops */
    FileChanges(ProjectPipelineFactory factory, Supplier<@Nullable ProjectCatalog> applied) {
        this.factory = factory;
        this.applied = applied;

        this.folder = factory.project().folder();
    }

    ProjectFile file(String path, String text) {
        SqlFile source = new SqlFile(folder.resolve(path).toString(), text);
        return ProjectFile.read(path, () -> source, factory.project().variables());
    }

    /** A file with one more statement, in PostgreSQL's dialect. */
    ProjectFile appended(ProjectFile file, String statement) {
        String text = file.source().text().stripTrailing();
        SqlDialect dialect = SqlDialect.of(factory.project().variables());
        String longer = text + (Script.isComplete(text, dialect) ? "\n" : "\n;\n");
        // The dialect at the end of the file is that of a statement which is put there.
        List<SqlStatement> probe = Objects.requireNonNull(
                        readable(file(file.path(), longer + "SELECT 1")).script())
                .statements();
        boolean isPostgres = probe.get(probe.size() - 1).dialect() == SqlDialect.POSTGRES;
        return file(
                file.path(),
                longer + (isPostgres ? "" : "SET '" + SqlDialect.KEY + "' = 'postgres';\n") + statement + ";\n");
    }

    /** Throws the error of a file that has one. */
    static ProjectFile readable(ProjectFile file) {
        MillraceException error = file.error();
        if (error != null) {
            throw error;
        }
        return file;
    }

    /** @param name a path without its ending */
    String freePath(String name) {
        String path = name + ProjectFiles.ENDING;
        for (int n = 2; Files.exists(folder.resolve(path), LinkOption.NOFOLLOW_LINKS); n++) {
            path = name + "_" + n + ProjectFiles.ENDING;
        }
        return path;
    }

    boolean isSaved(ProjectFile file) throws IOException {
        return new SqlFile(file.source().name(), Files.readString(folder.resolve(file.path()))).equals(file.source());
    }

    /** Fails if the file has been edited since the server read it. */
    void requireUnchanged(ProjectFile file) throws IOException {
        if (!isSaved(file)) {
            throw new SqlFailure(
                    SqlState.TABLE_CHANGED, file.path() + " has just been edited", "Run the statement again.");
        }
    }

    /**
     * Creates files, replaces others and deletes some, in this order. Files that change together are taken up together.
     *
     * @param before tells which files exist
     */
    void apply(ProjectCatalog before, Collection<ProjectFile> written, Set<String> deleted) throws IOException {
        Set<String> existing = before.files().stream().map(ProjectFile::path).collect(Collectors.toSet());
        for (ProjectFile file : written.stream()
                .sorted(Comparator.comparing(each -> existing.contains(each.path())))
                .toList()) {
            if (existing.contains(file.path())) {
                AtomicFile.write(folder.resolve(file.path()), file.source().text());
            } else {
                writeNew(folder.resolve(file.path()), file.source().text());
            }
        }
        for (String path : deleted) {
            Files.delete(folder.resolve(path));
            AtomicFile.sync(folder);
        }
        await(
                () -> written.stream()
                                .allMatch(
                                        file -> isApplied(each -> each.source().equals(file.source())))
                        && !isApplied(each -> deleted.contains(each.path())),
                () -> {});
    }

    /** A step that changes files. */
    interface Step {
        void run() throws IOException;
    }

    void onRollback(ProjectEdits.DdlClient client, Step undo) {
        client.onRollback(() -> {
            lock.lock();
            try {
                undo.run();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                lock.unlock();
            }
        });
    }

    /** Creates or replaces a file, until the client's transaction rolls back. */
    void write(ProjectFile file, ProjectEdits.DdlClient client) throws IOException {
        ProjectFile old = factory.plans().catalog().files().stream()
                .filter(each -> each.path().equals(file.path()))
                .findFirst()
                .orElse(null);
        if (old != null) {
            requireUnchanged(old);
        }
        write(readable(file));
        onRollback(client, () -> {
            requireUnchanged(file);
            if (old == null) {
                delete(Set.of(file.path()));
            } else {
                write(old);
            }
        });
    }

    /** Returns when the editable tables have followed. */
    void write(ProjectFile file) throws IOException {
        apply(factory.plans().catalog(), List.of(file), Set.of());
        factory.editable().update();
    }

    /** Deletes files, and the positions of their sequences. */
    void delete(Set<String> paths) throws IOException {
        ProjectCatalog before = factory.plans().catalog();
        apply(before, List.of(), paths);
        ProjectCatalog after = before;
        for (String path : paths) {
            after = after.with(file(path, ""));
        }
        factory.editable().sequences().forgetRemoved(ProjectSchema.of(before), ProjectSchema.of(after));
    }

    /** The move fails if the file has appeared meanwhile. */
    private void writeNew(Path file, String text) throws IOException {
        Path hidden = folder.resolve("." + UUID.randomUUID() + ".tmp");
        try {
            AtomicFile.write(hidden, text);
            Files.move(hidden, file);
            AtomicFile.sync(folder);
        } finally {
            Files.deleteIfExists(hidden);
        }
    }

    /** Lets other statements run during a long wait, after which this one changes no more files. */
    <T> T unlocked(Supplier<T> wait) {
        lock.unlock();
        try {
            return wait.get();
        } finally {
            lock.lock();
        }
    }

    private boolean isApplied(Predicate<ProjectFile> isWanted) {
        ProjectCatalog catalog = applied.get();
        if (catalog == null) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, "the server is stopping");
        }
        return catalog.files().stream().anyMatch(isWanted);
    }

    static void await(BooleanSupplier condition, Runnable checkCanceled) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
        while (!condition.getAsBoolean()) {
            checkCanceled.run();
            if (System.nanoTime() - deadline > 0) {
                throw new SqlFailure(
                        SqlState.SQL_UNAVAILABLE,
                        "the change has not taken effect within 5 minutes",
                        "See 'millrace status'.");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
