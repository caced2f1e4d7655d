package io.millrace.sql;

import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.http.SqlQueries;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.table.ServedTables;
import io.millrace.spill.ContainerMemory;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.exec.IndexTerms;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.wire.WireServer;
import java.net.Socket;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** SQL over served tables. It opens within milliseconds: DuckDB is loaded by the first query that needs it. */
public final class SqlEndpoint implements AutoCloseable {
    private final DuckDatabase database;
    private final WireServer server;
    private final HttpQueries queries;

    SqlEndpoint(HttpAddress address, ServedTables tables, long memoryBytes, Predicate<Socket> isFromHere) {
        this(address, tables, memoryBytes, isFromHere, null, null);
    }

    SqlEndpoint(
            HttpAddress address,
            ServedTables tables,
            long memoryBytes,
            Predicate<Socket> isFromHere,
            @Nullable ProjectEdits edits,
            @Nullable BrokerAcls acls) {
        this(
                address,
                tables,
                new DuckDatabase(tables, memoryBytes, edits == null ? ProjectRelations.NONE : edits.relations()),
                isFromHere,
                edits,
                acls);
    }

    private SqlEndpoint(
            HttpAddress address,
            ServedTables tables,
            DuckDatabase database,
            Predicate<Socket> isFromHere,
            @Nullable ProjectEdits edits,
            @Nullable BrokerAcls acls) {
        this.database = database;
        tables.setIndexCompiler(new IndexTerms(database.relations()::definitions));
        this.server = new WireServer(address, tables, database, isFromHere, edits, acls);
        this.queries = new HttpQueries(tables, database, edits);
    }

    /** Listens on the port, or on any free one if it is taken. */
    public static SqlEndpoint open(HttpAddress address, ServedTables tables) {
        return open(address, tables, null);
    }

    /** @param edits what clients of the port can change; null for nothing */
    public static SqlEndpoint open(HttpAddress address, ServedTables tables, @Nullable ProjectEdits edits) {
        return open(address, tables, edits, null);
    }

    /** @param acls which user may read which table; null if all may read all */
    public static SqlEndpoint open(
            HttpAddress address, ServedTables tables, @Nullable ProjectEdits edits, @Nullable BrokerAcls acls) {
        return new SqlEndpoint(address, tables, ContainerMemory.ofProcess().queryBytes(), address::trusts, edits, acls);
    }

    /** For a replica, whose clients can only read. */
    public static SqlEndpoint openReadOnly(
            HttpAddress address, ServedTables tables, ProjectRelations relations, BrokerAcls acls) {
        return new SqlEndpoint(
                address,
                tables,
                new DuckDatabase(tables, ContainerMemory.ofProcess().queryBytes(), relations),
                address::trusts,
                null,
                acls);
    }

    public int port() {
        return server.port();
    }

    public MomentQueries momentQueries() {
        return new MomentQueries(database);
    }

    /** For {@code POST /api/sql}. */
    public SqlQueries queries() {
        return queries;
    }

    @Override
    public void close() {
        server.close();
        database.close();
    }
}
