package io.millrace.connect.cdc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.connect.feed.ForeignAccess.Role;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.postgresql.core.PGStream;
import org.postgresql.core.SocketFactoryFactory;
import org.postgresql.jdbc.SslMode;
import org.postgresql.shaded.com.ongres.scram.client.ScramClient;
import org.postgresql.shaded.com.ongres.scram.common.exception.ScramException;
import org.postgresql.ssl.MakeSSL;
import org.postgresql.util.HostSpec;
import org.postgresql.util.MD5Digest;

/**
 * Finds the time zone that PostgreSQL gives a new session. The JDBC driver always overrides it when it logs in, and only a superuser can read
 * the configuration. So this logs in with the driver's parts, and takes the zone that the server announces.
 */
final class SessionZone {
    private static final int PROTOCOL = 3 << 16;
    private static final int SSL_REQUEST = 80_877_103;
    private static final int MAX_MESSAGE_BYTES = 1 << 16;

    // The server's requests for authentication.
    private static final int OK = 0;
    private static final int CLEARTEXT = 3;
    private static final int MD5 = 5;
    private static final int SASL = 10;

    private static final Pattern POSIX_OFFSET = Pattern.compile("(?:[A-Za-z]*|<[^>]*>)([-+]?)(\\d{1,2})(:\\d\\d)?");

    private final PGStream stream;
    private final Properties login;
    private final Map<String, String> settings = new HashMap<>();

    private SessionZone(PGStream stream, Properties login) {
        this.stream = stream;
        this.login = login;
    }

    /** @param login see {@link PostgresCatalog#properties} */
    static String read(Properties login) throws IOException {
        return Objects.requireNonNull(announced(login).get(Role.ZONE));
    }

    /** The zone and the other settings that the server announces, by their names in lower case. */
    static Map<String, String> announced(Properties login) throws IOException {
        if ("require".equals(login.getProperty("channelBinding")) || login.containsKey("requireAuth")) {
            throw new IOException("the connection requires a particular method of authentication");
        }
        HostSpec host =
                new HostSpec(login.getProperty("hostname", ""), Integer.parseInt(login.getProperty("port", "5432")));
        try (PGStream stream = new PGStream(
                SocketFactoryFactory.getSocketFactory(login),
                host,
                CatalogConnection.TIMEOUT_MILLIS,
                MAX_MESSAGE_BYTES)) {
            stream.setNetworkTimeout(CatalogConnection.TIMEOUT_MILLIS);
            return new SessionZone(stream, login).logIn();
        } catch (SQLException | ScramException | IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The name that Java has for a zone. In POSIX's notation, such as {@code UTC+3}, offsets count westward. */
    static String javaName(String zone) {
        Matcher offset = POSIX_OFFSET.matcher(zone);
        return !offset.matches()
                ? zone
                : String.format(
                        Locale.ROOT,
                        "GMT%s%02d%s",
                        offset.group(1).equals("-") ? "+" : "-",
                        Integer.parseInt(offset.group(2)),
                        Objects.requireNonNullElse(offset.group(3), ":00"));
    }

    private Map<String, String> logIn() throws IOException, SQLException, ScramException {
        encrypt(SslMode.of(login));
        byte[] parameters = String.join(
                        "\0",
                        "user",
                        login.getProperty("user", ""),
                        "database",
                        login.getProperty("dbname", ""),
                        "",
                        "")
                .getBytes(UTF_8);
        stream.sendInteger4(2 * Integer.BYTES + parameters.length);
        stream.sendInteger4(PROTOCOL);
        stream.send(parameters);
        stream.flush();
        for (byte[] request = receive('R'); ByteBuffer.wrap(request).getInt() != OK; request = receive('R')) {
            authenticate(request);
        }
        var unused = receive('Z');
        send('X', new byte[0]);
        if (!settings.containsKey(Role.ZONE)) {
            throw new IOException("the server has not announced its zone");
        }
        return settings;
    }

    private void encrypt(SslMode mode) throws IOException, SQLException {
        if (mode == SslMode.DISABLE) {
            return;
        }
        stream.sendInteger4(2 * Integer.BYTES);
        stream.sendInteger4(SSL_REQUEST);
        stream.flush();
        if (stream.receiveChar() == 'S') {
            MakeSSL.convert(stream, login);
        } else if (mode.requireEncryption()) {
            throw new IOException("the server does not support TLS");
        }
    }

    private void authenticate(byte[] request) throws IOException, ScramException {
        String password = login.getProperty("password", "");
        switch (ByteBuffer.wrap(request).getInt()) {
            case CLEARTEXT -> send('p', (password + "\0").getBytes(UTF_8));
            case MD5 -> {
                byte[] digest = MD5Digest.encode(
                        login.getProperty("user", "").getBytes(UTF_8), password.getBytes(UTF_8), payload(request));
                send('p', Arrays.copyOf(digest, digest.length + 1));
            }
            case SASL -> {
                ScramClient scram = ScramClient.builder()
                        .advertisedMechanisms(List.of("SCRAM-SHA-256"))
                        .username("*")
                        .password(password.toCharArray())
                        .build();
                byte[] name = (scram.getScramMechanism().getName() + "\0").getBytes(UTF_8);
                byte[] first = scram.clientFirstMessage().toString().getBytes(UTF_8);
                send(
                        'p',
                        ByteBuffer.allocate(name.length + Integer.BYTES + first.length)
                                .put(name)
                                .putInt(first.length)
                                .put(first)
                                .array());
                scram.serverFirstMessage(new String(payload(receive('R')), UTF_8));
                send('p', scram.clientFinalMessage().toString().getBytes(UTF_8));
                scram.serverFinalMessage(new String(payload(receive('R')), UTF_8));
            }
            default -> throw new IOException("the server asks for another login than a password");
        }
    }

    private static byte[] payload(byte[] request) {
        return Arrays.copyOfRange(request, Integer.BYTES, request.length);
    }

    private void send(char type, byte[] body) throws IOException {
        stream.sendChar(type);
        stream.sendInteger4(Integer.BYTES + body.length);
        stream.send(body);
        stream.flush();
    }

    /** Skips notices, and collects the settings. */
    private byte[] receive(char wanted) throws IOException {
        while (true) {
            int type = stream.receiveChar();
            int length = stream.receiveInteger4() - Integer.BYTES;
            if (type == 'E' || (type == 'Z' && wanted != 'Z') || length < 0 || length > MAX_MESSAGE_BYTES) {
                throw new IOException("the server has refused the login");
            }
            byte[] body = stream.receive(length);
            if (type == wanted) {
                return body;
            } else if (type == 'S') {
                String[] setting = new String(body, UTF_8).split("\0", -1);
                settings.put(setting[0].toLowerCase(Locale.ROOT), setting[1]);
            }
        }
    }
}
