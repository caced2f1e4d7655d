package io.millrace.connect.worker;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.millrace.access.Rights;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.http.ApiException;
import io.millrace.serve.http.HttpListener;
import io.millrace.serve.http.JsonResponses;
import java.io.IOException;
import java.util.Map;
import org.apache.kafka.connect.errors.AlreadyExistsException;
import org.apache.kafka.connect.errors.NotFoundException;
import org.apache.kafka.connect.runtime.Herder;
import org.apache.kafka.connect.runtime.rest.entities.ServerInfo;
import org.apache.kafka.connect.runtime.rest.errors.ConnectRestException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kafka Connect in this process with its REST paths: whoever creates a connector finds it again after a restart. */
public final class ConnectApi implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectApi.class);
    private static final int THREADS = 16;

    private final HttpListener listener;
    private final PluginFolder plugins;
    private final ConnectWorker worker;

    private boolean isClosed;

    private ConnectApi(WorkerOptions options, HttpListener listener) throws IOException {
        this.listener = listener;
        this.plugins = new PluginFolder(options.jars(), options.folders());
        try {
            this.worker = new ConnectWorker(options.bootstrapServers(), plugins.path(), url());
        } catch (Throwable e) {
            plugins.close();
            throw e;
        }
    }

    /** Starts a worker, which finds its connectors within seconds, on the port or any free one if it is taken. */
    public static ConnectApi start(WorkerOptions options) {
        HttpListener listener = HttpListener.bind(options.address(), "Kafka Connect");
        try {
            ConnectApi api = new ConnectApi(options, listener);
            listener.serve("millrace-connect-http", THREADS, Rights::ofConnect, api::addRoutes);
            return api;
        } catch (IOException e) {
            listener.close();
            throw new MillraceException(
                    ErrorCode.IO,
                    "Kafka Connect does not start: " + e.getMessage(),
                    "Check that the folder for temporary files can be written.",
                    e);
        } catch (RuntimeException | Error e) {
            listener.close();
            throw e;
        }
    }

    private void addRoutes(RoutesConfig routes) {
        Herder herder = worker.herder();
        routes.get("/", http -> answer(http, 200, new ServerInfo(herder.kafkaClusterId())));
        routes.get("/health", http -> {
            ConnectCall.<Void>ask(herder::healthCheck);
            answer(
                    http,
                    200,
                    Map.of(
                            "status",
                            "healthy",
                            "message",
                            "Worker has completed startup and is ready to handle requests."));
        });
        new ConnectorRoutes(herder).addTo(routes);
        new PluginRoutes(herder).addTo(routes);
        new LoggerRoutes().addTo(routes);
        routes.exception(
                ConnectRestException.class, (e, http) -> refuse(http, e.statusCode(), e.errorCode(), e.getMessage()));
        routes.exception(NotFoundException.class, (e, http) -> refuse(http, 404, 404, e.getMessage()));
        routes.exception(AlreadyExistsException.class, (e, http) -> refuse(http, 409, 409, e.getMessage()));
        routes.exception(
                ApiException.class, (e, http) -> refuse(http, e.status(), e.status(), e.getMessage() + " " + e.hint()));
        routes.exception(
                HttpResponseException.class,
                (e, http) ->
                        refuse(http, e.getStatus(), e.getStatus(), "HTTP " + e.getStatus() + " " + e.getMessage()));
        routes.exception(Exception.class, (e, http) -> {
            LOG.error("Request failed: {} {}", http.method(), http.path(), e);
            refuse(http, 500, 500, String.valueOf(e.getMessage()));
        });
    }

    static void answer(Context http, int status, Object answer) {
        JsonResponses.answer(http.status(status), answer);
    }

    private static void refuse(Context http, int status, int code, String message) {
        answer(http, status, Map.of("error_code", code, "message", String.valueOf(message)));
    }

    /** The port that is bound. */
    public int port() {
        return listener.port();
    }

    /** Whether the wanted port was taken, so that another one is bound. */
    public boolean isOnOtherPort() {
        return listener.isOnOtherPort();
    }

    /** What tools of this machine are told. */
    public String url() {
        return listener.url();
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;

        listener.close();
        try {
            worker.close();
            plugins.close();
        } catch (IOException e) {
            LOG.warn("The links to plugins are left behind: {}", e.getMessage());
        }
    }
}
