package io.millrace.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Readers that come, lag, search and restart see what a map of the same events has, while the table is written and compacted. */
class SharedTableTest {
    private static final RowType TYPE = RowType.of(
            new LogicalType[] {new BigIntType(false), new IntType(), VarCharType.STRING_TYPE},
            new String[] {"id", "parent", "text"});
    private static final IndexKey BY_PARENT = new IndexKey(List.of("parent"), null);
    private static final int PARENTS = 5;

    @TempDir
    private Path folder;

    /** @param text null if the row lacks that column */
    private record Event(
            long offset,
            long id,
            boolean isDeletion,
            int parent,
            @Nullable String text) {}

    private final List<Event> log = new ArrayList<>();

    /** Another id with the same hash. */
    private static long colliding(long id) {
        long[] ids = {id, 1L << Integer.SIZE};
        int[] hashes = HashHeads.hashes(new Column[] {new LongColumn(ids, null, 2)}, 2);
        return ids[1] | Integer.toUnsignedLong(hashes[0] - hashes[1]);
    }

    private void write(SharedTable table, Random random, int keys) {
        BatchBuilder rows = new BatchBuilder(TYPE);
        boolean lacksText = random.nextInt(8) == 0;
        long[] offsets = new long[1 + random.nextInt(keys)];
        for (int i = 0; i < offsets.length; i++) {
            offsets[i] = (i == 0 ? table.end() : offsets[i - 1] + 1) + random.nextInt(2);
            long id = random.nextBoolean() ? random.nextInt(keys) : colliding(random.nextInt(keys));
            String text = lacksText ? null : "x".repeat(random.nextInt(50) == 0 ? 20_000 : random.nextInt(2));
            Event event = new Event(offsets[i], id, random.nextInt(5) == 0, random.nextInt(PARENTS), text);
            log.add(event);
            rows.column(0).appendInternal(id);
            rows.column(1).appendInternal(event.parent);
            rows.column(2).appendInternal(StringData.fromString(text));
            rows.endRow(event.isDeletion ? Batch.DELETE : Batch.UPDATE_AFTER);
        }
        BitSet missing = new BitSet();
        missing.set(2, lacksText);
        table.append(new TableChange(rows.build(), offsets, offsets, new TableChange.Defect(missing, true), null));
        table.advanceTo(offsets[offsets.length - 1] + 1);
    }

    private final class Reader {
        private final boolean readsText;
        private final BitSet needed = new BitSet();
        private final Map<Long, String> rows = new HashMap<>();
        private final RejectedRows oddRows = new RejectedRows();
        private TableCursor cursor;

        Reader(SharedTable table, boolean readsText) {
            this.readsText = readsText;
            needed.set(0, readsText ? 3 : 2);
            cursor = new TableCursor(TYPE, needed);
            attach(table);
        }

        private void attach(SharedTable table) {
            cursor.requireIndex(BY_PARENT);
            assertThat(cursor.tryAttach(table, "log")).isTrue();
            assertThat(cursor.verify()).isTrue();
        }

        void restart(SharedTable table, boolean keepsCursor) throws IOException {
            ByteArrayOutputStream state = new ByteArrayOutputStream();
            cursor.snapshot(new DataOutputStream(state));
            if (!keepsCursor) {
                cursor.detach();
                cursor = new TableCursor(TYPE, needed);
                cursor.restore(new DataInputStream(new ByteArrayInputStream(state.toByteArray())));
                attach(table);
            }
        }

        void epoch(long to) {
            Map<Long, String> before = Map.copyOf(rows);
            List<Batch> events = new ArrayList<>();
            cursor.beginEpoch();
            while (cursor.position() < to) {
                TableEvents read = cursor.read(cursor.position(), to, true);
                Optional.ofNullable(read.rows()).ifPresent(events::add);
                cursor.advanceTo(read.to());
            }
            Set<Long> added = new HashSet<>();
            events.forEach(batch -> cursor.changes(batch, true, changes -> {
                for (int row = 0; row < changes.size(); row++) {
                    long id = ((LongColumn) changes.column(0)).get(row);
                    if (Batch.isAddition(changes.rowKind(row))) {
                        assertThat(added.add(id)).as("one change of each key").isTrue();
                        assertThat(rows.put(id, text(changes, row))).isNull();
                    } else {
                        assertThat(rows.remove(id)).isEqualTo(text(changes, row));
                    }
                }
            }));
            if (to >= cursor.requiredEnd()) {
                assertThat(rows).isEqualTo(expected(to));
            }
            assertThat(find(TableCursor.Moment.BEFORE)).isEqualTo(before);
            assertThat(find(TableCursor.Moment.AFTER)).isEqualTo(rows);
            assertThat(findEven())
                    .isEqualTo(rows.keySet().stream().filter(id -> id % 2 == 0).collect(Collectors.toSet()));
        }

        /** As a filter does, whose rejected rows outlast compactions. */
        private Set<Long> findEven() {
            Set<Long> found = new HashSet<>();
            cursor.find(BY_PARENT, allParents(), TableCursor.Moment.AFTER, needed, oddRows, () -> {}, matches -> {
                LongColumn ids = (LongColumn) matches.rows().column(0);
                int[] even = IntStream.range(0, ids.size())
                        .filter(row -> ids.get(row) % 2 == 0)
                        .toArray();
                IntStream.of(even).forEach(row -> found.add(ids.get(row)));
                oddRows.rejectAllBut(even.length, position -> even[position]);
            });
            return found;
        }

        private static Probes allParents() {
            return new Probes(
                    new Column[] {new IntColumn(IntStream.range(0, PARENTS).toArray(), null, PARENTS)}, PARENTS, null);
        }

        private String text(Batch batch, int row) {
            return ((IntColumn) batch.column(1)).get(row) + " "
                    + (readsText ? ((BytesColumn) batch.column(2)).length(row) : 0);
        }

        private Map<Long, String> expected(long end) {
            Map<Long, String> expected = new HashMap<>();
            for (Event event : log) {
                if (event.offset < end && (event.isDeletion || (readsText && event.text == null))) {
                    expected.remove(event.id);
                } else if (event.offset < end) {
                    expected.put(
                            event.id,
                            event.parent + " "
                                    + (readsText
                                            ? Objects.requireNonNull(event.text).length()
                                            : 0));
                }
            }
            return expected;
        }

        private Map<Long, String> find(TableCursor.Moment moment) {
            Map<Long, String> found = new HashMap<>();
            cursor.find(BY_PARENT, allParents(), moment, needed, new RejectedRows(), () -> {}, matches -> {
                for (int i = 0; i < matches.count(); i++) {
                    int row = matches.matched()[i];
                    if (((IntColumn) matches.rows().column(1)).get(row) == matches.probes()[i]) {
                        assertThat(found.put(
                                        ((LongColumn) matches.rows().column(0)).get(row), text(matches.rows(), row)))
                                .isNull();
                    }
                }
            });
            return found;
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 10, 1500, true", "2, 40, 1000, false", "3, 6000, 60, true"})
    void readersSeeTheTableAtTheirPositions(long seed, int keys, int steps, boolean keepsCursors) throws IOException {
        Random random = new Random(seed);
        SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {}, 8);
        try {
            List<Reader> readers = new ArrayList<>(List.of(new Reader(table, true), new Reader(table, false)));
            while (table.maintain()) {}
            for (int step = 0; step < steps; step++) {
                Reader reader = readers.get(random.nextInt(readers.size()));
                long position = reader.cursor.position();
                switch (random.nextInt(5)) {
                    case 0 -> write(table, random, keys);
                    case 1 -> reader.restart(table, keepsCursors);
                    case 2 -> reader.epoch(table.end());
                    default -> reader.epoch(position + random.nextLong(table.end() - position + 1));
                }
                if (step % (steps / 4) == steps / 8) {
                    readers.add(new Reader(table, random.nextBoolean()));
                }
                if (step % (steps / 3) == steps / 6) {
                    table = reopened(table, readers);
                }
                var unused = table.maintain();
            }
        } finally {
            table.close();
        }
    }

    /** As after an orderly stop. The new table has its index without being maintained. */
    private SharedTable reopened(SharedTable old, List<Reader> readers) throws IOException {
        SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {}, 8);
        try (old) {
            table.read(new DataInputStream(new ByteArrayInputStream(bytesOf(old))));
            table.advanceTo(old.end());
            try (Generation generation = table.pin()) {
                assertThat(generation.index(BY_PARENT)).isNotNull();
            }
            for (Reader reader : readers) {
                reader.restart(table, false);
            }
        }
        return table;
    }

    private static byte[] bytesOf(SharedTable table) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        table.write(new DataOutputStream(bytes));
        return bytes.toByteArray();
    }

    @Test
    void otherBytesNeedAnotherVersion() throws IOException {
        assumeThat(ByteOrder.nativeOrder()).isEqualTo(ByteOrder.LITTLE_ENDIAN);
        Random random = new Random(1);
        try (SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {})) {
            var unused = new Reader(table, true);
            for (int round = 0; round < 50; round++) {
                write(table, random, 40);
                while (table.maintain()) {}
            }
            assertThat(SharedTable.VERSION + " " + UUID.nameUUIDFromBytes(bytesOf(table)))
                    .isEqualTo("2 4cff1213-b79d-3131-9df7-3d82b8015de2");
        }
    }

    @Test
    void aCompactionFreesTheVersionsThatNoReaderNeeds() throws IOException {
        Random random = new Random(1);
        try (SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {}, 8)) {
            Reader reader = new Reader(table, true);
            ByteArrayOutputStream early = new ByteArrayOutputStream();
            for (int round = 0; round < 300; round++) {
                write(table, random, 40);
                while (table.maintain()) {}
                reader.epoch(table.end());
                reader.cursor.snapshot(new DataOutputStream(round == 0 ? early : new ByteArrayOutputStream()));
            }
            try (Generation generation = table.pin()) {
                assertThat(generation.log.size()).isLessThan(log.size() / 10);
            }
            TableCursor old = new TableCursor(TYPE, reader.needed);
            old.restore(new DataInputStream(new ByteArrayInputStream(early.toByteArray())));
            assertThat(old.tryAttach(table, "log")).isFalse();
        }
    }

    @Test
    void aLogThatHasLostARowIsNotVerified() throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        BitSet needed;
        try (SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {})) {
            Reader reader = new Reader(table, false);
            needed = reader.needed;
            write(table, new Random(1), 40);
            while (table.maintain()) {}
            reader.epoch(table.end());
            reader.cursor.snapshot(new DataOutputStream(state));
        }
        try (SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {})) {
            TableCursor cursor = new TableCursor(TYPE, needed);
            cursor.restore(new DataInputStream(new ByteArrayInputStream(state.toByteArray())));
            table.advanceTo(cursor.requiredEnd());
            assertThat(cursor.tryAttach(table, "log")).isTrue();
            assertThat(cursor.verify()).isFalse();
        }
    }

    @Test
    void anUpdateOfOtherColumnsGivesAReaderNoRow() {
        try (SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {})) {
            Reader narrow = new Reader(table, false);
            Reader wide = new Reader(table, true);
            BatchBuilder rows = new BatchBuilder(TYPE);
            for (String text : List.of("old", "new")) {
                rows.column(0).appendInternal(1L);
                rows.column(1).appendInternal(2);
                rows.column(2).appendInternal(StringData.fromString(text));
                rows.endRow(Batch.UPDATE_AFTER);
            }
            table.append(
                    new TableChange(rows.build(), new long[] {0, 1}, new long[] {0, 1}, TableChange.Defect.NONE, null));
            table.advanceTo(2);
            assertThat(narrow.cursor.read(1, 2, false).rows()).isNull();
            assertThat(wide.cursor.read(1, 2, false).rowOffsets()).containsExactly(1);
        }
    }

    @Test
    void nullIsOneKeyWhateverItsColumnHoldsThere() {
        RowType type = RowType.of(new BigIntType(), new IntType());
        BitSet all = BitSet.valueOf(new long[] {0b11});
        try (SharedTable table = new SharedTable(type, new int[] {0, 1}, folder, () -> {})) {
            boolean[] nulls = {true, true};
            Batch rows =
                    Batch.of(2, new LongColumn(new long[] {1, 2}, nulls, 2), new IntColumn(new int[] {3, 5}, nulls, 2));
            table.append(new TableChange(rows, new long[] {0, 1}, new long[] {0, 1}, TableChange.Defect.NONE, null));
            table.advanceTo(2);
            TableCursor cursor = new TableCursor(type, all);
            assertThat(cursor.tryAttach(table, "log")).isTrue();
            cursor.advanceTo(2);

            assertThat(cursor.rows(TableCursor.Moment.AFTER)).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"20, false, true", "2000, false, false", "2000, true, true"})
    void longValuesAreStoredOnlyForAReader(int length, boolean isRead, boolean isStored) {
        int count = 10_000;
        try (SharedTable table = new SharedTable(TYPE, new int[] {0}, folder, () -> {})) {
            Reader first = new Reader(table, isRead);
            for (int id = 0; id < count; id += 100) {
                BatchBuilder rows = new BatchBuilder(TYPE);
                long[] offsets = LongStream.range(id, id + 100).toArray();
                for (long offset : offsets) {
                    log.add(new Event(offset, offset, false, 1, "x".repeat(length)));
                    rows.column(0).appendInternal(offset);
                    rows.column(1).appendInternal(1);
                    rows.column(2).appendInternal(StringData.fromString("x".repeat(length)));
                    rows.endRow(Batch.UPDATE_AFTER);
                }
                table.append(new TableChange(rows.build(), offsets, offsets, TableChange.Defect.NONE, null));
            }
            table.advanceTo(count);
            while (table.maintain()) {}
            first.epoch(count);

            assertThat(new TableCursor(TYPE, BitSet.valueOf(new long[] {0b111})).tryAttach(table, "log"))
                    .isEqualTo(isStored);
            assertThat(table.diskBytes() > (long) count * length).isEqualTo(isStored);
        }
    }
}
