package io.millrace.connect.cdc;

import io.millrace.base.SearchPath;
import io.millrace.connect.cdc.CatalogConnection.Row;
import io.millrace.connect.feed.ForeignSchema;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the functions that the views of a PostgreSQL database can use. */
final class PostgresRoutines {
    /** The settings that are left out only tune how PostgreSQL computes a result. A composite result is described by its fields. */
    private static final String FUNCTIONS = """
            SELECT p.oid, n.nspname AS schema, p.proname AS name, p.prokind = 'a' AS is_aggregate, l.lanname AS language,
              p.proisstrict, p.prosecdef, p.proretset, p.prosrc AS body,
              CASE WHEN n.nspname = 'public' THEN '' ELSE quote_ident(n.nspname) || '.' END || quote_ident(p.proname) AS sql_name,
              pg_get_function_arguments(p.oid) AS arguments, pg_get_function_result(p.oid) AS result,
              (SELECT string_agg(format_type(t, NULL), chr(1) ORDER BY place)
               FROM unnest(p.proargtypes::oid[]) WITH ORDINALITY a (t, place)) AS types,
              (SELECT string_agg(quote_ident(a.attname) || ' ' || format_type(a.atttypid, NULL), chr(1) ORDER BY a.attnum)
               FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND NOT a.attisdropped
               WHERE c.oid = r.typrelid AND c.relkind = 'c') AS fields,
              (SELECT string_agg(' SET ' || CASE WHEN s = 'search_path=""' THEN 'search_path=public' WHEN s LIKE 'search\\_path=%' THEN s
                 ELSE split_part(s, '=', 1) || '=' || quote_literal(substr(s, strpos(s, '=') + 1)) END, '')
               FROM unnest(p.proconfig) s
               WHERE s !~ '^(enable_|jit|plan_cache_mode|work_mem|.*_(cost|timeout|collapse_limit)=|max_parallel|client_min)') AS settings,
              l.lanname = 'sql' AND p.prosrc <> '' AND NOT EXISTS (SELECT FROM unnest(p.proconfig) s WHERE s LIKE 'search\\_path=%') AS takes_path,
              CASE WHEN l.lanname = 'sql' AND p.prosrc = '' THEN pg_get_functiondef(p.oid) END AS statement
            FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace JOIN pg_language l ON l.oid = p.prolang
              JOIN pg_type r ON r.oid = p.prorettype
            WHERE n.nspname !~ '^pg_|^information_schema$' AND p.prokind <> 'p' AND r.typname NOT IN ('trigger', 'event_trigger')
              AND p.oid NOT IN (SELECT objid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND deptype = 'e')
            ORDER BY 2, 3, oidvectortypes(p.proargtypes)""";

    private static final Pattern CALL = Pattern.compile("\"?([\\w$]+)\"?\\s*\\(");
    private static final String ATOMIC = "\nBEGIN ATOMIC\n";
    private static final String RETURN = "\nRETURN ";

    private PostgresRoutines() {}

    /** @param sessionPath the {@code search_path} of the database's sessions */
    static List<ForeignSchema.Routine> read(CatalogConnection connection, String sessionPath) throws SQLException {
        List<Row> all = connection.rows(FUNCTIONS);
        Map<String, List<Row>> byName = all.stream()
                .collect(Collectors.groupingBy(row -> row.text("name").toLowerCase(Locale.ROOT)));
        return all.stream()
                .map(function -> routine(function, byName, SearchPath.parse(sessionPath)))
                .toList();
    }

    /** PostgreSQL does not record what a quoted body calls, so that goes by name. */
    private static ForeignSchema.Routine routine(Row function, Map<String, List<Row>> byName, SearchPath sessionPath) {
        String language = function.is("is_aggregate")
                ? "a user-defined aggregate"
                : function.text("language").equals("sql")
                        ? ForeignSchema.Routine.SQL
                        : "a function in " + function.text("language");
        String body = body(function);
        List<String> calls = CALL.matcher(language.equals(ForeignSchema.Routine.SQL) ? body : "")
                .results()
                .map(call -> call.group(1).toLowerCase(Locale.ROOT))
                .distinct()
                .flatMap(name -> byName.getOrDefault(name, List.of()).stream())
                .map(other -> other.text("oid"))
                .toList();
        return new ForeignSchema.Routine(
                function.text("oid"),
                function.text("schema"),
                function.text("name"),
                head(function) + (function.is("takes_path") ? setting(sessionPath) : ""),
                body,
                language,
                PostgresTables.names(function.text("types")),
                function.is("proretset") || function.has("fields"),
                calls);
    }

    private static String setting(SearchPath path) {
        return path.equals(SearchPath.DEFAULT)
                ? ""
                : path.schemas().stream()
                        .map(Publication::quoted)
                        .collect(Collectors.joining(", ", " SET search_path=", ""));
    }

    private static String head(Row function) {
        List<String> fields = PostgresTables.names(function.text("fields"));
        String arguments = function.text("arguments");
        String result = " RETURNS " + function.text("result");
        if (!fields.isEmpty() && function.is("proretset")) {
            result = " RETURNS TABLE (" + String.join(", ", fields) + ")";
        } else if (!fields.isEmpty()) {
            arguments += (arguments.isEmpty() ? "OUT " : ", OUT ") + String.join(", OUT ", fields);
            result = "";
        }
        return "CREATE FUNCTION " + function.text("sql_name") + "(" + arguments + ")" + result + "\nLANGUAGE sql"
                + (function.is("proisstrict") ? " STRICT" : "") + (function.is("prosecdef") ? " SECURITY DEFINER" : "")
                + function.text("settings");
    }

    /** PostgreSQL stores a body in the standard's syntax as a tree, and prints it at the end of the definition. */
    private static String body(Row function) {
        String statement = function.text("statement").strip();
        if (statement.contains(ATOMIC)) {
            return statement.substring(
                    statement.indexOf(ATOMIC) + ATOMIC.length(), statement.length() - "END".length());
        }
        return statement.contains(RETURN)
                ? "SELECT " + statement.substring(statement.indexOf(RETURN) + RETURN.length())
                : function.text("body");
    }
}
