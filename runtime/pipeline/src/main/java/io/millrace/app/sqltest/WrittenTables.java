package io.millrace.app.sqltest;

import io.millrace.serve.table.PolicyReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericRowData;
import org.jspecify.annotations.Nullable;

/** What the sinks of one run hold, by location. */
final class WrittenTables {
    /** The two rows of an update come next to each other, as long as the key comes first. */
    private static final Comparator<String> CHANGE_ORDER =
            Comparator.comparing((String line) -> line.substring(1)).thenComparing(Comparator.reverseOrder());

    private final Map<String, TableContents> contents = new HashMap<>();
    /** The rows at the last expectation. */
    private final Map<Observer, List<GenericRowData>> observed = new HashMap<>();

    private record Observer(String location, @Nullable PolicyReader reader) {}

    /** @param table how expectations see the table; another pipeline may write it with other columns */
    void apply(SteppedPipeline.Written written, TableSchema table) {
        TableContents rows = contents.computeIfAbsent(table.location(), location -> new TableContents(table));
        int[] columns = TableLink.match(written.table(), table);
        written.changes()
                .forEach(change -> rows.apply(TableLink.project(change, columns, table, written.clockMillis())));
    }

    /** A change that the test has written itself. */
    void apply(TableSchema table, GenericRowData change) {
        contents.computeIfAbsent(table.location(), location -> new TableContents(table))
                .apply(change);
    }

    List<GenericRowData> rows(TableSchema table) {
        TableContents rows = contents.get(table.location());
        return rows == null ? List.of() : rows.rows();
    }

    /**
     * The rows of a table, or its net changes since the same reader last observed it, as sorted lines.
     *
     * @param now the rows that the reader gets; null if it is refused
     */
    List<String> observe(Check.Rows check, @Nullable List<GenericRowData> now) {
        Check.Reading reading = check.reading();
        Observer observer = new Observer(check.table().location(), reading == null ? null : reading.reader());
        List<GenericRowData> before = observed.getOrDefault(observer, List.of());
        if (now == null) {
            return Check.Rows.DENIED;
        }
        observed.put(observer, now);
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
