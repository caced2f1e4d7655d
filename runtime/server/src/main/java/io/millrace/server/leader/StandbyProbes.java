package io.millrace.server.leader;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.millrace.access.Rights;
import io.millrace.base.Liveness;
import io.millrace.serve.http.ApiException;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.HttpListener;
import io.millrace.serve.http.JsonResponses;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The HTTP port of a standby until its server listens there: it is live, is not ready, has metrics, and refuses everything else. */
public final class StandbyProbes implements AutoCloseable {
    private static final int THREADS = 8;
    private static final String NOT_LEADER = "This process is a standby.";

    private final HttpListener listener;

    record Health(String status, @Nullable String problem) {}

    public StandbyProbes(HttpAddress address, Election election) {
        listener = HttpListener.bind(address, "The standby");
        listener.serve("millrace-standby-http", THREADS, Rights::ofPage, routes -> addRoutes(routes, election));
    }

    private static void addRoutes(RoutesConfig routes, Election election) {
        get(routes, "/health/live", context -> answer(context, "needs restart", Liveness.problem()));
        get(routes, "/ready", context -> answer(context, "standby", NOT_LEADER));
        get(
                routes,
                "/health",
                context -> answer(
                        context,
                        "standby",
                        election.isStandingBy()
                                ? null
                                : "This standby is starting, is taking over, or cannot reach the broker."));
        get(
                routes,
                "/metrics",
                context -> context.contentType("text/plain; version=0.0.4; charset=utf-8")
                        .result(metrics(election)));
        for (HandlerType method :
                List.of(HandlerType.GET, HandlerType.POST, HandlerType.PUT, HandlerType.PATCH, HandlerType.DELETE)) {
            HttpListener.addRoute(routes, method, "*", context -> {
                throw new ApiException(
                        503, "standby", NOT_LEADER, "Send requests to the process whose /ready returns 200.");
            });
        }
        routes.exception(ApiException.class, (failure, context) -> failure.answer(context));
    }

    private static void get(RoutesConfig routes, String path, Handler handler) {
        HttpListener.addRoute(routes, HandlerType.GET, path, handler);
    }

    private static void answer(Context context, String statusOfProblem, @Nullable String problem) {
        context.status(problem == null ? 200 : 503);
        JsonResponses.answer(context, new Health(problem == null ? "ok" : statusOfProblem, problem));
    }

    private static String metrics(Election election) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try {
            new JvmMemoryMetrics().bindTo(registry);
            new UptimeMetrics().bindTo(registry);
            election.gauges()
                    .forEach(gauge -> Gauge.builder(gauge.name(), gauge::value)
                            .description(gauge.help())
                            .register(registry));
            return registry.scrape();
        } finally {
            registry.close();
        }
    }

    public String url() {
        return listener.url();
    }

    @Override
    public void close() {
        listener.close(Duration.ZERO); // a slow client must not delay a takeover
    }
}
