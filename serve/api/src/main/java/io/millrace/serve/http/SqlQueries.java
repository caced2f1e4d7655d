package io.millrace.serve.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.serve.rights.UserRights;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Answers {@code POST /api/sql}. What runs SQL is built on the served tables, so it is handed in. */
public interface SqlQueries {

    /** @param type as PostgreSQL calls it */
    record Column(String name, String type) {}

    /**
     * @param truncated whether the query has more rows than these
     * @param warnings what the client has to know about the rows
     */
    record Answer(
            List<Column> columns,
            List<JsonNode> rows,
            boolean truncated,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> warnings) {}

    /**
     * One statement.
     *
     * @param parameters the values of {@code $name} in the statement, as the request has them
     * @param includeAcknowledged whether it has to see every write that was acknowledged before it
     * @param rights which tables it may read
     * @param searchPath the value of that setting; null for its default
     */
    record Query(
            String sql,
            Map<String, JsonNode> parameters,
            boolean includeAcknowledged,
            UserRights rights,
            @Nullable String searchPath) {
        public Query(String sql, Map<String, JsonNode> parameters, boolean includeAcknowledged, UserRights rights) {
            this(sql, parameters, includeAcknowledged, rights, null);
        }
    }

    /** Takes the result of {@link #stream}, possibly on another thread than the caller's. An exception ends the query. */
    interface Receiver {
        void start(List<Column> columns, List<String> warnings);

        /** @param json an array with the row's values */
        void row(String json);
    }

    /**
     * Runs a query, and waits for its rows.
     *
     * @throws ApiException made by {@link #failure}
     */
    Answer answer(Query query, int limit);

    /**
     * Runs a query, and passes on each row as it is computed. The timeout applies to each row, not to the whole result.
     *
     * @throws ApiException made by {@link #failure}
     */
    void stream(Query query, Receiver receiver);

    default Answer answer(String sql, int limit, boolean includeAcknowledged) {
        return answer(new Query(sql, Map.of(), includeAcknowledged, UserRights.ALL), limit);
    }

    default Answer answer(String sql, int limit) {
        return answer(sql, limit, false);
    }

    static ApiException failure(int status, String code, String message, String hint) {
        return new ApiException(status, code, message, hint);
    }
}
