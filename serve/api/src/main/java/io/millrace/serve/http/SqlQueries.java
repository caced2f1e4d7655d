package io.millrace.serve.http;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/** Answers {@code POST /api/sql}. What runs SQL is built on the served tables, so it is handed in. */
public interface SqlQueries {

    /** @param type as PostgreSQL calls it */
    record Column(String name, String type) {}

    /** @param truncated whether the query has more rows than these */
    record Answer(List<Column> columns, List<JsonNode> rows, boolean truncated) {}

    /**
     * Runs one statement, and waits for its rows.
     *
     * @throws ApiException made by {@link #failure}
     */
    Answer answer(String sql, int limit);

    static ApiException failure(int status, String code, String message, String hint) {
        return new ApiException(status, code, message, hint);
    }
}
