package io.millrace.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.HttpClients;
import io.millrace.base.Json;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Key;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwx.JsonWebStructure;
import org.jose4j.keys.resolvers.JwksVerificationKeyResolver;
import org.jose4j.keys.resolvers.VerificationKeyResolver;
import org.jose4j.lang.JoseException;
import org.jose4j.lang.UnresolvableKeyException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A JSON Web Key Set at a URL or in a file. It is read again when it is old or lacks a token's key, but not more often than {@link #PAUSE},
 * since anybody can send a token. While it cannot be read, the last keys stay in use.
 */
final class PublicKeys implements VerificationKeyResolver {
    static final Duration PAUSE = Duration.ofSeconds(10);
    static final Duration MAX_AGE = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(PublicKeys.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final String location;
    private final LongSupplier nanoTime;
    private final @Nullable HttpClient http;
    private final AtomicBoolean isRefreshing = new AtomicBoolean();
    private volatile @Nullable List<JsonWebKey> keys;
    private volatile long attemptNanos;

    PublicKeys(String location, LongSupplier nanoTime) {
        this.location = location;
        this.nanoTime = nanoTime;
        this.attemptNanos = nanoTime.getAsLong() - MAX_AGE.toNanos();
        boolean isUrl = location.matches("https://\\S+|http://(localhost|127\\.0\\.0\\.1)(:\\d+)?/\\S*");
        if (!isUrl && !Files.isReadable(Path.of(location))) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "--jwt-keys is neither an https URL nor a readable file: " + location,
                    "Give the jwks_uri of your identity provider.",
                    null);
        }
        this.http = isUrl ? HttpClients.create(TIMEOUT) : null;
    }

    @Override
    public Key resolveKey(JsonWebSignature signature, List<JsonWebStructure> nesting) throws UnresolvableKeyException {
        if (keys == null || isOlderThan(MAX_AGE)) {
            refresh();
        }
        try {
            return find(signature, nesting);
        } catch (UnresolvableKeyException e) {
            refresh();
            return find(signature, nesting);
        }
    }

    private Key find(JsonWebSignature signature, List<JsonWebStructure> nesting) throws UnresolvableKeyException {
        List<JsonWebKey> known = keys;
        if (known == null) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "The keys that verify tokens cannot be read.");
        }
        JwksVerificationKeyResolver resolver = new JwksVerificationKeyResolver(known);
        resolver.setDisambiguateWithVerifySignature(true);
        return resolver.resolveKey(signature, nesting);
    }

    /** Whether it still has a key. If it is old, it is read again in the background. */
    boolean contains(Key key) {
        if (isOlderThan(MAX_AGE) && isRefreshing.compareAndSet(false, true)) {
            Threads.startDaemon("millrace-jwt-keys", () -> {
                try {
                    refresh();
                } finally {
                    isRefreshing.set(false);
                }
            });
        }
        List<JsonWebKey> known = keys;
        return known != null && known.stream().anyMatch(each -> key.equals(each.getKey()));
    }

    private boolean isOlderThan(Duration age) {
        return nanoTime.getAsLong() - attemptNanos >= age.toNanos();
    }

    private synchronized void refresh() {
        if (!isOlderThan(PAUSE)) {
            return;
        }
        attemptNanos = nanoTime.getAsLong();
        try {
            keys = parse(read());
        } catch (IOException | JoseException | CertificateException e) {
            LOG.warn("The JSON Web Key Set {} cannot be read: {}", location, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Google publishes Firebase's keys as an object with a certificate for each key id. */
    private static List<JsonWebKey> parse(String json) throws IOException, JoseException, CertificateException {
        JsonNode all = Json.mapper().readTree(json);
        if (all.has("keys") || all.properties().isEmpty()) {
            return new JsonWebKeySet(json).getJsonWebKeys();
        }
        List<JsonWebKey> found = new ArrayList<>();
        for (Map.Entry<String, JsonNode> entry : all.properties()) {
            byte[] pem = entry.getValue().asText().getBytes(StandardCharsets.US_ASCII);
            JsonWebKey key = JsonWebKey.Factory.newJwk(CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(pem))
                    .getPublicKey());
            key.setKeyId(entry.getKey());
            found.add(key);
        }
        return found;
    }

    private String read() throws IOException, InterruptedException {
        if (http == null) {
            return Files.readString(Path.of(location));
        }
        HttpResponse<String> response = HttpClients.send(
                http,
                HttpRequest.newBuilder(URI.create(location)).timeout(TIMEOUT).build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException("status " + response.statusCode());
        }
        return response.body();
    }
}
