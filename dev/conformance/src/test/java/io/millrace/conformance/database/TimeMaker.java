package io.millrace.conformance.database;

import io.millrace.conformance.oracle.Choices;
import java.util.ArrayList;
import java.util.List;

/** Makes what depends on event time: windows, which a database has as groups, and joins with the version of that time. */
final class TimeMaker {
    private static final InputTable EVENTS = InputTables.EVENTS;
    private static final InputTable RATES = InputTables.RATES;
    private static final String BUCKET = "time_bucket(INTERVAL '%d' SECOND, ts)";

    private final Choices choices;
    private final Names names;

    TimeMaker(Choices choices, Names names) {
        this.choices = choices;
        this.names = names;
    }

    /** @param isSubquery Flink's validator refuses the pattern variables of a MATCH_RECOGNIZE in a selected subquery */
    Query from(boolean isSubquery) {
        return switch (choices.below(4)) {
            case 0 -> window();
            case 1 -> near();
            case 2 -> isSubquery ? window() : matches();
            default -> asOf();
        };
    }

    /** Aggregates of each run of events that ends with a zero. A database groups the events by the number of zeros before them. */
    private Query matches() {
        String key = choices.pick(List.of("", "g", "id"));
        String partition = key.isEmpty() ? "" : "PARTITION BY " + key + " ";
        String order = "ORDER BY ts, n, x, g, id";
        int least = choices.below(6);
        String flink =
                ("(SELECT c, s, m, a FROM events MATCH_RECOGNIZE (%s%s MEASURES COUNT(*) AS c, SUM(A.n * 2) AS s, MAX(A.g) AS m, AVG(x) AS a"
                                + " AFTER MATCH SKIP PAST LAST ROW PATTERN (A+ B) DEFINE A AS A.n IS NULL OR A.n > 0, B AS B.n = 0 AND SUM(A.n) >= %d))")
                        .formatted(partition, order, least);
        String database =
                ("(SELECT COUNT(*) AS c, SUM(n * 2) AS s, MAX(g) FILTER (WHERE n IS DISTINCT FROM 0) AS m, AVG(x) AS a FROM (SELECT *,"
                                + " COUNT(*) FILTER (WHERE n = 0) OVER (%s%s ROWS UNBOUNDED PRECEDING) - (n IS NOT DISTINCT FROM 0)::INT AS zeros FROM events)"
                                + " GROUP BY zeros%s HAVING MIN(n) = 0 AND SUM(n) >= %d)")
                        .formatted(partition, order, key.isEmpty() ? "" : ", " + key, Math.max(1, least));
        return names.aliased(
                Dialects.of(flink, database),
                List.of(
                        new Field("c", Field.BIGINT, true),
                        new Field("s", Field.INT, true),
                        new Field("m", Field.STRING, true),
                        new Field("a", Field.DOUBLE, true)));
    }

    /** Every event with those of the seconds after it. */
    private Query near() {
        Query first = names.aliased(EVENTS);
        Query second = names.aliased(EVENTS);
        String left = first.fields().get(0).name();
        String right = second.fields().get(0).name();
        String key = choices.pick(List.of("id", "g", "n"));
        boolean isOuter = choices.chance(40);
        String condition = left.replace(".ts", "." + key) + " = " + right.replace(".ts", "." + key) + " AND " + right
                + " BETWEEN " + left + " AND " + left + " + INTERVAL '10' SECOND";
        List<Field> fields = new ArrayList<>(first.fields());
        second.fields().forEach(field -> fields.add(isOuter ? field.nullable() : field));
        return new Query(
                first.sql() + (isOuter ? " LEFT JOIN " : " JOIN ") + second.sql() + " ON " + condition, fields);
    }

    /** Every event with the rate that was valid at its time. */
    private Query asOf() {
        Query events = names.aliased(EVENTS);
        Query rates = names.aliased(RATES);
        String left = events.fields().get(0).name().split("\\.")[0];
        String right = rates.fields().get(0).name().split("\\.")[0];
        String kind = choices.pick(List.of("JOIN ", "LEFT JOIN "));
        String keys = " ON " + left + ".id = " + right + ".id";
        String join = Dialects.of(
                kind + RATES.name() + " FOR SYSTEM_TIME AS OF " + left + ".ts AS " + right + keys,
                "ASOF " + kind + RATES.name() + Database.VERSIONS + " AS " + right + keys + " AND " + left + ".ts >= "
                        + right + ".ts");
        List<Field> fields = new ArrayList<>(events.fields());
        rates.fields().forEach(field -> fields.add(field.nullable()));
        return new Query(events.sql() + " " + join, fields);
    }

    /** Every event with a window that it is in. */
    Query window() {
        String start;
        String end;
        String also = "";
        String call;
        switch (choices.below(3)) {
            case 0 -> {
                call = "TUMBLE(TABLE %s, DESCRIPTOR(ts), INTERVAL '10' SECOND)";
                start = BUCKET.formatted(10);
                end = start + " + INTERVAL '10' SECOND";
            }
            case 1 -> {
                call = "HOP(TABLE %s, DESCRIPTOR(ts), INTERVAL '5' SECOND, INTERVAL '10' SECOND)";
                start = BUCKET.formatted(5) + " - i * INTERVAL '5' SECOND";
                end = start + " + INTERVAL '10' SECOND";
                also = ", range(2) AS r(i)";
            }
            default -> {
                call = "CUMULATE(TABLE %s, DESCRIPTOR(ts), INTERVAL '5' SECOND, INTERVAL '20' SECOND)";
                start = BUCKET.formatted(20);
                end = start + " + (i + 1) * INTERVAL '5' SECOND";
                also = ", range(4) AS r(i) WHERE " + end + " > ts";
            }
        }
        List<Field> fields = new ArrayList<>(EVENTS.fields());
        fields.add(new Field("window_start", Field.TIMESTAMP, false));
        fields.add(new Field("window_end", Field.TIMESTAMP, false));
        String columns =
                String.join(", ", EVENTS.fields().stream().map(Field::name).toList());
        return names.aliased(
                Dialects.of(
                        "TABLE(" + call.formatted(EVENTS.name()) + ")",
                        "(SELECT " + columns + ", " + start + " AS window_start, " + end + " AS window_end FROM "
                                + EVENTS.name() + also + ")"),
                fields);
    }
}
