package io.millrace.app.projects;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Two to six maintained tables in layers and diamonds, made from a seed. Every relation has the columns {@code g}, {@code k} and {@code v},
 * so any query can read any of them; some also have the event time {@code ts}.
 */
final class RandomProject {
    private static final int SOURCE_ROWS = 20;
    private static final int MAX_ROWS = 500;
    private static final List<String> FORMS = List.of("TABLE", "MATERIALIZED VIEW", "MATERIALIZED TABLE");
    private static final String MINI_BATCHES = """
            SET 'table.exec.mini-batch.enabled' = 'true';
            SET 'table.exec.mini-batch.allow-latency' = '300 ms';
            SET 'table.exec.mini-batch.size' = '1000';
            """;

    /**
     * @param sql for Millrace
     * @param reference for DuckDB
     * @param timedBy the source whose watermark its {@code ts} follows; null if it has no such column
     * @param rows at most
     */
    record Relation(
            String name,
            String sql,
            String reference,
            @Nullable String timedBy,
            int rows) {}

    private final long seed;
    private final Random random;
    private final RandomInput input;
    private final List<Relation> relations = new ArrayList<>();
    private final List<Relation> tables = new ArrayList<>();
    private final Map<String, String> files = new TreeMap<>();
    private final Map<Relation, String> paths = new HashMap<>();
    private final List<String> partitioned = new ArrayList<>();

    /** @param settings statements for the top of each file with tables */
    RandomProject(long seed, String settings) {
        this.seed = seed;
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        String prefix = "p" + seed + "_";
        this.input = new RandomInput(random, prefix);
        for (RandomInput.Source source : input.sources()) {
            boolean isTimed = source.kind() == RandomInput.Kind.EVENTS;
            relations.add(new Relation(source.name(), "", "", isTimed ? source.name() : null, SOURCE_ROWS));
            files.merge("sources/" + prefix + "in.sql", source.ddl() + ";\n", String::concat);
        }
        for (int count = 2 + random.nextInt(5); tables.size() < count; ) {
            Relation table = query(prefix + "t" + tables.size());
            if (table.rows() > MAX_ROWS) {
                continue;
            }
            boolean isPartitioned = random.nextInt(8) == 0;
            if (isPartitioned) {
                partitioned.add(table.name());
            }
            String ddl = "CREATE " + pick(FORMS) + " " + table.name()
                    + (isPartitioned ? " WITH ('partitions' = '2')" : "") + " AS " + table.sql() + ";\n";
            // Some tables share a file, in which the later one comes first.
            paths.put(table, prefix + "f" + random.nextInt(2 * count) + ".sql");
            files.merge(fileOf(table), ddl, (earlier, later) -> later + earlier);
            tables.add(table);
            relations.add(table);
        }
        files.replaceAll((path, sql) ->
                path.startsWith("sources/") ? sql : settings + (random.nextInt(4) == 0 ? MINI_BATCHES : "") + sql);
    }

    long seed() {
        return seed;
    }

    RandomInput input() {
        return input;
    }

    /** In dependency order. */
    List<Relation> tables() {
        return tables;
    }

    /** Texts by path. */
    Map<String, String> files() {
        return files;
    }

    String fileOf(Relation table) {
        return Objects.requireNonNull(paths.get(table));
    }

    /** The sources and tables that a query names. */
    Stream<Relation> inputsOf(Relation table) {
        return relations.stream().filter(other -> table.sql().contains(other.name()));
    }

    /** Those that it depends on, some of them repeatedly. */
    Stream<Relation> below(Relation table) {
        return inputsOf(table).flatMap(input -> Stream.concat(Stream.of(input), below(input)));
    }

    boolean isPartitioned(Relation table) {
        return partitioned.contains(table.name());
    }

    /** One statement, for both databases, that gives every row of the tables as the table's name and a text. */
    static String readAll(List<Relation> tables) {
        return tables.stream()
                .map(table -> "SELECT '" + table.name()
                        + "', COALESCE(g, 'null') || '|' || COALESCE(CAST(k AS VARCHAR), 'null')"
                        + " || '|' || COALESCE(CAST(v AS VARCHAR), 'null') FROM " + table.name())
                .collect(Collectors.joining(" UNION ALL "));
    }

    private Relation query(String name) {
        Relation a = relation();
        if (a.timedBy() != null && random.nextInt(3) == 0) {
            return window(name, a);
        }
        int kind = random.nextInt(16);
        if (kind < 2) {
            String time = a.timedBy() == null ? "" : ", ts";
            String sql = "SELECT g, " + number() + " AS k, v" + time + " FROM " + a.name() + " WHERE " + condition();
            return new Relation(name, sql, sql, a.timedBy(), a.rows());
        }
        Relation b = relation();
        // Within one query Flink's planner derives keys and kinds of changes, which a table in between would hide.
        String from = random.nextInt(3) == 0 ? "(" + ofOne(2 + random.nextInt(6), a.name()) + ")" : a.name();
        String sql = kind < 9 ? ofOne(kind, from) : ofTwo(kind, from, b.name());
        boolean isJoin = kind >= 9 && kind < 13;
        int rows = kind < 9 ? SOURCE_ROWS : isJoin ? a.rows() * b.rows() : a.rows() + b.rows();
        return new Relation(name, sql, sql, null, rows);
    }

    private String ofOne(int kind, String from) {
        String order = pick(List.of("v DESC, k, g", "k, v DESC, g DESC", "g, v, k"));
        return switch (kind) {
            case 2, 3 ->
                pick(List.of(
                                "SELECT g, %2$s AS k, %3$s AS v FROM %1$s GROUP BY g",
                                "SELECT g, k, %3$s AS v FROM %1$s GROUP BY g, k",
                                "SELECT MAX(g) AS g, k, %3$s AS v FROM %1$s GROUP BY k HAVING COUNT(*) > 1",
                                "SELECT MIN(g) AS g, %2$s AS k, %3$s AS v FROM %1$s GROUP BY k",
                                "SELECT g, k, %3$s AS v FROM %1$s GROUP BY GROUPING SETS ((g), (g, k))"))
                        .formatted(from, aggregate(), aggregate());
            case 4 -> "SELECT MAX(g) AS g, %s AS k, %s AS v FROM %s".formatted(aggregate(), aggregate(), from);
            case 5 -> "SELECT DISTINCT g, k % 2 AS k, v % 2 AS v FROM " + from;
            case 6, 7 ->
                ("SELECT g, %s FROM (SELECT g, k, v, ROW_NUMBER() OVER (%sORDER BY %s) AS place FROM %s) AS ranked"
                                + " WHERE place <= %d")
                        .formatted(
                                pick(List.of("k, v", "place AS k, v", "k, place AS v", "k, place AS v")),
                                pick(List.of("", "PARTITION BY g ", "PARTITION BY k ")),
                                order,
                                from,
                                1 + random.nextInt(3));
            default ->
                "SELECT g, k, v FROM %s ORDER BY %s LIMIT %d%s"
                        .formatted(from, order, 1 + random.nextInt(4), pick(List.of("", "", " OFFSET 1")));
        };
    }

    private String ofTwo(int kind, String left, String right) {
        String on = pick(List.of("l.k = r.k", "l.g = r.g", "l.k = r.v", "l.k = r.k AND l.v <= r.v"));
        return switch (kind) {
            case 9, 10, 11, 12 ->
                "SELECT %s AS g, %s AS k, %s AS v FROM %s AS l %s JOIN %s AS r ON %s"
                        .formatted(
                                pick(List.of("l.g", "r.g", "COALESCE(l.g, r.g)")),
                                pick(List.of("l.k", "r.k")),
                                pick(List.of("l.v - r.v", "r.v", "l.v")),
                                left,
                                pick(List.of("INNER", "LEFT", "FULL")),
                                right,
                                on);
            case 13, 14 ->
                "SELECT g, k, v FROM %s %s SELECT g, k, v FROM %s"
                        .formatted(
                                left, pick(List.of("UNION ALL", "UNION ALL", "UNION", "EXCEPT", "INTERSECT")), right);
            default ->
                "SELECT g, k, v FROM %s AS l WHERE %sEXISTS (SELECT 1 FROM %s AS r WHERE %s)"
                        .formatted(left, pick(List.of("", "NOT ")), right, on);
        };
    }

    /** Its {@code ts} is the last millisecond of the window, so windows can follow windows. */
    private Relation window(String name, Relation from) {
        int seconds = pick(List.of(5, 10, 20));
        String columns = "SELECT g, %s AS k, %s AS v, ".formatted(aggregate(), aggregate());
        String end = "time_bucket(INTERVAL %1$d SECOND, ts) + INTERVAL %1$d SECOND".formatted(seconds);
        return new Relation(
                name,
                columns
                        + ("window_time AS ts FROM TUMBLE(TABLE %s, DESCRIPTOR(ts), INTERVAL '%d' SECOND)"
                                        + " GROUP BY g, window_start, window_end, window_time")
                                .formatted(from.name(), seconds),
                columns
                        + ("ended - INTERVAL 1 MILLISECOND AS ts FROM (SELECT *, %s AS ended FROM %s)"
                                        + " WHERE ended <= (FROM %s_watermark) GROUP BY g, ended")
                                .formatted(end, from.name(), from.timedBy()),
                from.timedBy(),
                from.rows());
    }

    /** Later relations are more likely, which makes layers. */
    private Relation relation() {
        int first = random.nextInt(relations.size());
        return relations.get(Math.max(first, random.nextInt(relations.size())));
    }

    private String aggregate() {
        return "CAST("
                + pick(List.of("COUNT(*)", "SUM(v)", "SUM(v)", "MIN(v)", "MAX(k)", "COUNT(g)", "COUNT(DISTINCT v)"))
                + " AS BIGINT)";
    }

    private String number() {
        return pick(List.of("k", "k", "k % 2", "COALESCE(k, v)"));
    }

    private String condition() {
        return pick(List.of("v > 1", "g IS NULL OR k < 3", "g <> 'a'", "k IS NOT NULL", "TRUE"));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("seed " + seed + "\n");
        files.forEach(
                (path, sql) -> text.append("-- ").append(path).append('\n').append(sql));
        for (int round = 0; round < RandomInput.ROUNDS; round++) {
            text.append("-- round ").append(round).append('\n');
            input.round(round)
                    .forEach(event ->
                            text.append("stream %d: %s %s%n".formatted(event.stream(), event.key(), event.value())));
        }
        return text.toString();
    }
}
