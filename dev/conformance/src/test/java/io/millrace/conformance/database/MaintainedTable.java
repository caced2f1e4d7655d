package io.millrace.conformance.database;

import io.millrace.engine.change.GraphVersion;
import io.millrace.planner.SqlSession;
import io.millrace.planner.result.MaintainedTables;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** A maintained table on the engine. It keeps what its sink gets by key, as the topic of a served table does. */
final class MaintainedTable {
    private final PlannedScript script;
    private final PlannedTable table;
    private final NativeQuery query;
    private final int[] key;
    private final int visibleColumns;

    /** Creates table {@code name} in the session. */
    MaintainedTable(SqlSession session, String name, String sql, List<InputTable> inputs) {
        this(
                session.planInserts(List.of(statement("CREATE OR REPLACE MATERIALIZED VIEW " + name + " AS " + sql))),
                inputs);
    }

    MaintainedTable(PlannedScript script, List<InputTable> inputs) {
        this.script = script;
        table = script.sinks().get(0);
        List<String> names =
                table.columns().stream().map(PlannedTable.Column::name).toList();
        key = table.primaryKey().stream().mapToInt(names::indexOf).toArray();
        visibleColumns = (int) names.stream()
                .filter(column -> !MaintainedTables.isHidden(column))
                .count();
        query = new NativeQuery(script, visibleColumns, inputs);
    }

    static SqlStatement statement(String sql) {
        return Script.of("test", sql).statements().get(0);
    }

    SharedQuery shared() {
        return query.shared();
    }

    GraphVersion version() {
        return query.version();
    }

    PlannedTable table() {
        return table;
    }

    List<String> visibleNames() {
        return table.columns().stream()
                .limit(visibleColumns)
                .map(PlannedTable.Column::name)
                .toList();
    }

    /** The last column of the key if that is hidden; otherwise whether there is a key. */
    String kindOfKey() {
        String last = key.length == 0 ? "none" : table.primaryKey().get(key.length - 1);
        return key.length == 0 || MaintainedTables.isHidden(last) ? last : "own";
    }

    List<Row> run(List<TableData> data, NativeQuery.Cut cut, long seed) throws Exception {
        return query.run(data, cut, seed);
    }

    List<Row> run(List<TableData> data, NativeQuery.Cut cut, long seed, Instant start, Instant end) throws Exception {
        return query.run(data, cut, seed, start, end);
    }

    List<SqlWarning> warnings() {
        return script.warnings();
    }

    /** The rows that readers see after these changes, sorted. */
    List<String> fold(List<Row> changes) {
        return fold(changes, Answer::row);
    }

    /** The same with another text for the values of a row. */
    List<String> fold(List<Row> changes, Function<List<@Nullable Object>, String> text) {
        Map<Object, String> rows = new HashMap<>();
        for (Row change : changes) {
            Object identity = key.length == 0 ? rows.size() : keyOf(change);
            if (key.length == 0 && change.getKind() != RowKind.INSERT) {
                return List.of("a table without a key got " + change);
            } else if (isAddition(change)) {
                rows.put(identity, text.apply(values(change).subList(0, visibleColumns)));
            } else {
                rows.remove(identity);
            }
        }
        return rows.values().stream().sorted().toList();
    }

    /** The table as an input of another one. Its fields are in the order of {@link InputTable}: the key first. */
    InputTable asInput() {
        List<Field> fields = keyFirst()
                .mapToObj(table.columns()::get)
                .map(column -> new Field(column.name(), column.type(), true))
                .toList();
        return new InputTable(
                table.name(),
                fields,
                key.length,
                key.length == 0 ? InputTable.Stream.APPEND : InputTable.Stream.UPSERT,
                -1);
    }

    /** The records of the table's topic: a tombstone has only the key. */
    TableData topic(List<Row> changes) {
        List<Change> records = new ArrayList<>();
        for (Row change : changes) {
            RowKind kind =
                    key.length == 0 ? RowKind.INSERT : isAddition(change) ? RowKind.UPDATE_AFTER : RowKind.DELETE;
            List<@Nullable Object> values = new ArrayList<>();
            keyFirst()
                    .forEach(column -> values.add(
                            kind == RowKind.DELETE && values.size() >= key.length ? null : change.getField(column)));
            records.add(new Change(records.size(), kind, values));
        }
        return new TableData(asInput(), records);
    }

    private IntStream keyFirst() {
        return IntStream.concat(
                IntStream.of(key),
                IntStream.range(0, table.columns().size())
                        .filter(column -> IntStream.of(key).noneMatch(other -> other == column)));
    }

    private List<@Nullable Object> keyOf(Row row) {
        return IntStream.of(key)
                .mapToObj(row::getField)
                .map(value -> value instanceof Object[] array ? Arrays.asList(array) : value)
                .toList();
    }

    private static List<@Nullable Object> values(Row row) {
        return IntStream.range(0, row.getArity()).mapToObj(row::getField).toList();
    }

    private static boolean isAddition(Row row) {
        return row.getKind() == RowKind.INSERT || row.getKind() == RowKind.UPDATE_AFTER;
    }
}
