package io.millrace.conformance.database;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Causes;
import io.millrace.base.Json;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Runs the queries of another project's test scripts as materialized views, and compares their rows with PostgreSQL's. All other statements run
 * only in PostgreSQL. What a query reads there, views included, becomes a table whose rows are inserted, partly deleted and inserted again.
 * {@code -Dpostgres.ways=port} runs them as reads on the SQL port instead.
 */
final class SqlSuite implements AutoCloseable {
    private static final int MAX_ROWS = 200;
    private static final int SHUFFLES = 12;
    private static final Pattern PIECE =
            Pattern.compile("--[^\n]*+|/\\*.*?\\*/|'[^']*+'|\"[^\"]*+\"|(\\$[a-z_]*\\$).*?\\1|.", Pattern.DOTALL);
    private static final Pattern QUERY = Pattern.compile("(?is)[(\\s]*(select|with|values|table)\\b.*");
    private static final Pattern UNORDERED_LIMIT = Pattern.compile("(?i)\\bfrom\\s+\\w+\\s+limit\\s+\\d+$");
    /** Catalogs, locks and chance have no meaning for a view. */
    private static final Pattern NOT_FOR_VIEWS =
            Pattern.compile("(?i)\\b(pg_\\w+|information_schema|tableoid|ctid|random|for\\s+(update|share))\\b");

    private static final Map<String, String> TYPE_NAMES = Map.of(
            "integer",
            "int",
            "double precision",
            "float8",
            "timestamp without time zone",
            "timestamp",
            "timestamp with time zone",
            "timestamptz",
            "time without time zone",
            "time");
    private static final Pattern KEPT_TYPE =
            Pattern.compile("boolean|smallint|bigint|real|date|jsonb?|uuid|numeric(\\(.*\\))?|(integer|text)\\[]");

    enum Outcome {
        EQUAL,
        WRONG,
        /** With an error message, when the view is created or while it runs. */
        REFUSED,
        /** PostgreSQL's own answer depends on the order of the stored rows, or it ends with a LIMIT without ORDER BY. */
        UNDECIDED,
        /** PostgreSQL refuses it, or it reads no table, a large one, a catalog, or the script's own functions and types. */
        LEFT_OUT
    }

    private final PostgresReference postgres = new PostgresReference();
    private final Connection connection = postgres.connect();
    private final Predicate<String> only =
            Pattern.compile(System.getProperty("postgres.only", "")).asPredicate();
    private final Map<Outcome, List<String>> results = new EnumMap<>(Outcome.class);
    private final @Nullable PostgresPort port =
            "port".equals(System.getProperty("postgres.ways")) ? new PostgresPort() : null;
    private int turn;

    SqlSuite() throws Exception {
        execute("SET statement_timeout = '5s'; SET TIME ZONE 'UTC'");
    }

    /** The queries with an outcome, each with its reason. */
    List<String> with(Outcome outcome) {
        return results.computeIfAbsent(outcome, none -> new ArrayList<>());
    }

    String summary() {
        return Stream.of(Outcome.values())
                .map(outcome -> with(outcome).size() + " " + outcome)
                .collect(Collectors.joining(", "));
    }

    /** Without comments. */
    static List<String> statements(String script) {
        List<String> statements = new ArrayList<>();
        StringBuilder statement = new StringBuilder();
        PIECE.matcher(script + "\n;").results().map(MatchResult::group).forEach(piece -> {
            if (piece.equals(";")) {
                statements.add(statement.toString().strip());
                statement.setLength(0);
            } else {
                statement.append(piece.startsWith("--") || piece.startsWith("/*") ? " " : piece);
            }
        });
        return statements;
    }

    void run(String script, List<String> statements) throws Exception {
        for (String sql : statements) {
            if (QUERY.matcher(sql).matches()) {
                compare(script + ": " + sql.replaceAll("\\s+", " "), sql);
            } else if (!sql.matches("(?is)(explain|begin|rollback|commit|set|reset|analyze|vacuum|copy)\\b.*")) {
                execute(sql);
            }
        }
        execute("DISCARD TEMP");
    }

    /** Scripts have statements that are meant to fail. */
    private boolean execute(String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    private List<List<@Nullable String>> ask(String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(sql)) {
            List<List<@Nullable String>> rows = new ArrayList<>();
            while (found.next()) {
                List<@Nullable String> row = new ArrayList<>();
                for (int i = 1; i <= found.getMetaData().getColumnCount(); i++) {
                    row.add(found.getString(i));
                }
                rows.add(row);
            }
            return rows;
        }
    }

    private void compare(String label, String given) throws Exception {
        String query = only.test(label) && !NOT_FOR_VIEWS.matcher(given).find() ? withUniqueNames(given) : null;
        List<TableData> tables = query == null ? List.of() : tables(query);
        JsonNode expected = query == null || tables.isEmpty() ? null : answer(query);
        if (query == null
                || expected == null
                || expected.has("error")
                || expected.get("rows").size() > 25 * MAX_ROWS) {
            with(Outcome.LEFT_OUT).add(label);
            return;
        }
        List<InputTable> inputs = tables.stream().map(TableData::table).toList();
        Optional<String> difference;
        try {
            if (port != null) {
                tables.forEach(port::load);
            }
            difference = (port != null
                            ? port.result(query, true)
                            : new PostgresView(PostgresView.session(inputs, "UTC"), query, inputs)
                                    .result(tables, NativeQuery.Cut.inTurn(++turn), turn))
                    .rowDifference(expected);
        } catch (RuntimeException | SQLException e) {
            report(Outcome.REFUSED, label, e + " (" + Causes.root(e) + ")");
            return;
        }
        if (difference.isEmpty()) {
            with(Outcome.EQUAL).add(label);
        } else {
            report(
                    UNORDERED_LIMIT.matcher(given).find() || dependsOnOrder(query, inputs, expected)
                            ? Outcome.UNDECIDED
                            : Outcome.WRONG,
                    label,
                    difference.get());
        }
    }

    private void report(Outcome outcome, String label, String reason) {
        with(outcome).add(label + "\n    " + reason);
        System.out.println(outcome + " " + label + "\n    " + reason);
    }

    /** Null if PostgreSQL refuses it. */
    private @Nullable String withUniqueNames(String query) {
        try (PreparedStatement statement = connection.prepareStatement("SELECT * FROM (" + query + ") q")) {
            return IntStream.rangeClosed(1, statement.getMetaData().getColumnCount())
                    .mapToObj(i -> "c" + i)
                    .collect(Collectors.joining(", ", "SELECT * FROM (" + query + ") q (", ")"));
        } catch (SQLException e) {
            return null;
        }
    }

    private JsonNode answer(String query) throws IOException {
        try {
            return Json.mapper()
                    .reader()
                    .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .readTree(ask("SELECT answer(" + PostgresValues.literal(query) + ")")
                            .get(0)
                            .get(0));
        } catch (SQLException e) {
            return Json.mapper().createObjectNode().put("error", e.getMessage());
        }
    }

    private boolean dependsOnOrder(String query, List<InputTable> tables, JsonNode expected) throws IOException {
        String shuffled = tables.stream()
                .map(table -> table.name() + " AS MATERIALIZED (SELECT * FROM " + table.name() + " ORDER BY random())")
                .collect(Collectors.joining(", ", "WITH ", " " + query));
        Function<JsonNode, List<String>> rows = answer -> answer.get("rows")
                .valueStream()
                .map(JsonNode::toString)
                .sorted()
                .toList();
        execute("SELECT setseed(0)");
        for (int i = 0; i < SHUFFLES; i++) {
            JsonNode other = answer(shuffled);
            if (other.has("rows") && !rows.apply(other).equals(rows.apply(expected))) {
                return true;
            }
        }
        return false;
    }

    /** Empty if the query is left out. */
    private List<TableData> tables(String query) throws SQLException {
        if (!execute("CREATE TEMP VIEW probed AS " + query)) {
            return List.of();
        }
        List<List<@Nullable String>> used = ask("""
                SELECT DISTINCT c.relname FROM pg_rewrite r JOIN pg_depend d ON d.objid = r.oid AND d.refobjid <> r.ev_class
                LEFT JOIN pg_class c ON c.oid = d.refobjid AND c.relkind <> 'S' AND c.relname ~ '^[a-z0-9_]+$'
                WHERE r.ev_class = 'probed'::regclass AND d.refclassid <> 'pg_constraint'::regclass ORDER BY 1""");
        execute("DROP VIEW probed");
        List<TableData> tables = new ArrayList<>();
        for (List<@Nullable String> row : used) {
            TableData table = row.get(0) == null ? null : table(row.get(0));
            if (table == null) {
                return List.of();
            }
            tables.add(table);
        }
        return tables;
    }

    /** Null if it is too large, has a name that needs quotes, or a value that does not fit the type of its column. */
    private @Nullable TableData table(String name) {
        try {
            List<List<@Nullable String>> columns = ask(
                    "SELECT attname, format_type(atttypid, atttypmod), attnotnull FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped AND attrelid = '"
                            + name + "'::regclass ORDER BY attnum");
            List<Field> fields = columns.stream()
                    .map(column -> new Field(column.get(0), type(column.get(1)), "f".equals(column.get(2))))
                    .toList();
            for (List<@Nullable String> column : columns) {
                boolean isMissing =
                        type(column.get(1)).equals("text") && !column.get(1).matches("text|name|character varying.*");
                if (!column.get(0).matches("[a-z0-9_]+")) {
                    return null;
                } else if (isMissing) {
                    execute("ALTER TABLE " + name + " ALTER " + column.get(0) + " TYPE text");
                }
            }
            List<List<@Nullable String>> rows = ask(fields.stream()
                    .map(SqlSuite::asText)
                    .collect(Collectors.joining(", ", "SELECT ", " FROM " + name + " LIMIT " + (MAX_ROWS + 1))));
            int keySize =
                    ask("SELECT FROM pg_constraint, unnest(conkey) WHERE contype = 'p' AND cardinality(conkey) >= ALL (conkey) AND conrelid = '"
                                    + name + "'::regclass AND conrelid NOT IN (SELECT inhparent FROM pg_inherits)")
                            .size();
            List<Change> changes = new ArrayList<>();
            for (int round = 0; round < 3; round++) {
                for (int row = 0; row < rows.size(); row += round == 0 ? 1 : 3) {
                    List<@Nullable String> texts = rows.get(row);
                    changes.add(new Change(
                            row,
                            round == 1 ? RowKind.DELETE : RowKind.INSERT,
                            IntStream.range(0, fields.size())
                                    .mapToObj(i ->
                                            PostgresValues.parse(fields.get(i).type(), texts.get(i)))
                                    .toList()));
                }
            }
            return rows.size() > MAX_ROWS || fields.isEmpty()
                    ? null
                    : new TableData(new InputTable(name, fields, keySize, InputTable.Stream.CHANGELOG, -1), changes);
        } catch (SQLException | IllegalArgumentException | ArithmeticException | DateTimeException e) {
            return null;
        }
    }

    /** One that tables cannot have becomes text, in PostgreSQL too. */
    private static String type(String postgres) {
        return KEPT_TYPE.matcher(postgres).matches() ? postgres : TYPE_NAMES.getOrDefault(postgres, "text");
    }

    /** As {@link PostgresValues#parse} takes it. */
    private static String asText(Field field) {
        String column = '"' + field.name() + '"';
        if (field.type().endsWith("[]")) {
            return "array_to_string(" + column + ", ',', 'NULL')";
        }
        return field.type().startsWith("json")
                ? column + "::text"
                : "to_json(" + column + (field.type().equals("timestamptz") ? "::timestamp" : "") + ") #>> '{}'";
    }

    @Override
    public void close() throws IOException, SQLException {
        try (postgres;
                port) {
            connection.close();
        }
    }
}
