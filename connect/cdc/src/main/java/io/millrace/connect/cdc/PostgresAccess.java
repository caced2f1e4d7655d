package io.millrace.connect.cdc;

import static io.millrace.connect.cdc.PostgresTables.names;

import io.millrace.base.SearchPath;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.ForeignAccess;
import io.millrace.connect.feed.ForeignAccess.Expression;
import io.millrace.connect.feed.ForeignAccess.Kind;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the grants and row policies of a PostgreSQL database, and what its views and policies use. */
final class PostgresAccess {
    /** Its members have {@code SELECT} and {@code USAGE} on everything. */
    private static final String READS_ALL = "pg_read_all_data";

    private static final String SCHEMAS = "SELECT nspname AS name, %s AS grantees FROM pg_namespace"
            .formatted(grantees("coalesce(nspacl, acldefault('n', nspowner))", "USAGE"));

    private static final String RELATIONS = """
            SELECT c.oid, n.nspname AS schema, c.relname AS name, c.relkind, pg_get_userbyid(c.relowner) AS owner, c.relrowsecurity,
              c.relforcerowsecurity, %s AS grantees, CASE WHEN r.oid IS NOT NULL THEN pg_get_viewdef(c.oid, true) END AS text,
              (SELECT option_value::boolean FROM pg_options_to_table(c.reloptions) WHERE option_name = 'security_invoker') AS is_invoker, %s
            FROM %s LEFT JOIN pg_rewrite r ON r.ev_class = c.oid AND r.ev_type = '1'
            WHERE c.relkind IN ('r', 'p', 'v', 'm') ORDER BY 2, 3""".formatted(
                    grantees("coalesce(c.relacl, acldefault('r', c.relowner))", "SELECT"),
                    uses("pg_rewrite", "r.oid", "r.ev_action"),
                    PostgresSchemaReader.RELATIONS);

    /** A domain has the output function of its base type, at any depth. */
    private static final String COLUMNS = """
            SELECT c.oid, a.attnum, a.attname AS name, %s AS grantees,
              regexp_replace(coalesce(e.typoutput, t.typoutput)::text, '_?out$', '') AS type
            FROM %s JOIN pg_attribute a ON a.attrelid = c.oid JOIN pg_type t ON t.oid = a.atttypid
              LEFT JOIN pg_range g ON g.rngtypid = t.oid LEFT JOIN pg_type e ON e.oid = coalesce(g.rngsubtype, t.typelem)
            WHERE c.relkind IN ('r', 'p', 'v', 'm') AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum""".formatted(grantees("a.attacl", "SELECT"), PostgresSchemaReader.RELATIONS);

    /** A policy without USING neither gives nor withholds a row. */
    private static final String POLICIES = """
            SELECT p.polrelid AS oid, p.polname AS name, p.polpermissive, pg_get_expr(p.polqual, p.polrelid, true) AS text,
              CASE WHEN p.polroles = '{0}' THEN 'public' ELSE (
                SELECT string_agg(r.rolname, chr(1) ORDER BY r.rolname) FROM pg_roles r WHERE r.oid = ANY (p.polroles)) END AS roles, %s
            FROM pg_policy p WHERE p.polcmd IN ('r', '*') AND p.polqual IS NOT NULL ORDER BY p.polname""".formatted(uses("pg_policy", "p.oid", "p.polqual"));

    private static final String IS_OWN = """
            p.prokind = 'f' AND n.nspname !~ '^pg_|^information_schema$'
              AND p.oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND deptype = 'e')""";

    private static final String CALLERS = grantees("coalesce(p.proacl, acldefault('f', p.proowner))", "EXECUTE");

    /** A body in quotes is in prosrc. One that PostgreSQL has parsed is printed after the header, which ends at the first line without indentation. */
    private static final String FUNCTIONS = """
            SELECT p.oid, n.nspname AS schema, p.proname AS name, l.lanname AS language, p.prosecdef, pg_get_userbyid(p.proowner) AS owner,
              '(' || pg_get_function_arguments(p.oid) || ') RETURNS ' || pg_get_function_result(p.oid)
                || CASE WHEN p.proisstrict THEN ' STRICT' ELSE '' END AS signature, p.prosrc <> '' AS is_quoted, %s AS grantees,
              CASE WHEN p.prosrc <> '' THEN p.prosrc ELSE coalesce(
                'SELECT ' || substring(pg_get_functiondef(p.oid) FROM '\\nRETURN (.*)'),
                substring(pg_get_functiondef(p.oid) FROM '\\nBEGIN ATOMIC\\n(.*)END\\s*$')) END AS body,
              (SELECT substr(s, 13) FROM unnest(p.proconfig) s WHERE s LIKE 'search_path=%%') AS path,
              (SELECT min(split_part(s, '=', 1)) FROM unnest(p.proconfig) s WHERE s NOT LIKE 'search_path=%%' AND s <> 'row_security=off') AS setting
            FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace JOIN pg_language l ON l.oid = p.prolang
            WHERE %s ORDER BY 2, 3, p.oid""".formatted(CALLERS, IS_OWN);

    private static final String RESTRICTED = """
            SELECT p.oid, p.proname AS name, %s AS grantees FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
            WHERE p.proacl IS NOT NULL AND NOT has_function_privilege('public', p.oid, 'EXECUTE') AND NOT (%s) ORDER BY p.oid""".formatted(CALLERS, IS_OWN);

    private static final Pattern SETTING = Pattern.compile("(?i)current_setting\\s*\\(\\s*'(\\w+\\.[\\w.]+)'");

    // All by OID.
    private final Map<String, String> relationNames = new HashMap<>();
    private final Map<String, String> functionNames = new HashMap<>();
    private final Map<String, List<Row>> columns;

    private PostgresAccess(List<Row> relations, List<Row> columns, List<Row> functions, List<Row> restricted) {
        relations.forEach(row -> relationNames.put(row.text("oid"), nameOf(row)));
        functions.forEach(row -> functionNames.put(row.text("oid"), nameOf(row)));
        restricted.forEach(row -> functionNames.put(row.text("oid"), row.text("name")));
        this.columns = columns.stream().collect(Collectors.groupingBy(row -> row.text("oid")));
    }

    private static String grantees(String acl, String privilege) {
        return """
                (SELECT string_agg(DISTINCT CASE WHEN x.grantee = 0 THEN 'public' ELSE pg_get_userbyid(x.grantee)::text END, chr(1))
                 FROM aclexplode(%s) x WHERE x.privilege_type = '%s')""".formatted(acl, privilege);
    }

    /**
     * The columns that {@link #expression} reads. {@code pg_depend} omits built-in functions and references to whole rows, and mixes a policy's
     * USING with its WITH CHECK. So only the columns come from there, and the rest from the stored tree.
     */
    private static String uses(String catalog, String oid, String tree) {
        return """
                (SELECT string_agg(DISTINCT m[1], chr(1)) FROM regexp_matches(%3$s::text, ':relid (\\d+)', 'g') m) AS reads,
                (SELECT string_agg(DISTINCT m[1], chr(1)) FROM regexp_matches(%3$s::text, ':(?:funcid|opfuncid|aggfnoid|winfnoid) (\\d+)', 'g') m) AS calls,
                (SELECT string_agg(d.refobjid || '.' || d.refobjsubid, chr(1)) FROM pg_depend d
                 WHERE d.classid = '%1$s'::regclass AND d.objid = %2$s AND d.refclassid = 'pg_class'::regclass) AS columns,
                strpos(%3$s::text, ':varattno 0 ') > 0 AS has_whole_row""".formatted(catalog, oid, tree);
    }

    /**
     * @param zone that of imported views, by PostgreSQL's name
     * @param announced see {@link SessionZone#announced}; empty if that has failed
     */
    static ForeignAccess read(
            CatalogConnection connection, PostgresRoles server, String zone, Map<String, String> announced)
            throws SQLException {
        connection.execute(PostgresSchemaReader.BEGIN);
        List<Row> schemas = connection.rows(SCHEMAS);
        List<Row> relations = connection.rows(RELATIONS);
        List<Row> policies = connection.rows(POLICIES);
        List<Row> functions = connection.rows(FUNCTIONS);
        List<Row> restricted = connection.rows(RESTRICTED);
        PostgresAccess access = new PostgresAccess(relations, connection.rows(COLUMNS), functions, restricted);
        List<ForeignAccess.Role> roles = server.read(announced, settingsIn(policies, functions));
        connection.execute("COMMIT");
        Map<String, List<Row>> byTable = policies.stream().collect(Collectors.groupingBy(row -> row.text("oid")));
        return new ForeignAccess(
                roles,
                schemas.stream().collect(Collectors.toMap(row -> row.text("name"), PostgresAccess::readers)),
                relations.stream()
                        .map(row -> access.relation(row, byTable.getOrDefault(row.text("oid"), List.of())))
                        .toList(),
                functions.stream()
                        .map(row -> function(row, server.searchPath()))
                        .toList(),
                restricted.stream()
                        .collect(Collectors.toMap(
                                row -> row.text("name"),
                                row -> names(row.text("grantees")),
                                (one, other) ->
                                        one.stream().filter(other::contains).toList())),
                SessionZone.javaName(zone));
    }

    private static Set<String> settingsIn(List<Row> policies, List<Row> functions) {
        return Stream.concat(
                        policies.stream().map(row -> row.text("text")),
                        functions.stream().map(row -> row.text("body")))
                .flatMap(text -> SETTING.matcher(text).results())
                .map(call -> call.group(1))
                .collect(Collectors.toSet());
    }

    private static String nameOf(Row row) {
        return SearchPath.qualified(row.text("schema"), row.text("name"));
    }

    private static List<String> readers(Row row) {
        List<String> all = new ArrayList<>(names(row.text("grantees")));
        all.add(READS_ALL);
        return all;
    }

    private ForeignAccess.Relation relation(Row row, List<Row> policies) {
        Kind kind = switch (row.text("relkind")) {
            case "v" -> row.is("is_invoker") ? Kind.INVOKER_VIEW : Kind.VIEW;
            case "m" -> Kind.MATERIALIZED_VIEW;
            default -> Kind.TABLE;
        };
        return new ForeignAccess.Relation(
                row.text("schema"),
                row.text("name"),
                kind,
                row.text("owner"),
                readers(row),
                columns.getOrDefault(row.text("oid"), List.of()).stream()
                        .map(column -> new ForeignAccess.Column(
                                column.text("name"), names(column.text("grantees")), typeOf(column)))
                        .toList(),
                row.is("relrowsecurity") ? policies.stream().map(this::policy).toList() : null,
                row.is("relforcerowsecurity"),
                kind == Kind.TABLE ? null : expression(row, row.text("oid")));
    }

    private static String typeOf(Row column) {
        String type = column.text("type");
        return type.matches("record|array|(multi)?range") ? ForeignAccess.Column.ANY_TYPE : type;
    }

    private ForeignAccess.Policy policy(Row row) {
        return new ForeignAccess.Policy(
                row.text("name"), !row.is("polpermissive"), names(row.text("roles")), expression(row, ""));
    }

    /** @param view the OID of the view whose query it is, which its tree names too */
    private Expression expression(Row row, String view) {
        Set<String> used = Set.copyOf(names(row.text("columns")));
        Map<String, Set<String>> reads = new TreeMap<>();
        for (String oid : names(row.text("reads"))) {
            if (!oid.equals(view) && !oid.equals("0")) {
                reads.put(
                        relationNames.getOrDefault(oid, "the relation with the OID " + oid),
                        columns.getOrDefault(oid, List.of()).stream()
                                .filter(column ->
                                        row.is("has_whole_row") || used.contains(oid + "." + column.text("attnum")))
                                .map(column -> column.text("name"))
                                .collect(Collectors.toSet()));
            }
        }
        return new Expression(
                row.text("text"),
                reads,
                names(row.text("calls")).stream()
                        .flatMap(oid -> Stream.ofNullable(functionNames.get(oid)))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    private static ForeignAccess.Function function(Row row, String sessionPath) {
        String ownPath = row.values().get("path");
        return new ForeignAccess.Function(
                row.text("schema"),
                row.text("name"),
                row.text("signature"),
                row.text("body"),
                row.text("language").equals("sql"),
                row.is("is_quoted"),
                ownPath,
                SearchPath.parse(!row.is("is_quoted") ? "" : ownPath == null ? sessionPath : ownPath)
                        .schemas(),
                row.is("prosecdef"),
                row.text("owner"),
                names(row.text("grantees")),
                obstacle(row));
    }

    private static @Nullable String obstacle(Row function) {
        if (!function.text("language").equals("sql")) {
            return "is written in " + function.text("language");
        }
        return function.has("setting") ? "sets " + function.text("setting") : null;
    }
}
