package io.millrace.sql.wire;

import io.millrace.access.Access;
import io.millrace.access.Audit;
import io.millrace.access.LocalToken;
import io.millrace.access.ScramLogin;
import io.millrace.access.User;
import io.millrace.serve.http.HttpAddress;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.session.Settings;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.type.BinaryValues;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The beginning of a connection: TLS, what the client wants, and its login. */
final class Startup {
    private static final int MAX_BYTES = 10_000;
    private static final int VERSION = 3 << 16;
    private static final int CANCEL = 1234 << 16 | 5678;
    private static final int ASKS_FOR_TLS = CANCEL + 1;
    private static final int ASKS_FOR_GSS = CANCEL + 2;
    private static final Pattern OPTION = Pattern.compile("(?:-c\\s*|--)([\\w.-]+)=((?:\\\\.|\\S)*+)");

    // What a message 'R' says.
    private static final int LOGGED_IN = 0;
    private static final int SEND_PASSWORD = 3;
    private static final int BEGIN_SASL = 10;
    private static final int CONTINUE_SASL = 11;
    private static final int END_SASL = 12;

    private final Wire wire;
    private final @Nullable Access access;
    private final Map<String, String> parameters = new LinkedHashMap<>();

    Startup(Wire wire, @Nullable Access access) {
        this.wire = wire;
        this.access = access;
    }

    /** Reads what the client has come for; false if that was to cancel the query of another connection. */
    boolean read(WireServer server) throws IOException {
        wire.acceptDirectTls(access);
        Message message = wire.readBody(' ', MAX_BYTES);
        int code = message.int32();
        while ((code == ASKS_FOR_TLS || code == ASKS_FOR_GSS) && !wire.isEncrypted()) {
            boolean encrypts = code == ASKS_FOR_TLS && access != null;
            wire.int8(encrypts ? 'S' : 'N').flush();
            if (encrypts) {
                wire.encrypt(access);
            }
            message = wire.readBody(' ', MAX_BYTES);
            code = message.int32();
        }
        if (code == CANCEL) {
            server.cancel(message.int32(), message.int32());
            return false;
        } else if (code >> 16 != VERSION >> 16) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, "this port speaks version 3 of PostgreSQL's protocol only");
        }
        for (String name = message.string(); !name.isEmpty(); name = message.string()) {
            parameters.put(name, message.string());
        }
        List<String> extensions = parameters.keySet().stream()
                .filter(name -> name.startsWith("_pq_."))
                .toList();
        if (code != VERSION || !extensions.isEmpty()) {
            wire.begin('v').int32(VERSION).int32(extensions.size());
            extensions.forEach(wire::string);
            extensions.forEach(parameters::remove);
            wire.end();
        }
        wire.readAhead();
        return true;
    }

    /** Who it is; null for a trusted client that names no user of this server. */
    @Nullable
    User logIn(boolean isFromHere, String address) throws IOException {
        User user = null;
        if (isFromHere) {
            user = access == null ? null : access.users().find(userName()).orElse(null);
        } else if (access == null) {
            throw new SqlFailure(SqlState.NEEDS_TLS, HttpAddress.ONLY_OWN_USER, HttpAddress.HOW_TO_ADMIT_OTHERS);
        } else if (userName().equals(LocalToken.SQL_USER)) {
            if (!access.localToken().matches(ask(SEND_PASSWORD, "").string())) {
                Audit.recordRefusedToken("sql", address, "wrong local token");
                throw new SqlFailure(
                        SqlState.BAD_LOGIN, "the token is not that of this server", "Run the command again.");
            }
        } else {
            if (!wire.isEncrypted()) {
                throw new SqlFailure(
                        SqlState.NEEDS_TLS,
                        "clients that need a login are answered over TLS only",
                        "Connect with sslmode=verify-full and sslrootcert=ca.pem.");
            }
            Optional<ScramLogin> scram = ScramLogin.of(access.users(), userName());
            Optional<User> known = scram.isPresent()
                    ? byProof(scram.get())
                    : access.users().logIn(userName(), ask(SEND_PASSWORD, "").string());
            if (known.isEmpty()) {
                Audit.recordRefusedLogin("sql", address, access.users(), userName());
                throw new SqlFailure(
                        SqlState.BAD_LOGIN,
                        "there is no user with this name and password",
                        "'millrace secure' makes users.");
            }
            user = known.get();
        }
        wire.begin('R').int32(LOGGED_IN).end();
        return user;
    }

    private Optional<User> byProof(ScramLogin login) throws IOException {
        List<String> mechanisms = login.offer(wire.certificate());
        Message first = ask(BEGIN_SASL, String.join("\0", mechanisms) + "\0\0");
        Optional<String> challenge = login.challenge(first.string(), BinaryValues.utf8(first.take(first.int32())));
        if (challenge.isEmpty()) {
            return Optional.empty();
        }
        Optional<ScramLogin.Proven> proven = login.check(
                BinaryValues.utf8(ask(CONTINUE_SASL, challenge.get()).body()));
        if (proven.isPresent()) {
            wire.begin('R').int32(END_SASL).text(proven.get().answer()).end();
        }
        return proven.map(ScramLogin.Proven::user);
    }

    private Message ask(int question, String text) throws IOException {
        wire.begin('R').int32(question).text(text).end();
        wire.flush();
        Message answer = wire.read(MAX_BYTES);
        if (answer.type() != 'p') {
            throw new SqlFailure(SqlState.PROTOCOL, "a login was expected");
        }
        return answer;
    }

    private String userName() {
        return parameters.getOrDefault("user", "");
    }

    /** There is one database, whatever name is asked for. */
    Settings settings(@Nullable ProjectEdits project, ProjectRelations relations) {
        Map<String, String> asked = new LinkedHashMap<>(parameters);
        asked.keySet().removeAll(Set.of("user", "database", "options"));
        OPTION.matcher(parameters.getOrDefault("options", ""))
                .results()
                .forEach(option -> asked.put(
                        option.group(1).replace('-', '_'), option.group(2).replaceAll("\\\\(.)", "$1")));
        Settings settings = Settings.of(userName()).in(relations);
        if (project != null) {
            settings = settings.writable();
        }
        for (Map.Entry<String, String> setting : asked.entrySet()) {
            settings = settings.with(setting.getKey(), setting.getValue());
        }
        return settings;
    }
}
