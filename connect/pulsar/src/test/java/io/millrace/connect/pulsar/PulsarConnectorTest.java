package io.millrace.connect.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.connect.kafka.DefaultBroker;
import io.millrace.connect.testkit.KillContract;
import io.millrace.connect.testkit.SourceContract;
import io.millrace.connect.testkit.SqlRun;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.TableDefinition;
import io.millrace.testkit.Await;
import io.millrace.testkit.ManualExample;
import io.millrace.testkit.ServerProcess;
import io.millrace.testkit.TestRow;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.types.Row;
import org.apache.flink.types.RowKind;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.schema.GenericRecord;
import org.apache.pulsar.client.api.schema.GenericRecordBuilder;
import org.apache.pulsar.client.api.schema.GenericSchema;
import org.apache.pulsar.client.api.schema.RecordSchemaBuilder;
import org.apache.pulsar.client.api.schema.SchemaBuilder;
import org.apache.pulsar.common.schema.SchemaType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("programs")
class PulsarConnectorTest extends SourceContract implements KillContract {
    private static final RowType TYPE = RowType.of(
            false, new LogicalType[] {new IntType(), VarCharType.STRING_TYPE}, new String[] {"n", "customer"});
    private static final List<String> METADATA = List.of("event_time", "properties");
    private static final long BEGIN_MILLIS = 1_700_000_000_000L;

    private static ServerProcess pulsar;
    private static EmbeddedBroker log;
    private static PulsarClient sender;

    private final Map<String, Long> sequenceIds = new HashMap<>();

    @BeforeAll
    static void start() throws Exception {
        pulsar = PulsarBroker.start();
        sender = PulsarClient.builder().serviceUrl(url()).build();
        log = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        System.setProperty(DefaultBroker.PROPERTY, log.bootstrapServers());
    }

    @AfterAll
    static void stop() throws Exception {
        System.clearProperty(DefaultBroker.PROPERTY);
        if (sender != null) {
            sender.close();
        }
        if (log != null) {
            log.close();
        }
        if (pulsar != null) {
            pulsar.close();
        }
    }

    private static String url() {
        return "pulsar://127.0.0.1:" + pulsar.port();
    }

    private static TableDefinition table(String topic, String... more) {
        Map<String, String> options = new HashMap<>(Map.of(
                "connector", "pulsar",
                "service-url", url(),
                "topics", topic,
                "format", "json",
                "key.format", "raw",
                "key.fields", "customer",
                "properties.bootstrap.servers", log.bootstrapServers()));
        for (int i = 0; i < more.length; i += 2) {
            options.put(more[i], more[i + 1]);
        }
        return new TableDefinition("`c`.`d`.`" + topic + "`", topic, TYPE, List.of(), List.of(), options);
    }

    private static RowType written(TableDefinition table) {
        List<RowType.RowField> fields = new ArrayList<>(TYPE.getFields());
        METADATA.forEach(key -> fields.add(new RowType.RowField(
                key, new PulsarConnector().writableMetadata(table).get(key))));
        return new RowType(false, fields);
    }

    private static Sink sink(TableDefinition table) {
        return new PulsarConnector()
                .createSink(new SinkRequest(table, written(table), METADATA, Set.of(RowKind.INSERT)));
    }

    private static GenericRowData row(int n, String customer) {
        return GenericRowData.of(
                n,
                StringData.fromString(customer),
                TimestampData.fromEpochMillis(BEGIN_MILLIS + n),
                new GenericMapData(Map.of(StringData.fromString("n"), StringData.fromString("no " + n))));
    }

    private static List<DeadLetter> write(TableDefinition table, List<GenericRowData> rows) throws Exception {
        try (Sink sink = sink(table)) {
            sink.open();
            BatchBuilder batch = new BatchBuilder(written(table));
            rows.forEach(batch::append);
            try (SinkWriter writer = sink.createWriter()) {
                writer.write(batch.build());
                StagedOutput staged = Objects.requireNonNull(writer.stage());
                sink.commit(1, List.of(staged)).get();
            }
            return sink.takeRefused();
        }
    }

    private static List<GenericRowData> rows(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(n -> row(n, "customer " + n % 10))
                .toList();
    }

    @Test
    void everyMessageComesOnceAndInOrderThoughPulsarSendsItAgain() throws Exception {
        TableDefinition orders = table("orders");
        write(orders, rows(0, 1_200));
        try (ReadTopic read = new ReadTopic(orders)) {
            read.await(1_200);
        }
        // As after a crash before anything was acknowledged.
        try (PulsarClient client = PulsarClient.builder().serviceUrl(url()).build();
                Consumer<byte[]> consumer = client.newConsumer()
                        .topic("orders")
                        .subscriptionName("millrace-orders")
                        .startPaused(true)
                        .subscribe()) {
            consumer.seek(MessageId.earliest);
        }
        write(orders, rows(1_200, 2_000));
        try (ReadTopic read = new ReadTopic(orders)) {
            read.await(2_000);
            List<Row> found = read.rows();
            assertThat(found.stream().map(row -> row.getField(4)).distinct().count())
                    .isEqualTo(2);
            for (int customer = 0; customer < 10; customer++) {
                String name = "customer " + customer;
                int first = customer;
                assertThat(found.stream().filter(row -> name.equals(row.getField(1))))
                        .extracting(row -> (Integer) row.getField(0))
                        .containsExactlyElementsOf(IntStream.range(0, 200)
                                .map(i -> first + 10 * i)
                                .boxed()
                                .toList());
            }
            assertThat(found).allSatisfy(row -> {
                int n = (int) row.getField(0);
                assertThat(row.getField(2)).isEqualTo(Instant.ofEpochMilli(BEGIN_MILLIS + n));
                assertThat(row.getField(3)).isEqualTo(Map.of("n", "no " + n));
            });
        }
    }

    @Test
    void whatIsTooLargeIsRefusedAndTheOthersGoOn() throws Exception {
        TableDefinition large = table("large");
        TableDefinition whole = new TableDefinition(
                large.identifier(), large.name(), TYPE, List.of(), List.of(), withoutKey(large.options()));
        List<DeadLetter> refused = write(whole, List.of(row(1, "a"), row(2, "b".repeat(6 << 20)), row(3, "c")));
        assertThat(refused).hasSize(1);
        try (ReadTopic read = new ReadTopic(whole)) {
            read.await(2);
            assertThat(read.rows()).extracting(row -> row.getField(1)).containsExactlyInAnyOrder("a", "c");
        }
    }

    private static Map<String, String> withoutKey(Map<String, String> options) {
        Map<String, String> left = new HashMap<>(options);
        left.keySet().removeIf(key -> key.startsWith("key."));
        return left;
    }

    @Test
    void readingBeginsWhereTheTableSays() throws Exception {
        write(table("late"), rows(0, 10));
        long writtenMillis = System.currentTimeMillis();
        Await.until("the clock has advanced", () -> System.currentTimeMillis() > writtenMillis);
        String begin = Long.toString(System.currentTimeMillis());
        write(table("late"), rows(10, 20));
        try (ReadTopic read = new ReadTopic(table("late", "source.start.publish-time", begin))) {
            read.await(10);
            assertThat(read.rows())
                    .extracting(row -> (Integer) row.getField(0))
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(10, 20).boxed().toList());
        }
    }

    @Test
    void theExampleOfTheManualRuns() throws Exception {
        ManualExample example = ManualExample.read("docs/reference/connectors/pulsar.md")
                .inPostgres()
                .replace("pulsar://pulsar.example.com:6650", url());
        try (PulsarClient client = PulsarClient.builder().serviceUrl(url()).build();
                Producer<byte[]> producer = client.newProducer().topic("sales").create()) {
            for (String sale : List.of("{\"id\": 1, \"amount\": 12.50}", "{\"id\": 2, \"amount\": 7.25}")) {
                producer.newMessage().key("Aino").value(sale.getBytes(UTF_8)).send();
            }
        }

        new SqlRun(example.text()).runUntil("spent", TestRow.row("Aino", new BigDecimal("19.75")));
    }

    @Override
    protected String connector() {
        return "pulsar";
    }

    @Override
    protected Map<String, String> create(String name) throws Exception {
        sender.newProducer().topic(name).create().close();
        return withoutKey(table(name, "source.subscription-name", "ours").options());
    }

    /** The key of a message is its amount. */
    @Override
    protected void append(String name, List<List<Event>> events) throws Exception {
        for (int partition = 0; partition < events.size(); partition++) {
            String topic = name + "-partition-" + partition;
            try (Producer<byte[]> producer = sender.newProducer()
                    .topic(topic)
                    .producerName("till")
                    .initialSequenceId(sequenceIds.getOrDefault(topic, -1L))
                    .batchingMaxMessages(100)
                    .create()) {
                for (Event event : events.get(partition)) {
                    var unused = producer.newMessage()
                            .key("k" + event.amount())
                            .value(event.json().getBytes(UTF_8))
                            .sendAsync();
                }
                producer.flush();
                sequenceIds.put(topic, producer.getLastSequenceId());
            }
        }
    }

    @Override
    protected boolean appendWithGap(String name, List<Event> lost, List<Event> later) throws Exception {
        append(name, List.of(lost));
        PulsarBroker.admin("POST", name + "/subscription/ours/skip_all");
        deleteLedgers(name + "-partition-0");
        append(name, List.of(later));
        return true;
    }

    private static void deleteLedgers(String partition) throws Exception {
        PulsarBroker.admin("PUT", partition + "/unload");
        sender.newProducer().topic(partition).create().close();
        Await.until("the ledgers are deleted", () -> {
            PulsarBroker.admin("POST", partition + "/trim");
            return PulsarBroker.admin("GET", partition + "/internalStats")
                            .path("numberOfEntries")
                            .asLong()
                    == 0;
        });
    }

    @ParameterizedTest
    @CsvSource({"expiring, expiring", "single, single-partition-0"})
    void messagesThatTheSubscriptionHasLostAreReadWhileTheyExist(String name, String read) throws Exception {
        Map<String, String> options = create(name);
        options.put("topics", read);
        SqlRun run = new SqlRun(table(options, "") + total("events"));
        append(name, List.of(amounts(1, 2)));
        run.runUntil("total", TestRow.row(0, 3));
        append(name, List.of(amounts(10, 20)));
        PulsarBroker.admin("POST", read + "/subscription/ours/skip_all");

        run.runUntil("total", TestRow.row(0, 33));
    }

    @Test
    void compactedMessagesAreReadOnlyWhereTheOriginalsAreGone() throws Exception {
        SqlRun run = new SqlRun(table(create("prices"), "") + total("events"));
        append("prices", List.of(amounts(1, 1, 2), amounts(10, 10)));
        for (String partition : List.of("prices-partition-0", "prices-partition-1")) {
            PulsarBroker.admin("PUT", partition + "/compaction");
            Await.until(
                    "it is compacted",
                    () -> PulsarBroker.admin("GET", partition + "/compaction")
                            .path("status")
                            .asText()
                            .equals("SUCCESS"));
        }
        deleteLedgers("prices-partition-0");

        run.runUntil("total", TestRow.row(0, 23));
        append("prices", List.of(amounts(100)));
        run.runUntil("total", TestRow.row(0, 123));
    }

    @Test
    void aMessageIsDecodedWithItsOwnAvroSchema() throws Exception {
        Map<String, String> options = create("evolving");
        options.put("format", "avro");
        sendAvro("evolving", "coupon", "amount");
        sendAvro("evolving", "amount", "store");

        new SqlRun(table(options, "").replace("sent", "coupon") + total("events"))
                .runUntil("total", TestRow.row(0, 14));
    }

    /** The amount is 7, and any other field 100. */
    private static void sendAvro(String topic, String... fields) throws Exception {
        RecordSchemaBuilder builder = SchemaBuilder.record("Sale");
        for (String field : fields) {
            builder.field(field).type(SchemaType.INT32).optional().defaultValue(null);
        }
        GenericSchema<GenericRecord> schema = Schema.generic(builder.build(SchemaType.AVRO));
        GenericRecordBuilder sale = schema.newRecordBuilder();
        for (String field : fields) {
            sale.set(field, field.equals("amount") ? 7 : 100);
        }
        try (Producer<GenericRecord> producer =
                sender.newProducer(schema).topic(topic).create()) {
            producer.send(sale.build());
        }
    }

    @Override
    public Log createLog(Path folder) throws Exception {
        Map<String, String> options = create("killed");
        Consumer<byte[]> consumer =
                sender.newConsumer().topic("killed").subscriptionName("test").subscribe();
        return new Log(options, false, () -> {
            try (consumer) {
                List<String> rows = new ArrayList<>();
                for (var message = consumer.receive();
                        message != null;
                        message = consumer.receive(5, TimeUnit.SECONDS)) {
                    rows.add(new String(message.getValue(), UTF_8));
                }
                return rows;
            }
        });
    }

    @Test
    void anAddedTopicKeepsTheHistoryOfTheOthers() throws Exception {
        checkAddedInput("topics");
    }

    @Test
    void anAddedTopicIsANewFeedOfTheSameEvents() {
        PulsarConnector connector = new PulsarConnector();
        TableDefinition both = table("east", "topics", "persistent://public/default/east;west");

        assertThat(connector.sharesFeed(table("east"), both)).isFalse();
        assertThat(connector.sharesInput(table("east"), both)).isTrue();
        assertThat(connector.sharesInput(table("north"), both)).isFalse();
    }

    @Test
    void mistakesAreNamed() {
        assertThatThrownBy(() -> sink(table("orders", "service-url", "localhost:6650")))
                .hasMessageContaining("'service-url' is 'localhost:6650'");
        assertThatThrownBy(() -> new ReadTopic(table("orders", "source.start.message-id", "12")))
                .hasMessageContaining("'source.start.message-id' is '12'");
        assertThatThrownBy(() -> sink(table("orders", "source.subscription", "x")))
                .hasMessageContaining("option 'source.subscription' is not known");
        try (Sink sink = sink(table("orders", "pulsar.client.authParam", "token:x"))) {
            assertThatThrownBy(sink::open).hasMessageContaining("option 'pulsar.client.authParam' is not known");
        }
        try (Sink sink = sink(table("no-tenant/nowhere/orders"))) {
            assertThatThrownBy(sink::open).hasMessageContaining("has no topic no-tenant/nowhere/orders to use");
        }
    }
}
