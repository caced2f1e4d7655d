package io.millrace.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.base.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.keys.HmacKey;
import org.jose4j.lang.UnresolvableKeyException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TokenVerifierTest {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";
    private static final Key SHARED = new HmacKey(SECRET.getBytes(UTF_8));
    private static final String VALID = "{'sub':'ann','iss':'idp','aud':['shop'],'exp':9000000000}";

    @TempDir
    private Path folder;

    private static JsonWebSignature signature(String algorithm, Key key, String claims) {
        JsonWebSignature signature = new JsonWebSignature();
        signature.setAlgorithmConstraints(AlgorithmConstraints.NO_CONSTRAINTS);
        signature.setAlgorithmHeaderValue(algorithm);
        signature.setKey(key);
        signature.setDoKeyValidation(false);
        signature.setPayload(claims.replace('\'', '"'));
        return signature;
    }

    private static String answer(TokenVerifier verifier, String algorithm, Key key, String claims) throws Exception {
        try {
            return verifier.verify(signature(algorithm, key, claims).getCompactSerialization())
                    .subject();
        } catch (TokenVerifier.InvalidTokenException e) {
            return e.getMessage();
        }
    }

    @Test
    void theShortestSecretServesEveryHmacAndASubjectMayBeANumber() throws Exception {
        TokenVerifier verifier = TokenVerifier.ofSecret(SECRET, "idp", "shop");
        assertThat(answer(verifier, "HS384", SHARED, VALID)).isEqualTo("ann");
        assertThat(answer(verifier, "HS512", SHARED, VALID.replace("'ann'", "7,'jti':8")))
                .isEqualTo("7");
    }

    @Test
    void everyRegisteredClaimIsChecked() throws Exception {
        TokenVerifier verifier = TokenVerifier.ofSecret(SECRET, "idp", "shop");
        assertThat(answer(verifier, "HS256", SHARED, VALID)).isEqualTo("ann");
        assertThat(answer(verifier, "HS256", SHARED, VALID.replace("idp", "other")))
                .contains("--jwt-issuer");
        assertThat(answer(verifier, "HS256", SHARED, VALID.replace("shop", "other")))
                .contains("--jwt-audience");
        assertThat(answer(verifier, "HS256", SHARED, VALID.replace("exp", "other")))
                .contains("no claim exp");
        assertThat(answer(verifier, "HS256", SHARED, VALID.replace("}", ",'nbf':8000000000}")))
                .contains("not valid yet");
        assertThat(answer(
                        verifier,
                        "HS256",
                        SHARED,
                        VALID.replace("9000000000", "" + Instant.now().getEpochSecond())))
                .contains("expired");
        assertThat(answer(verifier, "HS256", new HmacKey(new byte[32]), VALID)).contains("not signed");
        assertThat(answer(verifier, "none", null, VALID)).contains("not signed");
        assertThatThrownBy(() -> verifier.verify("a.b")).hasMessageContaining("malformed");
        assertThatThrownBy(() -> TokenVerifier.ofSecret("short", null, null)).hasMessageContaining("32 bytes");
    }

    @Test
    void aTokenNeedsOneOfEachListAndWithoutAudienceItsClientCounts() throws Exception {
        String previous = "the secret that was in use before this one";
        TokenVerifier verifier =
                TokenVerifier.ofSecrets(List.of(previous, SECRET), List.of("other", "idp"), List.of("web", "shop"));
        String cognito = "{'iss':'idp','sub':'ann','exp':9000000000,'client_id':'web'}";
        assertThat(answer(verifier, "HS256", SHARED, VALID)).isEqualTo("ann");
        assertThat(answer(verifier, "HS256", new HmacKey(previous.getBytes(StandardCharsets.UTF_8)), cognito))
                .isEqualTo("ann");
        assertThat(answer(verifier, "HS256", SHARED, VALID.replace("idp", "third")))
                .contains("--jwt-issuer");
        for (String wrong : List.of(
                cognito.replace("web", "mobile"),
                cognito.replace("client_id", "azp"),
                cognito.replace("}", ",'aud':'api'}"))) {
            assertThat(answer(verifier, "HS256", SHARED, wrong)).as(wrong).contains("--jwt-audience");
        }
        assertThat(answer(TokenVerifier.ofSecret(SECRET, null, null), "HS256", SHARED, VALID))
                .contains("--jwt-audience");
    }

    @Test
    void aProviderSignsOnlyForItselfAndMayPublishCertificates() throws Exception {
        PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        Pem firebase = Certificates.authority("firebase", Instant.now());
        Path certificates = Files.writeString(
                folder.resolve("x509.json"), Json.mapper().writeValueAsString(Map.of("k1", firebase.certificates())));
        TokenVerifier verifier = TokenVerifier.ofKeys(
                List.of(publish(key), certificates.toString()), List.of("idp", "firebase"), List.of("shop"));
        String ofFirebase = VALID.replace("idp", "firebase");
        assertThat(answer(verifier, "ES256", key.getPrivateKey(), VALID)).isEqualTo("ann");
        assertThat(answer(verifier, "ES256", firebase.key(), ofFirebase)).isEqualTo("ann");
        assertThat(answer(verifier, "ES256", key.getPrivateKey(), ofFirebase)).contains("not signed");
        assertThatThrownBy(() -> TokenVerifier.ofKeys(List.of("a", "b"), List.of("idp"), List.of("shop")))
                .hasMessageContaining("its own --jwt-issuer");
    }

    @Test
    @Timeout(60)
    void claimsExpireWhenTheirKeyIsWithdrawn() throws Exception {
        AtomicLong nanos = new AtomicLong();
        PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        Claims claims = TokenVerifier.ofKeys(List.of(publish(key)), List.of(), List.of("shop"), nanos::get)
                .verify(signature("ES256", key.getPrivateKey(), VALID).getCompactSerialization());
        publish(EcJwkGenerator.generateJwk(EllipticCurves.P256));
        assertThat(claims.hasExpired()).isFalse();
        nanos.addAndGet(PublicKeys.MAX_AGE.toNanos());
        while (!claims.hasExpired()) {
            assertThat(Thread.interrupted())
                    .as("the key set was not read again")
                    .isFalse();
        }
    }

    private String publish(PublicJsonWebKey key) throws IOException {
        return Files.writeString(folder.resolve("keys.json"), new JsonWebKeySet(key).toJson())
                .toString();
    }

    @Test
    void aPublicKeyIsNoSecret() throws Exception {
        PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        TokenVerifier verifier = TokenVerifier.ofKeys(List.of(publish(key)), List.of(), List.of("shop"));
        assertThat(answer(verifier, "ES256", key.getPrivateKey(), VALID)).isEqualTo("ann");
        assertThat(answer(verifier, "HS256", new HmacKey(key.getPublicKey().getEncoded()), VALID))
                .contains("not signed");
        Path broken = Files.writeString(folder.resolve("broken.json"), "<html>");
        assertThatThrownBy(() -> answer(
                        TokenVerifier.ofKeys(List.of(broken.toString()), List.of(), List.of("shop")),
                        "ES256",
                        key.getPrivateKey(),
                        VALID))
                .hasMessageContaining("cannot be read");
    }

    @Test
    void aNewKeyIsFetchedAfterAPauseAndKeptDuringAnOutage() throws Exception {
        AtomicLong nanos = new AtomicLong();
        PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
        Path file = Path.of(publish(key));
        HttpServer provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            Files.copy(file, exchange.getResponseBody());
            exchange.close();
        });
        provider.start();
        PublicKeys keys =
                new PublicKeys("http://127.0.0.1:" + provider.getAddress().getPort() + "/keys", nanos::get);
        JsonWebSignature token = signature("ES256", key.getPrivateKey(), VALID);
        token.setKeyIdHeaderValue("new");
        try {
            assertThatThrownBy(() -> keys.resolveKey(token, List.of())).isInstanceOf(UnresolvableKeyException.class);
            key.setKeyId("new");
            publish(key);
            assertThatThrownBy(() -> keys.resolveKey(token, List.of())).isInstanceOf(UnresolvableKeyException.class);
            nanos.addAndGet(PublicKeys.PAUSE.toNanos());
            assertThat(keys.resolveKey(token, List.of())).isEqualTo(key.getPublicKey());
            Files.writeString(file, "Bad Gateway");
            nanos.addAndGet(PublicKeys.MAX_AGE.toNanos());
            assertThat(keys.resolveKey(token, List.of())).isEqualTo(key.getPublicKey());
        } finally {
            provider.stop(0);
        }
    }
}
