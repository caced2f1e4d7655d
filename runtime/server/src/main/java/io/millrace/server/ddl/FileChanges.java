package io.millrace.server.ddl;

import io.millrace.app.edit.StoredSequences;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.data.MillraceException;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.server.catalog.CatalogTransaction;
import io.millrace.server.catalog.OpenTransaction;
import io.millrace.server.catalog.Step;
import io.millrace.server.catalog.storage.FolderCopy;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns a statement's changes into steps of its transaction. Methods return when the server has taken those up, and throw {@code SqlFailure}. */
final class FileChanges {

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ProjectPipelineFactory factory;
    private final DdlRunner runner;
    private final CatalogTransaction transaction;

    private final Path folder;

    FileChanges(ProjectPipelineFactory factory, DdlRunner runner, CatalogTransaction transaction) {
        this.factory = factory;
        this.runner = runner;
        this.transaction = transaction;

        this.folder = factory.project().folder();
    }

    ProjectFile file(String path, String text) {
        SqlFile source = new SqlFile(folder.resolve(path).toString(), text);
        return ProjectFile.read(path, () -> source, factory.project().variables());
    }

    /** Stands for the deletion of a file. */
    ProjectFile deleted(String path) {
        return file(path, "");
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
        requireUnlocked(file.path());
        if (!isSaved(file)) {
            throw new SqlFailure(
                    SqlState.TABLE_CHANGED, file.path() + " has just been edited", "Run the statement again.");
        }
    }

    private void requireUnlocked(String path) {
        if (transaction.lockedFiles().contains(path)) {
            throw new DdlRunner.LockedFileException(path);
        }
    }

    /** The path of a definition's file, if nothing else would be lost with it. */
    String ownFile(ProjectCatalog catalog, Definition definition) throws IOException {
        ProjectFile file = catalog.fileOf(definition);
        requireUnchanged(file);
        boolean isAlone = definition.create().kind() == StatementKind.CREATE_TYPE
                ? TypeDdl.isAlone(definition)
                : ClientDdl.isAlone(definition.create());
        if (!isAlone
                || (definition.isMaintained()
                        && StatementNames.option(definition.create(), "topic").isPresent())) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    file.path() + " holds more than a plain definition of \"" + DefinitionFiles.nameOf(definition)
                            + "\"",
                    "Edit " + file.path() + " instead.");
        }
        return file.path();
    }

    /** Whether the transaction has no change to undo. */
    boolean isFirstChange() {
        return transaction.depth() == 0;
    }

    /** Creates, replaces or deletes a file, until the transaction rolls back. */
    void write(ProjectFile file) throws IOException {
        write(List.of(file), List.of(), List.of());
    }

    /**
     * The same for several.
     *
     * @param steps run after the files have changed
     * @param undo run after a rollback has changed them back
     */
    void write(List<ProjectFile> changed, List<Step> steps, List<Step> undo) throws IOException {
        ProjectCatalog before = factory.plans().catalog();
        ProjectCatalog after = with(before, changed);
        Step.WriteFiles edits = edits(before, after, changed);
        OpenTransaction.Undo inverse =
                new OpenTransaction.Undo(concat(edits.inverse(), undo, removedSequences(after, before)), List.of());
        runner.carryOut(() -> transaction.change(concat(edits, steps, List.of()), inverse));
    }

    /** Changes files and then runs steps, which nothing undoes. It commits the transaction. */
    void commit(List<ProjectFile> changed, List<Step> steps) throws IOException {
        ProjectCatalog before = factory.plans().catalog();
        ProjectCatalog after = with(before, changed);
        List<Step> all = concat(edits(before, after, changed), steps, removedSequences(before, after));
        runner.carryOut(() -> transaction.commitWith(all));
    }

    /** Deletes files, and commits the transaction. */
    void delete(Set<String> paths) throws IOException {
        commit(paths.stream().sorted().map(this::deleted).toList(), List.of());
    }

    /** Has a rollback delete a file that was committed, and then run steps. */
    void deleteOnRollback(ProjectFile file, List<Step> steps) {
        Step edit = new Step.WriteFiles(
                List.of(new Step.FileEdit(file.path(), file.source().text(), null)));
        onRollback(concat(edit, steps, List.of()).toArray(Step[]::new));
    }

    /** Records what undoes a change that the caller makes next. */
    void onRollback(Step... undo) {
        runner.carryOut(() -> transaction.change(List.of(), new OpenTransaction.Undo(undo)));
    }

    /** Has a step run when the transaction ends, in either way. */
    void atEnd(Step step) {
        runner.carryOut(() -> transaction.change(List.of(), new OpenTransaction.Undo(List.of(step), List.of(step))));
    }

    /** @param starts by name, the next value of each */
    void restartSequences(Map<String, Long> starts) {
        starts.forEach((name, start) -> {
            Step undo =
                    new Step.SetSequence(name, factory.editable().sequences().position(name));
            Step restart = new Step.SetSequence(name, new StoredSequences.Position(start, false));
            runner.carryOut(() -> transaction.change(List.of(restart), new OpenTransaction.Undo(undo)));
        });
    }

    private static List<Step> concat(Step first, List<Step> second, List<Step> third) {
        return Stream.of(List.of(first), second, third).flatMap(List::stream).toList();
    }

    private static ProjectCatalog with(ProjectCatalog catalog, List<ProjectFile> changed) {
        ProjectCatalog next = catalog;
        for (ProjectFile file : changed) {
            next = next.with(readable(file));
        }
        return next;
    }

    private static List<Step> removedSequences(ProjectCatalog from, ProjectCatalog to) {
        Set<String> names = new TreeSet<>(ProjectSchema.of(from).sequences().keySet());
        if (!names.isEmpty()) {
            names.removeAll(ProjectSchema.of(to).sequences().keySet());
        }
        return names.stream()
                .<Step>map(name -> new Step.SetSequence(name, null))
                .toList();
    }

    /** Fails now for what would keep a recorded change from finishing. Of several versions of a file, the last counts. */
    private Step.WriteFiles edits(ProjectCatalog before, ProjectCatalog after, List<ProjectFile> changed)
            throws IOException {
        Map<String, Step.FileEdit> edits = new TreeMap<>();
        for (ProjectFile file : changed) {
            Path place = folder.resolve(file.path()).toAbsolutePath();
            requireUnlocked(file.path());
            if (!Files.isWritable(Objects.requireNonNull(place.getParent()))) {
                throw new AccessDeniedException(place.toString());
            }
            ProjectFile old = before.files().stream()
                    .filter(each -> each.path().equals(file.path()))
                    .findFirst()
                    .orElse(null);
            String oldText = old == null ? null : FolderCopy.textOf(place);
            if (old != null) {
                requireUnchanged(old);
            }
            String text = file.source().text();
            edits.put(file.path(), new Step.FileEdit(file.path(), oldText, text.isEmpty() ? null : text));
        }

        requireCommittedInputs(after, changed);
        return new Step.WriteFiles(List.copyOf(edits.values()));
    }

    /** Another transaction's rollback must not take away what these files use. */
    private void requireCommittedInputs(ProjectCatalog next, List<ProjectFile> changed) {
        Set<String> locked = transaction.lockedFiles();
        Set<SqlFile> sources = changed.stream().map(ProjectFile::source).collect(Collectors.toSet());
        for (Definition other :
                locked.isEmpty() ? List.<Definition>of() : next.definitions().all()) {
            String path = next.fileOf(other).path();
            if (locked.contains(path)
                    && DefinitionFiles.usesOf(next, other)
                            .anyMatch(use -> sources.contains(use.statement().file()))) {
                throw new DdlRunner.LockedFileException(path);
            }
        }
    }

    /** Lets other statements run during a long wait. */
    <T> T unlocked(Supplier<T> wait) {
        return runner.unlocked(wait);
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
