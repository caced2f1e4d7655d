package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The queries of TPC-DS run natively as materialized views over tables with inserts, updates and deletes, and equal DuckDB's answers.
 * Each runs over the first variant of the data in which it has rows, if there is one.
 * {@code -Dtpcds.queries=REGEX} selects some of them by name.
 */
@Tag("slow")
class TpcdsTest {
    private static final TpcdsData DATA = new TpcdsData();

    static List<String> queries() {
        return TpcdsQueries.names().stream()
                .filter(name -> name.matches(System.getProperty("tpcds.queries", ".*")))
                .toList();
    }

    @Test
    void aSampleEqualsADatabase() throws Exception {
        viewEqualsADatabase("q98");
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("queries")
    void viewEqualsADatabase(String name) throws Exception {
        String sql = TpcdsQueries.text(name);
        Example example = example(sql);
        List<TableData> data = example.data();
        List<String> expected = example.expected();
        List<InputTable> tables = data.stream().map(TableData::table).toList();
        System.out.println(name + " has " + expected.size() + " rows");

        MaintainedTable view = new MaintainedTable(DatabaseJudge.newSession(tables), name, Dialects.flink(sql), tables);

        assertThat(view.fold(view.run(data, NativeQuery.Cut.RANDOM, 1)))
                .as(name)
                .isEqualTo(expected);
    }

    /** An empty answer proves little. */
    @Tag("extended")
    @Test
    void mostQueriesHaveRows() throws Exception {
        List<String> empty = new ArrayList<>();
        for (String name : TpcdsQueries.names()) {
            if (example(TpcdsQueries.text(name)).expected().isEmpty()) {
                empty.add(name);
            }
        }
        System.out.println(empty.size() + " queries have no rows: " + empty);
        assertThat(empty).hasSizeLessThanOrEqualTo(TpcdsQueries.names().size() / 4);
    }

    private record Example(List<TableData> data, List<String> expected) {}

    private static Example example(String sql) throws SQLException {
        Example found = null;
        try (Database database = new Database(
                DATA.tablesOf(sql, 0).stream().map(TableData::table).toList())) {
            for (int variant = 0;
                    variant < TpcdsData.VARIANTS
                            && (found == null || found.expected().isEmpty());
                    variant++) {
                List<TableData> candidate = DATA.tablesOf(sql, variant);
                List<String> answer = answer(database, sql, candidate);
                if (answer != null && (found == null || !answer.isEmpty())) {
                    found = new Example(candidate, answer);
                }
            }
        }
        return Objects.requireNonNull(found, "the database answers for no variant");
    }

    /** Null if the data gives a scalar subquery several rows. */
    private static @Nullable List<String> answer(Database database, String sql, List<TableData> data)
            throws SQLException {
        for (TableData table : data) {
            database.load(table);
        }
        try {
            return database.query(Dialects.database(sql));
        } catch (SQLException e) {
            if (String.valueOf(e.getMessage()).contains("More than one row")) {
                return null;
            }
            throw e;
        }
    }
}
