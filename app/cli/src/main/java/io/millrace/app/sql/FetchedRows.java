package io.millrace.app.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.PrintStream;
import java.sql.Array;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Prints what a running {@code millrace up} answers, a batch at a time. The first batch decides how wide the columns are. */
final class FetchedRows {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final Pattern NUMBER_TYPE = Pattern.compile("int\\d|float\\d|numeric");

    private final String statement;
    private final ResultFormat format;
    private final PrintStream out;
    private final List<String> names = new ArrayList<>();
    private final List<String> types = new ArrayList<>();
    private @Nullable Grid grid;
    private long count;

    FetchedRows(String statement, ResultFormat format, PrintStream out) {
        this.statement = statement;
        this.format = format;
        this.out = out;
    }

    boolean hasBegun() {
        return !names.isEmpty();
    }

    /** Whether the batch had rows. */
    boolean print(ResultSet batch) throws SQLException {
        if (!hasBegun()) {
            begin(batch.getMetaData());
        }
        List<List<String>> rows = new ArrayList<>();
        while (batch.next()) {
            rows.add(format == ResultFormat.JSON ? List.of(object(batch).toString()) : cells(batch));
        }
        if (format == ResultFormat.TABLE && grid == null) {
            boolean[] numbers = new boolean[types.size()];
            for (int i = 0; i < numbers.length; i++) {
                numbers[i] = NUMBER_TYPE.matcher(types.get(i)).matches();
            }
            grid = Grid.fitting(names, rows, numbers);
            out.print(grid.head(names));
        }
        rows.forEach(row ->
                out.println(grid != null ? grid.line(row) : format == ResultFormat.CSV ? Csv.line(row) : row.get(0)));
        count += rows.size();
        return !rows.isEmpty();
    }

    private void begin(ResultSetMetaData columns) throws SQLException {
        for (int i = 1; i <= columns.getColumnCount(); i++) {
            // PostgreSQL's names are in lower case; those of this command are as they were typed.
            Matcher typed = Pattern.compile(
                            "(?i)\\bAS\\s+(" + Pattern.quote(columns.getColumnLabel(i)) + ")\\s*(,|\\bFROM\\b)")
                    .matcher(statement);
            names.add(typed.find() ? typed.group(1) : columns.getColumnLabel(i));
            types.add(columns.getColumnTypeName(i));
        }
        if (format == ResultFormat.CSV) {
            out.println(Csv.line(names));
        }
    }

    private List<String> cells(ResultSet row) throws SQLException {
        List<String> cells = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            String text = row.getString(i + 1);
            if (text == null) {
                cells.add(format == ResultFormat.CSV ? "" : "NULL");
            } else {
                cells.add(!types.get(i).equals("bool") ? text : row.getBoolean(i + 1) ? "TRUE" : "FALSE");
            }
        }
        return cells;
    }

    private ObjectNode object(ResultSet row) throws SQLException {
        ObjectNode object = NODES.objectNode();
        for (int i = 0; i < types.size(); i++) {
            object.set(names.get(i), json(row, i + 1, types.get(i)));
        }
        return object;
    }

    private static JsonNode json(ResultSet row, int column, String type) throws SQLException {
        Object value = row.getObject(column);
        if (value instanceof Array array) {
            ArrayNode all = NODES.arrayNode();
            for (ResultSet elements = array.getResultSet(); elements.next(); ) {
                all.add(json(elements, 2, type));
            }
            return all;
        } else if (value == null || value instanceof Boolean || value instanceof byte[]) {
            return NODES.pojoNode(value);
        }
        boolean isJson =
                type.equals("json") || (value instanceof Number number && Double.isFinite(number.doubleValue()));
        return isJson ? NODES.rawValueNode(new RawValue(row.getString(column))) : NODES.textNode(row.getString(column));
    }

    void end() {
        if (format == ResultFormat.TABLE) {
            out.println(count == 1 ? "(1 row)" : "(" + count + " rows)");
        }
        out.flush();
    }
}
