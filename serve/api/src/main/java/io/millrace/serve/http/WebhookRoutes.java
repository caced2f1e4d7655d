package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.base.Webhooks;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Hands a provider's request to the table that receives it, and answers when the event is durable. */
final class WebhookRoutes {
    /** Each holds a thread. Anybody can send them, so they must not take those of other routes. */
    static final int MAX_REQUESTS = 128;

    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(5);
    private static final long STORE_SECONDS = 20;

    /** A body is in memory before its signature is checked, so the larger ones share a budget. */
    private static final int SMALL_BODY_BYTES = 1 << 20;

    private static final int LARGE_BODIES_BYTES = 64 << 20;

    private final Semaphore requests = new Semaphore(MAX_REQUESTS);
    private final Semaphore largeBytes = new Semaphore(LARGE_BODIES_BYTES);
    private final WebhookRefusals refusals;

    WebhookRoutes(WebhookRefusals refusals) {
        this.refusals = refusals;
    }

    List<Route> routes() {
        return List.of(Route.post(WebhookRefusals.PATH + "{route}", this::limited));
    }

    private void limited(Context context) throws IOException {
        if (!requests.tryAcquire()) {
            throw unavailable(context, "Too many requests are waiting.");
        }
        try {
            receive(context, context.pathParam("route"));
        } catch (ExecutionException | TimeoutException e) {
            throw unavailable(context, "The broker has not stored the event in time.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable(context, "The server is stopping.");
        } finally {
            requests.release();
        }
    }

    private void receive(Context context, String route)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Webhooks.Receiver receiver = Webhooks.find(route, RESTART_TIMEOUT)
                .orElseThrow(() -> unavailable(context, "No table receives the route '" + route + "'."));
        long length = context.req().getContentLengthLong();
        int size = length < 0 ? receiver.maxBodyBytes() : length > receiver.maxBodyBytes() ? 0 : (int) length;
        int reserved = size > SMALL_BODY_BYTES ? size : 0;
        if (!largeBytes.tryAcquire(reserved, RESTART_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw unavailable(context, "Too many large requests are waiting.");
        }
        try {
            store(context, receiver);
        } finally {
            largeBytes.release(reserved);
        }
        refusals.accepted(route);
    }

    private static void store(Context context, Webhooks.Receiver receiver)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Map<String, String> headers = new HashMap<>();
        context.headerMap().forEach((name, value) -> headers.put(name.toLowerCase(Locale.ROOT), value));
        Webhooks.Outcome outcome = receiver.receive(headers, TopicRoutes.readBody(context, receiver.maxBodyBytes()))
                .get(STORE_SECONDS, TimeUnit.SECONDS);
        switch (outcome.status()) {
            case STORED, DUPLICATE ->
                JsonResponses.answer(context, Map.of("duplicate", outcome.status() == Webhooks.Status.DUPLICATE));
            case UNSIGNED ->
                throw new ApiException(
                        401,
                        "invalid_signature",
                        outcome.reason(),
                        "Check the table's secret, both clocks, and that no proxy changes the body.");
            case MALFORMED ->
                throw new ApiException(
                        400,
                        "malformed_body",
                        outcome.reason(),
                        "Check the table's options against the provider's format.");
            case UNAVAILABLE -> throw unavailable(context, outcome.reason());
        }
    }

    private static ApiException unavailable(Context context, String reason) {
        context.header("Retry-After", "5");
        return new ApiException(503, "webhook_unavailable", reason, "Send the event again later.");
    }
}
