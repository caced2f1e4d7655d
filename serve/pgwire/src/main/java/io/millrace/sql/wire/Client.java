package io.millrace.sql.wire;

import io.millrace.access.Access;
import io.millrace.access.Role;
import io.millrace.access.User;
import io.millrace.serve.rights.BrokerAcls;
import io.millrace.serve.rights.UserRights;
import io.millrace.sql.edit.Editor;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.session.Activity;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.Settings;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.ServerRoles;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One connection, from its first byte to its last, on a thread of its own. */
final class Client implements Runnable {
    private static final long LOGIN_SECONDS = 30;

    private final WireServer server;
    private final Socket socket;
    private final Wire wire;
    private final int id;
    private final int secret = new SecureRandom().nextInt();
    private final Cancellation cancellation = new Cancellation(this::requireThere);
    private final Activity activity;
    private @Nullable User user;
    private volatile boolean isTerminated;

    Client(WireServer server, Socket socket, int id) throws IOException {
        this.server = server;
        this.socket = socket;
        this.wire = new Wire(socket);
        this.id = id;
        this.activity = new Activity(
                id, (InetSocketAddress) socket.getRemoteSocketAddress(), cancellation::cancel, this::terminate);
    }

    @Override
    public void run() {
        CompletableFuture<Void> loggedIn = new CompletableFuture<>();
        var unused = loggedIn.orTimeout(LOGIN_SECONDS, TimeUnit.SECONDS).exceptionally(late -> {
            close();
            return null;
        });
        try {
            Startup startup = new Startup(wire, server.access());
            if (startup.read(server)) {
                user = startup.logIn(
                        server.isFromHere(socket), socket.getInetAddress().getHostAddress());
                loggedIn.complete(null);
                converse(startup.settings(server.edits(), server.relations()));
            }
        } catch (SqlFailure e) {
            sayLast(e);
        } catch (SocketTimeoutException e) {
            sayLast(new SqlFailure(
                    SqlState.IDLE_TOO_LONG, "the connection has passed its idle_in_transaction_session_timeout"));
        } catch (IOException e) {
            if (isTerminated) {
                sayLast(terminated());
            } // otherwise the client has gone
        } finally {
            loggedIn.complete(null);
            server.ended(id);
            close();
        }
    }

    private void converse(Settings settings) throws IOException {
        try (Session session = server.admit(settings, rights(), id, cancellation);
                Conversation conversation = new Conversation(wire, session, activity)) {
            session.attach(
                    server::activities,
                    () -> Optional.ofNullable(currentUser())
                            .map(known -> known.role().includes(Role.OPERATE))
                            .orElse(true));
            ProjectEdits edits = server.edits();
            if (edits != null) {
                String address = socket.getInetAddress().getHostAddress();
                session.allowEdits(
                        new Editor(edits, this::currentUser, address, server.access(), server.acls()), server.locks());
            }
            wire.begin('K').int32(id).int32(secret).end();
            conversation.ready();
            boolean isIdle = true;
            for (Message message = wire.readRequest(); message.type() != 'X'; message = wire.readRequest()) {
                requireUser();
                if (isIdle) {
                    cancellation.reset();
                }
                isIdle = conversation.answer(message);
            }
        }
    }

    private TableRights rights() {
        BrokerAcls acls = server.acls();
        User known = user;
        String address = socket.getInetAddress().getHostAddress();
        return new TableRights(
                () -> acls == null || known == null ? UserRights.ALL : acls.of(server.access(), known.name(), address),
                new ServerRoles(server.tables(), acls, server.access(), address));
    }

    /** A role may change while its user is connected. */
    private @Nullable User currentUser() {
        Access access = server.access();
        User known = user;
        return known == null || access == null
                ? null
                : access.users().find(known.name()).orElse(known);
    }

    private void requireUser() {
        if (isTerminated) {
            throw terminated();
        }
        Access access = server.access();
        if (user != null
                && access != null
                && access.users().find(user.name()).filter(user::isSame).isEmpty()) {
            throw new SqlFailure(SqlState.BAD_LOGIN, "user " + user.name() + " was removed, or has a new password");
        }
    }

    private void requireThere() {
        requireUser();
        try {
            wire.requireClient();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void sayLast(SqlFailure failure) {
        try {
            wire.error("FATAL", failure);
            wire.flush();
        } catch (IOException e) {
            // Nobody is there to hear it.
        }
    }

    /** From any thread. */
    void cancel(int givenSecret) {
        if (givenSecret == secret) {
            cancellation.cancel();
        }
    }

    /** From any thread. */
    void close() {
        cancellation.cancel();
        try {
            socket.close();
        } catch (IOException e) {
            // It is gone either way.
        }
    }

    Activity activity() {
        return activity;
    }

    private static SqlFailure terminated() {
        return new SqlFailure(SqlState.TERMINATED, "terminating connection due to administrator command");
    }

    /** From any thread. The connection has a moment to tell its client why it ends. */
    private void terminate() {
        isTerminated = true;
        cancellation.cancel();
        var unused = new CompletableFuture<Boolean>()
                .completeOnTimeout(true, 1, TimeUnit.SECONDS)
                .thenRun(this::close);
        try {
            socket.shutdownInput();
        } catch (IOException e) {
            close();
        }
    }
}
