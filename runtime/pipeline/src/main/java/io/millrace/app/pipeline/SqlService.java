package io.millrace.app.pipeline;

import io.millrace.serve.http.HttpAddress;
import io.millrace.sql.MomentQueries;
import io.millrace.sql.SqlEndpoint;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.table.ProjectRelations;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** SQL over the served tables of this process: the port for clients of PostgreSQL, and {@code POST /api/sql}. */
public final class SqlService implements AutoCloseable {
    private final SqlEndpoint endpoint;
    private final String host;

    private SqlService(SqlEndpoint endpoint, String host) {
        this.endpoint = endpoint;
        this.host = host;
    }

    /** Starts on the port, or on any free one if it is taken. */
    public static SqlService start(HttpAddress address, Serving serving, Terminal terminal) {
        return start(address, serving, null, terminal);
    }

    /** @param edits what clients of the port can change; null for nothing */
    public static SqlService start(
            HttpAddress address, Serving serving, @Nullable ProjectEdits edits, Terminal terminal) {
        return of(SqlEndpoint.open(address, serving.tables(), edits, serving.acls()), address, serving, terminal);
    }

    /** For a replica, whose clients can only read. */
    public static SqlService startReadOnly(
            HttpAddress address, Serving serving, ProjectRelations relations, Terminal terminal) {
        return of(
                SqlEndpoint.openReadOnly(address, serving.tables(), relations, serving.acls()),
                address,
                serving,
                terminal);
    }

    private static SqlService of(SqlEndpoint endpoint, HttpAddress address, Serving serving, Terminal terminal) {
        serving.answerSql(endpoint.queries());
        if (address.port() != 0 && address.port() != endpoint.port()) {
            terminal.say("Port " + address.port() + " is taken; SQL is on port " + endpoint.port() + " instead.");
        }
        // Not "localhost": a PostgreSQL of this machine may have the same port at ::1.
        String host = Set.of("0.0.0.0", "::").contains(address.host()) ? "127.0.0.1" : address.host();
        return new SqlService(endpoint, host.contains(":") ? "[" + host + "]" : host);
    }

    /** Where programs of this machine find it: for psql as it is, for JDBC after {@code jdbc:}. */
    public String url() {
        return "postgresql://" + host + ":" + endpoint.port() + "/millrace";
    }

    public MomentQueries momentQueries() {
        return endpoint.momentQueries();
    }

    @Override
    public void close() {
        endpoint.close();
    }
}
