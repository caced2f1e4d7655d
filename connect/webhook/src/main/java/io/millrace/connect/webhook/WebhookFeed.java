package io.millrace.connect.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.base.ProcessGauges;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.MemorySize;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the verified requests of one route. Those that wait together share a transaction. A delivery's id is the key of its event, so
 * both are durable together, and the topic tells which ids a restarted feed has seen.
 */
final class WebhookFeed implements Feed, Webhooks.Receiver {
    static final String ID = "id";
    static final String HEADERS = "headers";

    private static final Logger LOG = LoggerFactory.getLogger(WebhookFeed.class);
    private static final int MAX_WAITING = 128;
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Pattern CONFIDENTIAL = Pattern.compile("authorization|cookie|signature|token|secret|api-?key");
    private static final Outcome UNAVAILABLE =
            new Outcome(Status.UNAVAILABLE, "The table cannot store events at the moment.");

    private final Settings settings;
    private final BlockingQueue<Delivery> waiting = new LinkedBlockingQueue<>(MAX_WAITING);
    private final AtomicLong consecutiveRefusals = new AtomicLong();
    private volatile long warnedNanos = System.nanoTime() - WARNING_NANOS;
    private volatile boolean isConnected;

    record Settings(String table, String route, RequestVerifier verifier, int maxBodyBytes, Duration idRetention) {
        static final ConfigOption<String> ROUTE = SignatureScheme.text("route");

        static Settings read(TableOptions options) {
            String route = options.find(ROUTE)
                    .filter(name -> name.matches("[\\w-]{1,100}"))
                    .orElseThrow(() -> options.wrong(
                            "a webhook that is read needs a 'route' of letters, digits, _ and -",
                            "With 'route' = 'payments', it receives POST /webhooks/payments."));
            long maxBytes = options.get(
                            ConfigOptions.key("max-body-size").memoryType().defaultValue(MemorySize.ofMebiBytes(1)))
                    .getBytes();
            if (maxBytes >= Limits.MAX_EVENT_BYTES) {
                throw options.wrong(
                        "'max-body-size' must be below " + (Limits.MAX_EVENT_BYTES >> 20) + " MB",
                        "That is the size of the largest event.");
            }
            return new Settings(
                    options.table().name(),
                    route,
                    new RequestVerifier(options),
                    (int) maxBytes,
                    options.get(ConfigOptions.key("id.retention").durationType().defaultValue(Duration.ofDays(7))));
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
                output.forEachKey(seen::restore);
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
        ProcessGauges.Registration gauge = ProcessGauges.register(this::gauges);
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
            gauge.close();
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
    public CompletableFuture<Outcome> receive(Map<String, String> headers, byte[] body) {
        Instant now = Instant.now();
        Optional<String> refusal = settings.verifier().refusal(headers, body, now);
        if (refusal.isPresent()) {
            return refuse(Status.UNSIGNED, refusal.get());
        }
        SignatureScheme scheme = settings.verifier().scheme();
        String id = scheme.id().of(headers, body);
        if (scheme.id().exists() && id.isEmpty()) {
            return refuse(Status.MALFORMED, "The request has no " + scheme.id().description() + ".");
        }
        consecutiveRefusals.set(0);
        Map<String, String> metadata = new HashMap<>(id.isEmpty() ? Map.of() : Map.of(ID, id));
        headers.forEach((name, value) -> {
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

    private List<ProcessGauges.Gauge> gauges() {
        return List.of(new ProcessGauges.Gauge(
                "millrace.webhook.consecutive.refusals",
                "Requests that a webhook source has refused since its last valid one",
                Map.of("route", settings.route()),
                consecutiveRefusals.get()));
    }

    /** Anybody can cause this, so it is logged once a minute, and does not affect the pipeline's health. */
    private CompletableFuture<Outcome> refuse(Status status, String reason) {
        consecutiveRefusals.incrementAndGet();
        if (System.nanoTime() - warnedNanos >= WARNING_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn("Table {} has refused a webhook. {}", settings.table(), reason);
        }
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
