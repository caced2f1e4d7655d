package io.millrace.server.ddl;

import io.millrace.app.pipeline.Serving;
import io.millrace.app.rules.ProjectReferences;
import io.millrace.app.rules.ProjectSchema;
import io.millrace.backbone.BrokerException;
import io.millrace.backbone.Topics;
import io.millrace.data.MillraceException;
import io.millrace.kafka.ServedFormat;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.ClientText;
import io.millrace.planner.Planner;
import io.millrace.planner.Readers;
import io.millrace.planner.catalog.Pipeline;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.catalog.ProjectFiles;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.SchemaStatement;
import io.millrace.planner.postgres.syntax.TableConstraint;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Definitions.Definition;
import io.millrace.planner.text.Directive;
import io.millrace.planner.text.FileSchema;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.serve.table.ServedTables;
import io.millrace.server.catalog.Step;
import io.millrace.server.change.TableCopy;
import io.millrace.server.editable.TableWriter;
import io.millrace.server.running.DefinedRelations;
import io.millrace.server.running.EditableTables;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a client's DDL by writing and removing files. Everything that a change affects is planned before that. For one statement. */
final class DefinitionFiles {

    private final ProjectPipelineFactory factory;
    private final ServedTables served;
    private final FileChanges files;

    private final ClientConnections connections;

    DefinitionFiles(ProjectPipelineFactory factory, FileChanges files, ClientConnections connections) {

        this.connections = connections;
        this.factory = factory;
        this.served = factory.servedTables();
        this.files = files;
    }

    ProjectEdits.Defined run(String written, ProjectEdits.DdlClient client) {

        try {
            return run(ClientText.read(written, SqlDialect.of(factory.project().variables())), client);
        } catch (Refusal e) {
            throw new SqlFailure(
                    SqlState.MALFORMED_QUERY,
                    String.valueOf(e.getMessage()),
                    e.hint(),
                    written.codePointCount(0, Math.min(written.length(), e.at().start())));
        } catch (IOException e) {
            throw new SqlFailure(SqlState.IO_ERROR, "the project's folder cannot be changed: " + e);
        } catch (SqlError e) {
            throw e.position().file().equals(ClientText.FILE)
                    ? located(e, written, 0)
                    : new SqlFailure(SqlState.MALFORMED_QUERY, String.valueOf(e.getMessage()), e.hint());
        } catch (MillraceException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, String.valueOf(e.getMessage()), e.hint());
        } catch (BrokerException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    private ProjectEdits.Defined run(SqlStatement written, ProjectEdits.DdlClient client) throws IOException {
        Directive directive = written.directive().orElse(null);
        if (directive instanceof Directive.Privileges privileges) {
            return new PrivilegeDdl(factory, files, client).run(privileges.statement());
        } else if (directive instanceof Directive.Policy policy) {
            return new PolicyDdl(factory, files, client).run(policy.statement(), written);
        } else if (directive instanceof Directive.CreateSchema schema) {
            return new SchemaDdl(files).create(schema, written.dialect());
        } else if (directive instanceof Directive.DropSchema schema) {
            return new SchemaDdl(files).drop(schema, new DropDdl(factory, files, client));
        }
        SchemaStatement change = FileSchema.changeOf(written).orElse(null);
        if (change != null) {
            if (!(change instanceof SchemaStatement.NoEffect)) {
                ClientDdl.requirePlain(written.file());
            }
            SqlStatement statement =
                    change instanceof SchemaStatement.AlterTable ? qualified(written, client) : written;
            return new TableDdl(factory, this, files, client)
                    .run(
                            statement.equals(written)
                                    ? change
                                    : FileSchema.changeOf(statement).orElseThrow(),
                            new Clause(statement.tokens()).sql());
        }
        List<SqlStatement> parts = ClientText.parts(written).stream()
                .map(part -> qualified(part, client))
                .toList();
        if (written.isAboutType()) {
            return new TypeDdl(factory, files, client).run(parts.getFirst());
        }
        List<ClientDdl> all = parts.stream().map(ClientDdl::of).toList();
        return all.getFirst().action() == ClientDdl.Action.DROP
                ? drop(all, client)
                : define(all.getFirst(), parts.getFirst().file().text(), client);
    }

    /** A statement with the schemas that its names have under the client's search path, since its file will have no such path. */
    private SqlStatement qualified(SqlStatement statement, ProjectEdits.DdlClient client) {
        return files.catalog().names().qualify(statement, client.searchPath());
    }

    /** Drops a list whole or not at all. */
    private ProjectEdits.Defined drop(List<ClientDdl> drops, ProjectEdits.DdlClient client) throws IOException {
        ProjectCatalog catalog = files.catalog();
        List<Definition> dropped = new ArrayList<>();
        List<String> names = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (ClientDdl ddl : drops) {
            Definition existing = find(catalog, ddl.kind(), ddl.name());
            names.add(existing == null ? ddl.name() : nameOf(existing));
            if (existing == null) {
                warnings.addAll(missing(ddl));
                continue;
            } else if (ddl.kind() != ClientDdl.Kind.FUNCTION) {
                PolicyDdl.requireNone(factory, catalog, nameOf(existing), "drop");
            }
            var unused = ownFile(catalog, existing, ddl.kind());
            dropped.add(existing);
        }
        if (!dropped.isEmpty()) {
            new DropDdl(factory, files, client).definitions(dropped);
        }
        return new ProjectEdits.Defined(String.join(", ", names), warnings);
    }

    private static List<String> missing(ClientDdl ddl) {
        return skipped(
                ddl.isConditional(),
                SqlState.UNKNOWN_TABLE,
                ddl.kind().noun() + " \"" + ddl.name() + "\" does not exist");
    }

    private ProjectEdits.Defined define(ClientDdl ddl, String text, ProjectEdits.DdlClient client) throws IOException {
        ProjectCatalog catalog = files.catalog();
        Definition existing = find(catalog, ddl.kind(), ddl.name());
        if (ddl.action() == ClientDdl.Action.CREATE || ddl.action() == ClientDdl.Action.REPLACE) {
            return create(ddl, text, catalog, existing, client);

        } else if (existing == null) {
            return new ProjectEdits.Defined(ddl.name(), missing(ddl));
        }
        if (ddl.kind() != ClientDdl.Kind.FUNCTION) {
            PolicyDdl.requireNone(factory, catalog, nameOf(existing), "rename");
        }
        rename(ddl, catalog, existing, client);
        return new ProjectEdits.Defined(nameOf(existing), List.of());
    }

    private static SqlFailure located(SqlError error, String text, int shift) {
        int offset = Math.max(0, Math.min(text.length(), error.position().offset() + shift));
        return new SqlFailure(SqlState.MALFORMED_QUERY, error.reason(), error.hint(), text.codePointCount(0, offset));
    }

    /** The warning of a statement with {@code IF EXISTS} or {@code IF NOT EXISTS} that has nothing to do. Any other fails. */
    static List<String> skipped(boolean isConditional, SqlState state, String reason) {
        if (!isConditional) {
            throw new SqlFailure(state, reason);
        }
        return List.of(reason + ", skipping");
    }

    /** Names match in any case, as in queries. */
    static @Nullable Definition find(ProjectCatalog catalog, ClientDdl.Kind kind, String name) {
        Stream<Definition> all = kind != ClientDdl.Kind.FUNCTION
                ? catalog.definitions().relations().stream()
                : catalog.definitions().functions().stream();
        return all.filter(each -> each.isInUse() && nameOf(each).equalsIgnoreCase(name))
                .max(Comparator.comparing(Definition::isWritten)
                        .thenComparing(each -> nameOf(each).equals(name)))
                .orElse(null);
    }

    static String nameOf(Definition definition) {
        return definition.place().name().text();
    }

    private static ClientDdl.Kind kindOf(Definition definition) {
        if (definition.place().name().kind() == StatementNames.Kind.FUNCTION) {
            return ClientDdl.Kind.FUNCTION;
        }
        return switch (DefinedRelations.kindOf(definition)) {
            case MATERIALIZED_VIEW -> ClientDdl.Kind.MATERIALIZED_VIEW;
            case VIEW -> ClientDdl.Kind.VIEW;
            case TABLE, SOURCE -> ClientDdl.Kind.TABLE;
        };
    }

    /** Why a name cannot be given to something new; null if it can. */
    private @Nullable String conflict(ProjectCatalog catalog, ClientDdl.Kind kind, String name) {
        Definition existing = find(catalog, kind, name);
        boolean isFunction = kind == ClientDdl.Kind.FUNCTION;
        boolean exists = existing != null
                || (!isFunction
                        && (catalog.mayBeInUnreadableFile(name)
                                || served.names().stream()
                                        .filter(each -> !files.draft().dropped.containsKey(each))
                                        .anyMatch(name::equalsIgnoreCase)));
        return !exists
                ? null
                : (isFunction ? "function" : "relation") + " \"" + name + "\" already exists"
                        + (existing == null
                                ? ""
                                : " in " + catalog.fileOf(existing).path());
    }

    private ProjectEdits.Defined create(
            ClientDdl ddl,
            String text,
            ProjectCatalog catalog,
            @Nullable Definition existing,
            ProjectEdits.DdlClient client)
            throws IOException {
        Definition replaced = ddl.action() == ClientDdl.Action.REPLACE ? existing : null;
        String conflict = replaced != null ? null : conflict(catalog, ddl.kind(), ddl.name());
        if (conflict != null) {
            return new ProjectEdits.Defined(
                    ddl.name(), skipped(ddl.isConditional(), SqlState.DUPLICATE_TABLE, conflict));
        } else if (replaced != null
                && ddl.kind() != ClientDdl.Kind.FUNCTION
                && !nameOf(replaced).equals(ddl.name())) {
            throw new SqlFailure(SqlState.DUPLICATE_TABLE, "the existing name is spelled " + nameOf(replaced));
        }
        connections.checkServer(ddl, catalog);
        ProjectFile file = files.file(
                replaced == null ? files.freePath(ddl.name()) : replaceableFile(catalog, replaced, ddl, client),
                ddl.definition() + ";\n");
        boolean isChanged = replaced == null || !files.isSaved(file);
        ProjectCatalog next = catalog.with(file);
        List<String> notices = new ArrayList<>();
        Definition created;
        List<Pipeline> readers = List.of();
        try {
            FileChanges.readable(file)
                    .schema()
                    .orElseThrow()
                    .warnings()
                    .forEach(warning -> notices.add(warning.message() + ". " + warning.hint()));
            created = Objects.requireNonNull(find(next, ddl.kind(), ddl.name()));
            if (Objects.requireNonNull(file.script()).statements().stream().anyMatch(SqlStatement::isPythonFunction)) {
                client.requirePython(); // planning imports the code
            }
            PlannedScript planned = plan(next, created);
            if (created.isEditable()) {
                files.draft()
                        .tables
                        .put(
                                nameOf(created),
                                new DraftTable(
                                        served, factory.editable().rulesOf(ProjectSchema.of(next), created), null));
            } else if (isChanged && planned != null) {
                noteView(created, planned);
            }
            if (planned != null) {
                connections.checkPlanned(ddl, planned);
                planned.warnings().stream()
                        .filter(warning ->
                                warning.position().file().equals(file.source().name()))
                        .forEach(warning -> notices.add(warning.message() + ". " + warning.hint()));
            }
            if (replaced != null) {
                readers = planReaders(next, created, "replace", client);
            }
            if (planned != null && DefinedRelations.kindOf(created) == ProjectRelations.Kind.SOURCE) {
                factory.prepare(ddl.name(), planned);
            }
        } catch (SqlError e) {
            throw e.position().file().equals(file.source().name()) ? located(e, text, ddl.shift()) : e;
        }
        if (replaced == null || !replaced.isMaintained()) {
            requireNoForeignRows(next, created);
        }
        client.checkCanceled();
        files.write(file);
        files.draft()
                .created
                .put(
                        created.place().name(),
                        new Draft.Created(ddl.kind(), readers, client.onChange(), client.redefining()));
        if (replaced != null && ddl.kind() == ClientDdl.Kind.FUNCTION) {
            new TableAlteration(factory, files, client).followDefinitions(catalog);
        }
        Set<String> keys = TableDdl.isAlterable(created)
                ? ProjectReferences.enforced(TableDdl.parse(created))
                        .map(TableConstraint::name)
                        .collect(Collectors.toSet())
                : Set.of();
        return new ProjectEdits.Defined(ddl.name(), notices, keys);
    }

    private void noteView(Definition created, PlannedScript planned) {
        files.draft().views.remove(nameOf(created));
        planned.sinks().stream()
                .filter(table -> created.isMaintained() && table.isServed())
                .forEach(table -> files.draft().views.put(nameOf(created), Serving.descriptor(table)));
    }

    private String replaceableFile(ProjectCatalog catalog, Definition old, ClientDdl ddl, ProjectEdits.DdlClient client)
            throws IOException {
        if (old.isEditable() && ddl.kind() == ClientDdl.Kind.TABLE) {
            throw new SqlFailure(
                    SqlState.WRONG_OBJECT_TYPE,
                    "\"" + ddl.name() + "\" is an editable table, whose rows would be lost",
                    "Drop it first.");
        }
        boolean mayChangeKind = client.redefining().contains(ddl.name()) && !old.isEditable();
        return ownFile(catalog, old, mayChangeKind ? kindOf(old) : ddl.kind());
    }

    /** Null for a function, which has no plan. */
    private @Nullable PlannedScript plan(ProjectCatalog catalog, Definition definition) {
        if (kindOf(definition) == ClientDdl.Kind.FUNCTION) {
            factory.plans()
                    .runtime()
                    .checkSyntax(
                            Objects.requireNonNull(catalog.fileOf(definition).script()));
            Planner.checkSource(definition, factory.plans().runtime().plannerOptions());
            var unused = Readers.calling(definition.create())
                    .map(caller -> DefinedRelations.planStatement(factory.plans(), catalog, caller));
            return null;
        }
        return catalog.writerOf(definition.create())
                .map(pipeline -> factory.plans()
                        .tryOut(catalog, pipeline, files.draft().dropped.keySet()))
                .orElseGet(() -> DefinedRelations.planStatement(
                        factory.plans(),
                        catalog,
                        Readers.of(nameOf(definition), definition.create().dialect()),
                        files.draft().dropped.keySet()));
    }

    void requireReadersFit(ProjectCatalog next, Definition table, ProjectEdits.DdlClient client) {
        var unused = factory.plans().editable(next, table);
        var unusedReaders = planReaders(next, table, "alter", client);
    }

    /** Returns their pipelines, without those that the client is going to replace. */
    private List<Pipeline> planReaders(
            ProjectCatalog next, Definition changed, String verb, ProjectEdits.DdlClient client) {
        Set<SqlStatement> planned = new HashSet<>();
        try {
            planDependents(next, changed, client.redefining(), planned);
        } catch (SqlError e) {
            throw new SqlFailure(
                    SqlState.HAS_DEPENDENTS,
                    "cannot " + verb + " \"" + nameOf(changed) + "\", because a reader would fail: " + e.getMessage(),
                    "Drop or change the reader first. CASCADE does not do that.");
        }
        return pipelinesOf(next, planned);
    }

    /** Plans the pipelines and views that use a definition, at any depth, but not through the skipped names. */
    private void planDependents(
            ProjectCatalog catalog, Definition definition, Set<String> skipped, Set<SqlStatement> seen) {
        for (StatementNames.Mention use : catalog.usesOf(definition)) {
            SqlStatement user = use.statement();
            Definition defined = StatementNames.subject(user)
                    .flatMap(catalog.definitions()::resolve)
                    .orElse(null);
            if ((defined != null && skipped.contains(nameOf(defined))) || !seen.add(user)) {
                continue;
            }
            pipelinesOf(catalog, Set.of(user))
                    .forEach(pipeline -> factory.plans()
                            .tryOut(catalog, pipeline, files.draft().dropped.keySet()));
            if (defined != null && defined.isInUse()) {
                if (!user.kind().fillsTables()) {
                    var unused = plan(catalog, defined);
                }
                planDependents(catalog, defined, skipped, seen);
            }
        }
    }

    private static List<Pipeline> pipelinesOf(ProjectCatalog catalog, Set<SqlStatement> statements) {
        return catalog.pipelines().stream()
                .filter(pipeline -> pipeline.statements().stream()
                        .anyMatch(each -> statements.contains(each)
                                || each.members().stream().anyMatch(statements::contains)))
                .toList();
    }

    /** A pipeline that has run before replaces its own rows. Any others may be the only copy of something. */
    private void requireNoForeignRows(ProjectCatalog catalog, Definition table) {
        String topic = ServedFormat.topic(nameOf(table));
        boolean hasRun = catalog.writerOf(table.create())
                .filter(pipeline -> factory.project().states().pipelines().contains(pipeline.name()))
                .isPresent();
        if (hasRun
                || files.draft().dropped.containsKey(nameOf(table))
                || !(table.isMaintained() || table.isEditable())) {
            return;
        }
        try (Topics topics = new Topics(factory.project().bootstrapServers(), Duration.ofSeconds(10))) {
            if (topics.list().contains(topic)) {
                throw new SqlFailure(
                        SqlState.DUPLICATE_TABLE,
                        "topic " + topic + " holds an earlier table \"" + nameOf(table) + "\"",
                        "Choose another name, or delete the topic.");
            }
        }
    }

    /** Includes the columns that have a type. */
    static Stream<StatementNames.Mention> usesOf(ProjectCatalog catalog, Definition used) {
        return used.create().kind() != StatementKind.CREATE_TYPE
                ? catalog.usesOf(used).stream()
                : catalog.definitions().all().stream()
                        .filter(other -> !other.equals(used))
                        .flatMap(other -> catalog.definitions().needs(other.create()).stream())
                        .filter(use -> use.name().equals(used.place().name()));
    }

    /** @param dropped these users do not count */
    static void requireUnused(
            ProjectPipelineFactory factory,
            FileChanges files,
            Definition definition,
            String verb,
            List<Definition> dropped) {
        ProjectCatalog catalog = files.catalog();
        ClientDdl.Kind kind = kindOf(definition);
        boolean isType = definition.create().kind() == StatementKind.CREATE_TYPE;
        Set<String> users = new TreeSet<>(
                kind == ClientDdl.Kind.FUNCTION || isType ? List.of() : factory.readersOf(nameOf(definition)));
        dropped.forEach(each -> users.remove(nameOf(each)));
        users.removeAll(files.draft().dropped.keySet());
        usesOf(catalog, definition)
                .filter(use -> dropped.stream()
                        .noneMatch(each -> each.file().equals(use.statement().file())))
                .forEach(use -> users.add(
                        use.statement().definedName().orElse(use.position().toString())));
        List<String> children = new ArrayList<>(
                definition.isEditable() ? new ProjectReferences(catalog).referencing(nameOf(definition)) : List.of());
        dropped.forEach(each -> children.remove(nameOf(each)));
        if (!children.isEmpty()) {
            throw new SqlFailure(
                    SqlState.HAS_DEPENDENTS,
                    "cannot " + verb + " table \"" + nameOf(definition) + "\" because a foreign key of "
                            + String.join(", ", children) + " refers to it",
                    "Drop that foreign key or its table first. CASCADE does not do that.");
        } else if (!users.isEmpty()) {
            throw new SqlFailure(
                    SqlState.HAS_DEPENDENTS,
                    "cannot " + verb + " " + (isType ? "type" : kind.noun()) + " \"" + nameOf(definition)
                            + "\" because it is "
                            + (kind == ClientDdl.Kind.FUNCTION ? "called" : isType ? "used" : "read") + " by "
                            + String.join(", ", users),
                    "Drop or change those first. CASCADE does not do that.");
        }
    }

    private static void requireKind(ProjectCatalog catalog, Definition definition, ClientDdl.Kind kind) {
        if (kindOf(definition) != kind) {
            throw new SqlFailure(
                    SqlState.WRONG_OBJECT_TYPE,
                    "\"" + nameOf(definition) + "\" is not a " + kind.noun(),
                    catalog.fileOf(definition).path() + " defines it as a "
                            + kindOf(definition).noun() + ".");
        }
    }

    private String ownFile(ProjectCatalog catalog, Definition definition, ClientDdl.Kind kind) throws IOException {
        requireKind(catalog, definition, kind);
        return files.ownFile(catalog, definition);
    }

    private void rename(ClientDdl ddl, ProjectCatalog catalog, Definition old, ProjectEdits.DdlClient client)
            throws IOException {
        if (ddl.kind() != ClientDdl.Kind.TABLE) { // as in PostgreSQL, ALTER TABLE renames any relation
            requireKind(catalog, old, ddl.kind());
        }
        String conflict = conflict(catalog, ddl.kind(), ddl.newName());
        if (conflict != null) {
            throw new SqlFailure(SqlState.DUPLICATE_TABLE, conflict);
        }
        requireRenamable(catalog, old);
        ProjectFile own = catalog.fileOf(old);
        String oldPath = nameOf(old) + ProjectFiles.ENDING;
        boolean moves = ClientDdl.isAlone(old.create())
                && (own.path().equals(oldPath) || own.path().endsWith("/" + oldPath));
        String folder = moves ? own.path().substring(0, own.path().length() - oldPath.length()) : "";
        List<ProjectFile> written = new ArrayList<>();
        ProjectCatalog next = moves ? catalog.with(files.deleted(own.path())) : catalog;
        for (Map.Entry<ProjectFile, String> edit :
                RenamedFiles.of(catalog, old, ddl.spelling()).entrySet()) {
            files.requireUnchanged(edit.getKey());
            ProjectFile file = files.file(
                    moves && edit.getKey().equals(own)
                            ? files.freePath(folder + ddl.newName())
                            : edit.getKey().path(),
                    edit.getValue());
            written.add(file);
            next = next.with(file);
        }
        Definition renamed = find(next, ddl.kind(), ddl.newName());
        if (renamed == null) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    own.path() + " cannot be read with that name",
                    "Choose a name that needs no quotes.");
        }
        var unused = plan(next, renamed);
        planDependents(next, renamed, Set.of(), new HashSet<>());
        requireNoForeignRows(next, renamed);
        client.checkCanceled();
        if (old.isMaintained() || old.isEditable()) {
            factory.policies()
                    .change(now -> now.renamed(nameOf(old), nameOf(renamed), ServedFormat.topic(nameOf(renamed))));
            client.copyRights(ServedFormat.topic(nameOf(old)), ServedFormat.topic(ddl.newName()));
        } else if (ddl.kind() != ClientDdl.Kind.FUNCTION) {
            factory.policies()
                    .change(now -> now.withPrivileges(accepted -> accepted.renamed(nameOf(old), nameOf(renamed))));
        }

        written.addAll(new IndexDdl(factory, files, client).afterRename(next, nameOf(old), nameOf(renamed)));
        if (moves) {
            written.add(files.deleted(own.path()));
        }
        if (ddl.kind() != ClientDdl.Kind.FUNCTION) {
            written.addAll(
                    new PrivilegeFiles(factory, files, catalog.with(written)).renamed(nameOf(old), nameOf(renamed)));
        }
        files.write(
                written,
                ddl.kind() == ClientDdl.Kind.FUNCTION
                        ? List.of()
                        : List.of(new Step.Rename(nameOf(old), nameOf(renamed))));
        files.draft()
                .created
                .put(
                        renamed.place().name(),
                        new Draft.Created(ddl.kind(), List.of(), client.onChange(), client.redefining()));
        if (old.isEditable()) {
            moveRows(catalog, nameOf(old), nameOf(renamed), client);
        }
    }

    /** Where the rows are is named after the table, and readers would not follow them. */
    private void requireRenamable(ProjectCatalog catalog, Definition table) {
        if (catalog.fileOf(table).schema().orElseThrow().alters(nameOf(table))) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "other statements of " + catalog.fileOf(table).path() + " alter \"" + nameOf(table) + "\"",
                    "Merge them into its CREATE TABLE first.");
        } else if (table.isEditable()) {
            requireUnused(factory, files, table, "rename", List.of());
        } else if (kindOf(table) == ClientDdl.Kind.TABLE
                && (table.isWritten() || served.find(nameOf(table)).isPresent())) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "the sink \"" + nameOf(table) + "\" cannot be renamed here",
                    "Edit " + catalog.fileOf(table).path() + ", and see 'millrace plan' for what that costs.");
        }
    }

    /** The rows are copied first. A crash before the commit deletes the copy, and the commit deletes the original. */
    private void moveRows(ProjectCatalog catalog, String from, String to, ProjectEdits.DdlClient client) {
        EditableTables tables = factory.editable();
        TableWriter source = tables.writer(from);
        try {
            tables.log().freeze(source);
            Map<String, String> owned = ProjectSchema.of(catalog).sequencesOwnedBy(from);
            ProjectSchema.of(files.catalog())
                    .sequencesOwnedBy(to)
                    .forEach((column, name) -> files.draft()
                            .sequences
                            .put(
                                    name,
                                    new DraftSequences.Counter(
                                            tables.sequences().position(owned.getOrDefault(column, name)), false)));
            files.draft().dropped.put(from, List.of(new Step.DeleteTable(from, null)));
            files.onRollback(new Step.DeleteTopic(ServedFormat.topic(to)));
            new TableCopy(factory.project().bootstrapServers())
                    .toNewTopic(ServedFormat.topic(from), ServedFormat.topic(to));
            files.commit(client);
        } finally {
            source.thaw();
        }
    }
}
