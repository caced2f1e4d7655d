package io.millrace.serve.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.Backoff;
import io.millrace.base.HttpClients;
import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Set;
import java.util.function.Function;

/** Posts a message as JSON. Redirects are not followed: the body would go where nobody has said. */
final class HttpChannel implements Channel {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Refusals of the body. Others, such as a wrong token, can be mended while the message waits. */
    private static final Set<Integer> FINAL = Set.of(400, 413, 422);

    private final HttpClient client = HttpClients.create(TIMEOUT);
    private final URI url;
    private final Function<Notification, Object> body;

    HttpChannel(URI url, Function<Notification, Object> body) {
        this.url = url;
        this.body = body;
    }

    @Override
    public void send(Notification message, boolean isRetry) throws DeliveryException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url)
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .header("Idempotency-Key", message.id())
                .POST(HttpRequest.BodyPublishers.ofByteArray(ExactJson.bytes(body.apply(message))));
        if (url.getUserInfo() != null) {
            request.header(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(url.getUserInfo().getBytes(UTF_8)));
        }
        HttpResponse<InputStream> answer;
        try {
            answer = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
            answer.body().close(); // the time limit does not cover a body
        } catch (IOException e) {
            throw new DeliveryException(
                    "no answer from " + url.getHost() + " (" + e.getClass().getSimpleName() + ")", false, 0);
        }
        int status = answer.statusCode();
        if (status / 100 != 2) {
            Duration retryAfter = Backoff.retryAfter(
                    answer.headers().firstValue("Retry-After").orElse(null), Instant.now());
            throw new DeliveryException(
                    url.getHost() + " answers with status " + status, FINAL.contains(status), retryAfter.toMillis());
        }
    }
}
