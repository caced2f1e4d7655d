package io.millrace.connect.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A pipeline writes epochs to files and is killed: the directory is copied at that moment, and the next process goes on with
 * the copy. What readers see in the end is compared with what a run has written that nobody disturbed.
 */
class FilesAfterACrashTest {
    private static final RowType TYPE = TestRows.rowType("dock STRING, parcel INT");
    private static final Lineage LINEAGE = new Lineage("parcels", "a1");
    private static final int EPOCHS = 7;
    private static final long MINUTE = 60_000;

    @TempDir
    Path directory;

    private final ConnectorRegistry registry = new ConnectorRegistry(List.of(new FileConnector()));
    private final List<Sink> killed = new ArrayList<>();
    private int copies;

    @AfterEach
    void close() {
        killed.forEach(Sink::close);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsMissingOrThereTwiceWheneverAProcessIsKilled(boolean isPartitioned) throws Exception {
        Path undisturbed = directory.resolve("undisturbed");
        try (Sink sink = open(undisturbed, isPartitioned)) {
            assertThat(sink.resume(LINEAGE)).hasValue(0);
            deliver(sink, 1);
        }
        SortedMap<String, List<String>> expected = published(undisturbed);
        Path table = directory.resolve("table");
        Sink sink = open(table, isPartitioned);
        killed.add(sink);
        sink.resume(LINEAGE);
        for (int epoch = 1; epoch <= EPOCHS; epoch++) {
            commit(sink, epoch);
            if (epoch % 2 == 0) {
                assertGoesOn(copy(table), isPartitioned, epoch, expected);
            }
            sink.advanceTime(Long.MIN_VALUE, epoch * MINUTE);
            if (epoch % 2 == 1) {
                assertGoesOn(copy(table), isPartitioned, epoch, expected);
            }
        }
    }

    private void assertGoesOn(Path table, boolean isPartitioned, long epoch, Map<String, List<String>> expected)
            throws Exception {
        try (Sink next = open(table, isPartitioned)) {
            assertThat(next.resume(LINEAGE)).hasValue(epoch);
            deliver(next, Math.max(1, epoch - 1)); // what is there is not written again
        }
        assertThat(published(table)).as("killed in epoch %d", epoch).isEqualTo(expected);
        assertThat(hidden(table)).as("files that nobody will finish").allMatch(name -> name.startsWith(".epochs="));
    }

    @Test
    void anEpochThatWasHalfWrittenIsWrittenOnce() throws Exception {
        Path table = directory.resolve("table");
        Sink sink = open(table, true);
        killed.add(sink);
        sink.resume(LINEAGE);
        commit(sink, 1);
        long before = Files.size(journal(table));
        commit(sink, 2);
        long after = Files.size(journal(table));
        SortedMap<String, List<String>> expected = expected(2);
        long step = (after - before) / 10;
        for (long size = after;
                size >= before;
                size -= step) { // its rows are there, and so much of the line that says so
            Path copy = copy(table);
            cut(journal(copy), size);
            try (Sink next = open(copy, true)) {
                assertThat(next.resume(LINEAGE)).hasValue(size == after ? 2 : 1);
                commit(next, 2);
            }
            assertThat(published(copy)).as("%d bytes of the journal", size).isEqualTo(expected);
        }
    }

    @Test
    void aFileThatWasClosedIsPublishedByTheNextProcess() throws Exception {
        Path table = directory.resolve("table");
        Sink sink = open(table, false);
        sink.resume(LINEAGE);
        commit(sink, 1);
        sink.close();
        for (Path file : files(table)) {
            String name = String.valueOf(file.getFileName());
            if (!name.startsWith(".")) {
                Files.move(file, file.resolveSibling("." + name + ".inprogress")); // as if killed just before
            }
        }
        try (Sink next = open(table, false)) {
            assertThat(next.resume(LINEAGE)).hasValue(1);
            assertThat(published(table)).isEqualTo(all(expected(1)));
        }
    }

    @Test
    void whatAPowerFailureTookIsWrittenAgain() throws Exception {
        Path table = directory.resolve("table");
        Sink sink = open(table, true);
        killed.add(sink);
        sink.resume(LINEAGE);
        for (int epoch = 1; epoch <= EPOCHS; epoch++) {
            commit(sink, epoch);
        }
        SortedMap<String, List<String>> expected = expected(EPOCHS);
        Random random = new Random(7);
        for (int i = 0; i < 10; i++) {
            Path copy = copy(table);
            for (Path file : files(copy)) {
                if (file.toString().endsWith(".inprogress") && random.nextBoolean()) {
                    damage(file, random);
                }
            }
            try (Sink next = open(copy, true)) {
                long whole = next.resume(LINEAGE).orElseThrow();
                for (long epoch = whole + 1; epoch <= EPOCHS; epoch++) {
                    commit(next, epoch);
                    if (epoch == whole + 2) { // and killed once more while it catches up
                        try (Sink last = open(copy(copy), true)) {
                            assertThat(last.resume(LINEAGE)).hasValue(epoch);
                        }
                    }
                }
            }
            assertThat(published(copy)).as("damage %d", i).isEqualTo(expected);
        }
    }

    /** The end is missing, or is there without its content. */
    private static void damage(Path file, Random random) throws IOException {
        long size = Files.size(file);
        long whole = (long) (random.nextDouble() * size);
        cut(file, whole);
        if (random.nextBoolean()) {
            cut(file, size);
        }
    }

    private static void cut(Path file, long size) throws IOException {
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
            opened.setLength(size);
        }
    }

    @Test
    void aPipelineThatBeginsAnewPublishesWhatWasDeliveredBefore() throws Exception {
        Path table = directory.resolve("table");
        Sink sink = open(table, false);
        killed.add(sink);
        sink.resume(LINEAGE);
        commit(sink, 1);
        Path copy = copy(table);
        Files.writeString(copy.resolve(".of-another.inprogress"), "x");
        try (Sink next = open(copy, false)) {
            assertThat(next.resume(new Lineage("parcels", "b2"))).hasValue(0);
            assertThat(published(copy)).isEqualTo(all(expected(1)));
            commit(next, 1);
        }
        assertThat(published(copy).get("")).hasSize(2 * all(expected(1)).get("").size());
        assertThat(hidden(copy)).containsExactly(".epochs=parcels=b2", ".of-another.inprogress");
        try (Sink live = open(table, false)) {
            live.resume(new Lineage("parcels", "b2"));
            assertThat(published(table)).as("still written to by another").isEmpty();
        }
    }

    @Test
    void partitionsWaitForTheirFileAcrossRestarts() throws Exception {
        Map<String, String> options =
                Map.of("sink.partition-commit.policy.kind", "success-file", "sink.partition-commit.delay", "10 min");
        Path table = directory.resolve("table");
        Sink sink = open(table, true, options);
        killed.add(sink);
        sink.resume(LINEAGE);
        commit(sink, 1);
        sink.advanceTime(Long.MIN_VALUE, MINUTE);
        Path copy = copy(table);
        try (Sink next = open(copy, true, options)) {
            next.resume(LINEAGE);
            next.advanceTime(Long.MIN_VALUE, 8 * MINUTE);
            next.advanceTime(Long.MIN_VALUE, 11 * MINUTE);
            assertThat(files(copy)).noneMatch(file -> file.endsWith("_SUCCESS"));
            next.advanceTime(Long.MIN_VALUE, 12 * MINUTE);
            assertThat(files(copy)).anyMatch(file -> file.endsWith("_SUCCESS"));
            assertThat(published(copy)).isEqualTo(expected(1));
        }
    }

    /** Delivers the epochs from this one on, and ends. */
    private void deliver(Sink sink, long from) throws Exception {
        for (long epoch = from; epoch <= EPOCHS; epoch++) {
            commit(sink, epoch);
            sink.advanceTime(Long.MIN_VALUE, epoch * MINUTE);
        }
        sink.finish();
    }

    private static void commit(Sink sink, long epoch) throws Exception {
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(TestRows.batch(TYPE, rows(epoch)));
            sink.commit(epoch, List.of(Objects.requireNonNull(writer.stage()))).get();
        }
    }

    private static TestRow[] rows(long epoch) {
        List<TestRow> rows = new ArrayList<>();
        for (int i = 0; i < 1 + epoch % 4; i++) {
            rows.add(TestRow.row("dock " + (epoch + i) % 3, (int) (epoch * 10 + i)));
        }
        return rows.toArray(TestRow[]::new);
    }

    private static SortedMap<String, List<String>> expected(int epochs) {
        SortedMap<String, List<String>> lines = new TreeMap<>();
        for (long epoch = 1; epoch <= epochs; epoch++) {
            for (int i = 0; i < 1 + epoch % 4; i++) {
                lines.computeIfAbsent("dock=dock " + (epoch + i) % 3, key -> new ArrayList<>())
                        .add(String.valueOf(epoch * 10 + i));
            }
        }
        lines.values().forEach(list -> list.sort(null));
        return lines;
    }

    /** The same without partitions. */
    private static SortedMap<String, List<String>> all(SortedMap<String, List<String>> byDock) {
        List<String> lines = new ArrayList<>();
        byDock.forEach((dock, parcels) ->
                parcels.forEach(parcel -> lines.add("\"" + dock.substring("dock=".length()) + "\"," + parcel)));
        lines.sort(null);
        return new TreeMap<>(Map.of("", lines));
    }

    private Sink open(Path table, boolean isPartitioned) throws Exception {
        return open(table, isPartitioned, Map.of());
    }

    private Sink open(Path table, boolean isPartitioned, Map<String, String> more) throws Exception {
        Map<String, String> options = new HashMap<>(Map.of(
                "connector", "filesystem",
                "path", table.toString(),
                "format", "csv",
                "sink.rolling-policy.file-size", isPartitioned ? "30 b" : "120 b",
                "sink.rolling-policy.rollover-interval", "5 min"));
        options.putAll(more);
        List<String> keys = isPartitioned ? List.of("dock") : List.of();
        TableDefinition definition = new TableDefinition("`t`", "t", TYPE, List.of(), keys, options);
        Sink sink = registry.createSink(new SinkRequest(definition, TYPE, List.of(), Set.of(RowKind.INSERT)));
        sink.open();
        return sink;
    }

    private Path copy(Path from) throws IOException {
        Path to = directory.resolve("copy" + copies++);
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
        return to;
    }

    private static Path journal(Path table) {
        return CommitRecords.path(table, LINEAGE);
    }

    private static List<Path> files(Path table) throws IOException {
        try (Stream<Path> files = Files.walk(table)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    private static List<String> hidden(Path table) throws IOException {
        return files(table).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(name -> name.startsWith("."))
                .toList();
    }

    /** What readers see, sorted, by directory. */
    private static SortedMap<String, List<String>> published(Path table) throws IOException {
        SortedMap<String, List<String>> lines = new TreeMap<>();
        for (Path file : files(table)) {
            if (String.valueOf(file.getFileName()).startsWith("part-")) {
                String partition = table.relativize(Objects.requireNonNull(file.getParent()))
                        .toString();
                lines.computeIfAbsent(partition, key -> new ArrayList<>())
                        .addAll(Files.readAllLines(file, StandardCharsets.UTF_8));
            }
        }
        lines.values().forEach(list -> list.sort(null));
        return lines;
    }
}
