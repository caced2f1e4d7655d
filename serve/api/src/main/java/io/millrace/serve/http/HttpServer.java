package io.millrace.serve.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.millrace.access.Rights;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.store.UnreadableRowsException;
import io.millrace.serve.table.QueryException;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves our routes, with our errors. */
final class HttpServer {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

    private HttpServer() {}

    /**
     * @param waiting how many requests may hold a thread for long
     * @param onError gets the path and the error of each request that has one
     */
    static HttpListener start(
            HttpAddress address, int waiting, List<Route> routes, BiConsumer<String, ApiException> onError) {
        HttpListener listener = HttpListener.bind(address, "The page");
        try {
            listener.serve("millrace-serve-http", waiting + 32, Rights::ofPage, config -> add(config, routes, onError));
            return listener;
        } catch (RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    private static void add(RoutesConfig config, List<Route> routes, BiConsumer<String, ApiException> onError) {
        BiConsumer<Context, ApiException> answer = (context, error) -> {
            onError.accept(context.path(), error);
            answer(context, error);
        };
        for (Route route : routes) {
            HttpListener.addRoute(config, route.method(), route.path(), route.handler());
        }
        config.exception(ApiException.class, (e, context) -> answer.accept(context, e));
        config.exception(
                UnreadableRowsException.class,
                (e, context) -> answer.accept(
                        context, new ApiException(503, "read_unavailable", e.getMessage(), String.valueOf(e.hint()))));
        config.exception(
                QueryException.class,
                (e, context) -> answer.accept(
                        context, new ApiException(400, "malformed_query", String.valueOf(e.getMessage()), e.hint())));
        config.exception(
                LogUnavailableException.class,
                (e, context) -> answer.accept(
                        context,
                        new ApiException(
                                503,
                                "log_unavailable",
                                String.valueOf(e.getMessage()),
                                "Check that the broker runs, then try again.")));
        config.exception(HttpResponseException.class, (e, context) -> answer.accept(context, refused(context, e)));
        config.exception(Exception.class, (e, context) -> {
            LOG.error("Request failed: {} {}", context.method(), context.path(), e);
            answer.accept(context, ApiException.internal(500));
        });
    }

    private static void answer(Context context, ApiException error) {
        if (context.res().isCommitted() || ChangeStreams.endsForRetry(context, error)) {
            return;
        }
        context.status(error.status());
        JsonResponses.answer(context, error.body());
    }

    /** Javalin's own refusals: no such route, or not with this method. */
    private static ApiException refused(Context context, HttpResponseException refusal) {
        String asked = context.method() + " " + context.path();
        if (refusal.getStatus() == 405) {
            String allowed = String.join(", ", refusal.getDetails().values());
            context.header("Allow", allowed);
            return new ApiException(
                    405,
                    "method_not_allowed",
                    asked + " is not allowed; this path accepts " + allowed + ".",
                    "GET /api/openapi.json describes every route.");
        }
        String code = refusal.getStatus() == 404 ? "unknown_path" : "refused";
        String message = refusal.getStatus() == 404 ? "There is nothing at " + asked + "." : refusal.getMessage();
        return new ApiException(
                refusal.getStatus(), code, String.valueOf(message), "GET /api/openapi.json describes every route.");
    }
}
