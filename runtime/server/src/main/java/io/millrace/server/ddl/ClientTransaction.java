package io.millrace.server.ddl;

import static java.util.Objects.requireNonNull;

import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.server.catalog.CatalogTransaction;
import io.millrace.server.catalog.Step;
import io.millrace.server.running.DefinedRelations;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.DdlTransaction;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a client's DDL on a {@link Draft}. A statement that fails leaves that as it was. */
final class ClientTransaction implements DdlTransaction {
    private final ProjectPipelineFactory factory;
    private final DdlRunner runner;
    private final DefinedRelations committedRelations;
    private final CatalogTransaction recorded;
    private final List<Runnable> turnEnds = new ArrayList<>();
    private final List<Supplier<List<String>>> waits = new ArrayList<>();
    private Draft draft = new Draft();
    private @Nullable DraftProject project;
    private @Nullable ProjectRelations relations;

    /** The transaction that has the table may send DDL too, so the statement waits outside the runner's lock, and then starts again. */
    private static final class LockedTableException extends RuntimeException {
        private static final long serialVersionUID = 1;
        private final String table;

        LockedTableException(String table) {
            this.table = table;
        }
    }

    ClientTransaction(ProjectPipelineFactory factory, DdlRunner runner, DefinedRelations committedRelations) {
        this.factory = factory;
        this.runner = runner;
        this.committedRelations = committedRelations;
        this.recorded =
                new CatalogTransaction(factory.catalog(), UUID.randomUUID().toString());
    }

    /** The running statement may change it. */
    Draft draft() {
        return draft;
    }

    DraftProject project() {
        ProjectCatalog committed = factory.plans().catalog();
        if (project == null || !project.isOf(committed, draft)) {
            project = new DraftProject(committed, draft);
            relations = null;
        }
        return project;
    }

    @Override
    public ProjectEdits.Defined define(String text, ProjectEdits.DdlClient client) {
        long beganNanos = System.nanoTime();
        while (true) {
            try {
                return runner.exclusively(client::checkCanceled, () -> attempt(text, client));
            } catch (FileLocks.LockedFileException e) {
                runner.locks().await(this, e, beganNanos, client::checkCanceled);
            } catch (LockedTableException e) {
                client.lock(e.table);
                beganNanos = System.nanoTime();
            }
        }
    }

    private ProjectEdits.Defined attempt(String text, ProjectEdits.DdlClient client) {
        Draft before = draft;
        draft = before.copy();
        try {
            FileChanges files = new FileChanges(factory, runner.locks(), this);
            ProjectEdits.Defined defined = new DefinitionFiles(factory, files, runner.connections()).run(text, client);
            files.absorbedWrites().forEach(client::forgetWrites);
            use(draft);
            return defined;
        } catch (RuntimeException e) {
            use(before);
            deleteCopies(e);
            throw e;
        }
    }

    /** Has the running statement lock a table against writes. */
    static void lock(ProjectEdits.DdlClient client, String table) {
        if (!client.tryLock(table)) {
            throw new LockedTableException(table);
        }
    }

    private void use(Draft next) {
        draft = next;
        relations = null;
        runner.locks().hold(this, next);
    }

    @Override
    public void restartSequences(String table) {
        draft = draft.copy();
        new FileChanges(factory, runner.locks(), this)
                .restartSequences(sequences().startsOfThoseOwnedBy(table));
    }

    @Override
    public Runnable savepoint() {
        Draft saved = draft;
        return () -> use(saved);
    }

    @Override
    public ProjectEdits.EditableTable table(String name) {
        String own = draft.hiddenTables().stream()
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .orElse(null);
        if (own == null) {
            return factory.editable().writer(name);
        }
        DraftTable table = draft.tables.get(own);
        if (table == null) {
            throw factory.editable().notEditable(project().catalog(), name);
        }
        return table;
    }

    @Override
    public List<String> referencing(String table) {
        return project().schema().references().referencing(table);
    }

    @Override
    public DraftSequences sequences() {
        return new DraftSequences(project().schema(), factory.editable().sequences(), draft.sequences);
    }

    @Override
    public ProjectRelations relations() {
        DraftProject now = project();
        if (relations == null) {
            relations = draft.files.isEmpty()
                    ? committedRelations.pinned()
                    : committedRelations.of(
                            now.forQueries(draft, factory.project().variables()),
                            now.tables(draft, factory.servedTables()));
        }
        return relations;
    }

    /** Records what a failure or a crash before the commit has to delete. */
    void onRollback(Step undo) {
        runner.carryOut(() -> recorded.deleteUnlessCommitted(undo));
    }

    @Override
    public void commit(List<ProjectEdits.TableChanges> rows, RowCommit rowCommit, Runnable checkCanceled) {
        var unused = runner.exclusively(checkCanceled, () -> {
            Draft committed = draft;
            ProjectCatalog after = project().catalog();
            Runnable returnToJobs = () -> {};
            try {
                returnToJobs = runner.pipelines().deployed().recall(committed, after, checkCanceled);
                committed.created.forEach((name, created) -> turnEnds.add(factory.redefinitions()
                        .begin(
                                created.redefining(),
                                after,
                                requireNonNull(DefinitionFiles.find(after, created.kind(), name.text())))));
                new DraftCommit(factory, runner, recorded, committed).run(after, rows, rowCommit);
            } catch (RuntimeException e) {
                deleteCopies(e);
                throw e;
            } finally {
                returnToJobs.run();
            }
            use(new Draft());
            return waits.add(() -> runner.pipelines().awaitReadable(after, committed, checkCanceled));
        });
    }

    private void deleteCopies(RuntimeException failure) {
        try {
            runner.carryOut(recorded::rollBack);
        } catch (SqlFailure delayed) {
            failure.addSuppressed(delayed);
        }
    }

    @Override
    public List<String> awaitReadable() {
        return waits.stream().flatMap(wait -> wait.get().stream()).toList();
    }

    @Override
    public void close() {
        use(new Draft());
        turnEnds.forEach(Runnable::run);
        turnEnds.clear();
    }
}
