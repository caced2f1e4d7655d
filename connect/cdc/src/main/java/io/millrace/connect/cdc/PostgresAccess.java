package io.millrace.connect.cdc;

import static io.millrace.connect.cdc.PostgresTables.names;

import io.millrace.base.SearchPath;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.ForeignAccess;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the grants and row policies of a PostgreSQL database. */
final class PostgresAccess {
    private static final String RELATIONS = """
            SELECT c.oid, n.nspname AS schema, c.relname AS name, c.relkind IN ('r', 'p') AS is_table, c.relrowsecurity,
              (SELECT string_agg(DISTINCT CASE WHEN a.grantee = 0 THEN 'public' ELSE pg_get_userbyid(a.grantee)::text END, chr(1))
               FROM aclexplode(c.relacl) a
               WHERE a.privilege_type = 'SELECT' AND a.grantee <> c.relowner AND pg_get_userbyid(a.grantee) <> current_user) AS readers
            FROM %s WHERE c.relkind IN ('r', 'p', 'v', 'm') ORDER BY 2, 3""".formatted(PostgresSchemaReader.RELATIONS);

    /** A policy without USING neither gives nor withholds a row. */
    private static final String POLICIES = """
            SELECT p.polrelid AS oid, p.polname AS name, p.polpermissive, pg_get_expr(p.polqual, p.polrelid, true) AS condition,
              CASE WHEN p.polroles = '{0}' THEN 'public' ELSE (
                SELECT string_agg(r.rolname, chr(1) ORDER BY r.rolname) FROM pg_roles r
                WHERE r.oid = ANY (p.polroles) OR (NOT p.polpermissive AND NOT r.rolsuper AND NOT r.rolbypassrls
                  AND EXISTS (SELECT FROM unnest(p.polroles) named WHERE pg_has_role(r.oid, named, 'USAGE')))) END AS roles
            FROM pg_policy p WHERE p.polcmd IN ('r', '*') AND p.polqual IS NOT NULL ORDER BY p.polname""";

    /** A body in quotes is in prosrc. One that PostgreSQL has parsed is printed after the header, which ends at the first line without indentation. */
    private static final String FUNCTIONS = """
            SELECT n.nspname AS schema, p.proname AS name, l.lanname AS language, p.prosecdef,
              '(' || pg_get_function_arguments(p.oid) || ') RETURNS ' || pg_get_function_result(p.oid)
                || CASE WHEN p.proisstrict THEN ' STRICT' ELSE '' END AS signature,
              CASE WHEN l.lanname <> 'sql' THEN '' WHEN p.prosrc <> '' THEN p.prosrc ELSE coalesce(
                'SELECT ' || substring(pg_get_functiondef(p.oid) FROM '\\nRETURN (.*)'),
                substring(pg_get_functiondef(p.oid) FROM '\\nBEGIN ATOMIC\\n(.*)END\\s*$')) END AS body,
              (SELECT substr(s, 13) FROM unnest(p.proconfig) s WHERE s LIKE 'search_path=%' AND p.prosrc <> '') AS path,
              (SELECT min(split_part(s, '=', 1)) FROM unnest(p.proconfig) s WHERE s NOT LIKE 'search_path=%' AND s <> 'row_security=off') AS setting,
              (SELECT min(c.relname) FROM pg_class c, pg_roles o
               WHERE p.prosecdef AND l.lanname = 'sql' AND o.oid = p.proowner AND NOT o.rolsuper AND NOT o.rolbypassrls AND c.relrowsecurity
                 AND (c.relforcerowsecurity OR NOT pg_has_role(o.oid, c.relowner, 'USAGE'))) AS filtered
            FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace JOIN pg_language l ON l.oid = p.prolang
            WHERE p.prokind = 'f' AND n.nspname !~ '^pg_|^information_schema$'
              AND p.oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND deptype = 'e')
            ORDER BY 1, 2, p.oid""";

    private PostgresAccess() {}

    static ForeignAccess read(CatalogConnection connection) throws SQLException {
        connection.execute(PostgresSchemaReader.BEGIN);
        List<Row> relations = connection.rows(RELATIONS);
        Map<String, List<ForeignAccess.Policy>> policies = connection.rows(POLICIES).stream()
                .collect(Collectors.groupingBy(
                        row -> row.text("oid"), Collectors.mapping(PostgresAccess::policy, Collectors.toList())));
        List<Row> functions = connection.rows(FUNCTIONS);
        connection.execute("COMMIT");
        return new ForeignAccess(
                relations.stream()
                        .map(row -> new ForeignAccess.Relation(
                                row.text("schema"),
                                row.text("name"),
                                row.is("is_table"),
                                names(row.text("readers")),
                                row.is("relrowsecurity") ? policies.getOrDefault(row.text("oid"), List.of()) : null))
                        .toList(),
                functions.stream().map(PostgresAccess::function).toList());
    }

    private static ForeignAccess.Policy policy(Row row) {
        return new ForeignAccess.Policy(
                row.text("name"), !row.is("polpermissive"), names(row.text("roles")), row.text("condition"));
    }

    private static ForeignAccess.Function function(Row row) {
        return new ForeignAccess.Function(
                row.text("schema"),
                row.text("name"),
                row.text("signature"),
                row.text("body"),
                SearchPath.parse(row.text("path")).schemas(),
                row.is("prosecdef"),
                obstacle(row));
    }

    private static @Nullable String obstacle(Row function) {
        if (!function.text("language").equals("sql")) {
            return "is written in " + function.text("language");
        } else if (function.has("setting")) {
            return "sets " + function.text("setting");
        }
        return function.has("filtered")
                ? "runs as an owner who is subject to the policies of " + function.text("filtered")
                : null;
    }
}
