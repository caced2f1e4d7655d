package io.millrace.connect.iceberg;

import static io.millrace.connect.iceberg.TestTables.define;
import static io.millrace.connect.iceberg.TestTables.files;
import static io.millrace.connect.iceberg.TestTables.load;
import static io.millrace.connect.iceberg.TestTables.rows;
import static io.millrace.connect.iceberg.TestTables.summary;
import static io.millrace.testkit.TestRow.delete;
import static io.millrace.testkit.TestRow.row;
import static io.millrace.testkit.TestRow.updateAfter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.dataflow.Steps;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.TestRow;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.types.RowKind;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables with a primary key. */
@Tag("slow")
@Tag("smoke")
class UpsertTest {
    private static final String COLUMNS = "id INT NOT NULL, v STRING";

    @TempDir
    private Path folder;

    /** Rows move between partitions, and the writer is restarted, while compaction and expiry delete files. */
    @ParameterizedTest
    @ValueSource(strings = {"2", "3"})
    void theTableHasTheLastRowOfEachKey(String format) throws Exception {
        TableDefinition table = define(
                folder,
                "name STRING NOT NULL, part INT, n INT NOT NULL, v INT",
                "key",
                "n,name",
                "partitions",
                "part",
                "format-version",
                format,
                "history.expire.max-snapshot-age-ms",
                "1");
        Random random = new Random(Long.getLong("iceberg.seed", 1));
        Map<Integer, String> expected = new HashMap<>();
        for (int life = 0; life < 2; life++) {
            try (TestSink sink = new TestSink(table).resume("p")) {
                assertThat(sink.epoch()).isEqualTo(life * 11L);
                for (int commit = 0; commit < 11; commit++) {
                    List<TestRow> changes = new ArrayList<>();
                    for (int i = 0; i < 30; i++) {
                        int key = random.nextInt(120);
                        String name = "k\u00e4y " + key / 10;
                        if (random.nextInt(4) == 0) {
                            changes.add(delete(name, null, key % 10, null));
                            expected.remove(key);
                        } else {
                            int part = random.nextInt(2);
                            int value = random.nextInt();
                            changes.add(updateAfter(name, part, key % 10, value));
                            expected.put(key, name + "|" + part + "|" + key % 10 + "|" + value);
                        }
                    }
                    sink.commit(changes);
                    if (commit % 5 == 0) {
                        assertThat(rows(load(folder))).containsExactlyInAnyOrderElementsOf(expected.values());
                    }
                }
            }
        }
        Table written = load(folder);
        assertThat(summary(written, "total-equality-deletes")).isZero();
        assertThat(summary(written, "total-data-files")).isLessThanOrEqualTo(4);
        assertThat(summary(written, "total-delete-files")).isLessThanOrEqualTo(4);
    }

    @Test
    void keysOfEveryKindAreFoundAgain() throws Exception {
        LocalDateTime time = LocalDateTime.of(1969, 12, 31, 23, 59, 59, 999_999_000);
        String longText = "\ud83d\ude00\uffff".repeat(20); // bounds keep 16 characters
        try (TestSink sink = new TestSink(define(
                folder,
                "v INT, s STRING NOT NULL, b BYTES NOT NULL, c DECIMAL(20, 2) NOT NULL, t TIMESTAMP(6) NOT NULL,"
                        + " d DOUBLE NOT NULL, a ARRAY<STRING> NOT NULL, y TINYINT NOT NULL",
                "key",
                "s,b,c,t,d,a,y",
                "partitions",
                "t"))) {
            for (int v = 1; v <= 2; v++) {
                sink.commit(row(
                        v, longText, new byte[] {-1, 0}, new BigDecimal("-1.50"), time, Double.NaN, List.of("x"), (byte)
                                -1));
            }
        }
        assertThat(rows(load(folder))).singleElement().asString().startsWith("2|");
    }

    @Test
    void filesOutsideTheBoundsOfTheKeysAreNotOpened() throws Exception {
        try (TestSink sink = new TestSink(define(folder, COLUMNS, "key", "id"))) {
            sink.commit(row(10, "a"), row(20, "a"));
            Files.delete(files(folder, ".parquet").get(0));
            sink.commit(row(9, "b"), row(21, "b"));
            assertThatThrownBy(() -> sink.commit(row(20, "c"))).hasMessageContaining(".parquet");
        }
    }

    @Test
    void aLargeDeleteFileIsNotRewrittenForEachCommit() throws Exception {
        try (TestSink sink = new TestSink(define(folder, COLUMNS, "key", "id"))) {
            sink.commit(IntStream.range(0, 11_100).mapToObj(id -> row(id, "a")).toList());
            sink.commit(
                    IntStream.range(0, 11_097).mapToObj(id -> delete(id, null)).toList());
            sink.commit(delete(11_097, null));
            sink.commit(delete(11_098, null), delete(5, null));
            assertThat(summary(load(folder), "added-position-deletes")).isEqualTo(2);
            assertThat(summary(load(folder), "total-delete-files")).isEqualTo(2);
            assertThat(rows(load(folder))).containsExactly("11099|a");
            sink.commit(delete(11_099, null));
        }
        assertThat(summary(load(folder), "total-data-files")).isZero();
        assertThat(summary(load(folder), "total-delete-files")).isZero();
    }

    @Test
    void keysThatFillTheMemoryAreCommittedEarly() throws Exception {
        try (TestSink sink = new TestSink(define(folder, COLUMNS, "key", "id"), 50_000)) {
            for (int i = 0; i < 20; i++) {
                var unused = sink.write(
                        IntStream.range(0, 100).mapToObj(id -> row(id, "hot")).toList());
            }
            sink.write(IntStream.range(0, 1_000).mapToObj(id -> row(id, "a")).toList())
                    .get();
        }
        assertThat(load(folder).snapshots()).hasSize(1);
        assertThat(rows(load(folder))).hasSize(1_000);
    }

    /** Another writer updates a row after compaction has copied it. */
    @Test
    void aCompactionDoesNotBringBackARow() throws Exception {
        try (TestSink other = new TestSink(define(folder, COLUMNS, "key", "id", "sink.maintenance", "false"));
                TestSink sink = new TestSink(define(folder, COLUMNS, "key", "id"))) {
            for (int id = 0; id < 8; id += 2) {
                other.commit(row(id, "old"), row(id + 1, "old"));
            }
            Steps.watch(step -> {
                try {
                    if (step.equals("files of a table compacted")) {
                        Steps.watch(next -> {});
                        other.commit(updateAfter(0, "new"));
                    }
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            sink.commit(row(8, "old"));
            assertThat(load(folder).snapshots()).extracting(Snapshot::operation).doesNotContain("replace");
            assertThat(files(folder, ".parquet"))
                    .as("6 data files and a delete file")
                    .hasSize(7);
            sink.commit(row(9, "old"));
        } finally {
            Steps.watch(step -> {});
        }
        assertThat(summary(load(folder), "total-data-files")).isEqualTo(1);
        assertThat(rows(load(folder))).hasSize(10).contains("0|new");
    }

    @Test
    void upsertsCanBeSwitchedOffAndNeedFormatTwo() throws Exception {
        try (TestSink sink = new TestSink(
                define(folder, COLUMNS, "key", "id", "write.upsert.enabled", "false", "format-version", "1"))) {
            sink.commit(row(1, "a"));
            sink.commit(row(1, "b"));
        }
        assertThat(rows(load(folder))).containsExactly("1|a", "1|b");
        assertThatThrownBy(() -> new TestSink(define(folder, COLUMNS, "key", "id")))
                .hasMessageContaining("format version 1");
        assertThatThrownBy(() -> new TestSink(define(folder, COLUMNS, "write.upsert.enabled", "true")))
                .hasMessageContaining("needs a primary key");
    }

    @Test
    void anInsertOnlyQueryAppendsUnlessItAsksForUpserts() throws Exception {
        Set<RowKind> inserts = Set.of(RowKind.INSERT);
        try (TestSink sink = new TestSink(define(folder, COLUMNS, "key", "id"), 1 << 20, inserts)) {
            sink.commit(row(1, "a"), row(2, "a"));
            sink.commit(row(1, "b"), updateAfter(2, "corrected"));
        }
        assertThat(rows(load(folder))).containsExactlyInAnyOrder("1|a", "1|b", "2|corrected");
        try (TestSink sink =
                new TestSink(define(folder, COLUMNS, "key", "id", "write.upsert.enabled", "true"), 1 << 20, inserts)) {
            sink.commit(row(1, "c"));
        }
        assertThat(rows(load(folder))).containsExactlyInAnyOrder("1|c", "2|corrected");
    }
}
