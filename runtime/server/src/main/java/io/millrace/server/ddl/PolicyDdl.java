package io.millrace.server.ddl;

import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.rules.Protection;
import io.millrace.base.RowPolicy;
import io.millrace.base.SearchPath;
import io.millrace.planner.ClientDdl;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.postgres.value.ViewSettings;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.catalog.Step;
import io.millrace.server.running.PolicyEnforcer;
import io.millrace.server.running.ProjectPipelineFactory;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.policy.PolicyBinder;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a client's statement about row-level security. Each policy gets a file of its own. */
final class PolicyDdl {
    private final ProjectCatalog catalog;
    private final ProjectPolicies policies;
    private final PolicyEnforcer enforcer;
    private final ServedTables served;
    private final FileChanges files;
    private final ProjectEdits.DdlClient client;

    PolicyDdl(ProjectPipelineFactory factory, FileChanges files, ProjectEdits.DdlClient client) {
        this.catalog = files.catalog();
        this.policies = new ProjectPolicies(factory.project().folder(), catalog, null);
        this.served = factory.servedTables();
        this.enforcer = factory.policies();
        this.files = files;
        this.client = client;
    }

    /** A policy would not follow its table. */
    static void requireNone(ProjectPipelineFactory factory, ProjectCatalog catalog, String table, String verb) {
        ProjectPolicies declared = new ProjectPolicies(factory.project().folder(), catalog, null);
        if (declared.isUnclear(table) || !declared.of(table).isEmpty()) {
            throw new SqlFailure(
                    SqlState.HAS_DEPENDENTS,
                    "cannot " + verb + " \"" + table + "\" because it has row-level security",
                    "Edit the project's files, so that the table and its policies change together.");
        }
    }

    ProjectEdits.Defined run(PolicyStatement statement, SqlStatement text) throws IOException {
        String table = policies.tableOf(statement, client.searchPath());
        List<ProjectPolicies.Declared> same = policies.of(table).stream()
                .filter(each -> hasName(each, statement.name()))
                .toList();
        for (ProjectPolicies.Declared each : same) {
            if (each.parsed().change() != null) {
                throw new SqlFailure(
                        SqlState.NOT_SUPPORTED,
                        each.file().path() + " alters " + named(statement, table),
                        "Edit that file instead.");
            }
        }
        if (statement.removes()) {
            remove(statement, table, same);
        } else if (statement.change() != null) {
            alter(statement, statement.change(), table, same);
        } else if (same.isEmpty()) {
            create(statement, table, text);
        } else if (statement.policy() != null) {
            throw new SqlFailure(SqlState.DUPLICATE_TABLE, named(statement, table) + " already exists");
        }
        return new ProjectEdits.Defined((table + " " + statement.name()).strip(), List.of());
    }

    private static boolean hasName(ProjectPolicies.Declared statement, String name) {
        PolicyStatement.Change change = statement.parsed().change();
        return statement.parsed().name().equals(name) || (change != null && name.equals(change.name()));
    }

    private static String named(PolicyStatement statement, String table) {
        return "policy \"" + statement.name() + "\" for table \"" + table + "\"";
    }

    private void create(PolicyStatement statement, String table, SqlStatement text) throws IOException {
        ClientDdl.requirePlain(text.file());
        check(statement, table, client.searchPath());
        files.write(files.file(
                files.freePath(table.replaceAll("[^\\w.-]", "_") + "_policy"),
                settings(client.searchPath(), null) + new Clause(text.tokens()).sql() + ";\n"));
    }

    /** Replaces the policy's file, so that no reader finds the table without the policy, or with both versions. */
    private void alter(
            PolicyStatement statement,
            PolicyStatement.Change change,
            String table,
            List<ProjectPolicies.Declared> found)
            throws IOException {
        if (found.isEmpty()) {
            throw new SqlFailure(SqlState.UNKNOWN_SETTING, named(statement, table) + " does not exist");
        } else if (found.size() > 1) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED, "several files create " + named(statement, table), "Edit them instead.");
        }
        ProjectPolicies.Declared old = found.getFirst();
        PolicyStatement changed = old.parsed().changedBy(change);
        boolean isRenamed = change.name() != null;
        if (isRenamed && policies.of(table).stream().anyMatch(each -> hasName(each, changed.name()))) {
            throw new SqlFailure(SqlState.DUPLICATE_OBJECT, named(changed, table) + " already exists");
        }
        RowPolicy.Condition before = old.policy().findFirst().orElseThrow().condition();
        if (change.check() != null && before.selectOnly()) {
            throw new SqlFailure(SqlState.SYNTAX, "only USING is allowed in a policy for SELECT");
        }
        SearchPath path = change.using() == null ? before.path() : client.searchPath();
        check(changed, table, path);

        files.write(
                List.of(files.file(
                        ownFile(files, old),
                        settings(path, before.zone()) + changed.sql(table.contains(".") ? table : "public." + table)
                                + ";\n")),
                isRenamed ? List.of(new Step.DropPolicy(table, statement.name())) : List.of());
    }

    private void check(PolicyStatement statement, String table, SearchPath path) {
        TableDescriptor columns =
                files.descriptor(table).orElseThrow(() -> SqlTables.unknown(table, served.names(), -1));
        files.dependOn(
                Optional.ofNullable(TableDdl.find(catalog, table)).stream().toList());
        Optional.ofNullable(statement.policy())
                .flatMap(policy -> new PolicyBinder(
                                catalog.forReads(),
                                files::descriptor,
                                any -> List.of(),
                                policies.inForce().byTable())
                        .problem(columns, policy.in(path)))
                .ifPresent(reason -> {
                    throw new SqlFailure(SqlState.MALFORMED_QUERY, reason);
                });
        Optional.ofNullable(statement.policy()).stream()
                .flatMap(policy -> policy
                        .unknownRoles(enforcer.access()
                                .isUser()
                                .or(policies.privileges().roles().created()::contains))
                        .stream())
                .findFirst()
                .ifPresent(role -> {
                    throw new SqlFailure(
                            SqlState.UNKNOWN_SETTING,
                            "role \"" + role + "\" does not exist",
                            "'millrace secure' lists and adds users. Tokens have the role authenticated.");
                });
    }

    /** The beginning of a policy's file. */
    private String settings(SearchPath searchPath, @Nullable String zone) {
        List<String> schemas = searchPath.existing(catalog.names().schemas());
        String path = SearchPath.of(schemas).equals(SearchPath.DEFAULT)
                ? ""
                : schemas.stream().map(Token::literal).collect(Collectors.joining(", ", "SET search_path = ", ";\n"));
        // The file is in the dialect in which the statement was read, so that it is cut into the same tokens.
        return FileChanges.DIALECT
                + path
                + (zone == null ? "" : "SET '" + ViewSettings.ZONE + "' = " + Token.literal(zone) + ";\n");
    }

    private void remove(PolicyStatement statement, String table, List<ProjectPolicies.Declared> found)
            throws IOException {
        Protection.Table accepted = enforcer.protection().tables().get(table);
        boolean isAccepted = accepted != null
                && accepted.policies().stream().anyMatch(policy -> policy.name().equals(statement.name()));
        if (statement.action() == PolicyStatement.Action.DISABLE
                && policies.of(table).size() > found.size()) {
            throw new SqlFailure(SqlState.HAS_DEPENDENTS, "table \"" + table + "\" has policies", "Drop those first.");
        } else if (found.isEmpty() && !isAccepted && !statement.isConditional()) {
            throw new SqlFailure(SqlState.UNKNOWN_SETTING, named(statement, table) + " does not exist");
        }
        List<ProjectFile> deleted = new ArrayList<>();
        for (ProjectPolicies.Declared each : found) {
            deleted.add(files.deleted(ownFile(files, each)));
        }
        if (statement.action() == PolicyStatement.Action.DISABLE) {
            files.write(deleted, List.of(new Step.SetProtection(table, null)));
        } else {
            files.write(deleted, List.of(new Step.DropPolicy(table, statement.name())));
        }
    }

    /** The path of a statement's file, if nothing else would be lost with it. */
    static String ownFile(FileChanges files, ProjectPolicies.Declared statement) throws IOException {
        ProjectFile file = statement.file();
        files.requireUnchanged(file);
        if (Stream.concat(file.directives().stream(), Objects.requireNonNull(file.script()).statements().stream())
                        .filter(other -> other.kind() != StatementKind.SET)
                        .count()
                > 1) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    file.path() + " holds more than this statement",
                    "Edit " + file.path() + " instead.");
        }
        return file.path();
    }
}
