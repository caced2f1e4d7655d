package io.millrace.server.ddl;

import static java.util.Objects.requireNonNull;

import io.millrace.app.rules.ProjectReferences;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.ColumnDefinition;
import io.millrace.planner.postgres.syntax.Notice;
import io.millrace.planner.postgres.syntax.SchemaStatement;
import io.millrace.planner.postgres.syntax.SequenceOptions;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.TableConstraint;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.SqlDialect;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a client's {@link SchemaStatement}: it changes the constraints and columns of a table, or a sequence. For one statement. */
final class TableDdl {
    private static final Pattern FILE_NAME = Pattern.compile("(\\w{1,100}\\.)?\\w{1,100}");

    private final ProjectPipelineFactory factory;
    private final DefinitionFiles definitions;
    private final FileChanges files;
    private final ProjectEdits.DdlClient client;
    private final ProjectSchema project;
    private final IndexDdl indexes;
    private final SequenceFiles sequences;

    private final List<String> warnings = new ArrayList<>();
    private final Set<String> newKeys = new TreeSet<>();

    TableDdl(
            ProjectPipelineFactory factory,
            DefinitionFiles definitions,
            FileChanges files,
            ProjectEdits.DdlClient client) {
        this.factory = factory;
        this.definitions = definitions;
        this.files = files;
        this.client = client;
        this.indexes = new IndexDdl(factory, files, client);
        this.project = ProjectSchema.of(files.catalog());
        this.sequences = new SequenceFiles(project, files);
    }

    /** @param text the statement, without comments */
    ProjectEdits.Defined run(SchemaStatement statement, String text) throws IOException {
        statement.notices().forEach(this::warn);
        String name = "project";
        if (statement instanceof SchemaStatement.AlterTable alter) {
            name = resolve(alter.table(), each -> find(project.catalog(), each) != null);
            Definition table = find(project.catalog(), name);
            if (table == null) {
                skip(alter.isConditional(), SqlState.UNKNOWN_TABLE, "table \"" + name + "\" does not exist");
            } else if (alter.index() != null && table.isMaintained()) {
                warnings.addAll(indexes.create(alter.index(), table));
                warn(alter.asIndexOfView());
            } else {
                alter(table, alter.change(), text);
            }
        } else if (statement instanceof SchemaStatement.CreateIndex create) {
            name = resolve(create.index().table(), each -> find(project.catalog(), each) != null);
            Definition table = find(project.catalog(), name);
            if (table == null) {
                throw new SqlFailure(SqlState.UNKNOWN_TABLE, "table \"" + name + "\" does not exist");
            }
            warnings.addAll(indexes.create(create.index(), table));
        } else if (statement instanceof SchemaStatement.DropIndexes drop) {
            name = String.join(", ", drop.names());
            for (String index : drop.names()) {
                dropIndex(index);
            }
        } else if (statement instanceof SchemaStatement.CreateSequence create) {
            name = resolve(create.name(), any -> true);
            createSequence(name, create);
        } else if (statement instanceof SchemaStatement.AlterSequence alter) {
            name = resolve(alter.name(), project.sequences()::containsKey);
            if (exists(name, alter.isConditional())) {
                alterSequence(name, alter);
            }
        } else if (statement instanceof SchemaStatement.DropSequences drop) {
            name = String.join(", ", drop.names());
            dropSequences(drop.names().stream()
                    .map(each -> resolve(each, project.sequences()::containsKey))
                    .filter(each -> exists(each, drop.isConditional()))
                    .toList());
        }
        return new ProjectEdits.Defined(name, warnings, newKeys);
    }

    private void warn(Notice notice) {
        warnings.add(notice.message() + ". " + notice.hint());
    }

    private String resolve(String written, Predicate<String> exists) {
        return client.searchPath()
                .resolve(
                        List.of(written.split("\\.", 2)),
                        project.catalog().names().schemas(),
                        exists)
                .orElse(written);
    }

    static @Nullable Definition find(ProjectCatalog catalog, String table) {
        return DefinitionFiles.find(catalog, ClientDdl.Kind.TABLE, table);
    }

    private void skip(boolean isConditional, SqlState state, String reason) {
        warnings.addAll(DefinitionFiles.skipped(isConditional, state, reason));
    }

    static boolean isAlterable(Definition table) {
        return table.isEditable() && table.create().dialect() == SqlDialect.POSTGRES;
    }

    static TableDefinition parse(Definition table) {
        return ((Statement.CreateTable) table.create().syntax()).definition();
    }

    private void alter(Definition table, Consumer<TableDefinition> change, String text) throws IOException {
        ProjectCatalog catalog = files.catalog();
        ProjectFile own = catalog.fileOf(table);
        String name = table.place().name().text();
        if (!isAlterable(table)) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "\"" + name + "\" is not an editable table in PostgreSQL's dialect",
                    "Edit " + own.path() + " instead.");
        }
        ClientTransaction.lock(client, name);
        files.requireUnchanged(own);
        TableDefinition altered = parse(table).copy();
        List<TableConstraint> before = altered.constraints();
        Map<String, String> columns = altered.alter(change);
        altered.ensureKey();
        // A file with anything that the definition alone would lose gets the statement appended, as a migration.
        boolean isRewritten = ClientDdl.isAlone(table.create())
                && Stream.of("--", "/*", "${").noneMatch(own.source().text()::contains);
        ProjectFile file = isRewritten ? files.file(own.path(), altered.sql() + ";\n") : files.appended(own, text);
        ProjectCatalog next = catalog.with(FileChanges.readable(file));
        Definition now = find(next, name);
        if (now == null || !file.schema().orElseThrow().altersOnlyOwnTables()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "this statement means something else at the end of " + own.path(),
                    "Write the table with its schema, or edit that file.");
        }
        definitions.requireReadersFit(next, now, client);
        ProjectSchema schema = ProjectSchema.of(next);
        try {
            schema.references().requireFit(name);
        } catch (Refusal e) {
            throw new SqlFailure(
                    SqlState.HAS_DEPENDENTS,
                    String.valueOf(e.getMessage()),
                    "Drop that foreign key first, and add it again afterwards.");
        }
        boolean converts = altered.columns().stream()
                .anyMatch(column -> !column.conversion().isEmpty());
        ProjectReferences.enforced(altered)
                .filter(key -> converts || !before.contains(key))
                .forEach(key -> newKeys.add(key.name()));
        files.write(file);
        new TableAlteration(factory, files, client).apply(altered, schema, now);
        indexes.followColumns(name, columns);
        for (ColumnDefinition column : altered.columns()) {
            column.sequence()
                    .filter(SequenceOptions::restarts)
                    .ifPresent(options -> files.restartSequences(
                            Map.of(schema.sequenceOf(name, requireNonNull(options.name())), options.start())));
        }
    }

    private void dropIndex(String written) throws IOException {
        Function<String, Optional<Definition>> owner = index -> files.catalog().editableTables().stream()
                .filter(table -> isAlterable(table)
                        && !new SchemaStatement.DropIndexes(List.of(index))
                                .of(parse(table))
                                .isEmpty())
                .findFirst();
        String name = resolve(
                written, index -> indexes.exists(index) || owner.apply(index).isPresent());
        Optional<Definition> table = owner.apply(name);
        if (indexes.exists(name)) {
            indexes.drop(name);
        } else if (table.isEmpty()) { // it may be one that was not built
            warnings.add("index \"" + name + "\" does not exist, skipping");
        } else {
            alter(
                    table.get(),
                    each -> new SchemaStatement.DropIndexes(List.of(name))
                            .of(each)
                            .forEach(each::drop),
                    "drop index " + Clause.path(name));
        }
    }

    private boolean exists(String sequence, boolean isConditional) {
        if (!project.sequences().containsKey(sequence)) {
            skip(isConditional, SqlState.UNKNOWN_TABLE, "sequence \"" + sequence + "\" does not exist");
        }
        return project.sequences().containsKey(sequence);
    }

    static void requireFileName(String name) {
        if (!FILE_NAME.matcher(name).matches()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "the name \"" + name + "\" has more than ASCII letters, digits and underscores",
                    "Its file is named after it.");
        }
    }

    private void createSequence(String name, SchemaStatement.CreateSequence create) throws IOException {
        requireFileName(name);
        if (project.sequences().containsKey(name) || find(project.catalog(), name) != null) {
            skip(create.isConditional(), SqlState.DUPLICATE_TABLE, "relation \"" + name + "\" already exists");
        } else {
            files.write(files.file(files.freePath(name), SequenceFiles.textOf(name, create.options())));
        }
    }

    private void alterSequence(String name, SchemaStatement.AlterSequence alter) throws IOException {
        ProjectSchema.Sequence old = sequences.sequence(name);
        SequenceOptions options = old.options().with(alter.options()).checked(alter.at());
        if (!options.sql().equals(old.options().sql())) {
            files.write(
                    sequences.hasOwnFile(name)
                            ? files.file(old.file().path(), SequenceFiles.textOf(name, options))
                            : files.appended(
                                    old.file(),
                                    "alter sequence " + Clause.path(name) + " "
                                            + alter.options().sql()));
        }
        if (alter.options().restarts()) {
            files.restartSequences(Map.of(name, options.start()));
        }
    }

    private void dropSequences(List<String> names) throws IOException {
        files.delete(sequences.droppedWith(names::contains, Set.of()));
    }
}
