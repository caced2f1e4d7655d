package io.millrace.connect.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.IntColumn;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.StagedOutput;
import io.millrace.testkit.Await;
import io.millrace.testkit.RecordedSplits;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileConnectorTest {
    private static final RowType TYPE =
            RowType.of(new LogicalType[] {new IntType(), VarCharType.STRING_TYPE}, new String[] {"id", "name"});

    @TempDir
    Path directory;

    private final ConnectorRegistry registry = new ConnectorRegistry(List.of(new FileConnector()));

    @Test
    void readsEveryFileOfADirectoryByName() throws Exception {
        write("b/two.json", "{\"id\":3,\"name\":\"c\"}\r\n\n{\"id\":4,\"name\":\"d\"}");
        write("a.json", "{\"id\":1,\"name\":\"a\"}\n{\"id\":2,\"name\":\"b\"}\n");
        write(".hidden.json", "{\"id\":9}");
        write("_making/x.json", "{\"id\":9}");
        gzip("c.json.gz", "{\"id\":5,\"name\":\"e\"}\n");
        RecordedSplits read = read("json", Map.of());
        assertThat(read.rows(TYPE))
                .containsExactlyInAnyOrder(
                        "+I[I'1', B'a']", "+I[I'2', B'b']", "+I[I'3', B'c']", "+I[I'4', B'd']", "+I[I'5', B'e']");
        assertThat(read.open).containsExactlyInAnyOrderElementsOf(read.finished).hasSize(3);
        assertThat(read.positions.get(directory.resolve("b/two.json").toString()))
                .isEqualTo(3);
    }

    @Test
    void endsItsBatchesWhereTheyEndedBefore() throws Exception {
        StringBuilder text = new StringBuilder("id,name\n");
        for (int i = 0; i < 10_000; i++) {
            text.append(i % 1000 == 7 ? "x" : i).append(",n\n");
        }
        String split = write("a.csv", text.toString()).toString();
        RecordedSplits first = read("csv", Map.of());
        RecordedSplits again = RecordedSplits.readAgain(source("csv"), Map.of(), 1, 8, 9, 9000, 10_001);
        assertThat(again.rows(TYPE)).isEqualTo(first.rows(TYPE)).hasSize(9_990);
        assertThat(again.deadLetters()).hasSize(10);
        assertThat(again.positions).containsEntry(split, 10_001L).isEqualTo(first.positions);
        assertThat(RecordedSplits.readAgain(source("csv"), Map.of(split, 9L), 5000)
                        .rows(TYPE))
                .isEqualTo(first.rows(TYPE).subList(7, 9_990));
    }

    @Test
    void aLimitCountsTheRowsBeforeARestart() throws Exception {
        String split = write("a.csv", "1,a\n2,b\nx,c\n4,d\n5,e\n").toString();
        SourceRequest all = RecordedSplits.all(TYPE, options("csv"));
        SourceRequest three = new SourceRequest(all.table(), TYPE, List.of(), List.of(true, true), 3);
        assertThat(RecordedSplits.read(registry.createSource(three), Map.of(split, 2L))
                        .rows(TYPE))
                .containsExactly("+I[I'4', B'd']");
    }

    @Test
    void theEndOfATextThatComesTooEarlyIsToldOnce() throws Exception {
        String split = write("a.json", "[{\"id\":1},\n{\"id\":2}").toString();
        RecordedSplits first = read("json", Map.of());
        assertThat(first.rows(TYPE)).hasSize(2);
        assertThat(first.deadLetters()).hasSize(1);
        assertThat(first.positions).containsEntry(split, 3L);
        RecordedSplits again = RecordedSplits.read(source("json"), first.positions);
        assertThat(again.batches).isEmpty();
    }

    @Test
    void goesOnAtAPosition() throws Exception {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < 10_000; i++) {
            text.append(i).append(",\"line\n").append(i).append("\"\n");
        }
        Path file = write("many.csv", text.toString());
        RecordedSplits all = read("csv", Map.of());
        assertThat(all.rows(TYPE)).hasSize(10_000).contains("+I[I'7777', B'line\n7777']");
        assertThat(all.batches.size()).isGreaterThan(2);
        RecordedSplits rest = read("csv", Map.of(file.toString(), 7000L));
        assertThat(rest.rows(TYPE)).isEqualTo(all.rows(TYPE).subList(7000, 10_000));
    }

    @Test
    void whatCannotBeDecodedIsADeadLetterWithItsLine() throws Exception {
        Path file = write("a.csv", "1,\"a\nb\"\n\n2\n3,c\nx,d\n");
        RecordedSplits read = read("csv", Map.of());
        assertThat(read.rows(TYPE)).containsExactly("+I[I'1', B'a\nb']", "+I[I'3', B'c']");
        assertThat(read.deadLetters()).extracting(DeadLetter::offset).containsExactly(4L, 6L);
        DeadLetter first = read.deadLetters().get(0);
        assertThat(first.origin()).isEqualTo(file.toString());
        assertThat(new String(first.bytes(), StandardCharsets.UTF_8)).isEqualTo("2");
        assertThat(first.reason()).isEqualTo("not 2 fields: 1");
        DeadLetter second = read.deadLetters().get(1);
        assertThat(second.reason()).isEqualTo("'id' is not a valid INT: 'x'");
        assertThat(second.kind()).isEqualTo("'id' is not a valid INT");
    }

    /** Rows of a batch whose expressions fail: their lines are found again, batch by batch. */
    @Test
    void theLinesOfRowsAreFoundAgain() throws Exception {
        StringBuilder text = new StringBuilder("name,id\n");
        for (int i = 0; i < 12_000; i++) {
            text.append(i % 1000 == 7 ? "broken\n" : "\"line\n" + i + "\"," + i + "\n");
        }
        write("many.csv", text.toString());
        try (Source source = registry.createSource(RecordedSplits.all(TYPE, options("csv")))) {
            RecordedSplits all = new RecordedSplits();
            source.createReaders(Map.of()).get(0).run(all);
            assertThat(all.batches).hasSizeGreaterThan(2);
            for (SourceBatch batch : all.batches) {
                assertFound(source, batch, 0, batch.rowCount() - 1);
            }
            assertFound(source, all.batches.get(1), 11); // once more, from the beginning
        }
    }

    private static void assertFound(Source source, SourceBatch batch, int... rows) throws Exception {
        SortedMap<Integer, String> reasons = new TreeMap<>();
        for (int row : rows) {
            reasons.put(row, "row " + row);
        }
        Map<Integer, DeadLetter> letters = source.deadLetters(batch, reasons);
        assertThat(letters.keySet()).isEqualTo(reasons.keySet());
        IntColumn ids = (IntColumn) Objects.requireNonNull(batch.rows()).column(0);
        letters.forEach((row, letter) -> {
            int id = ids.get(row);
            assertThat(new String(letter.bytes(), StandardCharsets.UTF_8)).isEqualTo("\"line\n" + id + "\"," + id);
            // Two lines each, but for the header and the broken ones.
            assertThat(letter.offset()).isEqualTo(2 + 2L * id - (id + 992) / 1000);
            assertThat(letter.reason()).isEqualTo("row " + row);
        });
    }

    @Test
    void readsMetadataAndOnlyWhatIsNeeded() throws Exception {
        Path file = write("a.csv", "1,a\n");
        RowType produced = RowType.of(
                new LogicalType[] {VarCharType.STRING_TYPE, VarCharType.STRING_TYPE, new BigIntType()},
                new String[] {"name", "file.name", "file.size"});
        SourceRequest request = new SourceRequest(
                RecordedSplits.table(TYPE, options("csv")),
                produced,
                List.of("file.name", "file.size"),
                List.of(true, true, true),
                Long.MAX_VALUE);
        RecordedSplits read = RecordedSplits.read(registry.createSource(request), Map.of());
        assertThat(file).exists();
        assertThat(read.rows(produced)).containsExactly("+I[B'a', B'a.csv', L'4']");
    }

    @Test
    void watchesADirectory() throws Exception {
        Map<String, String> options = new HashMap<>(options("csv"));
        options.put("source.monitor-interval", "10 ms");
        write("a.csv", "1,a\n");
        RecordedSplits recorded = new RecordedSplits();
        Source source = registry.createSource(RecordedSplits.all(TYPE, options));
        try {
            SourceReader reader = source.createReaders(Map.of()).get(0);
            Thread thread = new Thread(() -> {
                try {
                    reader.run(recorded);
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            });
            thread.start();
            await(recorded, 1);
            Path making = write(".b.csv", "2,b\n");
            Files.move(making, directory.resolve("b.csv"));
            await(recorded, 2);
            source.close();
            thread.join(Await.LIMIT.toMillis());
            assertThat(thread.isAlive()).isFalse();
        } finally {
            source.close();
        }
        assertThat(recorded.rows(TYPE)).containsExactly("+I[I'1', B'a']", "+I[I'2', B'b']");
    }

    private static void await(RecordedSplits recorded, int rows) throws Exception {
        Await.until(rows + " rows are read", () -> recorded.rows(TYPE).size() >= rows);
    }

    @Test
    void saysWhichFileIsMissingOrBroken() throws Exception {
        Map<String, String> missing = new HashMap<>(options("csv"));
        missing.put("path", directory.resolve("nowhere").toString());
        assertThatThrownBy(
                        () -> RecordedSplits.read(registry.createSource(RecordedSplits.all(TYPE, missing)), Map.of()))
                .isInstanceOf(MillraceException.class)
                .hasMessage("file or directory does not exist (path=" + directory.resolve("nowhere") + ")");
        write("broken.csv.gz", "this is no gzip");
        assertThatThrownBy(() -> read("csv", Map.of()))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("file cannot be read: it is not compressed as its name says")
                .hasMessageContaining("broken.csv.gz");
    }

    @Test
    void writesPartFilesThatCanBeReadAgain() throws Exception {
        Map<String, String> options = new HashMap<>(options("csv"));
        options.put("sink.rolling-policy.file-size", "10 b");
        try (Sink sink = registry.createSink(sinkRequest(options, Set.of(RowKind.INSERT)))) {
            sink.open();
            try (SinkWriter writer = sink.createWriter()) {
                for (int epoch = 1; epoch <= 3; epoch++) {
                    writer.write(batch(epoch));
                    StagedOutput staged = Objects.requireNonNull(writer.stage());
                    sink.commit(epoch, List.of(staged)).get();
                }
            }
            sink.finish();
        }
        try (Stream<Path> files = Files.list(directory)) {
            List<String> names =
                    files.map(file -> file.getFileName().toString()).toList();
            assertThat(names).hasSize(2).allMatch(name -> name.startsWith("part-"));
        }
        assertThat(read("csv", Map.of()).rows(TYPE))
                .containsExactlyInAnyOrder("+I[I'1', B'a, b']", "+I[I'2', B'a, b']", "+I[I'3', B'a, b']");
    }

    @Test
    void rowsOfAnEpochAreNotSeenBeforeTheirFileIsWhole() throws Exception {
        try (Sink sink = registry.createSink(sinkRequest(options("json"), Set.of(RowKind.INSERT)));
                SinkWriter writer = sink.createWriter()) {
            sink.open();
            writer.write(batch(1));
            sink.commit(1, List.of(Objects.requireNonNull(writer.stage()))).get();
            assertThat(read("json", Map.of()).rows(TYPE)).isEmpty();
        }
        assertThat(read("json", Map.of()).rows(TYPE)).containsExactly("+I[I'1', B'a, b']");
    }

    @Test
    void refusesWhatItDoesNotDo() {
        assertThatThrownBy(() -> registry.createSink(sinkRequest(options("csv"), Set.of(RowKind.values()))))
                .isInstanceOf(MillraceException.class)
                .hasMessageContaining("does not accept updates");
        Map<String, String> compact = new HashMap<>(options("csv"));
        compact.put("auto-compaction", "true");
        assertThatThrownBy(() -> registry.createSink(sinkRequest(compact, Set.of(RowKind.INSERT))))
                .isInstanceOf(NotNativeException.class)
                .hasMessage("option 'auto-compaction' of table t");
        Map<String, String> remote = new HashMap<>(options("csv"));
        remote.put("path", "s3://bucket/x");
        assertThatThrownBy(() -> registry.createSource(RecordedSplits.all(TYPE, remote)))
                .isInstanceOf(NotNativeException.class)
                .hasMessage("file system 's3'");
        Map<String, String> unknown = new HashMap<>(options("csv"));
        unknown.put("csv.feild-delimiter", ";");
        assertThatThrownBy(() -> registry.createSource(RecordedSplits.all(TYPE, unknown)))
                .isInstanceOfSatisfying(
                        MillraceException.class,
                        e -> assertThat(e.hint()).isEqualTo("Did you mean 'csv.field-delimiter'?"));
    }

    private SinkRequest sinkRequest(Map<String, String> options, Set<RowKind> kinds) {
        return new SinkRequest(RecordedSplits.table(TYPE, options), TYPE, List.of(), kinds);
    }

    private static Batch batch(int id) {
        BatchBuilder builder = new BatchBuilder(TYPE);
        builder.append(GenericRowData.of(id, StringData.fromString("a, b")));
        return builder.build();
    }

    private Map<String, String> options(String format) {
        return Map.of("connector", "filesystem", "path", directory.toUri().toString(), "format", format);
    }

    private RecordedSplits read(String format, Map<String, Long> positions) throws Exception {
        return RecordedSplits.read(source(format), positions);
    }

    private Source source(String format) {
        return registry.createSource(RecordedSplits.all(TYPE, options(format)));
    }

    private Path write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        return Files.writeString(file, text);
    }

    private void gzip(String name, String text) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(directory.resolve(name)))) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
    }
}
