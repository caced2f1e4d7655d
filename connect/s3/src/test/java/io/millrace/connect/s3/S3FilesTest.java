package io.millrace.connect.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.file.FileConnector;
import io.millrace.connect.file.FileInference;
import io.millrace.connect.file.FileLocation;
import io.millrace.data.Batch;
import io.millrace.data.BatchRow;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import io.millrace.dataflow.Steps;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.MinioServer;
import io.millrace.testkit.TestRow;
import io.millrace.testkit.TestRows;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables of files in a bucket of a real MinIO. */
@Tag("programs")
class S3FilesTest {
    private static final RowType TYPE = TestRows.rowType("dock STRING, parcel INT");
    private static final Lineage LINEAGE = new Lineage("parcels", "a1");
    private static final int EPOCHS = 6;
    private static final ConnectorRegistry CONNECTORS = new ConnectorRegistry(List.of(new FileConnector()));

    private static MinioServer server;

    @BeforeAll
    static void start() throws Exception {
        server = MinioServer.start();
        FileLocation.configure(server.settings());
        Files.createDirectory(FileLocation.of("s3://dock"));
    }

    @AfterAll
    static void stop() throws Exception {
        if (server != null) {
            server.close();
        }
    }

    @AfterEach
    void forget() {
        Steps.watch(step -> {});
    }

    private static TableDefinition table(String path, String format) {
        Map<String, String> options = new HashMap<>(Map.of(
                "connector", "filesystem", "path", path, "format", format, "sink.rolling-policy.file-size", "20 b"));
        return new TableDefinition("`t`", "t", TYPE, List.of(), List.of(), options);
    }

    private static Sink open(TableDefinition table) throws Exception {
        Sink sink = CONNECTORS.createSink(new SinkRequest(table, TYPE, List.of(), Set.of(RowKind.INSERT)));
        sink.open();
        return sink;
    }

    private static CompletableFuture<Void> commit(Sink sink, long epoch) throws Exception {
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(TestRows.batch(TYPE, TestRow.row("dock " + epoch % 2, (int) epoch)));
            return sink.commit(epoch, List.of(Objects.requireNonNull(writer.stage())));
        }
    }

    @Test
    void createNewReplacesNoObject() throws Exception {
        Path key = FileLocation.of("s3://dock/created/once");
        Files.writeString(key, "first", StandardOpenOption.CREATE_NEW);
        assertThatThrownBy(() -> Files.writeString(key, "second", StandardOpenOption.CREATE_NEW))
                .isInstanceOf(FileAlreadyExistsException.class);
        assertThat(Files.readString(key)).isEqualTo("first");
    }

    /** A process ends after each of the steps in which files appear, and the next one goes on. */
    @ParameterizedTest
    @ValueSource(strings = {"csv", "parquet"})
    void rowsAreThereOnceWheneverAProcessEnds(String format) throws Exception {
        for (int end = 1; end <= 6; end++) {
            String path = "s3://dock/" + format + "/" + end;
            TableDefinition table = table(path, format);
            AtomicInteger left = new AtomicInteger(end);
            Steps.watch(step -> {
                if (left.decrementAndGet() == 0) {
                    throw new IllegalStateException("the process has ended");
                }
            });
            try (Sink killed = open(table)) {
                assertThat(killed.resume(LINEAGE)).hasValue(0);
                List<CompletableFuture<Void>> committed = new ArrayList<>();
                for (long epoch = 1; epoch <= EPOCHS; epoch++) {
                    committed.add(commit(killed, epoch));
                }
                killed.deliverGathered();
                assertThatThrownBy(() -> CompletableFuture.allOf(committed.toArray(CompletableFuture[]::new))
                                .get())
                        .isInstanceOf(ExecutionException.class);
            }
            Steps.watch(step -> {});
            try (Sink next = open(table)) {
                CompletableFuture<Void> last = Sink.DELIVERED;
                for (long again = next.resume(LINEAGE).orElseThrow() + 1; again <= EPOCHS; again++) {
                    last = commit(next, again);
                }
                next.deliverGathered();
                last.get();
            }
            assertThat(parcels(table))
                    .as("ended at step " + end)
                    .containsExactlyElementsOf(
                            LongStream.rangeClosed(1, EPOCHS).boxed().toList());
        }
    }

    private static List<Long> parcels(TableDefinition table) throws Exception {
        SourceRequest request = new SourceRequest(table, TYPE, List.of(), List.of(true, true), Long.MAX_VALUE);
        List<Long> parcels = new ArrayList<>();
        try (Source source = CONNECTORS.createSource(request)) {
            for (SourceReader reader : source.createReaders(Map.of())) {
                reader.run(new SplitOutput() {
                    @Override
                    public void open(Collection<String> splits) {}

                    @Override
                    public void emit(SourceBatch batch) {
                        assertThat(batch.deadLetters()).isEmpty();
                        Batch rows = batch.rows();
                        for (int row = 0; row < batch.rowCount(); row++) {
                            parcels.add((long) new BatchRow(Objects.requireNonNull(rows))
                                    .at(row)
                                    .getInt(1));
                        }
                    }

                    @Override
                    public void finish(String split) {}
                });
            }
        }
        parcels.sort(null);
        return parcels;
    }

    @Test
    void filesAreFoundByPatternsAndLookedInto() throws Exception {
        for (String name : List.of("2024-01.csv", "2024-02.csv", "2023-03.csv", "deeper/2024-04.csv")) {
            Files.writeString(
                    FileLocation.of("s3://dock/seen/" + name),
                    "dock;parcel\nNorth;" + name.charAt(name.length() - 5) + "\n");
        }
        assertThat(FileInference.find("s3://dock/seen/2024-*.csv", Map.of()).body())
                .contains("`dock` STRING", "`parcel` BIGINT", "'path' = 's3://dock/seen/2024-*.csv'");
        assertThat(parcels(table("s3a://dock/seen/2024-*.csv", "csv"))).containsExactly(1L, 2L);
        assertThat(parcels(table("s3://dock/seen", "csv"))).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void mistakesAreTold() {
        assertThatThrownBy(() -> FileInference.find("s3://dock/none.csv", Map.of()))
                .hasMessageContaining("There is no file 's3://dock/none.csv'");
        assertThatThrownBy(() -> FileInference.find("gopher://dock/none.csv", Map.of()))
                .hasMessageContaining("'gopher://dock/none.csv' cannot be read: there is no file system 'gopher'");
        assertThatThrownBy(() -> open(table("hdfs:///x", "csv")))
                .isInstanceOf(NotNativeException.class)
                .hasMessageContaining("file system 'hdfs'");
        assertThatThrownBy(() -> open(table("s3://nobody/x", "csv")))
                .hasMessageContaining("files cannot be written: there is no s3://nobody/");
    }
}
