package io.millrace.registry.http;

import static io.millrace.registry.http.RegistryClient.record;
import static io.millrace.registry.http.RegistryClient.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import io.millrace.kafka.KafkaClients;
import io.millrace.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The API of Confluent's registry, call by call, over a real broker. Each test has subjects of its own. */
@Tag("slow")
class RegistryApiTest {
    private static EmbeddedBroker broker;
    private static RegistryServer server;
    private static RegistryClient registry;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        server = startServer();
        registry = new RegistryClient(server.url());
    }

    private static RegistryServer startServer() {
        return RegistryServer.start(
                RegistryOptions.over(broker.bootstrapServers()).withPort(0));
    }

    @AfterAll
    static void stop() {
        server.close();
        broker.close();
    }

    @Test
    void registersAfterTheBrokerHasForgottenItsTransactionalId() throws Exception {
        BrokerOptions forgetful = BrokerOptions.onAnyPort()
                .withBrokerSettings(Map.of(
                        "transactional.id.expiration.ms", "500",
                        "transaction.remove.expired.transaction.cleanup.interval.ms", "100"));
        try (EmbeddedBroker own = EmbeddedBroker.start(forgetful);
                RegistryServer idle = RegistryServer.start(
                        RegistryOptions.over(own.bootstrapServers()).withPort(0));
                Admin admin = KafkaClients.of(own.bootstrapServers(), "test").admin()) {
            RegistryClient client = new RegistryClient(idle.url());
            assertThat(client.register("first", record("a"))).isEqualTo("{\"id\":1}");
            Await.until(
                    "the id has expired",
                    () -> admin.listTransactions().all().get().isEmpty());

            assertThat(client.register("second", record("b"))).isEqualTo("{\"id\":2}");
        }
    }

    @Test
    void givesEqualSchemasOneId() throws Exception {
        String id = registry.register("same-a", record("same"));

        assertThat(id).matches("\\{\"id\":\\d+}");
        assertThat(registry.register("same-a", record("same").replace(",", " , ")))
                .isEqualTo(id);
        assertThat(registry.register("same-b", record("same"))).isEqualTo(id);
        assertThat(registry.register("same-b", record("same", "other=1"))).isNotEqualTo(id);
        String number = id.replaceAll("\\D", "");
        assertThat(registry.get("/schemas/ids/" + number))
                .isEqualTo(request(record("same")).toString());
        assertThat(registry.get("/schemas/ids/" + number + "/schema")).isEqualTo(record("same"));
        assertThat(registry.get("/schemas/ids/" + number + "/subjects")).isEqualTo("[\"same-a\",\"same-b\"]");
        assertThat(registry.get("/schemas/ids/9999")).isEqualTo("404 40403 Schema 9999 not found");
    }

    @Test
    void refusesWhatCannotReadTheVersionBefore() throws Exception {
        registry.register("refused", record("a"));

        assertThat(registry.register("refused", record("a", "b")))
                .startsWith(
                        "409 409 Schema being registered is incompatible with an earlier schema for subject \"refused\"")
                .endsWith(
                        "The new schema cannot read data of version 1. READER_FIELD_MISSING_DEFAULT_VALUE at /fields/1:"
                                + " field 'b' is not in that data, and has no default");
        String check = "/compatibility/subjects/refused/versions/latest";
        assertThat(registry.post(check, request(record("a", "b")).toString())).isEqualTo("{\"is_compatible\":false}");
        assertThat(registry.post(
                        check + "?verbose=true", request(record("a", "b")).toString()))
                .contains("\"messages\":[\"The new schema cannot read data of version 1.");
        assertThat(registry.post(check, request(record("a", "b=1")).toString())).isEqualTo("{\"is_compatible\":true}");
        assertThat(registry.post(
                        "/compatibility/subjects/refused/versions/7",
                        request(record("a")).toString()))
                .isEqualTo("404 40402 Version 7 not found.");
        assertThat(registry.register("refused", "{\"type\":\"strin\"}"))
                .startsWith("422 42201 Invalid schema of type AVRO.");
    }

    @Test
    void comparesAsTheSubjectSays() throws Exception {
        String first = record("a");
        String second = record("a", "b=0");
        String third = record("b");
        for (String[] expected : new String[][] {
            {"NONE", "true"},
            {"BACKWARD", "true"},
            {"BACKWARD_TRANSITIVE", "false"},
            {"FORWARD", "false"},
            {"FORWARD_TRANSITIVE", "false"},
            {"FULL", "false"},
            {"FULL_TRANSITIVE", "false"}
        }) {
            String subject = "level-" + expected[0];
            registry.register(subject, first);
            registry.register(subject, second);
            assertThat(registry.put("/config/" + subject, "{\"compatibility\": \"" + expected[0] + "\"}"))
                    .isEqualTo("{\"compatibility\":\"" + expected[0] + "\"}");
            assertThat(registry.post(
                            "/compatibility/subjects/" + subject + "/versions",
                            request(third).toString()))
                    .as(expected[0])
                    .isEqualTo("{\"is_compatible\":" + expected[1] + "}");
        }
        assertThat(registry.get("/config")).isEqualTo("{\"compatibilityLevel\":\"BACKWARD\"}");
        assertThat(registry.get("/config/nobody"))
                .isEqualTo("404 40408 Subject 'nobody' does not have subject-level compatibility configured");
        assertThat(registry.get("/config/nobody?defaultToGlobal=true"))
                .isEqualTo("{\"compatibilityLevel\":\"BACKWARD\"}");
        assertThat(registry.put("/config/nobody", "{\"compatibility\": \"BACK\"}"))
                .startsWith("422 42203 ");
        assertThat(registry.put("/config/nobody", "{\"alias\": \"x\"}")).startsWith("422 422 'alias' is not supported");
        assertThat(registry.delete("/config/level-FULL")).isEqualTo("{\"compatibilityLevel\":\"FULL\"}");
    }

    @Test
    void deletesInTwoSteps() throws Exception {
        String id = registry.register("gone", record("gone"));
        registry.register("gone", record("gone", "b=1"));

        assertThat(registry.delete("/subjects/gone/versions/1?permanent=true")).startsWith("404 40407 ");
        assertThat(registry.delete("/subjects/gone/versions/1")).isEqualTo("1");
        assertThat(registry.delete("/subjects/gone/versions/1")).startsWith("404 40406 ");
        assertThat(registry.get("/subjects/gone/versions")).isEqualTo("[2]");
        assertThat(registry.get("/subjects/gone/versions?deleted=true")).isEqualTo("[1,2]");
        assertThat(registry.get("/subjects/gone/versions/1")).isEqualTo("404 40402 Version 1 not found.");
        assertThat(registry.get("/schemas/ids/" + id.replaceAll("\\D", ""))).contains("gone");
        assertThat(registry.delete("/subjects/gone?permanent=true")).startsWith("404 40405 ");
        assertThat(registry.delete("/subjects/gone")).isEqualTo("[2]");
        assertThat(registry.delete("/subjects/gone")).startsWith("404 40404 ");
        assertThat(registry.get("/subjects/gone/versions")).isEqualTo("404 40401 Subject 'gone' not found.");
        assertThat(registry.register("gone", record("gone", "c"))).startsWith("{\"id\":");
        assertThat(registry.get("/subjects/gone/versions")).isEqualTo("[3]");
        registry.delete("/subjects/gone");
        assertThat(registry.delete("/subjects/gone?permanent=true")).isEqualTo("[1,2,3]");
        assertThat(registry.get("/schemas/ids/" + id.replaceAll("\\D", ""))).startsWith("404 40403 ");
        assertThat(registry.delete("/subjects/gone")).startsWith("404 40401 ");
    }

    @Test
    void findsSchemasOfASubject() throws Exception {
        registry.register("found", record("found"));

        assertThat(registry.post("/subjects/found", request(record("found")).toString()))
                .matches("\\{\"subject\":\"found\",\"version\":1,\"id\":\\d+,\"schema\":.*}");
        assertThat(registry.post("/subjects/found", request(record("else")).toString()))
                .isEqualTo("404 40403 Schema not found");
        assertThat(registry.post("/subjects/never", request(record("found")).toString()))
                .isEqualTo("404 40401 Subject 'never' not found.");
        for (String version : List.of("1", "latest", "-1")) {
            assertThat(registry.get("/subjects/found/versions/" + version + "/schema"))
                    .isEqualTo(record("found"));
        }
        assertThat(registry.get("/subjects/found/versions/0")).startsWith("422 42202 The specified version '0' is not");
        assertThat(registry.register("with%2Fslash%20and%20more", record("a"))).startsWith("{");
        assertThat(registry.get("/subjects?subjectPrefix=with")).isEqualTo("[\"with/slash and more\"]");
    }

    @Test
    void keepsWhatOthersReferTo() throws Exception {
        String money = "{\"type\":\"record\",\"name\":\"Money\",\"namespace\":\"shop\",\"fields\":[]}";
        String order =
                "{\"type\":\"record\",\"name\":\"Order\",\"fields\":[{\"name\":\"total\",\"type\":\"shop.Money\"}]}";
        registry.register("money", money);
        String referring =
                "{\"schema\": %s, \"references\": [{\"name\": \"shop.Money\", \"subject\": \"money\", \"version\": %s}]}";
        String quoted = request(order).get("schema").toString();

        String id = registry.post("/subjects/order/versions", referring.formatted(quoted, -1));

        assertThat(id).startsWith("{\"id\":");
        assertThat(registry.get("/subjects/order/versions/1"))
                .contains("\"references\":[{\"name\":\"shop.Money\",\"subject\":\"money\",\"version\":1}]");
        assertThat(registry.get("/subjects/money/versions/1/referencedby"))
                .isEqualTo("[" + id.replaceAll("\\D", "") + "]");
        assertThat(registry.delete("/subjects/money")).startsWith("422 42206 ");
        assertThat(registry.post("/subjects/order/versions", referring.formatted(quoted, 5)))
                .startsWith("422 42201 ");
        String resolved = registry.get("/subjects/order/versions/1/schema?format=resolved");
        assertThat(resolved).contains("\"fields\":[]");
        assertThat(registry.register("order", resolved)).isEqualTo(id);
    }

    @Test
    void takesProtobufAndJsonSchema() throws Exception {
        String file = "syntax = \"proto3\"; message Order { int32 id = 1; }";
        String proto = request(file).put("schemaType", "PROTOBUF").toString();

        String id = registry.post("/subjects/proto/versions", proto);

        assertThat(registry.get("/subjects/proto/versions/1")).contains("\"schemaType\":\"PROTOBUF\"");
        String descriptor = registry.get("/subjects/proto/versions/1/schema?format=serialized");
        assertThat(registry.post(
                        "/subjects/proto/versions",
                        request(descriptor).put("schemaType", "PROTOBUF").toString()))
                .isEqualTo(id);
        String json =
                request("{\"type\": \"object\"}").put("schemaType", "JSON").toString();
        assertThat(registry.post("/subjects/json/versions", json)).startsWith("{\"id\":");
        assertThat(registry.post("/subjects/proto/versions", json))
                .contains("Version 1 is written in PROTOBUF, the new schema in JSON.");
        assertThat(registry.post(
                        "/subjects/x/versions",
                        request("{}").put("schemaType", "XML").toString()))
                .startsWith("422 42201 Invalid schema type XML");
    }

    @Test
    void heedsModes() throws Exception {
        registry.register("mode", record("mode"));

        assertThat(registry.put("/mode/mode", "{\"mode\": \"READONLY\"}")).isEqualTo("{\"mode\":\"READONLY\"}");
        assertThat(registry.register("mode", record("mode"))).startsWith("{\"id\":");
        assertThat(registry.register("mode", record("x"))).isEqualTo("422 42205 Subject mode is in read-only mode");
        assertThat(registry.delete("/subjects/mode")).startsWith("422 42205 ");
        assertThat(registry.put("/mode/mode", "{\"mode\": \"IMPORT\"}")).startsWith("422 42205 Cannot import since");
        assertThat(registry.put("/mode/mode", "{\"mode\": \"WRITE\"}")).startsWith("422 42204 ");
        assertThat(registry.delete("/mode/mode")).isEqualTo("{\"mode\":\"READONLY\"}");
        assertThat(registry.get("/mode/mode")).startsWith("404 40409 ");
        assertThat(registry.get("/mode/mode?defaultToGlobal=true")).isEqualTo("{\"mode\":\"READWRITE\"}");

        String schema =
                request(record("imported")).put("id", 70001).put("version", 3).toString();
        assertThat(registry.post("/subjects/import/versions", schema)).startsWith("422 42205 ");
        registry.put("/mode/import", "{\"mode\": \"IMPORT\"}");
        assertThat(registry.post("/subjects/import/versions", schema)).isEqualTo("{\"id\":70001}");
        assertThat(registry.get("/subjects/import/versions")).isEqualTo("[3]");
        assertThat(registry.post(
                        "/subjects/import/versions",
                        request(record("y")).put("id", 70001).toString()))
                .startsWith("422 42205 Overwrite new schema with id 70001 is not permitted");
    }

    @Test
    void keepsContextsApart() throws Exception {
        registry.register("contexts", record("contexts"));

        assertThat(registry.register(":.test:contexts", record("z"))).isEqualTo("{\"id\":1}");
        assertThat(registry.get("/contexts/.test/subjects")).isEqualTo("[\":.test:contexts\"]");
        assertThat(registry.get("/contexts/:.test:/subjects/contexts/versions/1/schema"))
                .isEqualTo(record("z"));
        assertThat(registry.get("/schemas/ids/1/schema?subject=:.test:")).isEqualTo(record("z"));
        assertThat(registry.get("/contexts")).isEqualTo("[\".\",\".test\"]");
        assertThat(registry.get("/subjects?subjectPrefix=contexts")).isEqualTo("[\"contexts\"]");
    }

    @Test
    void writesWhatConfluentsRegistryReads() throws Exception {
        registry.register("topic", "\"string\"");
        registry.delete("/subjects/topic");
        registry.put("/config/topic", "{\"compatibility\": \"full\"}");

        List<String> records = new ArrayList<>();
        for (ConsumerRecord<String, String> each : topic()) {
            if (each.key().contains("\"topic\"")) {
                records.add(each.key() + " "
                        + String.valueOf(each.value())
                                .replaceAll("\"id\":\\d+,\"guid\":\"[-0-9a-f]{36}\"", "\"id\":N"));
            }
        }
        assertThat(records)
                .containsExactly(
                        "{\"keytype\":\"SCHEMA\",\"subject\":\"topic\",\"version\":1,\"magic\":1} {\"subject\":\"topic\","
                                + "\"version\":1,\"id\":N,\"schema\":\"\\\"string\\\"\",\"deleted\":false}",
                        "{\"keytype\":\"DELETE_SUBJECT\",\"subject\":\"topic\",\"magic\":0} {\"subject\":\"topic\",\"version\":1}",
                        "{\"keytype\":\"CONFIG\",\"subject\":\"topic\",\"magic\":0} {\"compatibilityLevel\":\"FULL\"}");
    }

    @Test
    void findsSchemasByTheGuidsInItsTopic() throws Exception {
        String guid = "0f8fad5b-d9cb-469f-a165-70867728950e";
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrapServers()),
                new StringSerializer(),
                new StringSerializer())) {
            registry.get("/subjects"); // makes the topic
            producer.send(new ProducerRecord<>("_schemas", """
        {"keytype":"SCHEMA","subject":"copied","version":1,"magic":1}""", """
        {"subject":"copied","version":1,"id":77,"guid":"%s","schema":"\\"bytes\\""}""".formatted(guid)))
                    .get();
        }
        Await.until(
                "the registry has read it",
                () -> registry.get("/schemas/guids/" + guid).contains("bytes"));
        assertThat(registry.get("/schemas/guids/" + guid.replace('f', 'e'))).startsWith("404 40403");
        assertThat(registry.get("/schemas/guids/none")).startsWith("404 40403");
        registry.delete("/subjects/copied");
    }

    private static List<ConsumerRecord<String, String>> topic() {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", broker.bootstrapServers(), "auto.offset.reset", "earliest");
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition partition = new TopicPartition("_schemas", 0);
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
            return records;
        }
    }

    /** Two registries decide at the same time what the next version is, and what its id. */
    @Test
    void agreesWithOtherRegistriesOverTheSameLog() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try (RegistryServer second = startServer()) {
            RegistryClient other = new RegistryClient(second.url());
            List<Future<String>> ids = new ArrayList<>();
            for (int i = 0; i < 12; i++) {
                RegistryClient client = i % 2 == 0 ? registry : other;
                String schema = record("shared", "f" + i + "=0");
                ids.add(threads.submit(() -> client.register("shared", schema)));
            }
            List<String> given = new ArrayList<>();
            for (Future<String> id : ids) {
                given.add(id.get());
            }

            assertThat(given).doesNotHaveDuplicates().allMatch(id -> id.startsWith("{\"id\":"));
            for (RegistryClient client : List.of(registry, other)) {
                assertThat(client.get("/subjects/shared/versions")).isEqualTo("[1,2,3,4,5,6,7,8,9,10,11,12]");
                assertThat(client.get("/schemas/ids/" + given.get(0).replaceAll("\\D", "") + "/schema"))
                        .isEqualTo(record("shared", "f0=0"));
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void answersOtherMistakesInTheSameForm() throws Exception {
        assertThat(registry.get("/nothing/here")).startsWith("404 404 ");
        assertThat(registry.post("/subjects/a/versions", "{")).startsWith("400 400 The request is not valid JSON");
        assertThat(registry.post("/subjects/a/versions", "{}")).startsWith("422 42201 The request has no \"schema\"");
        assertThat(registry.register("large", "{\"type\":\"string\",\"x\":\"" + "x".repeat(1_000_000) + "\"}"))
                .startsWith("422 42209 The schema takes 1000");
        assertThat(registry.put("/subjects", "")).startsWith("405 405 ");
        assertThat(registry.get("/")).isEqualTo("{}");
    }
}
