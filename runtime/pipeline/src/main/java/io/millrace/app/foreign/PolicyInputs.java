package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.planner.postgres.PolicyForms;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.value.ViewSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tables and functions that a database's policies use. A policy cannot read a source, so it gets a materialized view with the columns that
 * it needs. Those views, and the functions, keep their names in a schema of their own: {@code rls_public} for {@code public}.
 */
final class PolicyInputs {
    static final String PREFIX = "rls_";
    private static final List<String> PRINTED_PATH = SearchPath.DEFAULT.schemas();

    private final AccessCatalog database;
    private final Map<String, ForeignSchema.Table> imported = new HashMap<>();

    /** What some conditions need, by the database's names. */
    static final class Needs {
        /** For each table, names that include those of the columns that are read. */
        final Map<String, Set<String>> tables = new TreeMap<>();

        /** The tables that are read under their policies. */
        final Set<String> filtered = new TreeSet<>();

        final Set<String> functions = new TreeSet<>();
        private final Set<List<Object>> visited = new HashSet<>();

        void addAll(Needs other) {
            other.tables.forEach(this::read);
            filtered.addAll(other.filtered);
            functions.addAll(other.functions);
        }

        private void read(String table, Set<String> names) {
            tables.computeIfAbsent(table, first -> new HashSet<>()).addAll(names);
        }

        boolean isEmpty() {
            return tables.isEmpty() && functions.isEmpty();
        }
    }

    PolicyInputs(AccessCatalog database, List<ForeignSchema.Table> tables) {
        this.database = database;
        tables.forEach(each -> imported.put(SearchPath.qualified(each.schema(), each.name()), each));
    }

    private boolean isRelation(String name) {
        return database.relations().containsKey(name);
    }

    private boolean isFunction(String name) {
        return !database.overloads(name).isEmpty() && !PolicyForms.isBuiltIn(name);
    }

    ForeignAccess.Function function(String name) {
        return database.overloads(name).get(0);
    }

    /** The relations that the functions of a query read, at any depth. */
    Set<String> readByCalls(PrintedSql query) {
        Set<String> read = new TreeSet<>();
        addReadByCalls(query, PRINTED_PATH, new HashSet<>(), read);
        return read;
    }

    private void addReadByCalls(PrintedSql sql, List<String> path, Set<String> seen, Set<String> read) {
        for (String name : sql.calls(path, this::isFunction)) {
            for (ForeignAccess.Function function :
                    seen.add(name) ? database.overloads(name) : List.<ForeignAccess.Function>of()) {
                PrintedSql body = new PrintedSql(function.isSql() ? function.body() : "");
                read.addAll(body.relations(function.path(), this::isRelation));
                addReadByCalls(body, function.path(), seen, read);
            }
        }
    }

    /** The policies of a table, for the project's names. Adds what they need. */
    List<ImportedPolicy> policiesOf(String table, Needs needs) {
        List<ImportedPolicy> all = new ArrayList<>();
        for (ForeignAccess.Policy policy :
                Objects.requireNonNullElse(database.relation(table).policies(), List.<ForeignAccess.Policy>of())) {
            List<String> roles = database.heirsOf(policy.roles());
            String condition = policy.condition().text();
            if (!roles.isEmpty()) {
                String subject = "Policy " + Clause.quoted(policy.name()) + " of " + table;
                add(new PrintedSql("SELECT " + condition), PRINTED_PATH, false, subject, needs);
                all.add(new ImportedPolicy(
                        policy.name(), policy.isRestrictive(), roles, moved(condition, PRINTED_PATH)));
            }
        }
        return all;
    }

    private void add(PrintedSql sql, List<String> path, boolean asOwner, String subject, Needs needs) {
        for (String table : sql.relations(path, this::isRelation)) {
            if (!imported.containsKey(table)) {
                throw new NotEnforceableException(subject + " reads " + table + ", which is not an imported table");
            }
            needs.read(table, sql.names());
            List<ForeignAccess.Policy> own = database.relation(table).policies();
            if (own != null && !asOwner && needs.filtered.add(table)) {
                policiesOf(table, needs)
                        .forEach(policy -> needs.read(table, new PrintedSql(policy.condition()).names()));
            }
        }
        for (String name : sql.calls(path, this::isFunction)) {
            ForeignAccess.Function function = function(name);
            String obstacle = database.overloads(name).size() > 1 ? "is overloaded" : function.obstacle();
            if (obstacle != null) {
                throw new NotEnforceableException(subject + " calls " + name + ", which " + obstacle);
            }
            needs.functions.add(name);
            if (needs.visited.add(List.of(name, asOwner))) {
                add(new PrintedSql(function.body()), function.path(), asOwner || function.isDefiner(), subject, needs);
            }
        }
    }

    private String moved(String text, List<String> path) {
        PrintedSql sql = new PrintedSql(text);
        Set<String> used = new HashSet<>(new PrintedSql("SELECT " + text).relations(path, this::isRelation));
        used.addAll(sql.calls(path, this::isFunction));
        return sql.withSchemas(used, schema -> PREFIX + schema);
    }

    /** The setting under which names without a schema find their counterparts. */
    static String searchPath(List<String> path) {
        return "SET search_path = "
                + Stream.concat(path.stream().map(schema -> PREFIX + schema), path.stream())
                        .map(Clause::quoted)
                        .collect(Collectors.joining(", "));
    }

    static String createSchema(String schema) {
        return "CREATE SCHEMA IF NOT EXISTS " + Clause.quoted(PREFIX + schema) + ";\n\n";
    }

    /** @param names see {@link Needs#tables} */
    String copyStatement(String name, Set<String> names) {
        ForeignSchema.Table table = Objects.requireNonNull(imported.get(name), name);
        List<String> all =
                table.columns().stream().map(ForeignSchema.Column::name).toList();
        List<String> read = all.stream()
                .filter(column -> names.contains(column) || table.key().contains(column))
                .toList();
        return "-- What the database's policies read of " + name.replaceAll("\\R", " ")
                + ". 'millrace import' rewrites this file.\n"
                + "SET " + ViewFiles.option(ViewSettings.ZONE, database.zone()) + ";\n"
                + createSchema(table.schema())
                + "CREATE MATERIALIZED VIEW " + SchemaFile.name(PREFIX + table.schema(), table.name()) + " AS\nSELECT "
                + (read.isEmpty() ? all.stream().limit(1) : read.stream())
                        .map(Clause::quoted)
                        .collect(Collectors.joining(", "))
                + " FROM " + SchemaFile.name(table.schema(), table.name()) + ";\n";
    }

    String functionStatement(String name) {
        ForeignAccess.Function function = function(name);
        String body = moved(function.body(), function.path()).strip();
        return createSchema(function.schema()) + "CREATE FUNCTION "
                + SchemaFile.name(PREFIX + function.schema(), function.name()) + function.signature()
                + "\nLANGUAGE sql "
                + (function.isDefiner() ? "SECURITY DEFINER " : "") + searchPath(function.path()) + " AS "
                + (body.contains("$$") ? Token.literal(body) : "$$\n" + body + "\n$$") + ";\n";
    }
}
