package io.millrace.connect.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.Webhooks;
import io.millrace.base.Webhooks.Outcome;
import io.millrace.base.Webhooks.Status;
import io.millrace.connect.TableOptions;
import io.millrace.connect.feed.Feed;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedOutput;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.factories.FactoryUtil;
import org.jspecify.annotations.Nullable;

/**
 * Stores the verified requests of one route. Those that wait together share a transaction. A delivery's id is the key of its event, so
 * both are durable together, and the topic tells which ids a restarted feed has seen.
 */
final class WebhookFeed implements Feed, Webhooks.Receiver {
    static final String ID = "id";
    static final String HEADERS = "headers";

    private static final String PAYLOAD = "payload=";
    private static final int MAX_WAITING = 128;
    private static final Pattern CONFIDENTIAL = Pattern.compile("authorization|cookie|signature|token|secret|api-?key");
    private static final Outcome UNAVAILABLE =
            new Outcome(Status.UNAVAILABLE, "The table cannot store events at the moment.");

    private final Settings settings;
    private final BlockingQueue<Delivery> waiting = new LinkedBlockingQueue<>(MAX_WAITING);
    private volatile boolean isConnected;

    record Settings(
            String table,
            String route,
            RequestVerifier verifier,
            int maxBodyBytes,
            Duration idRetention,
            boolean isJson) {
        static final ConfigOption<String> ROUTE = SignatureScheme.text("route");

        static Settings read(TableOptions options) {
            String route = options.find(ROUTE)
                    .filter(name -> name.matches("[\\w-]{1,100}"))
                    .orElseThrow(() -> options.wrong(
                            "a webhook that is read needs a 'route' of letters, digits, _ and -",
                            "With 'route' = 'payments', it receives POST /webhooks/payments."));
            RequestVerifier verifier = new RequestVerifier(options);
            long maxBytes = options.get(
                            ConfigOptions.key("max-body-size").memoryType().defaultValue(verifier.defaultMaxBodySize()))
                    .getBytes();
            if (maxBytes >= Limits.MAX_EVENT_BYTES) {
                throw options.wrong(
                        "'max-body-size' must be below " + (Limits.MAX_EVENT_BYTES >> 20) + " MB",
                        "That is the size of the largest event.");
            }
            return new Settings(
                    options.table().name(),
                    route,
                    verifier,
                    (int) maxBytes,
                    options.get(ConfigOptions.key("id.retention").durationType().defaultValue(Duration.ofDays(7))),
                    options.find(FactoryUtil.FORMAT).orElse("json").endsWith("json"));
        }
    }

    private record Delivery(FeedEvent event, CompletableFuture<Outcome> outcome) {}

    WebhookFeed(Settings settings) {
        this.settings = settings;
    }

    @Override
    public void run(@Nullable String position, FeedOutput output) throws InterruptedException {
        if (!Webhooks.hasServer()) {
            throw new MillraceException(
                    ErrorCode.USAGE,
                    "table '" + settings.table() + "' receives webhooks, but this process has no HTTP server",
                    "Read it in a project of 'millrace up'.",
                    null);
        }
        try (SeenIds seen = new SeenIds(settings.table(), settings.idRetention(), System.currentTimeMillis())) {
            if (settings.verifier().scheme().id().exists()) {
                output.forEachKeySince(
                        System.currentTimeMillis() - settings.idRetention().toMillis(), seen::restore);
            }
            isConnected = true;
            if (!Webhooks.register(settings.route(), this)) {
                throw new MillraceException(
                        ErrorCode.UNAVAILABLE, "another table receives the route '" + settings.route() + "'");
            }
            storeUntilStopped(output, seen);
        }
    }

    private void storeUntilStopped(FeedOutput output, SeenIds seen) throws InterruptedException {
        List<Delivery> batch = new ArrayList<>();
        try {
            while (true) {
                batch.add(waiting.take());
                waiting.drainTo(batch);
                List<Delivery> added = new ArrayList<>();
                for (Delivery delivery : batch) {
                    byte[] id = delivery.event().key();
                    if (id == null || seen.add(id, delivery.event().timestampMillis())) {
                        added.add(delivery);
                    }
                }
                output.write(added.stream().map(Delivery::event).toList(), null);
                added.forEach(delivery -> delivery.outcome().complete(new Outcome(Status.STORED, "")));
                // Only now, since the original may have been in this batch.
                batch.forEach(delivery -> delivery.outcome().complete(new Outcome(Status.DUPLICATE, "")));
                batch.clear();
            }
        } finally {
            Webhooks.unregister(settings.route());
            isConnected = false;
            waiting.drainTo(batch);
            batch.forEach(delivery -> delivery.outcome().complete(UNAVAILABLE));
        }
    }

    @Override
    public int maxBodyBytes() {
        return settings.maxBodyBytes();
    }

    @Override
    public CompletableFuture<Outcome> receive(Map<String, String> sent, byte[] signed) {
        Map<String, String> headers = settings.verifier().withStandardNames(sent);
        Instant now = Instant.now();
        Optional<String> refusal = settings.verifier().refusal(headers, signed, now);
        if (refusal.isPresent()) {
            return refuse(Status.UNSIGNED, refusal.get());
        }
        SignatureScheme scheme = settings.verifier().scheme();
        byte[] body = payload(headers, signed);
        String id = scheme.id().of(headers, body);
        if (scheme.id().exists() && id.isEmpty()) {
            return refuse(Status.MALFORMED, "The request has no " + scheme.id().description() + ".");
        }
        Map<String, String> metadata = new HashMap<>(id.isEmpty() ? Map.of() : Map.of(ID, id));
        sent.forEach((name, value) -> {
            if (!name.equalsIgnoreCase(scheme.header())
                    && !CONFIDENTIAL.matcher(name).find()) {
                metadata.put(HEADERS + "." + name, value);
            }
        });
        Delivery delivery = new Delivery(
                new FeedEvent(id.isEmpty() ? null : id.getBytes(UTF_8), body, now.toEpochMilli(), metadata),
                new CompletableFuture<>());
        if (!waiting.offer(delivery) || (!isConnected && waiting.remove(delivery))) {
            delivery.outcome().complete(UNAVAILABLE);
        }
        return delivery.outcome();
    }

    /** GitHub's default is a form whose only field has the JSON. The signature covers the form. */
    private byte[] payload(Map<String, String> headers, byte[] body) {
        boolean isForm = settings.isJson()
                && headers.getOrDefault("content-type", "")
                        .toLowerCase(Locale.ROOT)
                        .startsWith("application/x-www-form-urlencoded");
        String form = isForm ? new String(body, UTF_8) : "";
        if (!form.startsWith(PAYLOAD)) {
            return body;
        }
        try {
            return URLDecoder.decode(form.substring(PAYLOAD.length()).split("&", 2)[0], UTF_8)
                    .getBytes(UTF_8);
        } catch (IllegalArgumentException e) {
            return body; // which becomes a dead letter
        }
    }

    private static CompletableFuture<Outcome> refuse(Status status, String reason) {
        return CompletableFuture.completedFuture(new Outcome(status, reason));
    }

    @Override
    public boolean isConnected() {
        return isConnected;
    }

    @Override
    public Duration maxRetryPause() {
        return Duration.ofSeconds(1);
    }

    @Override
    public void close() {}
}
