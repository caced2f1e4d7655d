package io.millrace.connect.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.HttpClients;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.kafka.SchemaRegistryClient;
import io.millrace.kafka.SchemaRegistryClient.Credentials;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Bearer tokens of OAuth's client credentials grant (RFC 6749, section 4.4). Thread-safe. */
final class OAuthTokens implements Credentials {
    private final HttpClient http;
    private final Issuer issuer;
    private final Map<String, String> headers;
    private long renewalNanos = System.nanoTime();

    /** @param expiryBuffer how long before its end a token is replaced */
    record Issuer(
            URI url,
            String clientId,
            String clientSecret,
            @Nullable String scope,
            Duration expiryBuffer,
            Duration timeout) {}

    /** @param others headers that go with each token */
    OAuthTokens(HttpClient http, Issuer issuer, Map<String, String> others) {
        this.http = http;
        this.issuer = issuer;
        this.headers = new HashMap<>(others);
    }

    @Override
    public synchronized Map<String, String> headers() throws IOException, InterruptedException {
        long nowNanos = System.nanoTime();
        if (nowNanos - renewalNanos >= 0) {
            JsonNode token = request();
            headers.put("Authorization", "Bearer " + token.path("access_token").asText());
            renewalNanos = nowNanos
                    + Duration.ofSeconds(token.path("expires_in").asInt())
                            .minus(issuer.expiryBuffer)
                            .toNanos();
        }
        return Map.copyOf(headers);
    }

    private JsonNode request() throws IOException, InterruptedException {
        String scope = issuer.scope == null ? "" : "&scope=" + URLEncoder.encode(issuer.scope, UTF_8);
        HttpRequest.Builder request = HttpRequest.newBuilder(issuer.url)
                .timeout(issuer.timeout)
                .header("Accept", "application/json")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("grant_type=client_credentials" + scope));
        Credentials.basic(issuer.clientId + ":" + issuer.clientSecret).headers().forEach(request::header);
        var answer = SchemaRegistryClient.Response.of(
                HttpClients.send(http, request.build(), HttpResponse.BodyHandlers.ofString()));
        if (answer.isSuccess() && answer.body().path("access_token").isTextual()) {
            return answer.body();
        }
        String reason = ("the issuer at " + issuer.url.getHost() + " gives no token for the schema registry: HTTP "
                        + answer.status() + " " + answer.body().path("error").asText())
                .strip();
        if (answer.isRetriable()) {
            throw new IOException(reason);
        }
        throw new MillraceException(
                ErrorCode.UNAVAILABLE,
                reason,
                "Check the format's 'properties.bearer.auth.*' options: the issuer's URL, the client's id and secret, and the scope.",
                null);
    }
}
