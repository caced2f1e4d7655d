package io.millrace.conformance.database;

import io.millrace.planner.PlannerOptions;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;

/** A materialized view in PostgreSQL's dialect, on the native engine. */
final class PostgresView {
    final PlannedScript script;
    private final PlannedTable table;
    private final List<PlannedTable.Column> columns;
    private final NativeQuery query;

    PostgresView(SqlSession session, String sql, List<InputTable> inputs) {
        script = session.planInserts(List.of(statement("CREATE OR REPLACE MATERIALIZED VIEW asked AS " + sql)));
        table = script.sinks().get(0);
        columns = table.columns().stream()
                .filter(column -> !MaintainedTables.isHidden(column.name()))
                .toList();
        query = new NativeQuery(script, columns.size(), inputs);
    }

    /** @param tables their fields have the types of PostgreSQL */
    static SqlSession session(List<InputTable> tables, String zone) {
        return session(tables, zone, "");
    }

    /** @param locale see {@link PostgresTables#types} */
    static SqlSession session(List<InputTable> tables, String zone, String locale) {
        SqlSession session = new SqlSession(PlannerOptions.defaults());
        session.execute(statement("SET 'table.local-time-zone' = '" + zone + "'"));
        PostgresTables.types(locale).forEach(type -> session.execute(statement(type)));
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
        return rows(query.run(data, cut, seed));
    }

    List<Row> rows(List<Row> changes) {
        List<String> names =
                table.columns().stream().map(PlannedTable.Column::name).toList();
        Map<Object, Row> rows = new LinkedHashMap<>();
        for (Row change : changes) {
            Object key = table.primaryKey().isEmpty()
                    ? rows.size()
                    : Row.of(table.primaryKey().stream()
                            .map(column -> change.getField(names.indexOf(column)))
                            // Row.equals tells an Object[] from an Integer[] with the same elements.
                            .map(value -> value instanceof Object[] array ? Arrays.asList(array) : value)
                            .toArray());
            if (change.getKind() == RowKind.INSERT || change.getKind() == RowKind.UPDATE_AFTER) {
                rows.put(key, change);
            } else {
                rows.remove(key);
            }
        }
        return new ArrayList<>(rows.values());
    }

    PostgresResult result(List<TableData> data, NativeQuery.Cut cut, long seed) throws Exception {
        return result(query.run(data, cut, seed));
    }

    /** The same while the clock goes from one time to another. */
    PostgresResult result(List<TableData> data, NativeQuery.Cut cut, long seed, Instant start, Instant end)
            throws Exception {
        return result(query.run(data, cut, seed, start, end));
    }

    private PostgresResult result(List<Row> changes) {
        return new PostgresResult(
                columns.stream()
                        .map(column -> new PostgresResult.Column(
                                column.name(), PostgresValues.typeName(column.type()), column.type()))
                        .toList(),
                rows(changes));
    }
}
