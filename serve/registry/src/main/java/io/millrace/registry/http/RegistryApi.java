package io.millrace.registry.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.millrace.access.Rights;
import io.millrace.base.Json;
import io.millrace.registry.Registry;
import io.millrace.registry.RegistryException;
import io.millrace.registry.store.RegistryUnavailableException;
import io.millrace.serve.http.ApiException;
import io.millrace.serve.http.HttpListener;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registry over HTTP. */
final class RegistryApi implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryApi.class);
    private static final String TYPE = "application/vnd.schemaregistry.v1+json";
    private static final String PLAIN_TYPE = "application/json";
    private static final int STORE_FAILED = 50001;
    private static final int THREADS = 32;

    private final Registry registry;
    private final HttpListener listener;

    private RegistryApi(Registry registry, HttpListener listener) {
        this.registry = registry;
        this.listener = listener;
    }

    static RegistryApi start(String bootstrapServers, HttpListener listener) {
        Registry registry = new Registry(bootstrapServers);
        listener.serve("millrace-registry-http", THREADS, Rights::ofRegistry, routes -> addRoutes(routes, registry));
        return new RegistryApi(registry, listener);
    }

    private static void addRoutes(RoutesConfig routes, Registry registry) {
        for (Route route : routes(registry)) {
            add(routes, route, route.path());
            add(routes, route, "/contexts/{context}" + (route.path().equals("/") ? "" : route.path()));
        }
        routes.exception(
                RegistryException.class, (e, context) -> refuse(context, e.status(), e.code(), e.getMessage()));
        routes.exception(
                ApiException.class,
                (e, context) -> refuse(context, e.status(), e.status(), e.getMessage() + " " + e.hint()));
        routes.exception(
                HttpResponseException.class,
                (e, context) ->
                        refuse(context, e.getStatus(), e.getStatus(), "HTTP " + e.getStatus() + " " + e.getMessage()));
        routes.exception(
                RegistryUnavailableException.class, (e, context) -> refuse(context, 500, STORE_FAILED, e.getMessage()));
        routes.exception(Exception.class, (e, context) -> {
            LOG.error("Request failed: {} {}", context.method(), context.path(), e);
            refuse(context, 500, STORE_FAILED, "The registry failed on this request; its log says why.");
        });
    }

    private static List<Route> routes(Registry registry) {
        List<Route> routes = new ArrayList<>(new SubjectRoutes(registry).routes());
        routes.addAll(new SchemaRoutes(registry).routes());
        routes.addAll(new SettingRoutes(registry).routes());
        return routes;
    }

    private static void add(RoutesConfig routes, Route route, String path) {
        HttpListener.addRoute(
                routes,
                route.method(),
                path,
                context -> answer(context, route.action().answer(new Call(context))));
    }

    private static void refuse(Context context, int status, int code, String message) {
        context.status(status);
        answer(context, Map.of("error_code", code, "message", String.valueOf(message)));
    }

    private static void answer(Context context, Object answer) {
        String accepted = String.valueOf(context.header("Accept"));
        boolean isPlain = accepted.contains(PLAIN_TYPE) && !accepted.contains("schemaregistry");
        context.contentType(isPlain ? PLAIN_TYPE : TYPE);
        context.result(answer instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : Json.bytes(answer));
    }

    @Override
    public void close() {
        listener.close();
        registry.close();
    }
}
