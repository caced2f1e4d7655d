package io.millrace.connect.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.TableOptions;
import io.millrace.connect.registry.RegistryOptions;
import io.millrace.connect.registry.SchemaRegistry;
import io.millrace.testkit.RecordedSplits;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The settings of Confluent's client, as {@code avro-confluent} takes them. */
@Tag("slow")
class RegistrySettingsTest {
    private StandInRegistry registry;
    private int id;

    @BeforeEach
    void startRegistry() throws IOException {
        registry = new StandInRegistry();
        id = registry.add("sales", "AVRO", "\"long\"");
    }

    @AfterEach
    void stopRegistry() {
        registry.close();
    }

    /** @param given options as {@code key=value}, separated by spaces */
    private RegistryOptions read(String given) {
        Map<String, String> options = new HashMap<>(Map.of("avro-confluent.url", registry.url()));
        for (String option : given.split(" ")) {
            options.put("avro-confluent." + option.split("=", 2)[0], option.split("=", 2)[1]);
        }
        return RegistryOptions.read(
                new TableOptions(RecordedSplits.table(RowType.of(), options)).under("avro-confluent."));
    }

    private String oauth(String secret) {
        return "bearer-auth.credentials-source=OAUTHBEARER properties.bearer.auth.issuer.endpoint.url=" + registry.url()
                + "/token" + " properties.bearer.auth.client.id=me properties.bearer.auth.client.secret=" + secret;
    }

    @ParameterizedTest
    @CsvSource({
        "properties.basic.auth.credentials.source=USER_INFO properties.basic.auth.user.info=me:secret, Basic bWU6c2VjcmV0",
        "properties.schema.registry.basic.auth.user.info=me:secret, Basic bWU6c2VjcmV0",
        "bearer-auth.credentials-source=STATIC_TOKEN bearer-auth.token=abc, Bearer abc"
    })
    void logsIn(String options, String authorization) {
        registry.require(authorization);

        assertThat(new SchemaRegistry(read(options)).find(id)).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"3500, 1", "3600, 2"})
    void keepsAnOAuthTokenUntilItIsAboutToExpire(int bufferSeconds, int tokens) {
        registry.require("Bearer grant_type=client_credentials&scope=read%3Aall");
        SchemaRegistry client = new SchemaRegistry(read(oauth("secret")
                + " properties.bearer.auth.scope=read:all properties.bearer.auth.cache.expiry.buffer.seconds="
                + bufferSeconds
                + " properties.bearer.auth.logical.cluster=lsrc-1 properties.bearer.auth.identity.pool.id=pool-2"));

        assertThat(client.find(id)).isPresent();
        assertThat(client.latest("sales")).isPresent();

        assertThat(registry.requests).filteredOn("POST /token"::equals).hasSize(tokens);
        assertThat(registry.headers.getFirst("target-sr-cluster")).isEqualTo("lsrc-1");
        assertThat(registry.headers.getFirst("Confluent-Identity-Pool-Id")).isEqualTo("pool-2");
    }

    @Test
    void saysWhyTheIssuerGivesNoToken() {
        assertThatThrownBy(() -> new SchemaRegistry(read(oauth("wrong"))).find(id))
                .hasMessage("the issuer at 127.0.0.1 gives no token for the schema registry: HTTP 401 invalid_client");
    }

    @Test
    void asksThroughAProxy() throws IOException {
        try (StandInRegistry behind = new StandInRegistry()) {
            String proxy = " properties.proxy.host=127.0.0.1 properties.proxy.port="
                    + URI.create(registry.url()).getPort();

            assertThat(new SchemaRegistry(read("url=" + behind.url() + proxy)).find(id))
                    .isPresent();

            assertThat(behind.requests).isEmpty();
            assertThat(behind.url()).endsWith("//" + registry.headers.getFirst("Host"));
        }
    }

    @Test
    void takesTimeoutsAndKeyStores() {
        RegistryOptions options = read(
                "properties.http.connect.timeout.ms=5 properties.schema.registry.http.read.timeout.ms=7"
                        + " ssl.keystore.password=store properties.schema.registry.ssl.key.password=key properties.ssl.truststore.type=PEM");

        assertThat(options.connectTimeout()).isEqualTo(Duration.ofMillis(5));
        assertThat(options.readTimeout()).isEqualTo(Duration.ofMillis(7));
        assertThat(options.stores().keyPassword()).isEqualTo("store");
        assertThat(options.stores().privateKeyPassword()).isEqualTo("key");
        assertThat(options.stores().isPem()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            properties.missing.cache.size=5                  | option 'avro-confluent.properties.missing.cache.size' of table
            properties.ssl.endpoint.identification.algorithm= | option 'avro-confluent.properties.ssl.endpoint.identification.algorithm' of table
            basic-auth.credentials-source=SASL_INHERIT       | option 'avro-confluent.basic-auth.credentials-source' of table
            bearer-auth.credentials-source=CUSTOM            | option 'avro-confluent.bearer-auth.credentials-source' of table
            bearer-auth.token=a basic-auth.user-info=me:b    | option 'avro-confluent.basic-auth.user-info' of table
            bearer-auth.credentials-source=OAUTHBEARER       | 'avro-confluent.properties.bearer.auth.issuer.endpoint.url' is missing
            bearer-auth.token=a properties.bearer.auth.token=b | have different values
            properties.proxy.host=a properties.proxy.port=0  | 'avro-confluent.properties.proxy.port' is '0'
            properties.ssl.keystore.type=PEM                 | 'ssl.keystore.type' for the schema registry is 'PEM'
            """)
    void refusesWhatItCannotHonor(String options, String message) {
        assertThatThrownBy(() -> read(options)).hasMessageContaining(message);
    }
}
