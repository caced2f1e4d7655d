package io.millrace.sql.exec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The result of a part of a {@link RowTest} that does not depend on the tested row. For one thread. */
final class SubqueryRows {
    private final List<@Nullable Object[]> rows;
    private final Map<List<Integer>, Map<@Nullable Object[], List<@Nullable Object[]>>> indexes = new HashMap<>();

    SubqueryRows(List<@Nullable Object[]> rows) {
        this.rows = rows;
    }

    List<@Nullable Object[]> all() {
        return rows;
    }

    /** The rows with these values at some positions. */
    List<@Nullable Object[]> find(List<Integer> positions, @Nullable Object[] values) {
        return positions.isEmpty()
                ? rows
                : indexes.computeIfAbsent(positions, this::index).getOrDefault(values, List.of());
    }

    private Map<@Nullable Object[], List<@Nullable Object[]>> index(List<Integer> positions) {
        Map<@Nullable Object[], List<@Nullable Object[]>> index = new TreeMap<>(Values::compareRows);
        for (@Nullable Object[] row : rows) {
            @Nullable Object[] key = new Object[positions.size()];
            for (int i = 0; i < key.length; i++) {
                key[i] = row[positions.get(i)];
            }
            index.computeIfAbsent(key, first -> new ArrayList<>()).add(row);
        }
        return index;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SubqueryRows that && Arrays.deepEquals(rows.toArray(), that.rows.toArray());
    }

    @Override
    public int hashCode() {
        return rows.size();
    }
}
