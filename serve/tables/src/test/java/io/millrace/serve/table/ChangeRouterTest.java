package io.millrace.serve.table;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChangeRouterTest {
    private static final List<TableColumn> COLUMNS =
            Stream.of("k", "a", "b").map(name -> new TableColumn(name, "INT")).toList();

    private final ServedTables tables = new ServedTables(new HeldTablesTest.EmptyTopics());
    private final ServedTable table = tables.register(TableDescriptor.keyed("routed", COLUMNS, List.of("k"), "routed"));
    private long offset;

    /** Builds its rows from the changes, which it takes some time after they were made. */
    private final class Reader implements TableChange.Listener {
        final RowCondition condition;
        final ChangeFilter filter;
        final List<TableChange> waiting = new ArrayList<>();
        final Map<String, String> rows = new HashMap<>();

        Reader(RowCondition condition) {
            this.condition = condition;
            this.filter = new ChangeFilter(table, condition, List.of());
            filter.snapshot(filter.listen(this, Long.MAX_VALUE).moment())
                    .forEachRemaining(
                            row -> rows.put(new String(table.keyOf(row), UTF_8), new String(row.json(), UTF_8)));
        }

        @Override
        public void changed(TableChange change) {
            waiting.add(change);
        }

        void check() {
            waiting.stream().map(filter::apply).filter(Objects::nonNull).forEach(change -> {
                String key = new String(change.key(), UTF_8);
                String before =
                        change.row() == null ? rows.remove(key) : rows.put(key, new String(change.row(), UTF_8));
                assertThat(before == null)
                        .as("%s under %s", key, condition)
                        .isEqualTo(change.operation() == TableChange.Operation.INSERT);
            });
            waiting.clear();
            assertThat(Set.copyOf(rows.values()))
                    .as("%s", condition)
                    .isEqualTo(table.moment().rows().stream()
                            .map(StoredRow::json)
                            .filter(condition.matcher(table.types()))
                            .map(row -> new String(row, UTF_8))
                            .collect(Collectors.toSet()));
        }
    }

    @AfterEach
    void release() {
        tables.remove("routed");
    }

    /** @param values null deletes the row */
    private void write(int key, @Nullable String values) {
        String start = "{\"k\":" + key;
        table.apply(new TableRecord(
                (start + "}").getBytes(UTF_8),
                values == null ? null : (start + "," + values + "}").getBytes(UTF_8),
                0,
                0,
                offset++));
    }

    private static RowFilter filter(Random random) {
        RowFilter.Comparison comparison =
                RowFilter.Comparison.valueOf(List.of("EQ", "EQ", "IN", "GT").get(random.nextInt(4)));
        return new RowFilter(
                COLUMNS.get(random.nextInt(3)),
                comparison,
                random.nextInt(4) + (comparison == RowFilter.Comparison.IN ? "," + random.nextInt(4) : ""));
    }

    @Test
    void everyReaderHasExactlyItsRows() {
        Random random = new Random(66);
        List<Reader> readers = new ArrayList<>();
        for (int step = 0; step < 5_000; step++) {
            if (readers.size() < 10) {
                readers.add(new Reader(new RowCondition(Stream.generate(() -> Stream.generate(() -> filter(random))
                                .limit(1 + random.nextInt(2))
                                .toList())
                        .limit(random.nextInt(3))
                        .toList())));
            }
            write(
                    random.nextInt(8),
                    random.nextInt(5) == 0
                            ? null
                            : "\"a\":" + random.nextInt(4) + ",\"b\":"
                                    + (random.nextInt(5) == 0 ? "null" : random.nextInt(4)));
            Reader reader = readers.get(random.nextInt(readers.size()));
            reader.check();
            if (random.nextInt(8) == 0) {
                readers.remove(reader);
                table.unlisten(reader);
            }
        }
    }

    @Test
    void aChangeReachesOnlyThoseThatItConcernsUnlessTheyHaveManyRows() {
        List<Reader> readers = IntStream.range(0, 4)
                .mapToObj(a -> new Reader(
                        RowCondition.of(List.of(new RowFilter(COLUMNS.get(1), RowFilter.Comparison.EQ, "" + a)))))
                .toList();
        write(1, "\"a\":1,\"b\":0");
        readers.forEach(Reader::check);
        write(1, "\"a\":2,\"b\":0");
        assertThat(readers.stream().map(reader -> reader.waiting.size())).containsExactly(0, 1, 1, 0);
        for (int a = 0; a < 2; a++) {
            for (int key = 0; key < ChangeRouter.MAX_KEYS + 10; key++) {
                write(key, "\"a\":" + a + ",\"b\":0");
            }
        }
        assertThat(readers.get(3).waiting).isEmpty();
        readers.forEach(Reader::check);
    }
}
