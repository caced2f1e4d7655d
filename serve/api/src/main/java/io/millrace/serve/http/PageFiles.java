package io.millrace.serve.http;

import io.javalin.http.Context;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The live page's files, from the class path: no build step, no network, a fixed list. */
final class PageFiles {

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml",
            "woff2", "font/woff2",
            "json", "application/json");

    private static final List<String> FILES = List.of(
            "page.css",
            "icon.svg",
            "inter.woff2",
            "main.js",
            "live.js",
            "store.js",
            "format.js",
            "columns.js",
            "cells.js",
            "zone.js",
            "graph.js",
            "layout.js",
            "sparkline.js",
            "problems.js",
            "meters.js",
            "glance.js",
            "table.js",
            "feeds.js",
            "sources.js",
            "views.css",
            "router.js",
            "api.js",
            "widgets.js",
            "keys.js",
            "paging.js",
            "pipelines.js",
            "memory.js",
            "objectives.js",
            "watermarks.js",
            "alerts.js",
            "silences.js",
            "topics.js",
            "schemas.js",
            "letters.js",
            "resend.js",
            "sql.js",
            "chart.js",
            "history.js",
            "plot.js",
            "queries.js",
            "editor.js",
            "save.js",
            "dashboards.css",
            "dashboards.js",
            "panel.js",
            "disk.js",
            "display.js",
            "filters.js",
            "timerange.js",
            "project.js",
            "outline.js",
            "projectgraph.js",
            "scope.js",
            "families.js",
            "health.js",
            "load.js",
            "changes.js",
            "zoom.js");

    /** Files of WebJars, as {@code package/path}, by the name under which they are served. */
    private static final Map<String, String> LIBRARIES = Map.of(
            "lib/dagre.js",
            "dagre/dist/dagre.min.js",
            "lib/uplot.js",
            "uplot/dist/uPlot.esm.js",
            "lib/uplot.css",
            "uplot/dist/uPlot.min.css",
            "lib/codemirror.js",
            "codemirror/lib/codemirror.js",
            "lib/codemirror.css",
            "codemirror/lib/codemirror.css",
            "lib/codemirror-sql.js",
            "codemirror/mode/sql/sql.js",
            "lib/codemirror-hint.js",
            "codemirror/addon/hint/show-hint.js",
            "lib/codemirror-hint.css",
            "codemirror/addon/hint/show-hint.css",
            "lib/codemirror-brackets.js",
            "codemirror/addon/edit/matchbrackets.js",
            "lib/codemirror-placeholder.js",
            "codemirror/addon/display/placeholder.js");

    private final Map<String, PageFile> loaded = new ConcurrentHashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record PageFile(byte[] bytes, String tag) {}

    List<Route> routes() {
        List<Route> routes = new ArrayList<>();
        routes.add(Route.get("/", context -> serve(context, "index.html")));
        Stream.concat(FILES.stream(), LIBRARIES.keySet().stream())
                .forEach(file -> routes.add(Route.get("/page/" + file, context -> serve(context, file))));
        return routes;
    }

    /** The OpenAPI description, which lies beside the page. */
    byte[] openApi() {
        return load("openapi.json").bytes();
    }

    private void serve(Context context, String name) {
        PageFile file = load(name);
        context.header("ETag", file.tag()).header("Cache-Control", "no-cache");
        if (file.tag().equals(context.header("If-None-Match"))) {
            context.status(304);
            return;
        }
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        context.contentType(String.valueOf(type)).result(file.bytes());
    }

    private PageFile load(String name) {
        return loaded.computeIfAbsent(name, PageFiles::read);
    }

    private static PageFile read(String name) {
        String library = LIBRARIES.get(name);
        try (InputStream in = open(library == null ? "/io/millrace/serve/page/" + name : inWebJar(library))) {
            byte[] bytes = in.readAllBytes();
            return new PageFile(bytes, '"' + Integer.toHexString(Arrays.hashCode(bytes)) + '-' + bytes.length + '"');
        } catch (IOException e) {
            throw new IllegalStateException("Cannot read the page's file " + name + ".", e);
        }
    }

    /** A WebJar has its files below its version, which is read from the jar so that only the POM names it. */
    private static String inWebJar(String library) throws IOException {
        String[] parts = library.split("/", 2);
        Properties jar = new Properties();
        try (InputStream in = open("/META-INF/maven/org.webjars.npm/" + parts[0] + "/pom.properties")) {
            jar.load(in);
        }
        return "/META-INF/resources/webjars/" + parts[0] + "/" + jar.getProperty("version") + "/" + parts[1];
    }

    private static InputStream open(String resource) throws IOException {
        InputStream in = PageFiles.class.getResourceAsStream(resource);
        if (in == null) {
            throw new IOException(resource + " is missing from the class path");
        }
        return in;
    }
}
