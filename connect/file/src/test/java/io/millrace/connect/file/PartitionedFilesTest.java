package io.millrace.connect.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionedFilesTest {
    private static final RowType TYPE = TestRows.rowType("dt STRING, id INT, hm STRING");
    private static final String MIDNIGHT = "dt=2024-02-28/hm=00%3A00";
    private static final String NEXT = "dt=2024-02-28/hm=00%3A01";
    private static final long MINUTE = 60_000;

    /** Any clock will do; it has nothing to do with the time in the rows. */
    private static final long NOW = 1_000_000;

    @TempDir
    Path directory;

    private final ConnectorRegistry registry = new ConnectorRegistry(List.of(new FileConnector()));
    private int epoch;

    /** What a commit on the partition's time needs, as in Flink's documentation. */
    private static final Map<String, String> PARTITION_TIME = Map.of(
            "sink.partition-commit.trigger", "partition-time",
            "sink.partition-commit.delay", "1 min",
            "sink.partition-commit.policy.kind", "success-file",
            "partition.time-extractor.timestamp-pattern", "$dt $hm:00");

    @Test
    void everyRowGoesToTheDirectoryOfItsPartitionWithoutItsPartitionColumns() throws Exception {
        try (Sink sink = sink(Map.of())) {
            write(
                    sink,
                    row(1, "00:00"),
                    row(2, "00:00"),
                    row(3, "00:01"),
                    row(4, "00:00"),
                    TestRow.row(null, 5, "a/b=c%"),
                    TestRow.row("", 6, "a/b=c%"));
            write(sink, row(7, "00:00"));
            assertThat(files()).as("before anything is published").isEmpty();
            sink.finish();
        }
        assertThat(files())
                .isEqualTo(Map.of(
                        MIDNIGHT, "1\n2\n4\n7\n", NEXT, "3\n", "dt=__DEFAULT_PARTITION__/hm=a%2Fb%3Dc%25", "5\n6\n"));
    }

    @Test
    void valuesOfOtherTypesNamePartitionsAsInFlink() throws Exception {
        RowType type = TestRows.rowType("id INT, b BOOLEAN, n BIGINT, t TIMESTAMP(3), d DATE");
        Map<String, String> options = options(Map.of("partition.default-name", "none"));
        TableDefinition table = new TableDefinition("`t`", "t", type, List.of(), List.of("n", "b", "t", "d"), options);
        try (Sink sink = registry.createSink(new SinkRequest(table, type, List.of(), Set.of(RowKind.INSERT)))) {
            sink.open();
            try (SinkWriter writer = sink.createWriter()) {
                String time = "2024-02-28 12:00:00";
                writer.write(TestRows.batch(
                        type,
                        TestRow.row(1, true, 7L, time, "1970-01-04"),
                        TestRow.row(2, true, 7L, time, "1970-01-04"),
                        TestRow.row(3, null, 8L, time, "1970-01-04")));
                sink.commit(1, List.of(Objects.requireNonNull(writer.stage()))).get();
            }
            sink.finish();
        }
        assertThat(files())
                .isEqualTo(Map.of(
                        "n=7/b=true/t=2024-02-28T12%3A00/d=3", "1\n2\n", "n=8/b=none/t=2024-02-28T12%3A00/d=3", "3\n"));
    }

    @Test
    void aPartitionIsCompleteWhenTheWatermarkHasPassedItsTimeAndTheDelay() throws Exception {
        long midnight = Instant.parse("2024-02-28T00:00:00Z").toEpochMilli();
        try (Sink sink = sink(PARTITION_TIME)) {
            write(sink, row(1, "00:00"), row(2, "00:01"));
            sink.advanceTime(midnight, NOW);
            sink.advanceTime(midnight + MINUTE, NOW + MINUTE);
            assertThat(files()).as("the watermark is there, not behind").isEmpty();
            sink.advanceTime(midnight + MINUTE + 1, NOW + MINUTE + 1);
            assertThat(files()).as("not looked at yet").isEmpty();
            sink.advanceTime(midnight + MINUTE + 1, NOW + 2 * MINUTE);
            assertThat(files()).isEqualTo(Map.of(MIDNIGHT, "1\n"));
            assertThat(committed()).containsExactly(MIDNIGHT);

            Files.delete(directory.resolve(MIDNIGHT).resolve("_SUCCESS"));
            write(sink, row(3, "00:00"));
            sink.advanceTime(midnight + MINUTE + 1, NOW + 3 * MINUTE);
            assertThat(files()).as("a late row").isEqualTo(Map.of(MIDNIGHT, "1\n3\n"));
            assertThat(committed()).containsExactly(MIDNIGHT);
            sink.finish();
        }
        assertThat(files()).isEqualTo(Map.of(MIDNIGHT, "1\n3\n", NEXT, "2\n"));
        assertThat(committed()).containsExactly(MIDNIGHT, NEXT);
    }

    @Test
    void theTimeOfAPartitionIsReadByAFormatAndInAZone() throws Exception {
        Map<String, String> options = new HashMap<>(PARTITION_TIME);
        options.put("partition.time-extractor.kind", "default");
        options.put("partition.time-extractor.timestamp-pattern", "$dt-$hm");
        options.put("partition.time-extractor.timestamp-formatter", "yyyyMMdd-HHmm");
        options.put("sink.partition-commit.watermark-time-zone", "Asia/Shanghai");
        options.put("sink.partition-commit.delay", "0 s");
        options.put("sink.partition-commit.success-file.name", "_done");
        long midnight = Instant.parse("2024-02-27T16:00:00Z").toEpochMilli();
        try (Sink sink = sink(options)) {
            write(sink, TestRow.row("20240228", 1, "0000"));
            sink.advanceTime(midnight, NOW);
            sink.advanceTime(midnight, NOW + MINUTE);
            assertThat(files()).isEmpty();
            sink.advanceTime(midnight + 1, NOW + 2 * MINUTE);
            assertThat(directory.resolve("dt=20240228/hm=0000/_done")).exists();
        }
    }

    @Test
    void byTheClockAPartitionIsCompleteSomeTimeAfterItsFirstRows() throws Exception {
        Map<String, String> options = Map.of(
                "sink.partition-commit.policy.kind", "success-file",
                "sink.partition-commit.delay", "5 min",
                "sink.rolling-policy.check-interval", "10 s");
        try (Sink sink = sink(options)) {
            assertThat(sink.timeIntervalMillis()).isEqualTo(10_000);
            sink.advanceTime(Long.MIN_VALUE, 1);
            write(sink, row(1, "00:00"));
            sink.advanceTime(Long.MIN_VALUE, NOW);
            write(sink, row(2, "00:00"));
            sink.advanceTime(Long.MIN_VALUE, NOW + 5 * MINUTE);
            assertThat(committed()).isEmpty();
            sink.advanceTime(Long.MIN_VALUE, NOW + 5 * MINUTE + 10_000);
            assertThat(committed()).containsExactly(MIDNIGHT);
            assertThat(files()).isEqualTo(Map.of(MIDNIGHT, "1\n2\n"));
        }
    }

    @Test
    void withoutADelayEveryLookCommitsWhatHasRows() throws Exception {
        try (Sink sink = sink(Map.of("sink.partition-commit.policy.kind", "success-file"))) {
            write(sink, row(1, "00:00"));
            sink.advanceTime(Long.MIN_VALUE, NOW);
            assertThat(committed()).isEmpty();
            sink.advanceTime(Long.MIN_VALUE, NOW + MINUTE);
            assertThat(committed()).containsExactly(MIDNIGHT);
        }
    }

    @Test
    void aStopPublishesRowsAndTheNextRunCommitsTheirPartitions() throws Exception {
        try (Sink sink = sink(PARTITION_TIME)) {
            write(sink, row(1, "00:00"));
            sink.advanceTime(Long.MIN_VALUE, NOW);
        }
        assertThat(files()).isEqualTo(Map.of(MIDNIGHT, "1\n"));
        assertThat(committed()).isEmpty();
        Files.createDirectories(directory.resolve("dt=of another table/hm=x"));
        Files.createDirectories(directory.resolve("else/where"));
        try (Sink sink = sink(PARTITION_TIME)) {
            sink.advanceTime(Long.MAX_VALUE, NOW);
            sink.finish();
        }
        assertThat(committed()).containsExactly(MIDNIGHT);
    }

    @Test
    void aFileIsPublishedWhenItIsOldThoughNoRowComes() throws Exception {
        try (Sink sink = sink(Map.of("sink.rolling-policy.rollover-interval", "2 min"))) {
            write(sink, row(1, "00:00"));
            sink.advanceTime(Long.MIN_VALUE, NOW);
            sink.advanceTime(Long.MIN_VALUE, NOW + MINUTE);
            assertThat(files()).isEmpty();
            sink.advanceTime(Long.MIN_VALUE, NOW + 2 * MINUTE);
            assertThat(files()).isEqualTo(Map.of(MIDNIGHT, "1\n"));
            assertThat(committed()).isEmpty();
        }
    }

    @Test
    void rowsOfAPartitionWhoseTimeCannotBeToldAreDeadLetters() throws Exception {
        try (Sink sink = sink(PARTITION_TIME)) {
            write(sink, row(1, "00:00"), TestRow.row(null, 2, "00:00"));
            assertThat(sink.takeRefused().get(0).reason())
                    .startsWith("the time of a partition cannot be determined: ")
                    .contains("(partition=dt=__DEFAULT_PARTITION__/hm=00%3A00/)");
            sink.finish();
        }
        assertThat(files()).isEqualTo(Map.of(MIDNIGHT, "1\n"));
    }

    @Test
    void whatAFailedEpochHasWrittenIsNotPublished() throws Exception {
        PartFile file = new PartFile(0, directory, "", "part-0");
        file.append(new byte[0], List.of(bytes("1\n"), bytes("2\n")));
        file.keep();
        file.append(new byte[0], List.of(bytes("3\n")));
        Thread.currentThread().interrupt(); // as that of a pipeline that is stopped
        file.close();
        file.publish(null);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(directory.resolve("part-0")).hasContent("1\n2\n");
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Test
    void leavesToFlinkWhatItDoesNotDoAndRefusesWhatIsWrong() {
        assertNotNative(
                Map.of("sink.partition-commit.policy.kind", "success-file,custom"),
                "option 'sink.partition-commit.policy.kind' of table t");
        assertNotNative(
                Map.of("sink.partition-commit.trigger", "partition-time"),
                "option 'sink.partition-commit.trigger' of table t");
        assertNotNative(
                Map.of(
                        "sink.partition-commit.policy.kind", "success-file",
                        "partition.time-extractor.timestamp-pattern", "$dt"),
                "option 'partition.time-extractor.timestamp-pattern' of table t");
        Map<String, String> custom = new HashMap<>(PARTITION_TIME);
        custom.put("partition.time-extractor.kind", "custom");
        assertNotNative(custom, "option 'partition.time-extractor.kind' of table t");
        Map<String, String> zone = new HashMap<>(PARTITION_TIME);
        zone.put("sink.partition-commit.watermark-time-zone", "Mars");
        assertThatThrownBy(() -> sink(zone))
                .isInstanceOf(MillraceException.class)
                .hasMessage("'Mars' is not a valid time zone (table=t)");
        assertThatThrownBy(() -> sink(Map.of("sink.rolling-policy.check-interval", "0 s")))
                .isInstanceOf(MillraceException.class)
                .hasMessageStartingWith("sink.rolling-policy.check-interval is less than a millisecond");
    }

    private void assertNotNative(Map<String, String> options, String reason) {
        assertThatThrownBy(() -> sink(options))
                .isInstanceOf(NotNativeException.class)
                .hasMessage(reason);
    }

    private static TestRow row(int id, String minute) {
        return TestRow.row("2024-02-28", id, minute);
    }

    private Map<String, String> options(Map<String, String> more) {
        Map<String, String> options = new HashMap<>(more);
        options.putAll(Map.of("connector", "filesystem", "path", directory.toString(), "format", "csv"));
        return options;
    }

    private TableDefinition table(Map<String, String> more) {
        return new TableDefinition("`t`", "t", TYPE, List.of(), List.of("dt", "hm"), options(more));
    }

    private Sink sink(Map<String, String> more) throws Exception {
        Sink sink = registry.createSink(new SinkRequest(table(more), TYPE, List.of(), Set.of(RowKind.INSERT)));
        sink.open();
        return sink;
    }

    /** Rows of one epoch. */
    private void write(Sink sink, TestRow... rows) throws Exception {
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(TestRows.batch(TYPE, rows));
            StagedOutput staged = Objects.requireNonNull(writer.stage());
            assertThat(staged.rows()).isEqualTo(rows.length);
            sink.commit(++epoch, List.of(staged)).get();
        }
    }

    /** What readers see: the content of all files of a partition. */
    private SortedMap<String, String> files() throws IOException {
        SortedMap<String, String> files = new TreeMap<>();
        for (Path file : walk()) {
            if (file.getFileName().toString().startsWith("part-")) {
                files.merge(partition(file), Files.readString(file), String::concat);
            }
        }
        files.replaceAll((partition, lines) ->
                String.join("", lines.lines().sorted().map(line -> line + "\n").toList()));
        return files;
    }

    private List<String> committed() throws IOException {
        return walk().stream()
                .filter(file -> file.endsWith("_SUCCESS"))
                .map(this::partition)
                .toList();
    }

    private List<Path> walk() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private String partition(Path file) {
        return directory.relativize(Objects.requireNonNull(file.getParent())).toString();
    }
}
