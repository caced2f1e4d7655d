package io.millrace.connect.parquet;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.file.FileConnector;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tables of Parquet files: what is written through a crash, and read from where reading had got to. */
class ParquetTableTest {
    private static final RowType TYPE = TestRows.rowType("dock STRING, parcel INT");
    private static final Lineage LINEAGE = new Lineage("parcels", "a1");
    private static final int EPOCHS = 6;

    @TempDir
    private Path folder;

    private final ConnectorRegistry registry = new ConnectorRegistry(List.of(new FileConnector()));

    private static TableDefinition table(Path path, Map<String, String> more) {
        Map<String, String> options =
                new HashMap<>(Map.of("connector", "filesystem", "path", path.toString(), "format", "parquet"));
        options.putAll(more);
        return new TableDefinition("`t`", "t", TYPE, List.of(), List.of(), options);
    }

    /** With files of three epochs or so. */
    private Sink open(Path path) throws Exception {
        TableDefinition table = table(path, Map.of("sink.rolling-policy.file-size", "60 b"));
        Sink sink = registry.createSink(new SinkRequest(table, TYPE, List.of(), Set.of(RowKind.INSERT)));
        sink.open();
        return sink;
    }

    private static void commit(Sink sink, long epoch) throws Exception {
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(TestRows.batch(TYPE, TestRow.row("dock", (int) epoch)));
            sink.commit(epoch, List.of(Objects.requireNonNull(writer.stage()))).get();
        }
    }

    @Test
    void rowsAreThereOnceWheneverAProcessIsKilled() throws Exception {
        Path table = folder.resolve("table");
        try (Sink killed = open(table)) {
            killed.resume(LINEAGE);
            for (long epoch = 1; epoch <= EPOCHS; epoch++) {
                commit(killed, epoch);
                Path copy = copy(table, folder.resolve("copy" + epoch));
                try (Sink next = open(copy)) {
                    assertThat(next.resume(LINEAGE)).hasValue(epoch);
                    for (long again = epoch; again <= EPOCHS; again++) {
                        commit(next, again);
                    }
                    next.finish();
                }
                assertThat(parcels(copy))
                        .containsExactlyElementsOf(
                                LongStream.rangeClosed(1, EPOCHS).boxed().toList());
                assertThat(names(copy)).allMatch(name -> name.endsWith(".parquet") || name.startsWith(".epochs="));
                assertThat(names(copy))
                        .filteredOn(name -> name.endsWith(".parquet"))
                        .hasSizeGreaterThan(1);
            }
        }
    }

    private static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : (Iterable<Path>) all::iterator) {
                Files.copy(path, to.resolve(from.relativize(path)));
            }
        }
        return to;
    }

    private static List<String> names(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        }
    }

    private List<Long> parcels(Path path) throws Exception {
        List<Long> parcels = new ArrayList<>();
        for (SourceBatch batch : read(path, Map.of())) {
            for (int row = 0; row < batch.rowCount(); row++) {
                parcels.add((long) new io.millrace.data.BatchRow(Objects.requireNonNull(batch.rows()))
                        .at(row)
                        .getInt(1));
            }
        }
        parcels.sort(null);
        return parcels;
    }

    private List<SourceBatch> read(Path path, Map<String, Long> from) throws Exception {
        SourceRequest request =
                new SourceRequest(table(path, Map.of()), TYPE, List.of(), List.of(true, true), Long.MAX_VALUE);
        List<SourceBatch> batches = new ArrayList<>();
        try (Source source = registry.createSource(request)) {
            for (SourceReader reader : source.createReaders(from)) {
                reader.run(new SplitOutput() {
                    @Override
                    public void open(Collection<String> splits) {}

                    @Override
                    public void emit(SourceBatch batch) {
                        batches.add(batch);
                    }

                    @Override
                    public void finish(String split) {}
                });
            }
        }
        return batches;
    }

    @Test
    void readingGoesOnWhereItWas() throws Exception {
        Path table = folder.resolve("table");
        try (Sink sink = open(table)) {
            sink.resume(LINEAGE);
            commit(sink, 1);
            commit(sink, 2);
        }
        Path file = table.resolve(names(table).stream()
                .filter(name -> name.endsWith(".parquet"))
                .findFirst()
                .orElseThrow());

        assertThat(read(file, Map.of())).singleElement().satisfies(batch -> {
            assertThat(batch.rowCount()).isEqualTo(2);
            assertThat(batch.to()).isEqualTo(2);
        });
        assertThat(read(file, Map.of(file.toString(), 1L))).singleElement().satisfies(batch -> {
            assertThat(batch.from()).isEqualTo(1);
            assertThat(batch.rowCount()).isEqualTo(1);
        });
    }
}
