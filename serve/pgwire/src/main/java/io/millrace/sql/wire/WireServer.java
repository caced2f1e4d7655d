package io.millrace.sql.wire;

import io.millrace.access.Access;
import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.http.HttpAddress;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.edit.RowLocks;
import io.millrace.sql.session.Activity;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.Settings;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The port for clients of PostgreSQL. Opening it binds a socket and starts one thread. */
public final class WireServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WireServer.class);
    private static final int MAX_SESSIONS = 500;

    /** With those that log in, cancel a query, or are told that there are too many. */
    private static final int MAX_SOCKETS = 2 * MAX_SESSIONS;

    /** DuckDB plans by recursion, and counts on the stack of a native thread. Only what is used of it takes memory. */
    private static final long STACK_BYTES = 64 << 20;

    private final ServerSocket listener;
    private final @Nullable Access access;
    private final ServedTables tables;
    private final DuckDatabase database;
    private final Predicate<Socket> isFromHere;
    private final @Nullable ProjectEdits edits;
    private final @Nullable BrokerAcls acls;
    private final Map<Integer, Client> clients = new ConcurrentHashMap<>();
    private final RowLocks locks = new RowLocks();
    private final Set<Integer> sessions = new HashSet<>();

    /**
     * Listens on the port, or on any free one if it is taken.
     *
     * @param isFromHere who is asked for no login
     * @param edits null if clients can only read
     * @param acls null if every user may read every table
     */
    public WireServer(
            HttpAddress address,
            ServedTables tables,
            DuckDatabase database,
            Predicate<Socket> isFromHere,
            @Nullable ProjectEdits edits,
            @Nullable BrokerAcls acls) {
        this.acls = acls;
        this.edits = edits;
        this.listener = listen(address);
        this.access = address.access();
        this.tables = tables;
        this.database = database;
        this.isFromHere = isFromHere;
        start("millrace-sql", this::accept);
    }

    private static ServerSocket listen(HttpAddress address) {
        try {
            return new ServerSocket(address.port(), MAX_SESSIONS, InetAddress.getByName(address.host()));
        } catch (IOException e) {
            if (address.port() != 0) {
                return listen(address.withPort(0));
            }
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    "SQL cannot listen on " + address.host() + ": " + e.getMessage(),
                    "Give an address of this machine.",
                    e);
        }
    }

    /** Runs something on a thread on which queries can run. */
    public static void start(String name, Runnable task) {
        Threads.daemon(name, STACK_BYTES, task).start();
    }

    private void accept() {
        for (int id = 1; !listener.isClosed(); id++) {
            try {
                Client client = new Client(this, listener.accept(), id);
                clients.put(id, client);
                if (clients.size() > MAX_SOCKETS || listener.isClosed()) {
                    clients.remove(id).close();
                } else {
                    start("millrace-sql-" + id, client);
                }
            } catch (IOException e) {
                if (!listener.isClosed()) {
                    LOG.warn("A connection for SQL could not be accepted: {}", e.getMessage());
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                }
            }
        }
    }

    public int port() {
        return listener.getLocalPort();
    }

    @Nullable
    Access access() {
        return access;
    }

    @Nullable
    ProjectEdits edits() {
        return edits;
    }

    ProjectRelations relations() {
        return database.relations();
    }

    @Nullable
    BrokerAcls acls() {
        return acls;
    }

    ServedTables tables() {
        return tables;
    }

    List<Activity> activities() {
        return clients.values().stream().map(Client::activity).toList();
    }

    RowLocks locks() {
        return locks;
    }

    boolean isFromHere(Socket socket) {
        return isFromHere.test(socket);
    }

    synchronized Session admit(Settings settings, TableRights rights, int id, Cancellation cancellation) {
        if (sessions.size() >= MAX_SESSIONS) {
            throw new SqlFailure(
                    SqlState.TOO_MANY_CONNECTIONS,
                    "there are " + MAX_SESSIONS + " connections already",
                    "Use a pool of connections.");
        }
        sessions.add(id);
        return new Session(tables, rights, database, settings, id, cancellation);
    }

    synchronized void ended(int id) {
        sessions.remove(id);
        clients.remove(id);
    }

    void cancel(int id, int secret) {
        Optional.ofNullable(clients.get(id)).ifPresent(client -> client.cancel(secret));
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            // It is gone either way.
        }
        clients.values().forEach(Client::close);
    }
}
