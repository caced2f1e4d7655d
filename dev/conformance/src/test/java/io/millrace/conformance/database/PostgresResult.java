package io.millrace.conformance.database;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.flink.types.Row;

/** The result of a query in Millrace, to be compared with PostgreSQL's. */
record PostgresResult(List<Column> columns, List<Row> rows) {
    /** Errors add up in sums and quotients of quotients. */
    private static final double TOLERANCE = 1e-11;

    /**
     * @param type PostgreSQL's name
     * @param flinkType tells whether a number has a fixed scale
     */
    record Column(String name, String type, String flinkType) {}

    /** How the names, types or rows differ from PostgreSQL's answer; empty if they agree. */
    Optional<String> difference(JsonNode expected) {
        List<String> header =
                columns.stream().map(column -> column.name + " " + column.type).toList();
        List<String> wanted = IntStream.range(0, expected.get("names").size())
                .mapToObj(i -> expected.get("names").get(i).asText() + " "
                        + PostgresValues.typeName(expected.get("types").get(i)))
                .toList();
        if (!header.equals(wanted)) {
            return Optional.of("the columns are " + header + ", but PostgreSQL has " + wanted);
        }
        return rowDifference(expected);
    }

    /** The same for the rows alone. */
    Optional<String> rowDifference(JsonNode expected) {
        List<Row> extra = new ArrayList<>(rows);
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
                : Optional.of("missing " + missing.stream().limit(3).toList() + ", extra "
                        + extra.stream().limit(3).toList());
    }

    private boolean agree(Row row, JsonNode expected) {
        return IntStream.range(0, columns.size())
                .allMatch(i ->
                        PostgresValues.agree(row.getField(i), columns.get(i).flinkType, expected.get(i), TOLERANCE));
    }
}
