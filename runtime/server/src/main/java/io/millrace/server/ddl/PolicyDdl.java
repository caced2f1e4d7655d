package io.millrace.server.ddl;

import io.millrace.app.rules.ProjectPolicies;
import io.millrace.app.rules.Protection;
import io.millrace.base.SearchPath;
import io.millrace.planner.ClientText;
import io.millrace.planner.catalog.ProjectCatalog;
import io.millrace.planner.catalog.ProjectFile;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlToken;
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

    ProjectEdits.Defined run(String text) throws IOException {
        PolicyStatement statement = PolicyStatement.parse(text, 0);
        String table = policies.tableOf(statement, client.searchPath());
        List<ProjectPolicies.Declared> same = policies.of(table).stream()
                .filter(each -> each.parsed().name().equals(statement.name()))
                .toList();
        if (statement.removes()) {
            remove(statement, table, same);
        } else if (same.isEmpty()) {
            create(statement, table, text);
        } else if (statement.policy() != null) {
            throw new SqlFailure(SqlState.DUPLICATE_TABLE, named(statement, table) + " already exists");
        }
        return new ProjectEdits.Defined((table + " " + statement.name()).strip(), List.of());
    }

    private static String named(PolicyStatement statement, String table) {
        return "policy \"" + statement.name() + "\" for table \"" + table + "\"";
    }

    private void create(PolicyStatement statement, String table, String text) throws IOException {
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
                        .problem(columns, policy.in(client.searchPath())))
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
        List<String> schemas = client.searchPath().existing(catalog.names().schemas());
        String path = SearchPath.of(schemas).equals(SearchPath.DEFAULT)
                ? ""
                : schemas.stream()
                        .map(SqlToken::literal)
                        .collect(Collectors.joining(", ", "SET search_path = ", ";\n"));
        // The file is in the dialect in which the statement was read, so that it is cut into the same tokens.
        String sql = "SET '" + SqlDialect.KEY + "' = 'postgres';\n" + path
                + ClientText.of(text, SqlDialect.POSTGRES).plainSql() + ";\n";
        files.write(files.file(files.freePath(table.replaceAll("[^\\w.-]", "_") + "_policy"), sql));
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
