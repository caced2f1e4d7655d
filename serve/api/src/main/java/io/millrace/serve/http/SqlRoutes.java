package io.millrace.serve.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.javalin.http.Context;
import io.millrace.base.Json;
import io.millrace.serve.log.ExactJson;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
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

    SqlRoutes(Supplier<@Nullable SqlQueries> queries, TopicRights rights) {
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
        if (body.hasNonNull("limit") && (!limit.isInt() || limit.asInt() < 1 || limit.asInt() > MAX_ROWS)) {
            throw malformed("'limit' is a whole number from 1 to " + MAX_ROWS + ".");
        }
        boolean isCsv = CsvResponses.isWanted(context, context.queryParam(CsvResponses.FORMAT));
        SqlQueries known = queries.get();
        if (known == null) {
            throw new ApiException(
                    503,
                    "sql_unavailable",
                    "This process does not answer SQL.",
                    "'millrace up' does, once it has started.");
        }
        if (!running.tryAcquire()) {
            throw new ApiException(
                    503,
                    "sql_unavailable",
                    MAX_RUNNING + " queries are running already.",
                    "Try again, or use the PostgreSQL port.");
        }
        try {
            SqlQueries.Answer answer = known.answer(
                    body.path("sql").asText(),
                    limit.asInt(DEFAULT_ROWS),
                    TableRoutes.waits(context),
                    rights.of(context));
            if (isCsv) {
                csv(context, answer);
            } else {
                JsonResponses.answer(context, answer);
            }
        } finally {
            running.release();
        }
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
                answer.rows().stream()
                        .map(row -> ExactJson.tree(JsonResponses.bytes(row)).valueStream()),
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
            return Json.mapper().readTree(BodyText.utf8(body, context.contentType()));
        } catch (JsonProcessingException e) {
            throw malformed("The body is not JSON: " + e.getOriginalMessage());
        }
    }

    private static ApiException malformed(String message) {
        return new ApiException(400, "malformed_body", message, "Send {\"sql\": \"SELECT …\", \"limit\": 100}.");
    }
}
