package io.millrace.registry.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.backbone.BrokerOptions;
import io.millrace.backbone.EmbeddedBroker;
import java.util.List;
import java.util.Map;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.avro.AvroSchema;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.CachedSchemaRegistryClient;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.SchemaMetadata;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.entities.SchemaReference;
import org.apache.flink.avro.registry.confluent.shaded.io.confluent.kafka.schemaregistry.client.rest.exceptions.RestClientException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Confluent's own client for Java, as Flink's format {@code avro-confluent} brings it. */
@Tag("slow")
class ConfluentClientTest {
    private static final AvroSchema FIRST = new AvroSchema(RegistryClient.record("a"));
    private static final AvroSchema SECOND = new AvroSchema(RegistryClient.record("a", "b=0"));
    private static final AvroSchema WRONG = new AvroSchema(RegistryClient.record("c"));

    private static EmbeddedBroker broker;
    private static RegistryServer server;

    @BeforeAll
    static void start() {
        broker = EmbeddedBroker.start(BrokerOptions.onAnyPort());
        server = RegistryServer.start(
                RegistryOptions.over(broker.bootstrapServers()).withPort(0));
    }

    @AfterAll
    static void stop() {
        server.close();
        broker.close();
    }

    /** A new one each time: it remembers what it was told. */
    private static CachedSchemaRegistryClient client() {
        return new CachedSchemaRegistryClient(server.url(), 100);
    }

    @Test
    void registersAndFindsSchemas() throws Exception {
        int id = client().register("java-value", FIRST);

        assertThat(client().register("java-value", FIRST)).isEqualTo(id);
        assertThat(client().getSchemaById(id).canonicalString()).isEqualTo(FIRST.canonicalString());
        assertThat(client().getId("java-value", FIRST)).isEqualTo(id);
        assertThat(client().getVersion("java-value", FIRST)).isEqualTo(1);
        int next = client().register("java-value", SECOND, true);
        SchemaMetadata latest = client().getLatestSchemaMetadata("java-value");
        assertThat(latest.getId()).isEqualTo(next);
        assertThat(latest.getVersion()).isEqualTo(2);
        assertThat(client().getAllVersions("java-value")).containsExactly(1, 2);
        assertThat(client().getAllSubjects()).contains("java-value");
        assertThat(client().getAllSubjectsById(id)).contains("java-value");
        assertThat(client().getAllVersionsById(next))
                .singleElement()
                .satisfies(version -> assertThat(version.getVersion()).isEqualTo(2));
    }

    @Test
    void understandsWhatIsRefused() throws Exception {
        client().register("java-refused", FIRST);

        assertThat(client().testCompatibility("java-refused", WRONG)).isFalse();
        assertThat(client().testCompatibilityVerbose("java-refused", WRONG))
                .singleElement()
                .asString()
                .contains("field 'c'");
        assertThatThrownBy(() -> client().register("java-refused", WRONG))
                .isInstanceOfSatisfying(
                        RestClientException.class,
                        e -> assertThat(e.getErrorCode()).isEqualTo(409));
        assertThatThrownBy(() -> client().getLatestSchemaMetadata("java-nobody"))
                .isInstanceOfSatisfying(
                        RestClientException.class,
                        e -> assertThat(e.getErrorCode()).isEqualTo(40401));
        assertThatThrownBy(() -> client().getSchemaById(12345))
                .isInstanceOfSatisfying(
                        RestClientException.class,
                        e -> assertThat(e.getErrorCode()).isEqualTo(40403));
    }

    @Test
    void changesSettingsAndDeletes() throws Exception {
        client().register("java-settings", FIRST);

        assertThat(client().updateCompatibility("java-settings", "NONE")).isEqualTo("NONE");
        assertThat(client().getCompatibility("java-settings")).isEqualTo("NONE");
        assertThat(client().setMode("READONLY", "java-settings")).isEqualTo("READONLY");
        assertThat(client().getMode("java-settings")).isEqualTo("READONLY");
        client().deleteMode("java-settings");
        assertThat(client().getMode()).isEqualTo("READWRITE");
        client().register("java-settings", WRONG);
        assertThat(client().deleteSchemaVersion("java-settings", "1")).isEqualTo(1);
        assertThat(client().deleteSubject("java-settings")).containsExactly(2);
        assertThat(client().deleteSubject("java-settings", true)).containsExactly(1, 2);
    }

    @Test
    void refersToOtherSubjects() throws Exception {
        String money = "{\"type\":\"record\",\"name\":\"Money\",\"fields\":[]}";
        client().register("java-money", new AvroSchema(money));
        String price = "{\"type\":\"record\",\"name\":\"Price\",\"fields\":[{\"name\":\"is\",\"type\":\"Money\"}]}";
        AvroSchema referring = new AvroSchema(
                price, List.of(new SchemaReference("Money", "java-money", 1)), Map.of("Money", money), null);

        int id = client().register("java-price", referring);

        assertThat(client().getSchemaById(id).references())
                .singleElement()
                .satisfies(reference -> assertThat(reference.getSubject()).isEqualTo("java-money"));
    }
}
