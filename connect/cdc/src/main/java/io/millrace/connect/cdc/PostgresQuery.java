package io.millrace.connect.cdc;

import io.millrace.connect.feed.FeedOrigin;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.verify.RowPace;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs a query in a snapshot of PostgreSQL at which its stream has paused; see {@link FeedOrigin#query}. */
record PostgresQuery(StreamRequests requests, String topic) {
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(30);
    private static final int FETCH_ROWS = 1_000;
    private static final String NOT_ALLOWED = "42501";
    private static final String VIEW = "SELECT c.oid FROM " + PostgresSchemaReader.RELATIONS
            + " WHERE c.relkind IN ('v', 'm') AND pg_get_viewdef(c.oid, true) = ?";

    boolean run(String sql, FeedOrigin.AtState atState, Consumer<String> rows, RowPace pace)
            throws InterruptedException {
        Map<String, String> config = requests.call(
                topic, (stream, table, cursor) -> stream.database().config());
        try (CatalogConnection connection = PostgresCatalog.connect(config);
                SnapshotPause pause = new SnapshotPause()) {
            String zone = PostgresSchemaReader.zone(connection, config);
            String path = new PostgresRoles(connection).searchPath();
            // On the stream's thread, so that it has read nothing that is newer than the snapshot.
            var unused = requests.call(topic, (stream, table, cursor) -> {
                connection.execute(PostgresSchemaReader.BEGIN);
                pause.begin(
                        connection
                                .only("SELECT pg_current_snapshot() AS snapshot")
                                .text("snapshot"),
                        stream.catalog().markLog(cursor.position()),
                        cursor);
                stream.state().pause = pause;
                return true;
            });
            if (!pause.run(atState)) {
                return false;
            }
            String query = withSearchPath(connection, sql, path);
            var unusedSettings = connection.only(
                    "SELECT set_config('TimeZone', ?, true), set_config('row_security', 'off', true)", zone);
            connection.execute("DECLARE result NO SCROLL CURSOR FOR SELECT to_json(v.*) AS json FROM ("
                    + query.replaceFirst(";\\s*$", "") + ") v");
            List<CatalogConnection.Row> fetched;
            do {
                fetched = connection.slowRows(QUERY_TIMEOUT, "FETCH " + FETCH_ROWS + " FROM result");
                fetched.forEach(row -> rows.accept(row.text("json")));
                pace.count(fetched.size());
            } while (fetched.size() == FETCH_ROWS);
            return true;
        } catch (SQLException e) {
            throw new MillraceException(
                    NOT_ALLOWED.equals(e.getSQLState()) ? ErrorCode.USAGE : ErrorCode.UNAVAILABLE,
                    "the database cannot run its query: " + e.getMessage(),
                    null,
                    e);
        }
    }

    /** Switches to the path of the database's sessions, which its functions use, and has the view's query printed again for that path. */
    private static String withSearchPath(CatalogConnection connection, String sql, String path) throws SQLException {
        CatalogConnection.Row view = connection.first(VIEW, sql);
        if (view == null) {
            throw new SQLException("the view has just been changed there");
        }
        var unused = connection.only("SELECT set_config('search_path', ?, true)", path);
        return connection
                .only("SELECT pg_get_viewdef(?::oid, true) AS query", view.text("oid"))
                .text("query");
    }
}
