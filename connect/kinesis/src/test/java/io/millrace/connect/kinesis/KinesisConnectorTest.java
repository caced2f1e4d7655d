package io.millrace.connect.kinesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.TableOptions;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.connect.testkit.KillContract;
import io.millrace.connect.testkit.SourceContract;
import io.millrace.connect.testkit.SqlRun;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.Await;
import io.millrace.testkit.ManualExample;
import io.millrace.testkit.ServerProcess;
import io.millrace.testkit.TestRow;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.kinesis.KinesisClient;
import software.amazon.awssdk.services.kinesis.model.PutRecordsRequest;
import software.amazon.awssdk.services.kinesis.model.PutRecordsRequestEntry;
import software.amazon.awssdk.services.kinesis.model.PutRecordsResponse;
import software.amazon.awssdk.services.kinesis.model.PutRecordsResultEntry;
import software.amazon.awssdk.services.kinesis.model.StreamStatus;

@Tag("programs")
class KinesisConnectorTest extends SourceContract implements KillContract {
    private static final RowType TYPE = RowType.of(
            false, new LogicalType[] {new IntType(), VarCharType.STRING_TYPE}, new String[] {"n", "customer"});

    private static ServerProcess kinesis;
    private static EmbeddedBroker log;

    @BeforeAll
    static void start() throws Exception {
        kinesis = KinesisEmulator.start("orders:2,busy:1,backfill:2,values:2,gap:2,killed:1");
        log = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        System.setProperty(DefaultBroker.PROPERTY, log.bootstrapServers());
    }

    @AfterAll
    static void stop() throws Exception {
        System.clearProperty(DefaultBroker.PROPERTY);
        if (log != null) {
            log.close();
        }
        if (kinesis != null) {
            kinesis.close();
        }
    }

    private static TableDefinition table(String stream, List<String> partitionedBy, String... more) {
        Map<String, String> options = new HashMap<>(Map.of(
                "connector", "kinesis",
                "stream.arn", "arn:aws:kinesis:us-east-1:000000000000:stream/" + stream,
                "aws.endpoint", "http://127.0.0.1:" + kinesis.port(),
                "aws.credentials.basic.accesskeyid", "test",
                "aws.credentials.basic.secretkey", "test",
                "source.init.position", "TRIM_HORIZON",
                "source.shard.discovery.interval", "1 s",
                "format", "json",
                "properties.bootstrap.servers", log.bootstrapServers()));
        for (int i = 0; i < more.length; i += 2) {
            options.put(more[i], more[i + 1]);
        }
        return new TableDefinition("`c`.`d`.`" + stream + "`", stream, TYPE, List.of(), partitionedBy, options);
    }

    @Override
    protected String connector() {
        return "kinesis";
    }

    @Override
    protected Map<String, String> create(String name) {
        return table(name, List.of(), "source.shard.get-records.max-record-count", "500")
                .options();
    }

    @Override
    protected void append(String name, List<List<Event>> events) throws Exception {
        try (KinesisClient client = StreamClient.create(StreamOptions.read(new TableOptions(table(name, List.of()))))) {
            Await.until(
                    "the stream is active",
                    () -> client.describeStreamSummary(request -> request.streamName(name))
                                    .streamDescriptionSummary()
                                    .streamStatus()
                            == StreamStatus.ACTIVE);
            for (int shard = 0; shard < events.size(); shard++) {
                String key = List.of("a", "b").get(shard); // their hashes are in different halves
                List<PutRecordsRequestEntry> all = events.get(shard).stream()
                        .map(event -> PutRecordsRequestEntry.builder()
                                .partitionKey(key)
                                .data(SdkBytes.fromUtf8String(event.json()))
                                .build())
                        .toList();
                for (int from = 0; from < all.size(); from += 500) {
                    List<PutRecordsRequestEntry> some = all.subList(from, Math.min(all.size(), from + 500));
                    assertThat(client.putRecords(
                                            request -> request.streamName(name).records(some))
                                    .failedRecordCount())
                            .isZero();
                }
            }
        }
    }

    /** Records are kept for at least a day; see {@link KinesisFeedTest}. */
    @Override
    protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) {
        return false;
    }

    @Override
    public Log createLog(Path folder) throws Exception {
        append("killed", List.of());
        return new Log(create("killed"), false, () -> {
            try (KinesisClient client =
                    StreamClient.create(StreamOptions.read(new TableOptions(table("killed", List.of()))))) {
                String first = client.getShardIterator(request -> request.streamName("killed")
                                .shardId("shardId-000000000000")
                                .shardIteratorType("TRIM_HORIZON"))
                        .shardIterator();
                return client.getRecords(request -> request.shardIterator(first)).records().stream()
                        .map(record -> record.data().asUtf8String())
                        .toList();
            }
        });
    }

    private static Sink sink(TableDefinition table) {
        return new KinesisConnector().createSink(new SinkRequest(table, TYPE, List.of(), Set.of(RowKind.INSERT)));
    }

    private static void write(Sink sink, int from, int to) throws Exception {
        BatchBuilder batch = new BatchBuilder(TYPE);
        for (int n = from; n < to; n++) {
            batch.append(GenericRowData.of(n, StringData.fromString("customer " + n % 10)));
        }
        try (SinkWriter writer = sink.createWriter()) {
            writer.write(batch.build());
            StagedOutput staged = Objects.requireNonNull(writer.stage());
            sink.commit(1, List.of(staged)).get();
        }
    }

    @Test
    void theExampleOfTheManualRuns() throws Exception {
        ManualExample example = ManualExample.read("docs/reference/connectors/kinesis.md")
                .inPostgres()
                .replace("eu-north-1:012345678901", "us-east-1:000000000000")
                .withOption("aws.endpoint", "http://127.0.0.1:" + kinesis.port())
                .withOption("aws.credentials.basic.accesskeyid", "test")
                .withOption("aws.credentials.basic.secretkey", "test");
        try (KinesisClient client =
                StreamClient.create(StreamOptions.read(new TableOptions(table("sales", List.of()))))) {
            client.createStream(request -> request.streamName("sales").shardCount(1));
            Await.until(
                    "the stream is active",
                    () -> client.describeStreamSummary(request -> request.streamName("sales"))
                                    .streamDescriptionSummary()
                                    .streamStatus()
                            == StreamStatus.ACTIVE);
            for (String amount : List.of("12.50", "7.25")) {
                SdkBytes sale =
                        SdkBytes.fromUtf8String("{\"id\": 1, \"customer\": \"Aino\", \"amount\": " + amount + "}");
                client.putRecord(request ->
                        request.streamName("sales").partitionKey("Aino").data(sale));
            }
        }

        new SqlRun(example.text()).runUntil("spent", TestRow.row("Aino", new BigDecimal("19.75")));
    }

    @Test
    void everyRecordComesOnceAndInOrderThoughTheStreamIsDividedAnew() throws Exception {
        TableDefinition orders = table("orders", List.of("customer"));
        try (Sink sink = sink(orders);
                KinesisClient client = StreamClient.create(StreamOptions.read(new TableOptions(orders)))) {
            sink.open();
            write(sink, 0, 1_200);
            try (ReadStream read = new ReadStream(orders)) {
                read.await(1_200);
            }
            client.updateShardCount(
                    request -> request.streamName("orders").targetShardCount(4).scalingType("UNIFORM_SCALING"));
            Await.until(
                    "the stream has other shards",
                    () -> client.describeStreamSummary(request -> request.streamName("orders"))
                                    .streamDescriptionSummary()
                                    .streamStatus()
                            == StreamStatus.ACTIVE);
            write(sink, 1_200, 2_000);
        }
        try (ReadStream read = new ReadStream(orders)) {
            read.await(2_000);
            List<Row> rows = read.rows();
            assertThat(rows.stream().map(row -> row.getField(2)).distinct().count())
                    .isGreaterThan(2);
            for (int customer = 0; customer < 10; customer++) {
                String name = "customer " + customer;
                int first = customer;
                assertThat(rows.stream().filter(row -> name.equals(row.getField(1))))
                        .extracting(row -> (Integer) row.getField(0))
                        .containsExactlyElementsOf(IntStream.range(0, 200)
                                .map(i -> first + 10 * i)
                                .boxed()
                                .toList());
            }
        }
    }

    /** A client of the emulator that takes only every third record of a request, as a shard does that is over its limits. */
    private static KinesisClient busy(KinesisClient client) {
        return (KinesisClient) Proxy.newProxyInstance(
                KinesisClient.class.getClassLoader(),
                new Class<?>[] {KinesisClient.class},
                (proxy, method, arguments) -> {
                    if (!method.getName().equals("putRecords")) {
                        try {
                            return method.invoke(client, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    }
                    PutRecordsRequest request = (PutRecordsRequest) arguments[0];
                    List<PutRecordsRequestEntry> taken = new ArrayList<>();
                    List<PutRecordsResultEntry> results = new ArrayList<>();
                    for (int i = 0; i < request.records().size(); i++) {
                        if (i % 3 == 0) {
                            taken.add(request.records().get(i));
                        }
                        results.add(PutRecordsResultEntry.builder()
                                .errorCode(i % 3 == 0 ? null : "ProvisionedThroughputExceededException")
                                .build());
                    }
                    client.putRecords(request.toBuilder().records(taken).build());
                    return PutRecordsResponse.builder().records(results).build();
                });
    }

    @Test
    void whatAShardDoesNotTakeAtOnceIsSentAgain() throws Exception {
        TableDefinition table = table("busy", List.of());
        TableOptions options = new TableOptions(table);
        StreamOptions stream = StreamOptions.read(options);
        WriteOptions writing = WriteOptions.read(options);
        Sink sink = new KinesisSink(
                stream,
                writing,
                TYPE,
                PartitionKeys.of(table, TYPE, writing, options),
                Formats.find(options, FactoryUtil.FORMAT).orElseThrow().encoders(EncoderRequest.all(TYPE)),
                () -> busy(StreamClient.create(stream)));
        try (sink;
                ReadStream read = new ReadStream(table)) {
            sink.open();
            write(sink, 0, 9);
            read.await(9);
            assertThat(read.rows())
                    .extracting(row -> (Integer) row.getField(0))
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, 9).boxed().toList());
        }
    }

    @Test
    void mistakesAreNamed() {
        try (Sink sink = sink(table("nowhere", List.of()))) {
            assertThatThrownBy(sink::open)
                    .isInstanceOfSatisfying(
                            MillraceException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND))
                    .hasMessageContaining("the Kinesis stream 'nowhere' in us-east-1 does not exist");
        }
        assertThatThrownBy(() -> sink(table("orders", List.of(), "stream.arn", "orders")))
                .hasMessageContaining("'stream.arn' is 'orders', which is not the ARN of a stream");
        assertThatThrownBy(() -> sink(table("orders", List.of("customer"), "sink.partitioner", "fixed")))
                .hasMessageContaining("PARTITIONED BY");
        assertThatThrownBy(() -> sink(table("orders", List.of(), "aws.credentials.basic.accesskey", "x")))
                .hasMessageContaining("option 'aws.credentials.basic.accesskey' is not known");
    }
}
