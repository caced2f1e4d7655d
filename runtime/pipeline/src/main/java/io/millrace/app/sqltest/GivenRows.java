package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Literal;
import io.millrace.app.sqltest.syntax.Name;
import io.millrace.app.sqltest.syntax.Place;
import io.millrace.app.sqltest.syntax.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * The rows that one test has given a table, step by step. Turns INSERT, UPDATE and DELETE into changes for every pipeline that
 * reads the table; each may declare it with other columns.
 */
final class GivenRows {
    private final List<InputTable> readers;
    private final List<TableSchema> schemas;
    /** The columns of the primary key; empty if there is none, or if it has hidden columns, which get the serial number. */
    private final List<String> key;
    /** By key, or else by serial number. */
    private final Map<Object, Row> rows = new LinkedHashMap<>();

    private int serials;

    /** @param serial stays the same through updates */
    private record Row(Map<String, Literal> values, int serial, long clockMillis, Place place) {}

    GivenRows(List<InputTable> readers) {
        this.readers = readers;
        this.schemas = readers.stream().map(InputTable::schema).toList();
        this.key = schemas.stream()
                .filter(schema -> !schema.key().isEmpty() && schema.visible().containsAll(schema.key()))
                .map(schema -> schema.names(schema.key()))
                .findFirst()
                .orElse(List.of());
    }

    /** The rows of an INSERT, each as its values by column. */
    static List<Map<String, Literal>> values(Step.Insert insert, List<TableSchema> schemas) {
        insert.columns().forEach(column -> requireColumn(insert.table(), column, schemas));
        TableSchema first = schemas.get(0);
        List<String> columns = insert.columns().isEmpty()
                ? first.columns().stream()
                        .filter(column -> !column.isHidden() && column.metadataKey() == null)
                        .map(TableSchema.Column::name)
                        .toList()
                : insert.columns().stream().map(Name::text).toList();
        List<Map<String, Literal>> rows = new ArrayList<>();
        for (Step.Row row : insert.rows()) {
            requireWidth(row, columns);
            Map<String, Literal> values = new HashMap<>();
            for (int i = 0; i < columns.size(); i++) {
                values.put(columns.get(i), row.values().get(i));
            }
            rows.add(values);
        }
        return rows;
    }

    static void requireWidth(Step.Row row, List<String> columns) {
        int size = row.values().size();
        if (size != columns.size()) {
            throw row.place()
                    .error(
                            "This row has " + size + (size == 1 ? " value" : " values") + " for the columns "
                                    + Check.Rows.line("", columns),
                            "Name the columns that you give in parentheses after the table.");
        }
    }

    private static void requireColumn(Name table, Name column, List<TableSchema> schemas) {
        List<String> known = schemas.stream()
                .flatMap(schema -> schema.names(schema.visible()).stream())
                .distinct()
                .toList();
        if (!known.contains(column.text())) {
            throw TableSchema.unknownColumn(table, column, known);
        }
    }

    /** A row whose key exists replaces the earlier one. */
    List<Action.Event> insert(Step.Insert insert, long clockMillis) {
        List<Map<String, Literal>> values = values(insert, schemas);
        List<Action.Event> events = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            Row row = new Row(
                    values.get(i), serials++, clockMillis, insert.rows().get(i).place());
            Row before = rows.put(identity(row), row);
            if (before != null) {
                requireUpdatable(insert.table(), row.place(), "An earlier row has the same key, and '");
            }
            events.add(event(before, row));
        }
        return events;
    }

    List<Action.Event> update(Step.Update update, long clockMillis) {
        update.assignments().forEach(pair -> requireColumn(update.table(), pair.column(), schemas));
        List<Action.Event> events = new ArrayList<>();
        for (Row before : select(update, update.conditions())) {
            Map<String, Literal> values = new HashMap<>(before.values());
            update.assignments().forEach(pair -> values.put(pair.column().text(), pair.value()));
            Row after = new Row(values, before.serial(), clockMillis, update.place());
            rows.remove(identity(before));
            if (rows.put(identity(after), after) != null) {
                throw update.place().error("This update gives two rows the same key", null);
            }
            events.add(event(before, after));
        }
        return events;
    }

    List<Action.Event> delete(Step.Delete delete) {
        List<Action.Event> events = new ArrayList<>();
        for (Row row : select(delete, delete.conditions())) {
            rows.remove(identity(row));
            events.add(event(row, null));
        }
        return events;
    }

    private List<Row> select(Step.Write step, List<Step.Pair> conditions) {
        requireUpdatable(step.table(), step.table().place(), "'");
        List<Row> selected = new ArrayList<>(rows.values());
        for (Step.Pair condition : conditions) {
            requireColumn(step.table(), condition.column(), schemas);
            String column = condition.column().text();
            String wanted = text(column, condition.value());
            selected.removeIf(row -> !text(column, row.values().get(column)).equals(wanted));
        }
        if (selected.isEmpty()) {
            throw step.place()
                    .error(
                            "This statement matches no row of '" + step.table().text() + "'",
                            "It sees the rows that this test has inserted with VALUES or SELECT.");
        }
        return selected;
    }

    private void requireUpdatable(Name table, Place place, String lead) {
        if (readers.stream().anyMatch(InputTable::isInsertOnly)) {
            throw place.error(
                    lead + table.text() + "' is append-only: its source never updates or deletes a row",
                    "Sources with changes are upsert topics, CDC tables, lookup tables and materialized views with a key.");
        }
    }

    private Object identity(Row row) {
        return key.isEmpty()
                ? row.serial()
                : key.stream()
                        .map(column -> text(column, row.values().get(column)))
                        .toList();
    }

    private String text(String column, @Nullable Literal literal) {
        TableSchema schema = schemas.stream()
                .filter(each -> each.indexOf(column) >= 0)
                .findFirst()
                .orElseThrow();
        var type = schema.type(schema.indexOf(column));
        return LiteralText.EXACT.of(literal == null ? null : LiteralValues.convert(literal, type, schema.zone()), type);
    }

    private Action.Event event(@Nullable Row before, @Nullable Row after) {
        List<Action.Change> changes = new ArrayList<>();
        for (InputTable reader : readers) {
            Action.Change removed = before == null ? null : change(reader, before, RowKind.DELETE);
            Action.Change added = after == null ? null : change(reader, after, RowKind.INSERT);
            if (removed != null && added != null && keyOf(removed).equals(keyOf(added))) {
                removed.row().setRowKind(RowKind.UPDATE_BEFORE);
                added.row().setRowKind(RowKind.UPDATE_AFTER);
            }
            if (removed != null) {
                changes.add(removed);
            }
            if (added != null) {
                changes.add(added);
            }
        }
        return new Action.Event(changes, List.of());
    }

    /** The whole key of a changed row, including its hidden columns. */
    private static List<String> keyOf(Action.Change change) {
        TableSchema schema = change.table().schema();
        return schema.texts(change.row(), schema.key(), LiteralText.EXACT);
    }

    private static Action.Change change(InputTable reader, Row row, RowKind kind) {
        TableSchema schema = reader.schema();
        GenericRowData change = new GenericRowData(kind, schema.columns().size());
        for (int i = 0; i < change.getArity(); i++) {
            TableSchema.Column column = schema.columns().get(i);
            Literal literal = row.values().get(column.name());
            Object value = literal == null
                    ? DefaultValues.of(column, row.serial(), row.clockMillis())
                    : LiteralValues.convert(literal, column.type(), schema.zone());
            if (value == null
                    && !column.type().isNullable()
                    && (reader.isRead(i) || schema.key().contains(i))) {
                throw (literal == null ? row.place() : literal.place())
                        .error(
                                "Column '" + column.name() + "' of '" + schema.name() + "' is NOT NULL",
                                "Give it a value.");
            }
            change.setField(i, value);
        }
        return new Action.Change(reader, change);
    }
}
