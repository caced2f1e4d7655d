package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.database.NativeQuery.Cut;
import io.millrace.planner.SqlSession;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Views that leave out changes which cancel each other, over tables that are large enough for indexes and long lists. {@code -Doracle.from=N} gives the
 * seed.
 */
@Tag("slow")
@Tag("smoke")
class NetChangesOfViewsTest {
    private static final List<InputTable> TABLES = List.of(InputTables.ITEMS);

    private final SqlSession session = DatabaseJudge.newSession(TABLES);

    private static List<@Nullable Object> item(int id, String group, @Nullable Integer number, int cents) {
        return Arrays.asList(id, group, number, BigDecimal.valueOf(cents, 2), true);
    }

    private static TableData history(Random random) {
        List<List<@Nullable Object>> rows = new ArrayList<>();
        for (int id = 0; id < 330; id++) {
            rows.add(item(
                    id,
                    random.nextInt(20) == 0 ? "rare" : "usual",
                    random.nextInt(10) == 0 ? null : random.nextInt(40),
                    random.nextInt(10_000)));
        }
        return new TableData(InputTables.ITEMS, Histories.endingIn(rows, InputTables.ITEMS));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id, p FROM items WHERE p > (SELECT SUM(p) / 300 FROM items)",
                "SELECT id FROM items WHERE n <= (SELECT SUM(n) / 300 FROM items WHERE id > 40)",
                "SELECT g, COUNT(*) AS c FROM items WHERE n BETWEEN (SELECT COUNT(*) / 20 FROM items) AND (SELECT COUNT(*) / 10 FROM items) GROUP BY g",
                "SELECT id FROM items i WHERE p < (SELECT SUM(n) / 100 FROM items j WHERE j.g = i.g)",
                "SELECT id FROM items WHERE (n >= (SELECT MAX(n) - 9 FROM items WHERE g = 'rare')) IS NOT TRUE",
                "SELECT id FROM items i WHERE NOT EXISTS (SELECT 1 FROM (SELECT SUM(n) AS s FROM items) t WHERE i.n * 300 > t.s)",
                "SELECT i.id, t.c FROM items i LEFT JOIN (SELECT SUM(n) AS s, COUNT(*) / 100 AS c FROM items) t ON i.n * 300 > t.s",
                "SELECT id, n FROM items WHERE p > (SELECT SUM(p) / 300 FROM items) ORDER BY n, id LIMIT 5",
                "SELECT id, p * 50 > SUM(p) OVER (PARTITION BY g) AS heavy FROM items"
            })
    void aBoundThatMovesGivesTheRowsOfADatabase(String sql) throws Exception {
        long seed = Long.getLong("oracle.from", 0);
        TableData items = history(new Random(seed));
        MaintainedTable view = new MaintainedTable(session, "v", sql, TABLES);
        try (Database database = new Database(TABLES)) {
            database.load(items);
            List<String> expected = database.query(sql.replaceAll("(COUNT\\(\\*\\)|SUM\\(n\\)) / ", "$1 // "));

            for (Cut cut : Cut.values()) {
                assertThat(view.fold(view.run(List.of(items), cut, seed)))
                        .as("%s", cut)
                        .isNotEmpty()
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void onlyTheRowsThatChangeAreWrittenAndEachOnce() throws Exception {
        List<Change> changes = new ArrayList<>();
        for (int id = 0; id < 50; id++) {
            changes.add(new Change(id, RowKind.UPDATE_AFTER, item(id, "g", 100, 0)));
        }
        MaintainedTable view = new MaintainedTable(
                session, "v", "SELECT id, 100 * n / (SUM(n) OVER () - 150) AS part FROM items", TABLES);
        int loaded = view.run(List.of(new TableData(InputTables.ITEMS, changes)), Cut.ROW_BY_ROW, 0)
                .size();
        changes.add(new Change(7, RowKind.UPDATE_AFTER, item(7, "g", 150, 0)));

        List<Row> written = view.run(List.of(new TableData(InputTables.ITEMS, changes)), Cut.ROW_BY_ROW, 0);

        assertThat(written.subList(loaded, written.size())).singleElement().satisfies(row -> {
            assertThat(row.getKind()).isIn(RowKind.INSERT, RowKind.UPDATE_AFTER);
            assertThat(List.of(row.getField(0), row.getField(1))).containsExactly(7, 3);
        });
    }

    @Test
    void theOrderOfJoinsFollowsKeys() throws Exception {
        List<TableData> data = List.of(history(new Random(0)));
        String select = "SELECT a.g, COUNT(*) AS c FROM %s GROUP BY a.g";
        long[] bytes = new long[2];
        List<String> orders = List.of(
                "items c JOIN items a ON a.id = c.n JOIN items b ON b.id = c.id + 1 AND b.g = a.g",
                "items a JOIN items b ON b.g = a.g JOIN items c ON a.id = c.n AND b.id = c.id + 1");
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = new NativeQuery(
                            session.planQuery(MaintainedTable.statement(select.formatted(orders.get(i))), true), TABLES)
                    .runInEpochsOf(1_000, data);
        }

        assertThat(bytes[1]).isLessThan(bytes[0] * 3 / 2);
    }
}
