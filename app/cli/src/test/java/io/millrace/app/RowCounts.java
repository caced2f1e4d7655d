package io.millrace.app;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;

/** Rows in any order, with how often each is there. */
final class RowCounts {
    private static final int SHOWN = 5;

    private final Map<String, Integer> counts = new TreeMap<>();

    void add(Object... values) {
        StringJoiner row = new StringJoiner("|");
        for (Object value : values) {
            row.add(String.valueOf(value));
        }
        counts.merge(row.toString(), 1, Integer::sum);
    }

    /** @param row an object; its names do not count */
    void add(JsonNode row) {
        List<String> values = new ArrayList<>();
        row.forEach(value -> values.add(value.asText()));
        add(values.toArray());
    }

    /** What is different here from what it should be; empty if nothing is. */
    String differenceFrom(RowCounts expected) {
        List<String> differences = new ArrayList<>();
        expected.counts.forEach((row, count) -> {
            int here = counts.getOrDefault(row, 0);
            if (here != count) {
                differences.add(row + " is there " + here + " times, not " + count);
            }
        });
        counts.forEach((row, count) -> {
            if (!expected.counts.containsKey(row)) {
                differences.add(row + " should not be there");
            }
        });
        if (differences.isEmpty()) {
            return "";
        }
        return differences.size() + " differences: "
                + String.join("; ", differences.subList(0, Math.min(SHOWN, differences.size())));
    }
}
