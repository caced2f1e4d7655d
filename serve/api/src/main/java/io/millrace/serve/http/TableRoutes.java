package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.millrace.base.CpuShares;
import io.millrace.base.Json;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.serve.log.ExactJson;
import io.millrace.serve.pipeline.PipelineControl;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.serve.pipeline.PipelineView;
import io.millrace.serve.pipeline.StatusSampler;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.table.ChangeFilter;
import io.millrace.serve.table.JsonBytes;
import io.millrace.serve.table.KeySpelling;
import io.millrace.serve.table.QueryException;
import io.millrace.serve.table.QueryResult;
import io.millrace.serve.table.ReadPoint;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.StoredRow;
import io.millrace.serve.table.TableColumn;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.serve.table.TableQuery;
import io.millrace.serve.table.TableState;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The served tables over HTTP. */
final class TableRoutes {

    private static final Duration LOADING_PATIENCE = Duration.ofSeconds(5);
    private static final long NEVER_SENT = -1;
    private static final String WAIT = "wait";
    private static final String AFTER = "after";

    private final ServedTables tables;
    private final StatusSampler sampler;
    private final PipelineControl project;
    private final TopicRights rights;
    private final ChangeStreams streams;
    private final CsvDownloads downloads;

    TableRoutes(
            ServedTables tables,
            StatusSampler sampler,
            PipelineControl project,
            TopicRights rights,
            ChangeStreams streams,
            CsvDownloads downloads) {
        this.tables = tables;
        this.sampler = sampler;
        this.project = project;
        this.rights = rights;
        this.streams = streams;
        this.downloads = downloads;
    }

    List<Route> routes() {
        return List.of(
                Route.get(
                        "/api/tables",
                        context -> JsonResponses.answer(context, new TableList(list(rights.of(context))))),
                Route.get("/api/tables/{name}", this::rows),
                Route.get("/api/tables/{name}/changes", this::changes),
                Route.get("/api/tables/{name}/{key}", this::row));
    }

    record TableList(List<TableView> tables) {}

    /**
     * @param message what a reader should know about the state; null if the rows are the newest
     * @param includesEventsSinceMillis null if it includes events from the beginning
     */
    record TableView(
            String name,
            String topic,
            TableState.Word state,
            @Nullable String message,
            List<TableColumn> columns,
            List<String> primaryKey,
            boolean alert,
            List<String> order,

            long rows,
            long bytes,
            long changes,
            double changesPerSecond,
            long malformedRecords,
            @Nullable String lastMalformedRecord,
            @Nullable Long includesEventsSinceMillis) {}

    /** The tables that a user may read, with their counts, by name. */
    List<TableView> list(UserRights user) {
        StatusSampler.Sample sample = sampler.newest();
        Map<String, Long> since = new HashMap<>();
        sample.pipelines().forEach(pipeline -> since.putAll(pipeline.includesEventsSinceMillis()));
        List<TableView> views = new ArrayList<>();
        for (ServedTable table : tables.all()) {
            TableDescriptor described = table.descriptor();
            if (!user.mayRead(described)) {
                continue;
            }
            ServedTable.Counts counts = table.counts();
            TableState state = tables.state(described, table.state());
            views.add(new TableView(
                    described.name(),
                    described.topic(),
                    state.word(),
                    state.problem() != null ? state.problem() : message(state, sample),
                    described.columns().stream().map(tables.types()::named).toList(),
                    described.visibleKey(),
                    described.alert(),
                    TableQuery.all(described, 1).orders().stream()
                            .map(order -> order.term())
                            .toList(),
                    counts.rows(),
                    counts.bytes(),
                    counts.changes(),
                    sample.changesPerSecond().getOrDefault(described.name(), 0.0),
                    counts.malformedRecords(),
                    counts.lastMalformedRecord(),
                    since.get(described.name())));
        }
        return views;
    }

    private static @Nullable String message(TableState state, StatusSampler.Sample sample) {
        return switch (state.word()) {
            case CURRENT, PAUSED -> null;
            case LOADING -> "The table is being read from its topic.";
            case PENDING ->
                "Pipeline " + state.pipeline()
                        + " has not delivered a result since the server started. See millrace status.";
            case CATCHING_UP ->
                "The rows are not current until " + state.pipeline() + " has caught up with a rebuild. "
                        + sample.pipelines().stream()
                                .filter(view -> view.summary().name().equals(state.pipeline()))
                                .findFirst()
                                .map(TableRoutes::progress)
                                .orElse("It starts.");
        };
    }

    private static String progress(PipelineView pipeline) {
        PipelineStatus.State state = pipeline.summary().state();
        if (state != PipelineStatus.State.RUNNING) {
            return "It is " + state.word() + ".";
        }
        long left = pipeline.sources().stream()
                .mapToLong(split -> split.lag() == null ? 0 : split.lag())
                .sum();
        return left == 0 ? "It is catching up." : String.format(Locale.ROOT, "It has %,d old events to go.", left);
    }

    /** Every route gets its table here, so that none can miss the check of rights. */
    VisibleRows find(Context context, String name) {
        ServedTable table = tables.find(name).orElseGet(() -> findAfterStartup(context, name));
        return new VisibleRows(table, rights.rowsOf(context, table.descriptor()));
    }

    /** For a route that does not filter rows. */
    ServedTable findWhole(Context context, String name) {
        ServedTable table = find(context, name).table();
        rights.require(context, table.descriptor());
        return table;
    }

    /** Only a server that has started knows that a table does not exist. */
    private ServedTable findAfterStartup(Context context, String name) {
        if (project.startup() != null) {
            context.header("Retry-After", "1");
            throw new ApiException(
                    503,
                    "table_loading",
                    "The server is starting, and does not serve a table '" + name + "' yet.",
                    "Try again when GET /ready returns 200.");
        }
        return tables.find(name)
                .orElseThrow(() -> Caller.of(context).claims() != null
                        ? TopicRights.refusal(rights.of(context), name, UserRights.hintForPolicies())
                        : ApiException.unknown(
                                "table", name, tables.names(), "GET /api/tables lists the tables served here."));
    }

    /** False if there is no such table any more. */
    boolean isReadable(UserRights user, String name) {
        return user.isOperator()
                || tables.find(name)
                        .filter(table -> user.mayRead(table.descriptor()))
                        .isPresent();
    }

    /** The table a request names, once there is something to read. */
    private VisibleRows open(Context context) {
        return open(context, context.pathParam("name"));
    }

    VisibleRows open(Context context, String name) {
        VisibleRows visible = find(context, name);
        ServedTable table = visible.table();
        if (!table.awaitLoaded(LOADING_PATIENCE)) {
            context.header("Retry-After", "1");
            throw new ApiException(
                    503,
                    "table_loading",
                    "Table '" + name + "' is still being read from its topic: "
                            + (visible.condition().isAll() ? table.counts().rows() : "some") + " rows so far.",
                    "Try again in a moment. GET /health reports whether the broker is reachable.");
        }
        if (table.hasEnded()) {
            return open(context, name); // it was replaced while this request waited
        }
        return visible;
    }

    private void rows(Context context) {
        VisibleRows visible = open(context);
        ServedTable table = visible.table();
        Map<String, List<String>> parameters = Caller.parameters(context);
        // A table's own column of that name keeps its filter.
        boolean waits = table.descriptor().column(WAIT) == null && parameters.remove(WAIT) != null && waits(context);
        List<String> format = parameters.remove("$" + CsvResponses.FORMAT);
        if (format == null && table.descriptor().column(CsvResponses.FORMAT) == null) {
            format = parameters.remove(CsvResponses.FORMAT);
        }
        boolean isCsv = CsvResponses.isWanted(context, format == null || format.isEmpty() ? null : format.get(0));
        List<String> after = parameters.remove(table.descriptor().column(AFTER) == null ? AFTER : "$" + AFTER);
        boolean isDownload = parameters.remove("limit", List.of(CsvDownloads.ALL));
        if (isDownload) {
            CsvDownloads.requireCsv(isCsv);
            requireNoOrder(after != null || parameters.containsKey("order"));
        }
        TableQuery first = TableQuery.parse(table.descriptor(), parameters, TableQuery.DEFAULT_LIMIT);
        TableQuery query = after == null ? first : first.startingAfter(String.join(",", after));
        ReadPoint point = read(context, table, waits);
        if (point == null) {
            rows(context);
        } else if (isDownload) {
            download(context, visible.at(point), query, point.warningsFor(name -> true));
        } else if (isCsv) {
            csv(context, visible.at(point), query, point.warningsFor(name -> true));
        } else {
            JsonResponses.answer(context, rows(visible.at(point), query, point.warningsFor(name -> true)));
        }
    }

    private static void requireNoOrder(boolean hasOrder) {
        if (hasOrder) {
            throw new ApiException(
                    400,
                    "malformed_parameter",
                    "limit=all cannot be combined with order or after.",
                    "To download sorted rows, send a query with ORDER BY and \"limit\": \"all\" to POST /api/sql?format=csv.");
        }
    }

    private void download(Context context, TableMoment table, TableQuery query, List<String> warnings) {
        List<String> columns = columnNames(table);
        downloads.send(context, download -> {
            if (download.start(columns, warnings)) {
                table.forEachMatch(query, row -> download.add(values(row, columns)));
            }
        });
    }

    private static List<String> columnNames(TableMoment table) {
        return table.descriptor().columns().stream().map(TableColumn::name).toList();
    }

    private static Stream<JsonNode> values(StoredRow row, List<String> columns) {
        return columns.stream().map(ExactJson.tree(row.json())::path);
    }

    private static void csv(Context context, TableMoment table, TableQuery query, List<String> warnings) {
        QueryResult result = table.query(query);
        List<String> columns = columnNames(table);
        context.header("Millrace-Matched", String.valueOf(result.matched()));
        String next = result.next();
        if (next != null) {
            context.header("Millrace-Next", next);
        }
        CsvResponses.answer(context, columns, result.rows().stream().map(row -> values(row, columns)), warnings);
    }

    /** For answers whose body has no room for warnings. */
    static void warn(Context context, String warning) {
        context.res().addHeader("Millrace-Warning", warning.replaceAll("[^ -~]", "?"));
    }

    /** Whether a request asks to include everything that was acknowledged before it. */
    static boolean waits(Context context) {
        String value = context.queryParam(WAIT);
        if (value != null && !value.equals("true") && !value.equals("false")) {
            throw new ApiException(
                    400,
                    "malformed_parameter",
                    "wait takes true or false, not '" + value + "'.",
                    "Write ?wait=true to include everything that was acknowledged before this request.");
        }
        return "true".equals(value);
    }

    List<String> staleness(ServedTable table) {
        return tables.staleness(table);
    }

    /** The warnings for a read of the newest rows. Fails as other reads do. */
    List<String> checkedWarnings(Context context, ServedTable table) {
        ReadPoint point = read(context, table, false);
        return point == null ? staleness(table) : point.warnings();
    }

    /** Null if the table was replaced while the read waited; the request then starts over with the new one. */
    private @Nullable ReadPoint read(Context context, ServedTable table, boolean waits) {
        CpuShares.ofProcess().noteUrgent();
        try {
            ReadPoint point = tables.read(List.of(table), waits);
            point.of(table).requireAnswer();
            return point;
        } catch (MillraceException e) {
            if (table.hasEnded()
                    && tables.find(table.descriptor().name())
                            .filter(now -> !now.hasEnded())
                            .isPresent()) {
                return null;
            }
            context.header("Retry-After", "1");
            throw new ApiException(
                    503,
                    e.code() == ErrorCode.DATA ? "failing_rows" : "read_unavailable",
                    e.getMessage(),
                    Objects.requireNonNullElse(e.hint(), "Try again."));
        }
    }

    /** The answer to a query, also as the live stream sends it. */
    byte[] rows(TableMoment table, TableQuery query, List<String> warnings) {
        TableState.Word state = tables.state(table.descriptor(), table.state()).word();
        QueryResult result = table.query(query);
        JsonBytes json =
                new JsonBytes().ascii("{\"table\":").quoted(table.descriptor().name());
        json.ascii(",\"order\":[");
        for (int i = 0; i < query.orders().size(); i++) {
            json.ascii(i == 0 ? "" : ",").quoted(query.orders().get(i).term());
        }
        json.ascii("],\"state\":").quoted(state.word());
        json.ascii(",\"rows\":").rows(result.rows(), tables.types().forHttp(table.descriptor()));
        if (table.descriptor().hasHiddenKey()) {
            json.ascii(",\"keys\":")
                    .raw(Json.bytes(
                            result.rows().stream().map(StoredRow::opaqueKey).toList()));
        }
        if (!warnings.isEmpty()) {
            json.ascii(",\"warnings\":").raw(Json.bytes(warnings));
        }
        String next = result.next();
        if (next != null) {
            json.ascii(",\"next\":").quoted(next);
        }
        json.ascii(",\"matched\":").number(result.matched());
        json.ascii(",\"total\":").number(result.total());
        return json.ascii(",\"sequence\":").number(result.sequence()).ascii("}").toByteArray();
    }

    private void row(Context context) {
        VisibleRows visible = open(context);
        ServedTable table = visible.table();
        TableDescriptor described = table.descriptor();
        List<String> parts = key(described, context.req().getRequestURI());
        ReadPoint point = read(context, table, waits(context));
        if (point == null) {
            row(context);
            return;
        }
        point.warnings().forEach(warning -> warn(context, warning));
        StoredRow row = KeySpelling.find(described, parts, point.of(table)::get, point.of(table)::query);
        if (row == null || !visible.matcher().test(row.json())) {
            throw new ApiException(
                    404,
                    "unknown_key",
                    "Table '" + described.name() + "' has no row with key " + String.join(",", parts) + ".",
                    "Keys are the values of " + String.join(",", described.primaryKey())
                            + ". To include events that were just sent, add ?wait=true.");
        }
        JsonResponses.answer(context, table.forHttp().apply(row.json()));
    }

    /** The key with which a path ends. */
    static List<String> key(TableDescriptor described, String path) {
        if (described.visibleKey().isEmpty()) {
            throw new ApiException(
                    404,
                    "no_primary_key",
                    "Table '" + described.name() + "' has no primary key: its rows cannot be looked up.",
                    "Filter instead: GET /api/tables/" + described.name() + "?"
                            + described.columns().get(0).name() + "=…");
        }
        List<String> parts = keyParts(path);
        if (parts.size() != described.primaryKey().size()) {
            throw new ApiException(
                    400,
                    "malformed_key",
                    "The key of '" + described.name() + "' has "
                            + described.primaryKey().size() + " parts, not " + parts.size() + ".",
                    "Write the values of " + String.join(",", described.primaryKey())
                            + " separated by commas; a comma inside a value is %2C.");
        }
        return parts;
    }

    /** The parts of the key are separated before they are decoded, so that a part may hold an encoded comma. */
    private static List<String> keyParts(String path) {
        List<String> parts = new ArrayList<>();
        for (String part : path.substring(path.lastIndexOf('/') + 1).split(",", -1)) {
            try {
                parts.add(URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8));
            } catch (IllegalArgumentException e) {
                throw new ApiException(
                        400,
                        "malformed_key",
                        "'" + part + "' is not URL-encoded.",
                        "A per cent sign in a value is %25.");
            }
        }
        return parts;
    }

    private void changes(Context context) {
        VisibleRows visible = open(context);
        String snapshot = context.queryParam("snapshot");
        if (snapshot != null && !snapshot.equals("true") && !snapshot.equals("false")) {
            throw new ApiException(
                    400,
                    "malformed_parameter",
                    "snapshot takes true or false, not '" + snapshot + "'.",
                    "Write ?snapshot=true to get the current rows first.");
        }
        streams.open(
                context,
                new ChangeStream.Request(
                        visible,
                        changeFilter(visible, Caller.parameters(context)),
                        "true".equals(snapshot),
                        lastEvent(context),
                        rights.following(context),
                        Caller.of(context).claims()));
    }

    /** A misspelled filter must not give all rows. Only a name with a leading underscore, as against caches, is ignored. */
    private static ChangeFilter changeFilter(VisibleRows visible, Map<String, List<String>> parameters) {
        TableDescriptor table = visible.table().descriptor();
        parameters.remove("snapshot");
        parameters
                .keySet()
                .removeIf(name -> name.startsWith("_") && table.column(name.replaceFirst("\\.\\w+$", "")) == null);
        if (parameters.containsKey("limit") || parameters.containsKey("order")) {
            throw new QueryException(
                    "A change stream has no limit and no order.",
                    "To filter by a column of that name, write limit.eq= or order.eq=.");
        }
        List<String> names = table.columns().stream().map(TableColumn::name).toList();
        List<String> columns = Objects.requireNonNullElse(parameters.remove("columns"), List.<String>of()).stream()
                .flatMap(list -> names.contains(list) ? Stream.of(list) : Stream.of(list.split(",", -1)))
                .toList();
        for (String column : columns) {
            if (!names.contains(column)) {
                throw new QueryException(
                        "Table '" + table.name() + "' has no column '" + column + "'.",
                        NearestName.hint(column, names, "GET /api/tables lists its columns."));
            }
        }
        return new ChangeFilter(
                visible.table(),
                visible.condition().and(TableQuery.parse(table, parameters, 1).filters()),
                columns);
    }

    /** The last change that a client had before its connection broke; browsers send it by themselves. */
    private static @Nullable Long lastEvent(Context context) {
        String id = context.header("Last-Event-ID");
        if (id == null || id.isEmpty()) {
            return null;
        }
        try {
            return Long.valueOf(id);
        } catch (NumberFormatException e) {
            return NEVER_SENT;
        }
    }
}
