package io.millrace.connect.iceberg;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.iceberg.BaseTable;
import org.apache.iceberg.CatalogProperties;
import org.apache.iceberg.Table;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.inmemory.InMemoryCatalog;
import org.apache.iceberg.rest.CatalogHandlers;
import org.apache.iceberg.rest.RESTCatalog;
import org.apache.iceberg.rest.RESTCatalogAdapter;
import org.apache.iceberg.rest.RESTCatalogServlet;
import org.apache.iceberg.rest.requests.UpdateTableRequest;
import org.apache.iceberg.rest.requests.UpdateTableRequestParser;
import org.apache.iceberg.rest.responses.LoadTableResponse;
import org.apache.iceberg.rest.responses.LoadTableResponseParser;
import org.eclipse.jetty.ee10.servlet.ServletContextHandler;
import org.eclipse.jetty.ee10.servlet.ServletHolder;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;

/** Iceberg's own REST catalog, with the database {@code shop}, and with faults on request. */
final class CatalogServer implements AutoCloseable {
    interface Commit {
        void handle(UpdateTableRequest request, HttpServletResponse response) throws IOException;
    }

    final InMemoryCatalog tables = new InMemoryCatalog();

    /** What happens to the next commits, in place of their normal handling. */
    final Queue<Commit> commits = new ConcurrentLinkedQueue<>();

    final Set<String> logins = ConcurrentHashMap.newKeySet();

    /** The answer to all commits; 0 if they are handled. */
    volatile int commitStatus;

    /** Adds credentials to the table {@code t} when it is loaded; null if there are none. */
    volatile Consumer<LoadTableResponse.Builder> vendor;

    private final RESTCatalog client = new RESTCatalog();
    private Server server;
    private int port;

    CatalogServer(Object warehouse) throws Exception {
        tables.initialize("server", Map.of(CatalogProperties.WAREHOUSE_LOCATION, warehouse.toString()));
        start();
        client.initialize(
                "reader",
                Map.of(CatalogProperties.URI, uri(), CatalogProperties.FILE_IO_IMPL, TableFiles.class.getName()));
        logins.clear();
    }

    /** On the port that it had before. */
    void start() throws Exception {
        server = new Server();
        // No acceptor thread: stop() interrupts it, which leaks a connection that it is just accepting.
        ServerConnector connector = new ServerConnector(server, 0, 1);
        connector.setHost("127.0.0.1");
        connector.setPort(port);
        server.addConnector(connector);
        ServletContextHandler handler = new ServletContextHandler();
        handler.addServlet(
                new ServletHolder(new RESTCatalogServlet(new RESTCatalogAdapter(tables)) {
                    @Override
                    protected void service(HttpServletRequest request, HttpServletResponse response)
                            throws ServletException, IOException {
                        if (!intercept(request, response)) {
                            super.service(request, response);
                        }
                    }
                }),
                "/*");
        server.setHandler(handler);
        server.start();
        port = connector.getLocalPort();
    }

    private boolean intercept(HttpServletRequest request, HttpServletResponse response) throws IOException {
        logins.add(String.valueOf(request.getHeader("Authorization")));
        String method = request.getRequestURI().matches(".*/tables/[^/]+") ? request.getMethod() : "";
        if (method.equals("GET") && vendor != null) {
            LoadTableResponse.Builder answer = LoadTableResponse.builder()
                    .withTableMetadata(((BaseTable) tables.loadTable(name("t")))
                            .operations()
                            .current());
            vendor.accept(answer);
            response.getWriter().write(LoadTableResponseParser.toJson(answer.build()));
        } else if (method.equals("POST") && commitStatus != 0) {
            refuse(response, commitStatus);
        } else if (method.equals("POST") && !commits.isEmpty()) {
            String body = new String(request.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            commits.remove().handle(UpdateTableRequestParser.fromJson(body), response);
        } else {
            return false;
        }
        return true;
    }

    static TableIdentifier name(String table) {
        return TableIdentifier.of("shop", table);
    }

    static void refuse(HttpServletResponse response, int status) throws IOException {
        response.setStatus(status);
        response.getWriter()
                .write("{\"error\": {\"message\": \"no\", \"type\": \"Refused\", \"code\": " + status + "}}");
    }

    void apply(String table, UpdateTableRequest request) {
        CatalogHandlers.updateTable(tables, name(table), request);
    }

    String uri() {
        return "http://127.0.0.1:" + port;
    }

    Map<String, String> options() {
        return new HashMap<>(Map.of("catalog-type", "rest", "uri", uri(), "catalog-database", "shop"));
    }

    /** With files that can be read. */
    Table load(String table) {
        return load(name(table));
    }

    Table load(TableIdentifier table) {
        return client.loadTable(table);
    }

    void stop() throws Exception {
        server.stop();
    }

    @Override
    public void close() throws IOException {
        try (tables;
                client) {
            stop();
        } catch (Exception e) {
            throw new IOException(e);
        }
    }
}
