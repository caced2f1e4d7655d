package io.millrace.app.pipeline;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.json.JsonFormat;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.ServedFormat;
import io.millrace.serve.store.Checkpoint;
import io.millrace.serve.store.Row;
import io.millrace.serve.store.RowTable;
import io.millrace.serve.store.TableFolder;
import io.millrace.serve.table.ColumnChanges;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableChange;
import io.millrace.serve.table.TableChange.Operation;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableQuery;
import io.millrace.serve.table.TableRecord;
import io.millrace.serve.table.TableTopics;
import io.millrace.spill.MemoryBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A table that takes columns against one that takes the records which the {@code served} connector's encoder makes of them. */
class ServedColumnsTest implements TableTopics {
    static final List<String> TYPES = List.of(
            "BOOLEAN",
            "TINYINT",
            "SMALLINT",
            "INT",
            "BIGINT",
            "FLOAT",
            "DOUBLE",
            "DECIMAL(4, 4)",
            "DECIMAL(9, 0)",
            "DECIMAL(18, 2)",
            "DECIMAL(18, 18)",
            "DECIMAL(19, 0)",
            "DECIMAL(38, 2)",
            "DECIMAL(38, 30)",
            "STRING",
            "CHAR(3)",
            "BYTES",
            "DATE",
            "TIME(3)",
            "TIMESTAMP(0)",
            "TIMESTAMP(3)",
            "TIMESTAMP(6)",
            "TIMESTAMP(9)",
            "TIMESTAMP(3) WITH LOCAL TIME ZONE",
            "TIMESTAMP(6) WITH LOCAL TIME ZONE",
            "TIMESTAMP(9) WITH LOCAL TIME ZONE",
            "INTERVAL DAY(2) TO SECOND(3)",
            "INTERVAL YEAR(2) TO MONTH");

    private static final long FIRST_SEQUENCE = 1L << 60;
    private static final int SEEDS = Integer.getInteger("oracle.seeds", 60);

    @TempDir
    private Path folder;

    @ParameterizedTest
    @FieldSource("TYPES")
    void eachTypeIsTakenAsKeyAndValueWithoutAskingForRecords(String type) throws IOException {
        try (Pair pair = new Pair(type.hashCode(), row("k " + type + ", v " + type), List.of("k"), "v", false)) {
            for (int round = 0; round < 3; round++) {
                pair.applyColumns(pair.changes(150));
            }
            assertThat(pair.recordsAskedFor).isZero();
            pair.compare();
        }
    }

    @ParameterizedTest
    @FieldSource("TYPES")
    void oddValuesAreTakenAsTheirRecordsAre(String type) throws IOException {
        try (Pair pair = new Pair(type.hashCode(), row("k " + type + ", v " + type), List.of("k"), "", true)) {
            pair.applyColumns(pair.changes(500));
            pair.compare();
        }
    }

    @Test
    void randomTablesAgreeThroughSpillsRefillsAndBothPaths() throws IOException {
        for (int seed = 0; seed < SEEDS; seed++) {
            try (Pair pair = randomPair(seed)) {
                pair.live();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRowThatIsWrittenAgainIsNoChange(boolean isSpilled) throws IOException {
        try (Pair pair = new Pair(1, row("k BIGINT, v INT, w STRING"), List.of("k"), "", false)) {
            for (int round = 0; round < 2; round++) {
                BatchBuilder rows = new BatchBuilder(pair.type);
                rows.append(GenericRowData.of(1L, 7, null));
                rows.append(GenericRowData.of(2L, 7 + round, null));
                pair.applyColumns(pair.changes(rows.build()));
                if (isSpilled && round == 0) {
                    pair.actual.memory().spillTo(new TableFolder(folder, pair.actual.codec()), new MemoryBudget(1));
                    pair.actual.memory().maintain();
                }
            }

            pair.compare();
            assertThat(pair.actual.listen(change -> {}, FIRST_SEQUENCE).missed())
                    .extracting(TableChange::operation)
                    .containsExactly(Operation.INSERT, Operation.INSERT, Operation.UPDATE);
        }
    }

    @Test
    void aBatchMayBeLargerThanAPassAndThanTheRecentChanges() throws IOException {
        try (Pair pair = new Pair(1, row("k BIGINT, v STRING"), List.of("k"), "v", false)) {
            pair.applyColumns(pair.changes(12_000));
            pair.compare();
            assertThat(pair.actual.listen(change -> {}, FIRST_SEQUENCE).missed())
                    .isNull();
        }
    }

    @Test
    void columnsInAnotherOrderOrOfAnotherTypeAreTakenAsRecords() throws IOException {
        for (String declared : List.of("v INT, k BIGINT", "k BIGINT, v STRING", "k BIGINT, w INT", "k BIGINT")) {
            try (Pair pair = new Pair(1, row("k BIGINT, v INT"), descriptor(row(declared), List.of("k"), ""), false)) {
                pair.applyColumns(pair.changes(50));
                assertThat(pair.recordsAskedFor).isEqualTo(50);
                pair.compare();
            }
        }
    }

    @Test
    void aRowWithAnotherKeyInItsRecordIsReplacedByThatKey() throws IOException {
        try (Pair pair = new Pair(1, row("k BIGINT, v INT"), List.of("k"), "", false)) {
            for (String[] record : new String[][] {{"{\"k\":1}", "{\"k\":2}"}, {"{\"k\":3}", "{ \"k\":3}"}}) {
                pair.both()
                        .forEach(table -> table.apply(
                                new TableRecord(record[0].getBytes(UTF_8), record[1].getBytes(UTF_8), 0, 0, 0)));
            }
            BatchBuilder rows = new BatchBuilder(pair.type);
            Stream.of(2L, 1L, 3L).forEach(key -> rows.append(GenericRowData.of(key, 7)));
            pair.applyColumns(pair.changes(rows.build()));
            assertThat(pair.actual.counts().rows()).isEqualTo(3);
            pair.compare();
        }
    }

    @Test
    void aTableFailsIfItsFilesAreDamaged() throws IOException {
        try (Pair pair = new Pair(1, row("k BIGINT, v INT"), List.of("k"), "", false)) {
            TableFolder files = pair.spill(pair.actual);
            pair.actual.apply(pair.changes(500));
            pair.actual.memory().maintain();
            try (Stream<Path> written = Files.list(files.directory())) {
                for (Path file : written.toList()) {
                    Files.write(file, new byte[(int) Files.size(file)]);
                }
            }
            pair.actual.apply(pair.changes(500));
            assertThat(pair.actual.hasFailed()).isTrue();
        }
    }

    private Pair randomPair(int seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        List<String> names =
                new ArrayList<>(List.of("a", "b", "ü\"", "$row", "$n").subList(0, 2 + random.nextInt(4)));
        Collections.shuffle(names, random);
        List<String> fields = names.stream()
                .map(name -> "`" + name + "` "
                        + (random.nextInt(40) == 0 ? "ARRAY<STRING>" : TYPES.get(random.nextInt(TYPES.size()))))
                .toList();
        Collections.shuffle(names, random);
        List<String> key = names.subList(0, random.nextInt(Math.min(4, names.size() + 1)));
        String indexes = List.of("", "a", "a DESC, b; b").get(random.nextInt(3));
        return new Pair(seed, row(String.join(", ", fields)), key, indexes, random.nextBoolean());
    }

    private static RowType row(String fields) {
        return (RowType) LogicalTypeParser.parse("ROW<" + fields + ">", ServedColumnsTest.class.getClassLoader());
    }

    private static TableDescriptor descriptor(RowType type, List<String> key, String indexes) {
        List<TableColumn> columns = type.getFields().stream()
                .map(field -> new TableColumn(field.getName(), field.getType().asSerializableString()))
                .toList();
        return new TableDescriptor("t", columns, key, "t", false, List.of(), 100).indexedBy(indexes);
    }

    private static Encoder encoder(RowType type, List<String> names) {
        List<Integer> columns = names.stream().map(type::getFieldIndex).toList();
        RowType encoded =
                new RowType(columns.stream().map(type.getFields()::get).toList());
        TableDefinition table = new TableDefinition("t", "t", type, List.of(), List.of(), ServedFormat.JSON_OPTIONS);
        return new JsonFormat()
                .encoders(new TableOptions(table), new EncoderRequest(encoded, columns))
                .get();
    }

    /** Two tables with small segments: {@link #expected} only ever gets records. */
    private final class Pair implements AutoCloseable {
        final RowType type;
        final ServedTable expected;
        final ServedTable actual;
        int recordsAskedFor;

        private final Random random;
        private final ServedValues values;
        private final TableDescriptor descriptor;
        private final List<ServedTables> servers =
                List.of(new ServedTables(ServedColumnsTest.this), new ServedTables(ServedColumnsTest.this));
        private final Encoder keyEncoder;
        private final Encoder valueEncoder;
        private final List<GenericRowData> earlierRows = new ArrayList<>();
        private final List<String> expectedChanges = new ArrayList<>();
        private final List<String> actualChanges = new ArrayList<>();
        private final long[] nextOffsets = new long[3];

        Pair(int seed, RowType type, List<String> key, String indexes, boolean hasOddValues) {
            this(seed, type, descriptor(type, key, indexes), hasOddValues);
        }

        Pair(int seed, RowType type, TableDescriptor descriptor, boolean hasOddValues) {
            this.type = type;
            this.descriptor = descriptor;
            random = new Random(seed * 0xC2B2AE3D27D4EB4FL);
            values = new ServedValues(random, hasOddValues);
            keyEncoder = encoder(type, descriptor.primaryKey());
            valueEncoder = encoder(type, type.getFieldNames());
            expected = servers.get(0).register(descriptor);
            actual = servers.get(1).register(descriptor);
            int segmentRows = 16 << random.nextInt(5);
            for (ServedTable table : both()) {
                Checkpoint empty = new Checkpoint("id", Map.of(), 0, Map.of(), FIRST_SEQUENCE, 0, null);
                table.restore(empty, new RowTable(table.codec(), segmentRows));
                table.loaded();
                table.settled();
            }
        }

        List<ServedTable> both() {
            return List.of(expected, actual);
        }

        TableFolder spill(ServedTable table) throws IOException {
            TableFolder files = new TableFolder(Files.createTempDirectory(folder, "table"), table.codec());
            table.memory().spillTo(files, new MemoryBudget(8_000));
            return files;
        }

        void live() throws IOException {
            if (random.nextInt(3) == 0) {
                spill(actual);
            }
            int listensFrom = random.nextInt(12);
            int refillsFrom = random.nextInt(30);
            for (int round = 0; round < 10; round++) {
                if (round == listensFrom) {
                    expected.listen(change -> expectedChanges.add(text(change)));
                    actual.listen(change -> actualChanges.add(text(change)));
                }
                if (round == refillsFrom) {
                    String topic = actual.descriptor().topic();
                    servers.forEach(server -> server.holdOnly(Map.of(topic, "p")));
                }
                ColumnChanges changes = changes(1 + random.nextInt(random.nextBoolean() ? 3 : 150));
                if (random.nextInt(4) == 0) {
                    both().forEach(table -> applyRecords(table, changes));
                } else {
                    applyColumns(changes);
                }
                actual.memory().maintain();
                if (round == refillsFrom + 1) {
                    both().forEach(table -> table.endRefill(table.state().sinceMillis()));
                }
                if (round % 3 == 0) {
                    compare();
                }
            }
            // Retention deletes in the order of the segments, which compaction leaves different.
            both().forEach(table -> table.drop(0, nextOffsets[0] / 2));
            assertThat(rows(actual)).isEqualTo(rows(expected));
        }

        ColumnChanges changes(int count) {
            BatchBuilder rows = new BatchBuilder(type);
            int kinds = descriptor.appendOnly() ? 1 : 1 + random.nextInt(8);
            for (int i = 0; i < count; i++) {
                GenericRowData row = GenericRowData.of(
                        type.getChildren().stream().map(values::next).toArray());
                if (!earlierRows.isEmpty() && random.nextInt(3) > 0) {
                    GenericRowData earlier = earlierRows.get(random.nextInt(earlierRows.size()));
                    descriptor.primaryKey().stream()
                            .map(type::getFieldIndex)
                            .forEach(field -> row.setField(field, earlier.getField(field)));
                }
                earlierRows.add(row);
                int kind = random.nextInt(kinds);
                rows.append(row, kind > Batch.DELETE ? Batch.UPDATE_AFTER : (byte) kind);
            }
            return changes(rows.build());
        }

        ColumnChanges changes(Batch batch) {
            int[] partitions = random.nextBoolean()
                    ? null
                    : random.ints(batch.size(), 0, 3).toArray();
            long[] offsets = new long[batch.size()];
            long timestamp = random.nextLong(1L << 41);
            List<TableRecord> records = new ArrayList<>();
            for (int row = 0; row < batch.size(); row++) {
                int partition = partitions == null ? 0 : partitions[row];
                offsets[row] = nextOffsets[partition] += 1 + random.nextInt(2);
                byte[] key = descriptor.appendOnly() ? null : encode(keyEncoder, batch, row);
                byte[] value = Batch.isAddition(batch.rowKind(row)) ? encode(valueEncoder, batch, row) : null;
                records.add(new TableRecord(key, value, timestamp, partition, offsets[row]));
            }
            return new ColumnChanges(type, batch, partitions, offsets, timestamp, row -> {
                recordsAskedFor++;
                return records.get(row);
            });
        }

        void applyColumns(ColumnChanges changes) {
            int before = recordsAskedFor;
            applyRecords(expected, changes);
            recordsAskedFor = before;
            ServedTable.commit(List.of(actual), () -> actual.apply(changes));
        }

        void compare() {
            assertThat(rows(actual)).isEqualTo(rows(expected));
            assertThat(actual.counts())
                    .usingRecursiveComparison()
                    .ignoringFields("heapBytes")
                    .isEqualTo(expected.counts());
            assertThat(checkpoint(actual)).isEqualTo(checkpoint(expected));
            assertThat(actualChanges).isEqualTo(expectedChanges);
            long known = Math.max(FIRST_SEQUENCE, expected.sequence() - random.nextInt(1_000));
            assertThat(missed(actual, known)).isEqualTo(missed(expected, known));
            for (TableColumn column : descriptor.columns()) {
                for (String term : List.of(column.name(), "-" + column.name())) {
                    TableQuery query = TableQuery.parse(descriptor, Map.of("order", List.of(term)), 30);
                    assertThat(texts(actual.query(query).rows()))
                            .isEqualTo(texts(expected.query(query).rows()));
                }
            }
            if (!descriptor.appendOnly()) {
                for (Row row : expected.moment().columns()) {
                    List<@Nullable String> key = keyParts(row);
                    assertThat(text(actual.get(key))).isEqualTo(text(expected.get(key)));
                }
            }
        }

        @Override
        public void close() {
            both().forEach(ServedTable::release);
        }
    }

    private static void applyRecords(ServedTable table, ColumnChanges changes) {
        IntStream.range(0, changes.rows().size()).mapToObj(changes.records()).forEach(table::apply);
    }

    private static byte[] encode(Encoder encoder, Batch batch, int row) {
        ByteSink bytes = new ByteSink();
        encoder.encode(batch, row, bytes);
        return bytes.toByteArray();
    }

    private static List<@Nullable String> keyParts(Row row) {
        byte[] key = row.key().bytes();
        String text = text(key);
        List<@Nullable String> parts = new ArrayList<>();
        for (int at = 0; at < key.length; ) {
            if (key[at] == '-') {
                parts.add(null);
                at++;
            } else {
                int colon = text.indexOf(':', at);
                int length = Integer.parseInt(text.substring(at, colon));
                parts.add(new String(key, colon + 1, length, UTF_8));
                at = colon + 1 + length;
            }
        }
        return parts;
    }

    private static @Nullable Checkpoint checkpoint(ServedTable table) {
        ServedTable.Contents contents = table.contents("id", 0, Map.of());
        return contents == null ? null : contents.checkpoint();
    }

    private static List<String> missed(ServedTable table, long known) {
        TableChange.Listener listener = change -> {};
        List<TableChange> missed = table.listen(listener, known).missed();
        table.unlisten(listener);
        return missed.stream().map(ServedColumnsTest::text).toList();
    }

    /** Those of a keyed table have no order. */
    private static List<String> rows(ServedTable table) {
        List<String> rows = texts(table.moment().rows());
        return table.descriptor().appendOnly() ? rows : rows.stream().sorted().toList();
    }

    private static List<String> texts(Collection<StoredRow> rows) {
        return rows.stream().map(ServedColumnsTest::text).toList();
    }

    private static String text(TableChange change) {
        return change.sequence() + " " + change.operation() + " " + text(change.key()) + " " + text(change.row()) + " "
                + change.timestampMillis() + " " + text(change.affected());
    }

    private static String text(@Nullable StoredRow row) {
        return row == null
                ? "none"
                : text(row.json()) + " " + row.timestampMillis() + " " + row.partition() + " " + row.offset() + " "
                        + row.sequence() + " " + row.opaqueKey();
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "none" : new String(bytes, ISO_8859_1);
    }

    @Override
    public void follow(ServedTable table) {}

    @Override
    public void unfollow(ServedTable table) {}

    @Override
    public CompletableFuture<Void> current(Collection<String> topics) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Map<Integer, Long> ends(String topic, Duration timeout) {
        return Map.of();
    }
}
