package io.millrace.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.base.Json;
import io.millrace.registry.http.RegistryOptions;
import io.millrace.registry.http.RegistryServer;
import io.millrace.testkit.NodePackage;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON and Protobuf with schemas in a registry: written and read , and by a client of other people. */
@Tag("slow")
@Tag("extended")
class RegistryFormatsTest {
    private static final String COLUMNS = "id BIGINT NOT NULL, name STRING, paid DECIMAL(10, 2), seen TIMESTAMP(3),"
            + " tags ARRAY<STRING>, shop ROW<city STRING, opened DATE>, counts MAP<STRING, INT>, share DOUBLE";

    private static final String ROWS = """
            (1, 'tea', 12.50, TIMESTAMP '2024-05-01 10:00:00.123', ARRAY['a', 'b'], ROW('Köln', DATE '2020-02-29'), MAP['x', 3], 0.5),
            (2, CAST(NULL AS STRING), CAST(NULL AS DECIMAL(10, 2)), CAST(NULL AS TIMESTAMP(3)), ARRAY['c'],
             ROW(CAST(NULL AS STRING), DATE '1969-12-31'), MAP['y', 0], CAST(NULL AS DOUBLE))""";

    private static EmbeddedBroker broker;
    private static RegistryServer registry;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        registry = RegistryServer.start(
                RegistryOptions.over(broker.bootstrapServers()).withPort(0));
    }

    @AfterAll
    static void stop() {
        registry.close();
        broker.close();
    }

    private static String table(String name, String columns, String topic, String format) {
        return """
                CREATE TABLE %s (%s) WITH ('connector' = 'kafka', 'topic' = '%s', 'properties.bootstrap.servers' = '%s',
                  'scan.startup.mode' = 'earliest-offset', 'scan.bounded.mode' = 'latest-offset',
                  'format' = '%s', '%s.url' = '%s');
                """.formatted(name, columns, topic, broker.bootstrapServers(), format, format, registry.url());
    }

    private CommandRun run(String sql, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of("run", CommandRun.file(folder, "run.sql", sql)));
        command.addAll(List.of(more));
        CommandRun run = CommandRun.of(command.toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run;
    }

    private List<String> read(String columns, String topic, String format) throws Exception {
        String sql = table("t", columns, topic, format)
                + "CREATE TABLE p WITH ('connector' = 'print') LIKE t (EXCLUDING ALL);\nINSERT INTO p SELECT * FROM t;";
        return run(sql).out().lines().sorted().toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"json-confluent", "protobuf-confluent"})
    void whatIsWrittenIsRead(String format) throws Exception {
        String topic = format;
        run(table("t", COLUMNS, topic, format) + "INSERT INTO t VALUES " + ROWS + ";");

        assertThat(read(COLUMNS, topic, format))
                .containsExactly(
                        "+I[1, tea, 12.50, 2024-05-01T10:00:00.123, [a, b], +I[Köln, 2020-02-29], {x=3}, 0.5]",
                        "+I[2, null, null, null, [c], +I[null, 1969-12-31], {y=0}, null]");
    }

    @Test
    void aNewColumnOfProtobufLeavesTheNumbersOfOthers() throws Exception {
        run(table("t", "a STRING, b STRING", "grown", "protobuf-confluent") + "INSERT INTO t VALUES ('a1', 'b1');");
        run(table("t", "c STRING, b STRING, a STRING", "grown", "protobuf-confluent")
                + "INSERT INTO t VALUES ('c2', 'b2', 'a2');");
        run(table("t", "b STRING", "grown", "protobuf-confluent") + "INSERT INTO t VALUES ('b3');");

        assertThat(read("a STRING, b STRING, c STRING", "grown", "protobuf-confluent"))
                .containsExactly("+I[a1, b1, null]", "+I[a2, b2, c2]", "+I[null, b3, null]");
    }

    @Test
    void headersNameTheSchemasByGuid() throws Exception {
        byte[] key = guid("headed-key", "AVRO", """
        {"type": "record", "name": "K", "fields": [{"name": "id", "type": "long"}]}""");
        byte[] value = guid("headed-value", "PROTOBUF", """
        syntax = "proto3"; message Other { int32 n = 1; } message Sale { string name = 1; }""");
        byte[] secondMessage =
                ByteBuffer.allocate(19).put(value).put(new byte[] {2, 2}).array();
        byte[] unknown = value.clone();
        unknown[1]++;
        for (byte[] header : List.of(secondMessage, unknown, new byte[] {1, 2})) {
            // A key of 0 begins as the id of a schema does.
            send(new ProducerRecord<>(
                    "headed",
                    0,
                    new byte[] {0},
                    new byte[] {0x0A, 3, 't', 'e', 'a'},
                    List.of(new RecordHeader("__key_schema_id", key), new RecordHeader("__value_schema_id", header))));
        }
        String sql = table("t", "id BIGINT, name STRING", "headed", "protobuf-confluent")
                .replace(
                        "'format' =",
                        "'key.format' = 'avro-confluent', 'key.avro-confluent.url' = '" + registry.url()
                                + "', 'key.fields' = 'id', 'value.fields-include' = 'EXCEPT_KEY', 'format' =");
        CommandRun run = run(
                sql
                        + "CREATE TABLE p WITH ('connector' = 'print') LIKE t (EXCLUDING ALL);\nINSERT INTO p SELECT * FROM t;");
        assertThat(run.out().lines()).containsExactly("+I[0, tea]");
        assertThat(run.err())
                .contains("is not known to the registry", "header '__value_schema_id' is not the id or GUID");
    }

    /** Registers a schema as Confluent's newer clients do, and returns the header that names it. */
    private static byte[] guid(String subject, String type, String schema) throws Exception {
        String body = Json.mapper()
                .createObjectNode()
                .put("schemaType", type)
                .put("schema", schema)
                .toString();
        HttpRequest request = HttpRequest.newBuilder(URI.create(registry.url() + "/subjects/" + subject + "/versions"))
                .header("Confluent-Accept-Unknown-Properties", "true")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        String answer = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
        return HexFormat.of()
                .parseHex("01"
                        + Json.mapper().readTree(answer).path("guid").asText().replace("-", ""));
    }

    @Test
    void theStatementForProtobufIsWritten() throws Exception {
        run(table("t", COLUMNS, "described", "protobuf-confluent") + "INSERT INTO t VALUES " + ROWS + ";");

        CommandRun schema = CommandRun.of("schema", "described", "--registry", registry.url());

        assertThat(schema.out())
                .contains("id bigint", "seen timestamptz(3)", "tags text[]", "format = 'protobuf-confluent'");
    }

    @Test
    @Tag("programs")
    void eventsGoToAndComeFromAClientForNode() throws Exception {
        NodePackage node = NodePackage.install("kafkajs-registry", "@kafkajs/confluent-schema-registry@4.1.0");
        String columns = "id BIGINT NOT NULL, name STRING, shop ROW<city STRING>, kind STRING";
        for (String format : List.of("json-confluent", "protobuf-confluent")) {
            String topic = "node-" + format;
            run(table("t", columns, topic, format) + "INSERT INTO t VALUES (7, 'tea', ROW('Köln'), 'HOT');");
            String decoded = node.run("""
                    const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');
                    new SchemaRegistry({ host: process.argv[1] }).decode(Buffer.from(process.argv[2], 'hex'))
                      .then(event => console.log(Number(event.id), event.name, event.shop.city, event.kind));
                    """, registry.url(), first(topic));
            assertThat(decoded).isEqualTo("7 tea Köln HOT");
        }

        String encoded = node.run("""
                const { SchemaRegistry, SchemaType } = require('@kafkajs/confluent-schema-registry');
                const registry = new SchemaRegistry({ host: process.argv[1] });
                const schema = `syntax = "proto3"; package tea;
                  message Sale { uint32 id = 4; optional string name = 1; Shop shop = 3; Kind kind = 2;
                    message Shop { string city = 9; } enum Kind { COLD = 0; HOT = 1; } }`;
                registry.register({ type: SchemaType.PROTOBUF, schema }, { subject: 'theirs-value' })
                  .then(({ id }) => registry.encode(id, { id: 4000000000, shop: { city: 'Łódź' }, kind: 1 }))
                  .then(event => console.log(event.toString('hex')));
                """, registry.url());
        send(new ProducerRecord<>("theirs", HexFormat.of().parseHex(encoded)));

        assertThat(read(columns, "theirs", "protobuf-confluent"))
                .containsExactly("+I[4000000000, null, +I[Łódź], HOT]");
    }

    private static String first(String topic) {
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            TopicPartition partition = new TopicPartition(topic, 0);
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            while (true) {
                for (ConsumerRecord<byte[], byte[]> event : consumer.poll(Duration.ofSeconds(1))) {
                    return HexFormat.of().formatHex(event.value());
                }
            }
        }
    }

    private static void send(ProducerRecord<byte[], byte[]> event) throws Exception {
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.send(event).get();
        }
    }
}
