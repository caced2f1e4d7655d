package io.millrace.app.projects;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** DuckDB's answers for the tables of a random project, at any point of its input. */
final class Reference {
    private final Connection duck;
    private final RandomProject project;
    private final Map<List<Integer>, Map<String, List<String>>> answers = new HashMap<>();

    Reference(Connection duck, RandomProject project) throws SQLException {
        this.duck = duck;
        this.project = project;
        try (PreparedStatement insert =
                duck.prepareStatement("INSERT INTO events VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)")) {
            for (int round = 0; round < RandomInput.ROUNDS; round++) {
                for (RandomInput.Event event : project.input().round(round)) {
                    RandomInput.Row row = event.row();
                    insert.setString(1, project.input().sourceOf(event.stream()).name());
                    insert.setInt(2, event.stream());
                    insert.setInt(3, event.number());
                    insert.setLong(4, event.id());
                    insert.setBoolean(5, row != null);
                    insert.setString(6, row == null ? null : row.g());
                    insert.setObject(7, row == null ? null : row.k());
                    insert.setObject(8, row == null ? null : row.v());
                    insert.setString(9, row == null ? null : row.ts());
                    insert.execute();
                }
            }
        }
    }

    /** Has a new database mean by SQL what Flink means where the standard leaves it open. */
    static void prepare(Connection duck) throws SQLException {
        try (Statement statement = duck.createStatement()) {
            statement.execute("""
                    SET threads = 1; SET memory_limit = '1GB'; SET integer_division = true;
                    SET default_null_order = 'nulls_first_on_asc_last_on_desc';
                    CREATE TABLE events (source TEXT, stream INT, number INT, id BIGINT, present BOOLEAN,
                      g TEXT, k BIGINT, v BIGINT, ts TIMESTAMP)""");
        }
    }

    /** The sorted rows of every table. */
    Map<String, List<String>> at(List<Integer> point) throws SQLException {
        Map<String, List<String>> known = answers.get(point);
        if (known == null) {
            try (Statement statement = duck.createStatement()) {
                known = rows(statement, definitions(point) + RandomProject.readAll(project.tables()), project.tables());
            }
            answers.put(point, known);
        }
        return known;
    }

    /** Runs {@link RandomProject#readAll}. */
    static Map<String, List<String>> rows(Statement statement, String sql, List<RandomProject.Relation> tables)
            throws SQLException {
        Map<String, List<String>> rows = new TreeMap<>();
        tables.forEach(table -> rows.put(table.name(), new ArrayList<>()));
        try (ResultSet result = statement.executeQuery(sql)) {
            while (result.next()) {
                rows.computeIfAbsent(result.getString(1), added -> new ArrayList<>())
                        .add(result.getString(2));
            }
        }
        rows.values().forEach(list -> list.sort(null));
        return rows;
    }

    private String definitions(List<Integer> point) {
        List<String> parts = new ArrayList<>();
        for (RandomInput.Source source : project.input().sources()) {
            String seen = "FROM events WHERE source = '%s' AND number < CASE stream WHEN 0 THEN %d ELSE %d END"
                    .formatted(source.name(), point.get(0), point.get(1));
            parts.add(source.name() + " AS MATERIALIZED (SELECT g, k, v, ts " + seen
                    + " QUALIFY present AND number = MAX(number) OVER (PARTITION BY id))");
            // A partition without events holds the watermark back.
            parts.add(
                    "%s_watermark AS (SELECT CASE WHEN COUNT(*) = %d THEN MIN(ts) END FROM (SELECT MAX(ts) AS ts %s GROUP BY stream))"
                            .formatted(source.name(), source.streams().size(), seen));
        }
        project.tables().forEach(table -> parts.add(table.name() + " AS MATERIALIZED (" + table.reference() + ")"));
        return parts.stream().collect(Collectors.joining(", ", "WITH ", " "));
    }
}
