package io.millrace.app.foreign;

import io.millrace.base.SearchPath;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignSchema;
import io.millrace.planner.postgres.PolicyForms;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.text.SqlToken;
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

    private final Map<String, ForeignAccess.Relation> relations = new HashMap<>();
    private final Map<String, List<ForeignAccess.Function>> functions;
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

    PolicyInputs(ForeignAccess access, List<ForeignSchema.Table> tables) {
        access.relations().forEach(each -> relations.put(SearchPath.qualified(each.schema(), each.name()), each));
        tables.forEach(each -> imported.put(SearchPath.qualified(each.schema(), each.name()), each));
        this.functions = access.functions().stream()
                .collect(Collectors.groupingBy(each -> SearchPath.qualified(each.schema(), each.name())));
        functions.keySet().removeIf(PolicyForms::isBuiltIn);
    }

    Map<String, ForeignAccess.Relation> relations() {
        return relations;
    }

    List<String> protectedTables() {
        return relations.keySet().stream()
                .filter(name -> relation(name).policies() != null)
                .sorted()
                .toList();
    }

    ForeignAccess.Relation relation(String name) {
        return Objects.requireNonNull(relations.get(name), name);
    }

    ForeignAccess.Function function(String name) {
        return Objects.requireNonNull(functions.get(name), name).get(0);
    }

    /** The relations that the functions of a query read, at any depth. */
    Set<String> readByCalls(PrintedSql query) {
        Set<String> read = new TreeSet<>();
        addReadByCalls(query, PRINTED_PATH, new HashSet<>(), read);
        return read;
    }

    private void addReadByCalls(PrintedSql sql, List<String> path, Set<String> seen, Set<String> read) {
        for (String name : sql.calls(path, functions::containsKey)) {
            for (ForeignAccess.Function function :
                    seen.add(name) ? functions.getOrDefault(name, List.of()) : List.<ForeignAccess.Function>of()) {
                PrintedSql body = new PrintedSql(function.query());
                read.addAll(body.relations(function.path(), relations::containsKey));
                addReadByCalls(body, function.path(), seen, read);
            }
        }
    }

    /** The policies of a table, for the project's names. Adds what they need. */
    List<ForeignAccess.Policy> policiesOf(String table, Needs needs) {
        return Objects.requireNonNullElse(relation(table).policies(), List.<ForeignAccess.Policy>of()).stream()
                .map(policy -> {
                    String subject = "Policy " + Clause.quoted(policy.name()) + " of " + table;
                    add(new PrintedSql("SELECT " + policy.condition()), PRINTED_PATH, false, subject, needs);
                    return new ForeignAccess.Policy(
                            policy.name(),
                            policy.isRestrictive(),
                            policy.roles(),
                            moved(policy.condition(), PRINTED_PATH));
                })
                .toList();
    }

    private void add(PrintedSql sql, List<String> path, boolean asOwner, String subject, Needs needs) {
        for (String table : sql.relations(path, relations::containsKey)) {
            if (!imported.containsKey(table)) {
                throw new NotEnforceableException(subject + " reads " + table + ", which is not an imported table");
            }
            needs.read(table, sql.names());
            List<ForeignAccess.Policy> own = relation(table).policies();
            if (own != null && !asOwner && needs.filtered.add(table)) {
                policiesOf(table, needs)
                        .forEach(policy -> needs.read(table, new PrintedSql(policy.condition()).names()));
            }
        }
        for (String name : sql.calls(path, functions::containsKey)) {
            ForeignAccess.Function function = function(name);
            String obstacle =
                    functions.getOrDefault(name, List.of()).size() > 1 ? "is overloaded" : function.obstacle();
            if (obstacle != null) {
                throw new NotEnforceableException(subject + " calls " + name + ", which " + obstacle);
            }
            needs.functions.add(name);
            if (needs.visited.add(List.of(name, asOwner))) {
                add(new PrintedSql(function.query()), function.path(), asOwner || function.isDefiner(), subject, needs);
            }
        }
    }

    private String moved(String text, List<String> path) {
        PrintedSql sql = new PrintedSql(text);
        Set<String> used = new HashSet<>(new PrintedSql("SELECT " + text).relations(path, relations::containsKey));
        used.addAll(sql.calls(path, functions::containsKey));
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
        return "-- What the database's policies read of " + name.replaceAll("\\R", " ") + ".\n"
                + createSchema(table.schema())
                + "CREATE MATERIALIZED VIEW " + SchemaFile.name(PREFIX + table.schema(), table.name()) + " AS\nSELECT "
                + (read.isEmpty() ? all.stream().limit(1) : read.stream())
                        .map(Clause::quoted)
                        .collect(Collectors.joining(", "))
                + " FROM " + SchemaFile.name(table.schema(), table.name()) + ";\n";
    }

    String functionStatement(String name) {
        ForeignAccess.Function function = function(name);
        String body = moved(function.query(), function.path()).strip();
        return createSchema(function.schema()) + "CREATE FUNCTION "
                + SchemaFile.name(PREFIX + function.schema(), function.name()) + function.signature()
                + "\nLANGUAGE sql "
                + (function.isDefiner() ? "SECURITY DEFINER " : "") + searchPath(function.path()) + " AS "
                + (body.contains("$$") ? SqlToken.literal(body) : "$$\n" + body + "\n$$") + ";\n";
    }
}
