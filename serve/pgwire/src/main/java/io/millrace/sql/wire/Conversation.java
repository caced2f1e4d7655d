package io.millrace.sql.wire;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.sql.session.Activity;
import io.millrace.sql.session.NamedStatements;
import io.millrace.sql.session.Prepared;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.Settings;
import io.millrace.sql.session.Transaction;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.BinaryValues;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the messages of a client that is logged in: simple queries, and the extended protocol. */
final class Conversation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Conversation.class);
    private static final List<String> REPORTED = List.of(
            "server_version",
            "server_encoding",
            "client_encoding",
            "application_name",
            "DateStyle",
            "IntervalStyle",
            "TimeZone",
            "integer_datetimes",
            "standard_conforming_strings",
            "is_superuser",
            "session_authorization",
            "default_transaction_read_only");

    private final Wire wire;
    private final Session session;
    private final Activity activity;
    private final Map<String, Portal> portals = new HashMap<>();
    private @Nullable Settings reported;

    /** After an error in the extended protocol, until the next Sync. */
    private boolean isSkipping;
    /** The text that was last sent or bound, in which errors have their places. */
    private String text = "";

    Conversation(Wire wire, Session session, Activity activity) {
        this.activity = activity;
        this.wire = wire;
        this.session = session;
        session.cursors()
                .includePortals(
                        name -> portals.containsKey(name) ? portals.get(name).result() : null);
    }

    /** Whether the client has been told that the server is ready for something new. */
    boolean answer(Message message) throws IOException {
        if (isSkipping && message.type() != 'S') {
            return false;
        }
        session.beginRequest();
        try {
            dispatch(message);
        } catch (SqlFailure e) {
            fail(e);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (RuntimeException e) {
            LOG.error("A statement on the SQL port failed: {}", e.toString(), e);
            fail(new SqlFailure(
                    SqlState.INTERNAL, "the server failed on this statement", "The server's log says why."));
        }
        boolean isLast = message.type() == 'S' || message.type() == 'Q' || message.type() == 'F';
        if (isLast) {
            ready();
        }
        return isLast;
    }

    private void dispatch(Message message) throws IOException {
        switch (message.type()) {
            case 'Q' -> query(message);
            case 'P' -> parse(message);
            case 'B' -> bind(message);
            case 'D' -> describe(message.int8() == 'S', message.string());
            case 'E' -> execute(message.string(), message.int32());
            case 'C' -> release(message.int8() == 'S', message.string());
            case 'H' -> wire.flush();
            case 'S' -> {
                session.transaction().endImplicit();
                sendWarnings();
            }
            case 'd', 'c', 'f' -> {} // what is left of a COPY FROM that has failed
            default ->
                throw new SqlFailure(SqlState.PROTOCOL, "messages of type '" + message.type() + "' are not supported");
        }
    }

    private void sendWarnings() throws IOException {
        for (String warning : session.takeWarnings()) {
            wire.warning(warning);
        }
    }

    private void fail(SqlFailure failure) throws IOException {
        isSkipping = true;
        session.transaction().fail();
        sendWarnings();
        wire.error("ERROR", session.reported(failure).inCodePointsOf(text));
        wire.flush();
    }

    void ready() throws IOException {
        isSkipping = false;
        session.endMessage();
        Transaction transaction = session.transaction();
        if (!transaction.isOpen()) {
            close();
        }
        Settings settings = session.settings();
        if (!settings.equals(reported)) {
            for (String name : REPORTED) {
                if (reported == null || !reported.get(name).equals(settings.get(name))) {
                    wire.begin('S').string(name).string(settings.get(name)).end();
                }
            }
            reported = settings;
            wire.encodeIn(settings.encoding());
        }
        activity.idle(session);
        wire.begin('Z')
                .int8(transaction.hasFailed() ? 'E' : transaction.isOpen() ? 'T' : 'I')
                .end();
        wire.flush();
        wire.waitAtMost(transaction.isOpen() ? settings.idleMillis() : 0);
    }

    private void query(Message message) throws IOException {
        text = message.string();
        activity.running(session, text);
        List<List<Token>> statements = Statements.of(text);
        if (statements.isEmpty()) {
            wire.begin('I').end();
        }
        for (int i = 0; i < statements.size(); i++) {
            run(session.prepare(text, statements, i, List.of()), i == statements.size() - 1);
        }
    }

    /** @param isLast whether the statement ends its message, and so is complete only when the message's writes are committed */
    private void run(Prepared statement, boolean isLast) throws IOException {
        session.statements().put("", statement);
        try (Portal portal = new Portal(wire, session, session.statements().get(""), List.of(), Formats.TEXT)) {
            Rows result = portal.result();
            if (result != null && !result.columns().isEmpty()) { // an EXECUTE of a write has none
                portal.describe();
            }
            portal.send(0, isLast ? session.transaction()::endImplicit : () -> {});
        }
    }

    private void parse(Message message) throws IOException {
        String name = message.string();
        text = message.string();
        List<List<Token>> statements = Statements.of(text);
        List<@Nullable SqlType> types = IntStream.range(0, message.int16())
                .mapToObj(i -> SqlType.ofOid(message.int32()))
                .toList();
        if (statements.size() > 1) {
            throw new SqlFailure(SqlState.SYNTAX, "a prepared statement cannot have several statements");
        }
        session.statements()
                .put(name, statements.isEmpty() ? Portal.EMPTY : session.prepare(text, statements, 0, types), text);
        wire.begin('1').end();
    }

    private void bind(Message message) throws IOException {
        String name = message.string();
        NamedStatements.Named named = session.statements().get(message.string());
        text = named.text();
        activity.running(session, text);
        Formats formats = Formats.read(message);
        Session.requireArguments(named.statement(), message.int16());
        List<@Nullable Object> arguments = new ArrayList<>();
        for (SqlType type : named.statement().parameterTypes()) {
            int length = message.int32();
            if (length == -1) {
                arguments.add(null);
            } else if (formats.isBinary(arguments.size()) && !wire.encoding().converts(type)) {
                arguments.add(BinaryValues.read(message.take(length), type));
            } else {
                arguments.add(TextValues.read(
                        wire.encoding().decode(message.take(length)),
                        type,
                        session.settings().zone()));
            }
        }
        closePortal(name);
        Session.requireRoom(portals.size(), Session.MAX_OPEN, "portals");
        portals.put(name, new Portal(wire, session, named, arguments, Formats.read(message)));
        wire.begin('2').end();
    }

    private void describe(boolean isStatement, String name) throws IOException {
        if (isStatement) {
            NamedStatements.Named named = session.statements().get(name);
            List<SqlType> types = named.statement().parameterTypes();
            List<ResultColumn> columns = named.statement().columns();
            named.requireSame(columns);
            wire.begin('t').int16(types.size());
            types.forEach(type -> wire.int32(type.oid()));
            wire.end();
            Portal.describe(wire, columns, Formats.TEXT);
        } else if (portals.containsKey(name)) {
            portals.get(name).describe();
        } else {
            Portal.describe(wire, session.cursors().columns(name), Formats.TEXT);
        }
    }

    private void execute(String name, int limit) throws IOException {
        Portal portal = portals.get(name);
        if (portal == null) {
            throw new SqlFailure(SqlState.UNKNOWN_CURSOR, "portal \"" + name + "\" does not exist");
        }
        try {
            portal.send(limit, () -> {});
        } catch (SqlFailure e) {
            closePortal(name);
            throw e;
        }
    }

    private void release(boolean isStatement, String name) throws IOException {
        if (isStatement) {
            session.statements().remove(name);
        } else {
            closePortal(name);
        }
        wire.begin('3').end();
    }

    private void closePortal(String name) {
        Optional.ofNullable(portals.remove(name)).ifPresent(Portal::close);
    }

    /** Closes the portals, which last as long as a transaction. */
    @Override
    public void close() {
        portals.values().forEach(Portal::close);
        portals.clear();
    }
}
