package io.millrace.connect.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.file.FileConnector;
import io.millrace.connect.file.FileInference;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.testkit.RecordedSplits;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileReader;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Object container files, against Avro's own writer and reader. */
class AvroFilesTest {
    private static final RowType TYPE = TestRows.rowType("dock STRING, parcel BIGINT");
    private static final Lineage LINEAGE = new Lineage("parcels", "a1");
    private static final String PARCEL = "{'name': 'parcel', 'type': 'long'}";
    private static final String DOCK = "{'name': 'dock', 'type': ['null', 'string']}";

    @TempDir
    private Path folder;

    private static Schema schema(String... fields) {
        return new Schema.Parser()
                .parse(("{'type': 'record', 'name': 'Parcel', 'fields': [" + String.join(",", fields) + "]}")
                        .replace('\'', '"'));
    }

    /** With two rows in each block. */
    private Path write(String name, String codec, Schema schema, List<List<Object>> rows) throws IOException {
        Path file = folder.resolve(name);
        try (DataFileWriter<GenericRecord> writer = new DataFileWriter<>(new GenericDatumWriter<>(schema))) {
            writer.setCodec(CodecFactory.fromString(codec)).create(schema, file.toFile());
            for (int i = 0; i < rows.size(); i++) {
                GenericRecord record = new GenericData.Record(schema);
                List<Object> row = rows.get(i);
                IntStream.range(0, row.size()).forEach(field -> record.put(field, row.get(field)));
                writer.append(record);
                if (i % 2 == 1) {
                    writer.sync();
                }
            }
        }
        return file;
    }

    private Path parcels(String codec) throws IOException {
        return write(
                "a.avro",
                codec,
                schema(DOCK, PARCEL),
                IntStream.range(0, 5)
                        .mapToObj(i -> List.<Object>of("Å" + i, (long) i))
                        .toList());
    }

    private static Map<String, String> options(Path path, Map<String, String> more) {
        Map<String, String> options = new HashMap<>(more);
        options.putAll(Map.of("connector", "filesystem", "path", path.toString(), "format", "avro"));
        return options;
    }

    private static RecordedSplits read(Path path, Map<String, Long> from) throws Exception {
        return RecordedSplits.read(
                new FileConnector().createSource(RecordedSplits.all(TYPE, options(path, Map.of()))), from);
    }

    private static Sink sink(Path path, RowType type, Map<String, String> more) throws Exception {
        Sink sink = new FileConnector()
                .createSink(new SinkRequest(
                        RecordedSplits.table(type, options(path, more)), type, List.of(), Set.of(RowKind.INSERT)));
        sink.open();
        return sink;
    }

    private static void commit(Sink sink, long epoch, RowType type, Object... values) throws Exception {
        BatchBuilder rows = new BatchBuilder(type);
        rows.append(GenericRowData.of(values));
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(rows.build());
            sink.commit(epoch, List.of(writer.stage())).get();
        }
    }

    private static List<Path> files(Path table, String ending) throws IOException {
        try (Stream<Path> files = Files.list(table)) {
            return files.filter(file -> file.toString().endsWith(ending)).toList();
        }
    }

    private static List<GenericRecord> records(Path table, String codec) throws IOException {
        List<GenericRecord> records = new ArrayList<>();
        for (Path file : files(table, ".avro")) {
            try (DataFileReader<GenericRecord> reader =
                    new DataFileReader<>(file.toFile(), new GenericDatumReader<>())) {
                assertThat(reader.getMetaString("avro.codec")).isEqualTo(codec);
                reader.forEach(records::add);
            }
        }
        return records;
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "deflate", "snappy", "zstandard", "bzip2", "xz"})
    void readsAndWritesEveryCodec(String codec) throws Exception {
        assertThat(read(parcels(codec), Map.of()).rows(TYPE))
                .isEqualTo(IntStream.range(0, 5)
                        .mapToObj(i -> "+I[B'Å" + i + "', L'" + i + "']")
                        .toList());

        Path table = folder.resolve("table");
        try (Sink sink = sink(table, TYPE, Map.of("avro.codec", codec))) {
            commit(sink, 1, TYPE, StringData.fromString("two\nlines"), 5L);
            commit(sink, 2, TYPE, null, -1L);
            sink.finish();
        }
        assertThat(records(table, codec))
                .map(GenericRecord::toString)
                .containsExactly("{\"dock\": \"two\\nlines\", \"parcel\": 5}", "{\"dock\": null, \"parcel\": -1}");
    }

    @Test
    void resumesWithinABlock() throws Exception {
        Path file = parcels("snappy");

        assertThat(read(file, Map.of(file.toString(), 3L)).rows(TYPE))
                .containsExactly("+I[B'Å3', L'3']", "+I[B'Å4', L'4']");
    }

    @Test
    void readsEachFileWithItsOwnSchema() throws Exception {
        write("old.avro", "null", schema("{'name': 'parcel', 'type': 'int'}"), List.of(List.of(1)));
        write("empty.avro", "null", schema(PARCEL), List.of());
        write(
                "new.avro",
                "null",
                schema("{'name': 'note', 'type': 'string'}", "{'name': 'parcel', 'type': ['long', 'string']}", DOCK),
                List.of(List.of("x", "n/a", "lost"), List.of("y", 2L, "north")));

        RecordedSplits read = read(folder, Map.of());

        assertThat(read.rows(TYPE)).containsExactlyInAnyOrder("+I[null, L'1']", "+I[B'north', L'2']");
        assertThat(read.deadLetters())
                .map(DeadLetter::reason)
                .singleElement()
                .asString()
                .contains("'parcel'", "n/a");
    }

    @Test
    void noPartOfAFileIsTakenForTheWhole() throws Exception {
        Path file = parcels("null");
        byte[] whole = Files.readAllBytes(file);
        for (int length : List.of(2, 40, whole.length - 18, whole.length - 1)) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> read(file, Map.of()))
                    .hasMessageContaining("it is not an Avro file, or its end is missing");
        }

        // The last block has its count, its size, a record of 6 bytes and the marker.
        whole[whole.length - 16 - 6 - 1] = 126;
        Files.write(file, whole);
        assertThatThrownBy(() -> read(file, Map.of()))
                .hasMessageContaining("the Avro block at byte " + (whole.length - 24));
    }

    @Test
    void rowsAreWrittenOnceWheneverTheProcessIsKilled() throws Exception {
        Map<String, String> small = Map.of("sink.rolling-policy.file-size", "260 b");
        Path table = folder.resolve("table");
        StringData dock = StringData.fromString("a dock with a long name");
        try (Sink killed = sink(table, TYPE, small)) {
            killed.resume(LINEAGE);
            for (long epoch = 1; epoch <= 6; epoch++) {
                commit(killed, epoch, TYPE, dock, epoch);
                Path copy = Files.createDirectory(folder.resolve("copy" + epoch));
                for (Path file : files(table, "")) {
                    Files.copy(file, copy.resolve(file.getFileName()));
                }
                try (Sink next = sink(copy, TYPE, small)) {
                    assertThat(next.resume(LINEAGE)).hasValue(epoch);
                    for (long again = epoch; again <= 6; again++) {
                        commit(next, again, TYPE, dock, again);
                    }
                    next.finish();
                }
                assertThat(records(copy, "snappy"))
                        .map(record -> record.get("parcel"))
                        .containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L, 6L);
                assertThat(files(copy, ".avro")).hasSizeBetween(2, 5);
            }
        }
    }

    @Test
    void microsecondsAreWrittenAndInferred() throws Exception {
        RowType type = TestRows.rowType("seen TIMESTAMP(6)");
        Path table = folder.resolve("table");
        try (Sink sink = sink(table, type, Map.of("avro.timestamp_mapping.legacy", "false"))) {
            commit(sink, 1, type, TimestampData.fromEpochMillis(7, 123_000));
            sink.finish();
        }

        assertThat(records(table, "snappy")).singleElement().satisfies(record -> {
            assertThat(record.get("seen")).isEqualTo(7_123L);
            assertThat(record.getSchema().toString()).contains("local-timestamp-micros");
        });
        Path withoutEnding = Files.copy(files(table, ".avro").get(0), folder.resolve("part-0"));
        assertThat(FileInference.find(withoutEnding.toString(), Map.of()).body())
                .contains("`seen` TIMESTAMP(6)", "'format' = 'avro'");
    }
}
