package io.millrace.app.service;

import io.millrace.backbone.BrokerException;
import io.millrace.backbone.Topics;
import io.millrace.base.AtomicFile;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.Definitions.Definition;
import io.millrace.planner.PlannedScript;
import io.millrace.planner.SqlDialect;
import io.millrace.planner.SqlError;
import io.millrace.planner.SqlFile;
import io.millrace.planner.StatementNames;
import io.millrace.planner.ViewStatement;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs a client's CREATE and DROP MATERIALIZED VIEW by writing and removing files, one statement at a time. */
final class ViewFiles {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final ProjectPipelineFactory factory;
    private final ServedTables served;
    private final Supplier<@Nullable ProjectCatalog> applied;
    private final Supplier<List<PipelineStatus>> statuses;
    private final Path folder;
    private final ReentrantLock lock = new ReentrantLock();

    /** @param applied the newest catalog whose changes have been handed to the pipelines; null when the server stops */
    ViewFiles(
            ProjectPipelineFactory factory,
            ServedTables served,
            Supplier<@Nullable ProjectCatalog> applied,
            Supplier<List<PipelineStatus>> statuses) {
        this.factory = factory;
        this.served = served;
        this.applied = applied;
        this.statuses = statuses;
        this.folder = factory.project().folder();
    }

    ProjectEdits.Defined run(String text, Runnable checkCanceled) {
        await(lock::tryLock, checkCanceled);
        try {
            ViewStatement statement = parse(text);
            ProjectCatalog catalog = factory.plans().catalog();
            Definition existing = catalog.definitions().relations().stream()
                    .filter(each -> each.isInUse() && each.place().name().text().equalsIgnoreCase(statement.name()))
                    .max(Comparator.comparing(Definition::isWritten))
                    .orElse(null);
            return new ProjectEdits.Defined(
                    statement.name(),
                    statement.action() == ViewStatement.Action.DROP
                            ? drop(statement, catalog, existing)
                            : create(statement, text, catalog, existing, checkCanceled));
        } catch (IOException e) {
            throw new SqlFailure(SqlState.IO_ERROR, "the project's folder cannot be changed: " + e);
        } catch (MillraceException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, String.valueOf(e.getMessage()), e.hint());
        } catch (BrokerException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, String.valueOf(e.getMessage()));
        } finally {
            lock.unlock();
        }
    }

    private ViewStatement parse(String text) {
        try {
            return ViewStatement.parse(text, SqlDialect.of(factory.project().variables()));
        } catch (SqlError e) {
            throw located(e, text, 0);
        }
    }

    private static SqlFailure located(SqlError error, String text, int shift) {
        int offset = Math.max(0, Math.min(text.length(), error.position().offset() + shift));
        return new SqlFailure(
                SqlState.MALFORMED_QUERY,
                String.valueOf(error.getMessage()).replace(error.position() + ": ", ""),
                error.hint(),
                text.codePointCount(0, offset));
    }

    private List<String> create(
            ViewStatement statement,
            String text,
            ProjectCatalog catalog,
            @Nullable Definition existing,
            Runnable checkCanceled)
            throws IOException {
        String name = statement.name();
        boolean replaces = existing != null && statement.action() == ViewStatement.Action.REPLACE;
        if (!replaces
                && (existing != null
                        || catalog.mayBeInUnreadableFile(name)
                        || served.names().stream().anyMatch(name::equalsIgnoreCase))) {
            String exists = "relation \"" + name + "\" already exists"
                    + (existing == null ? "" : " in " + catalog.fileOf(existing).path());
            if (statement.isConditional()) {
                return List.of(exists + ", skipping");
            }
            throw new SqlFailure(SqlState.DUPLICATE_TABLE, exists);
        }
        String path = existing == null ? freePath(name) : ownFile(catalog, existing, name);
        Path file = folder.resolve(path);
        SqlFile source = new SqlFile(file.toString(), statement.definition() + ";\n");
        ProjectCatalog next = catalog.with(
                ProjectFile.read(path, () -> source, factory.project().variables()));
        Pipeline pipeline = next.pipelines().stream()
                .filter(each -> each.file().path().equals(path))
                .findFirst()
                .orElseThrow();
        PlannedScript planned;
        try {
            planned = factory.plans().tryOut(next, pipeline);
        } catch (SqlError e) {
            throw e.position().file().equals(source.name())
                    ? located(e, text, statement.shift())
                    : new SqlFailure(SqlState.MALFORMED_QUERY, String.valueOf(e.getMessage()), e.hint());
        }
        checkCanceled.run();
        long startMillis = System.currentTimeMillis();
        if (replaces) {
            AtomicFile.write(file, source.text());
        } else {
            requireNoForeignRows(name, pipeline);
            writeNew(file, source.text());
        }
        await(() -> isApplied(each -> each.source().equals(source)), () -> {});
        await(() -> runs(pipeline, planned, startMillis), checkCanceled);
        try {
            served.read(served.find(name).stream().toList(), true);
            return List.of();
        } catch (MillraceException e) {
            return List.of("Table " + name + " is still catching up with its input.");
        }
    }

    private String freePath(String name) {
        String path = name + ProjectFiles.ENDING;
        for (int n = 2; Files.exists(folder.resolve(path), LinkOption.NOFOLLOW_LINKS); n++) {
            path = name + "_" + n + ProjectFiles.ENDING;
        }
        return path;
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

    /** A pipeline that has run before replaces its own rows. Any others may be the only copy of something. */
    private void requireNoForeignRows(String name, Pipeline pipeline) {
        String topic = ServedFormat.topic(name);
        try (Topics topics = new Topics(factory.project().bootstrapServers(), Duration.ofSeconds(10))) {
            if (topics.list().contains(topic)
                    && !factory.project().states().pipelines().contains(pipeline.name())) {
                throw new SqlFailure(
                        SqlState.DUPLICATE_TABLE,
                        "topic " + topic + " holds an earlier table \"" + name + "\"",
                        "Choose another name, or delete the topic.");
            }
        }
    }

    private boolean runs(Pipeline pipeline, PlannedScript planned, long sinceMillis) {
        PipelineStatus status = statuses.get().stream()
                .filter(each -> each.name().equals(pipeline.name()))
                .findFirst()
                .orElse(null);
        if (status == null) {
            return false;
        }
        PipelineStatus.Problem problem = status.problem();
        String saved = pipeline.file().path() + " is saved, but ";
        if (problem != null && problem.sinceMillis() >= sinceMillis) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE, saved + "does not run: " + problem.message(), problem.hint());
        } else if (status.state() == PipelineStatus.State.STOPPED) {
            throw new SqlFailure(
                    SqlState.SQL_UNAVAILABLE,
                    saved + "its pipeline is stopped",
                    "Run 'millrace start " + pipeline.name() + "'.");
        }
        return (status.state() == PipelineStatus.State.RUNNING || status.state() == PipelineStatus.State.FINISHED)
                && factory.shows(pipeline.name(), planned);
    }

    private List<String> drop(ViewStatement statement, ProjectCatalog catalog, @Nullable Definition view)
            throws IOException {
        if (view == null) {
            String missing = "materialized view \"" + statement.name() + "\" does not exist";
            if (statement.isConditional()) {
                return List.of(missing + ", skipping");
            }
            throw new SqlFailure(SqlState.UNKNOWN_TABLE, missing);
        }
        String name = view.place().name().text();
        String path = ownFile(catalog, view, name);
        Set<String> readers = new TreeSet<>(factory.readersOf(name));
        catalog.usesOf(view)
                .forEach(use -> readers.add(
                        use.statement().definedName().orElse(use.position().toString())));
        if (!readers.isEmpty()) {
            throw new SqlFailure(
                    SqlState.HAS_DEPENDENTS,
                    "cannot drop materialized view \"" + name + "\" because it is read by "
                            + String.join(", ", readers),
                    "Drop or change those first.");
        }
        String pipeline = catalog.writerOf(view.create()).map(Pipeline::name).orElse(name);
        Files.delete(folder.resolve(path));
        AtomicFile.sync(folder);
        await(() -> !isApplied(each -> each.path().equals(path)), () -> {});
        factory.deleteTable(pipeline, name);
        return List.of();
    }

    /** The path of a view's file, if nothing else would be lost with it. */
    private String ownFile(ProjectCatalog catalog, Definition view, String name) throws IOException {
        String path = catalog.fileOf(view).path();
        if (!ViewStatement.matches(view.create()) || !view.place().name().text().equals(name)) {
            throw new SqlFailure(
                    SqlState.WRONG_OBJECT_TYPE, "\"" + name + "\" is not a materialized view", "Edit " + path + ".");
        }
        String content = Files.readString(folder.resolve(path)).strip();
        String statement = view.create().text();
        if (!content.startsWith(statement)
                || !content.substring(statement.length()).matches("[\\s;]*")
                || StatementNames.option(view.create(), "topic").isPresent()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    path + " holds more than a plain definition of \"" + name + "\"",
                    "Edit " + path + " instead.");
        }
        return path;
    }

    private boolean isApplied(Predicate<ProjectFile> isWanted) {
        ProjectCatalog catalog = applied.get();
        if (catalog == null) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, "the server is stopping");
        }
        return catalog.files().stream().anyMatch(isWanted);
    }

    private static void await(BooleanSupplier condition, Runnable checkCanceled) {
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
