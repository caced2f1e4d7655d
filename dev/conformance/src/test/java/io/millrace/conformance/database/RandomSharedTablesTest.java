package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.oracle.Choices;
import io.millrace.planner.SqlSession;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.types.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A view over shared tables holds what a database answers, and gets the same changes in the same order after restarts. {@code -Doracle.seeds=N}
 * runs N random queries, and {@code -Doracle.from=M} begins with seed M.
 */
@Tag("slow")
@Tag("smoke")
class RandomSharedTablesTest {
    private static final int SEEDS = 24;
    private static final int STREAMS = 4;
    private static final int QUERIES_OF_SESSION = 50;
    private static final List<InputTable> TABLES = Stream.of(InputTables.ITEMS, InputTables.STOCK, InputTables.ACCOUNTS)
            .map(table -> new InputTable(table.name(), table.fields(), table.keySize(), InputTable.Stream.UPSERT, -1))
            .toList();

    @TempDir
    private Path folder;

    @Test
    void randomViewsAreThoseOfADatabase() throws Exception {
        long from = Long.getLong("oracle.from", 0);
        int seeds = Integer.getInteger("oracle.seeds", SEEDS);
        List<String> findings = new ArrayList<>();
        int withSharedJoins = 0;
        SqlSession session = DatabaseJudge.newSession(TABLES);
        try (Database database = new Database(TABLES)) {
            for (long seed = from; seed < from + seeds; seed++) {
                session = (seed + 1 - from) % QUERIES_OF_SESSION == 0 ? DatabaseJudge.newSession(TABLES) : session;
                Choices choices = Choices.ofSeed(seed);
                String sql = seed % 4 == 0
                        ? new QueryMaker(choices, TABLES).query().sql()
                        : new JoinMaker(choices, TABLES).query();
                MaintainedTable view = new MaintainedTable(session, "base", Dialects.flink(sql), TABLES);
                SharedQuery query = view.shared();
                if (query.hasValues()) {
                    continue;
                }
                withSharedJoins += query.nodes().contains("SharedJoin") ? 1 : 0;
                for (long stream = seed * STREAMS; stream < (seed + 1) * STREAMS; stream++) {
                    DataMaker maker = new DataMaker(Choices.ofSeed(~stream));
                    List<TableData> data = TABLES.stream()
                            .map(table -> choices.chance(80) ? maker.data(table, 30) : maker.data(table))
                            .toList();
                    for (TableData table : data) {
                        database.load(table);
                    }
                    List<String> expected = database.queryUnoptimized(Dialects.database(sql));
                    List<Row> changes = query.run(data, stream, false, folder);
                    if (!view.fold(changes).equals(expected)) {
                        findings.add("Seed %d: %s%n  database %s%n  engine   %s"
                                .formatted(seed, sql, expected, view.fold(changes)));
                        break;
                    } else if (!changes.equals(query.run(data, stream, true, folder))) {
                        findings.add("Seed %d: %s%n  has other changes after restarts".formatted(seed, sql));
                        break;
                    }
                }
            }
        }
        assertThat(findings).isEmpty();
        assertThat(withSharedJoins).as("queries with shared joins").isGreaterThan(seeds / 2);
    }

    /** Its tables have several batches, and its keys long lists. */
    @Test
    @Tag("extended")
    void tpchHasTheAnswersOfADatabase() throws Exception {
        List<TableData> data = Tpch.tables(false).stream()
                .map(rows -> {
                    InputTable table = rows.table();
                    InputTable keyed =
                            new InputTable(table.name(), table.fields(), table.keySize(), InputTable.Stream.UPSERT, -1);
                    return new TableData(
                            keyed,
                            Histories.endingIn(
                                    rows.changes().stream().map(Change::values).toList(), keyed));
                })
                .toList();
        List<InputTable> tables = data.stream().map(TableData::table).toList();
        try (Database database = new Database(tables)) {
            for (TableData table : data) {
                database.load(table);
            }
            for (int number = 1; number <= Tpch.QUERIES; number++) {
                String sql = Tpch.query(number);
                MaintainedTable view =
                        new MaintainedTable(DatabaseJudge.newSession(tables), "base", Dialects.flink(sql), tables);
                SharedQuery query = view.shared();
                assertThat(query.nodes())
                        .as("query %d", number)
                        .contains("TableChanges")
                        .doesNotContain("ChangelogNormalize");
                assertThat(view.fold(query.run(data, number, false, folder)))
                        .as("query %d", number)
                        .isEqualTo(database.query(Dialects.database(sql)));
            }
        }
    }
}
