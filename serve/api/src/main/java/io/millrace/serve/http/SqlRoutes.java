package io.millrace.serve.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.millrace.base.Json;
import io.millrace.base.SearchPath;
import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** SQL over the served tables, for clients that have HTTP only. */
final class SqlRoutes {
    private static final int MAX_BODY_BYTES = 1 << 20;
    private static final int DEFAULT_ROWS = 1_000;
    private static final int MAX_ROWS = 100_000;

    /** Each takes one of the server's threads, which health checks need too. */
    private static final int MAX_RUNNING = 16;

    private final Semaphore running = new Semaphore(MAX_RUNNING);
    private final Supplier<@Nullable SqlQueries> queries;
    private final TopicRights rights;
    private final CsvDownloads downloads;

    SqlRoutes(Supplier<@Nullable SqlQueries> queries, TopicRights rights, CsvDownloads downloads) {
        this.downloads = downloads;
        this.rights = rights;
        this.queries = queries;
    }

    List<Route> routes() {
        return List.of(Route.post("/api/sql", this::query));
    }

    private void query(Context context) throws IOException {
        JsonNode body = body(context);
        JsonNode limit = body.path("limit");
        if (!body.path("sql").isTextual()) {
            throw malformed("The body has no string field 'sql'.");
        }
        if (body.hasNonNull(SearchPath.SETTING) && !body.get(SearchPath.SETTING).isTextual()) {
            throw malformed("'search_path' is a string, such as \"sales, public\".");
        }
        boolean isDownload = limit.asText().equals(CsvDownloads.ALL);
        if (body.hasNonNull("limit")
                && !isDownload
                && (!limit.isInt() || limit.asInt() < 1 || limit.asInt() > MAX_ROWS)) {
            throw malformed("'limit' is a whole number from 1 to " + MAX_ROWS + ", or \"all\" for CSV.");
        }
        SqlQueries.Query query = new SqlQueries.Query(
                body.path("sql").asText(),
                parameters(body),
                TableRoutes.waits(context),
                rights.of(context),
                body.path(SearchPath.SETTING).textValue());
        boolean isCsv = CsvResponses.isWanted(context, context.queryParam(CsvResponses.FORMAT));
        SqlQueries known = queries.get();
        if (known == null) {
            throw new ApiException(
                    503,
                    "sql_unavailable",
                    "This process does not answer SQL.",
                    "'millrace up' does, once it has started.");
        }
        if (isDownload) {
            CsvDownloads.requireCsv(isCsv);
            downloads.send(context, download -> known.stream(query, receiver(download)));
            return;
        }
        if (!running.tryAcquire()) {
            throw new ApiException(
                    503,
                    "sql_unavailable",
                    MAX_RUNNING + " queries are running already.",
                    "Try again, or use the PostgreSQL port.");
        }
        try {
            SqlQueries.Answer answer = known.answer(query, limit.asInt(DEFAULT_ROWS));
            if (isCsv) {
                csv(context, answer);
            } else {
                JsonResponses.answer(context, answer);
            }
        } finally {
            running.release();
        }
    }

    private static Map<String, JsonNode> parameters(JsonNode body) {
        if (body.hasNonNull("parameters") && !body.get("parameters").isObject()) {
            throw malformed("'parameters' is an object with a value for each $name in the query.");
        }
        return body.path("parameters")
                .propertyStream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private static SqlQueries.Receiver receiver(CsvDownloads.Download download) {
        return new SqlQueries.Receiver() {
            @Override
            public void start(List<SqlQueries.Column> columns, List<String> warnings) {
                download.start(columns.stream().map(SqlQueries.Column::name).toList(), warnings);
            }

            @Override
            public void row(String json) {
                download.add(values(json.getBytes(StandardCharsets.UTF_8)));
            }
        };
    }

    private static Stream<JsonNode> values(byte[] row) {
        JsonNode values = ExactJson.tree(row);
        if (!values.isArray()) {
            throw new ApiException(
                    400,
                    "bad_request",
                    "A row has a JSON value that cannot be written as CSV.",
                    "Cast the column to text.");
        }
        return values.valueStream();
    }

    private static void csv(Context context, SqlQueries.Answer answer) {
        if (answer.truncated()) {
            TableRoutes.warn(
                    context,
                    "The query has more rows than these " + answer.rows().size() + ".");
        }
        CsvResponses.answer(
                context,
                answer.columns().stream().map(SqlQueries.Column::name).toList(),
                // The rows hold their JSON as raw text.
                answer.rows().stream().map(row -> values(Json.bytes(row))),
                answer.warnings());
    }

    private static JsonNode body(Context context) throws IOException {
        byte[] body = context.req().getInputStream().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            context.header("Connection", "close");
            throw new ApiException(
                    413,
                    "body_too_large",
                    "The body is larger than " + MAX_BODY_BYTES + " bytes.",
                    "Send a shorter query.");
        }
        try {
            return Json.exactMapper().readTree(BodyText.utf8(body, context));
        } catch (JsonProcessingException e) {
            throw malformed("The body is not JSON: " + e.getOriginalMessage());
        }
    }

    private static ApiException malformed(String message) {
        return new ApiException(400, "malformed_body", message, "Send {\"sql\": \"SELECT …\", \"limit\": 100}.");
    }
}
