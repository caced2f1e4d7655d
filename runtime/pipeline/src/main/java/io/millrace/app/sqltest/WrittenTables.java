package io.millrace.app.sqltest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericRowData;

/** What the sinks of one run hold, by location. */
final class WrittenTables {
    /** The two rows of an update come next to each other, as long as the key comes first. */
    private static final Comparator<String> CHANGE_ORDER =
            Comparator.comparing((String line) -> line.substring(1)).thenComparing(Comparator.reverseOrder());

    private final Map<String, TableContents> contents = new HashMap<>();
    /** The rows at the last expectation. */
    private final Map<String, List<GenericRowData>> observed = new HashMap<>();

    /** @param table how expectations see the table; another pipeline may write it with other columns */
    void apply(SteppedPipeline.Written written, TableSchema table) {
        TableContents rows = contents.computeIfAbsent(table.location(), location -> new TableContents(table));
        int[] columns = TableLink.match(written.table(), table);
        written.changes()
                .forEach(change -> rows.apply(TableLink.project(change, columns, table, written.clockMillis())));
    }

    /** The rows of a table, or its net changes since it was last observed, as sorted lines. */
    List<String> observe(Check.Rows check) {
        String location = check.table().location();
        TableContents table = contents.get(location);
        List<GenericRowData> now = table == null ? List.of() : table.rows();
        List<GenericRowData> before = observed.getOrDefault(location, List.of());
        observed.put(location, now);
        if (!check.step().ofChanges()) {
            return now.stream()
                    .map(row -> line("", row, check.table(), check.columns()))
                    .sorted()
                    .toList();
        }
        List<String> changes = new ArrayList<>();
        without(before, now, check.table()).forEach(row -> changes.add(line("-", row, check.table(), check.columns())));
        without(now, before, check.table()).forEach(row -> changes.add(line("+", row, check.table(), check.columns())));
        changes.sort(CHANGE_ORDER);
        return changes;
    }

    private static List<GenericRowData> without(
            List<GenericRowData> rows, List<GenericRowData> others, TableSchema table) {
        List<Integer> all = table.visible();
        Map<String, Integer> counts = new HashMap<>();
        others.forEach(row -> counts.merge(line("", row, table, all), 1, Integer::sum));
        return rows.stream()
                .filter(row -> counts.merge(line("", row, table, all), -1, Integer::sum) < 0)
                .toList();
    }

    private static String line(String sign, GenericRowData row, TableSchema table, List<Integer> columns) {
        return Check.Rows.line(sign, table.texts(row, columns, new LiteralText(table.zone(), true)));
    }
}
