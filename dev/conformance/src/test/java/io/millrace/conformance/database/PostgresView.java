package io.millrace.conformance.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.planner.MaintainedTables;
import io.millrace.planner.PlannedScript;
import io.millrace.planner.PlannedTable;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.Script;
import io.millrace.planner.SqlDialect;
import io.millrace.planner.SqlFile;
import io.millrace.planner.SqlSession;
import io.millrace.planner.SqlStatement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;

/** A materialized view in PostgreSQL's dialect, on the native engine. */
final class PostgresView {
    /** Errors add up in sums and quotients of quotients. */
    private static final double TOLERANCE = 1e-11;

    private final PlannedTable table;
    private final List<PlannedTable.Column> columns;
    private final NativeQuery query;

    PostgresView(SqlSession session, String sql, List<InputTable> inputs) {
        PlannedScript script =
                session.planInserts(List.of(statement("CREATE OR REPLACE MATERIALIZED VIEW asked AS " + sql)));
        table = script.sinks().get(0);
        columns = table.columns().stream()
                .filter(column -> !MaintainedTables.isHidden(column.name()))
                .toList();
        query = new NativeQuery(script, columns.size(), inputs);
    }

    /** @param tables their fields have the types of PostgreSQL */
    static SqlSession session(List<InputTable> tables, String zone) {
        SqlSession session = new SqlSession(PlannerOptions.defaults());
        session.execute(statement("SET 'table.local-time-zone' = '" + zone + "'"));
        tables.forEach(table -> session.execute(statement(table.planned())));
        return session;
    }

    static SqlStatement statement(String sql) {
        return Script.read(List.of(new SqlFile("test", sql)), SqlDialect.POSTGRES.asVariables())
                .statements()
                .get(0);
    }

    List<PlannedTable.Column> columns() {
        return columns;
    }

    /** What readers see after all changes. */
    List<Row> rows(List<TableData> data, NativeQuery.Cut cut, long seed) throws Exception {
        List<String> names =
                table.columns().stream().map(PlannedTable.Column::name).toList();
        Map<Object, Row> rows = new LinkedHashMap<>();
        for (Row change : query.run(data, cut, seed)) {
            Object key = table.primaryKey().isEmpty()
                    ? rows.size()
                    : Row.of(table.primaryKey().stream()
                            .map(column -> change.getField(names.indexOf(column)))
                            .toArray());
            if (change.getKind() == RowKind.INSERT || change.getKind() == RowKind.UPDATE_AFTER) {
                rows.put(key, change);
            } else {
                rows.remove(key);
            }
        }
        return new ArrayList<>(rows.values());
    }

    /** How the names, types or rows differ from PostgreSQL's answer; empty if they agree. */
    Optional<String> difference(JsonNode expected, List<TableData> data, NativeQuery.Cut cut, long seed)
            throws Exception {
        List<String> header = columns.stream()
                .map(column -> column.name() + " " + PostgresValues.typeName(column.type()))
                .toList();
        List<String> wanted = IntStream.range(0, expected.get("names").size())
                .mapToObj(i -> expected.get("names").get(i).asText() + " "
                        + PostgresValues.typeName(expected.get("types").get(i)))
                .toList();
        if (!header.equals(wanted)) {
            return Optional.of("the columns are " + header + ", but PostgreSQL has " + wanted);
        }
        List<Row> extra = rows(data, cut, seed);
        List<JsonNode> missing = new ArrayList<>();
        for (JsonNode row : expected.get("rows")) {
            int found = IntStream.range(0, extra.size())
                    .filter(i -> agree(extra.get(i), row))
                    .findFirst()
                    .orElse(-1);
            if (found < 0) {
                missing.add(row);
            } else {
                extra.remove(found);
            }
        }
        return missing.isEmpty() && extra.isEmpty()
                ? Optional.empty()
                : Optional.of(cut + ": missing " + missing.stream().limit(3).toList() + ", extra "
                        + extra.stream().limit(3).toList());
    }

    private boolean agree(Row row, JsonNode expected) {
        return IntStream.range(0, columns.size())
                .allMatch(i ->
                        PostgresValues.agree(row.getField(i), columns.get(i).type(), expected.get(i), TOLERANCE));
    }
}
