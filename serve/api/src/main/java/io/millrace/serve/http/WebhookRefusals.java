package io.millrace.serve.http;

import io.millrace.base.ProcessGauges;
import io.millrace.base.Webhooks;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the webhook requests that get an error, wherever it arises. Anybody can cause one, so each route and status is logged once a
 * minute, and all unknown routes count as one. Thread-safe.
 */
final class WebhookRefusals implements AutoCloseable {
    static final String PATH = "/webhooks/";

    private static final Logger LOG = LoggerFactory.getLogger(WebhookRefusals.class);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Map<Kind, Long> totals = new HashMap<>();
    private final Map<Kind, Long> warnedNanos = new HashMap<>();
    private final Map<String, Long> consecutive = new HashMap<>();
    private final ProcessGauges.Registration metrics = ProcessGauges.register(this::metrics);

    /** @param route empty if it is unknown */
    private record Kind(String route, int status) {}

    synchronized void accepted(String route) {
        consecutive.remove(route);
    }

    /** Ignores the errors of other paths. */
    void refused(String path, ApiException error) {
        if (path.startsWith(PATH)) {
            String route = path.substring(PATH.length());
            Kind kind = new Kind(Webhooks.isKnown(route) ? route : "", error.status());
            if (!count(kind)) {
                return;
            } else if (kind.route.isEmpty()) {
                LOG.warn("A webhook was refused with status {}. No table receives its route.", kind.status);
            } else {
                LOG.warn(
                        "A webhook for the route '{}' was refused with status {}. {}",
                        route,
                        kind.status,
                        error.getMessage());
            }
        }
    }

    /** Returns whether to log it. */
    private synchronized boolean count(Kind kind) {
        totals.merge(kind, 1L, Long::sum);
        consecutive.merge(kind.route, 1L, Long::sum);
        long now = System.nanoTime();
        boolean isDue = now - warnedNanos.getOrDefault(kind, now - WARNING_NANOS) >= WARNING_NANOS;
        if (isDue) {
            warnedNanos.put(kind, now);
        }
        return isDue;
    }

    private synchronized List<ProcessGauges.Gauge> metrics() {
        List<ProcessGauges.Gauge> all = new ArrayList<>();
        for (String route : Webhooks.openRoutes()) {
            all.add(new ProcessGauges.Gauge(
                    "millrace.webhook.consecutive.refusals",
                    "Requests that a webhook source has refused since its last valid one",
                    Map.of("route", route),
                    consecutive.getOrDefault(route, 0L)));
        }
        totals.forEach((kind, count) -> all.add(new ProcessGauges.Gauge(
                "millrace.webhook.refusals",
                "Webhook requests that were refused",
                Map.of("route", kind.route, "status", Integer.toString(kind.status)),
                count,
                true)));
        return all;
    }

    @Override
    public void close() {
        metrics.close();
    }
}
