package io.millrace.sql;

import static io.millrace.sql.Shop.error;
import static io.millrace.sql.Shop.rows;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.access.Access;
import io.millrace.access.AccessFolder;
import io.millrace.access.LocalToken;
import io.millrace.access.Role;
import io.millrace.serve.http.HttpAddress;
import io.millrace.sql.edit.DdlTransaction;
import io.millrace.sql.edit.ProjectEdits;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.testkit.Await;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who comes in, and what a reader cannot reach. */
@Tag("slow")
class DoorTest {
    private static final String LOOK_UP = "SELECT name FROM shop_customers WHERE id = 1";

    @TempDir
    private Path folder;

    @AfterAll
    static void closeEndpoint() {
        Shop.closeEndpoint();
    }

    @Test
    void otherMachinesNeedTlsAndALogin() throws Exception {
        AccessFolder users = new AccessFolder(folder);
        users.certify(List.of("127.0.0.1"), Instant.now());
        String earlier = users.addUser("earlier", Role.READ, "");
        Path file = folder.resolve("users.json");
        Files.writeString(file, Files.readString(file).replaceAll(",\\s*\"sha256\"[^}]*}", ""));
        String password = users.addUser("ann", Role.READ, "");
        assertThat(users.require("earlier").password().sha256()).isNull();
        HttpAddress address = new HttpAddress("127.0.0.1", 0, Set.of(), Access.open(folder));
        String tls = "sslmode=verify-full&sslrootcert=" + users.trusted();

        try (SqlEndpoint near = SqlEndpoint.open(address, Shop.TABLES);
                SqlEndpoint far =
                        new SqlEndpoint(address.withPort(near.port()), Shop.TABLES, 1 << 20, socket -> false);
                Connection local = Shop.connect(near, "");
                Connection old = Shop.connect(far, tls + "&user=earlier&password=" + earlier);
                Connection ann = Shop.connect(far, tls + "&requireAuth=scram-sha-256&user=ann&password=" + password)) {
            for (Connection connection : List.of(local, old, ann)) {
                assertThat(rows(connection, LOOK_UP)).containsExactly("Ann");
            }
            for (String way : List.of("channelBinding=require", "channelBinding=disable", "sslNegotiation=direct")) {
                try (Connection connection = Shop.connect(far, tls + "&" + way + "&user=ann&password=" + password)) {
                    assertThat(rows(connection, LOOK_UP)).containsExactly("Ann");
                }
            }
            assertThatThrownBy(() -> Shop.connect(far, "sslmode=disable&user=ann&password=" + password))
                    .hasMessageContaining("TLS only");
            for (String user : List.of("ann", "earlier", "nobody")) {
                assertThatThrownBy(() -> Shop.connect(far, tls + "&password=wrong&user=" + user))
                        .hasMessageContaining("no user with this name and password");
            }
            users.removeUser("ann");
            Await.until("her connection ends", () -> !ann.isValid(30));
        }
    }

    @Test
    void writesAndDdlNeedTheirRoles() throws Exception {
        AccessFolder users = new AccessFolder(folder);
        users.certify(List.of("127.0.0.1"), Instant.now());
        Map<Role, String> passwords = new EnumMap<>(Role.class);
        for (Role role : Role.values()) {
            passwords.put(role, users.addUser(role.word(), role, ""));
        }
        ProjectEdits empty = new ProjectEdits() {
            @Override
            public EditableTable table(String name) {
                throw new SqlFailure(SqlState.UNKNOWN_TABLE, "no table " + name);
            }

            @Override
            public void commit(List<TableChanges> tables, Runnable validate, Runnable checkCanceled) {
                throw new UnsupportedOperationException();
            }

            @Override
            public DdlTransaction beginDdl() {
                throw new SqlFailure(SqlState.UNKNOWN_TABLE, "no view");
            }

            @Override
            public boolean allowsAnonymousDdl() {
                return true;
            }
        };
        HttpAddress address = new HttpAddress("127.0.0.1", 0, Set.of(), Access.open(folder));
        try (SqlEndpoint far = new SqlEndpoint(address, Shop.TABLES, 1 << 20, socket -> false, empty, null)) {
            for (Role role : Role.values()) {
                try (Connection db = Shop.connect(
                        far,
                        "sslmode=verify-full&sslrootcert=" + users.trusted() + "&user=" + role.word() + "&password="
                                + passwords.get(role))) {
                    assertThat(Shop.error(db, "DELETE FROM t"))
                            .startsWith(Set.of(Role.WRITE, Role.OPERATE).contains(role) ? "42P01" : "42501");
                    assertThat(Shop.error(db, "DROP MATERIALIZED VIEW v"))
                            .startsWith(role == Role.OPERATE ? "42P01" : "42501");
                }
            }
        }
    }

    @Test
    void withoutLocalTrustACommandNeedsTheToken() throws Exception {
        AccessFolder users = new AccessFolder(folder);
        users.certify(List.of("127.0.0.1"), Instant.now());
        users.addUser("ann", Role.READ, "");
        Access access = Access.open(folder);
        String login = "sslmode=disable&user=" + LocalToken.SQL_USER.replace(' ', '+') + "&password=";

        try (SqlEndpoint strict = SqlEndpoint.open(
                        new HttpAddress("127.0.0.1", 0, Set.of(), access, false, HttpAddress.Trust.NOBODY, null),
                        Shop.TABLES);
                Connection command =
                        Shop.connect(strict, login + access.localToken().text())) {
            assertThat(rows(command, LOOK_UP)).containsExactly("Ann");
            assertThatThrownBy(() -> Shop.connect(strict, login + "wrong")).hasMessageContaining("the token is not");
            assertThatThrownBy(() -> Shop.connect(strict, "sslmode=disable")).hasMessageContaining("TLS only");
        }
    }

    @Test
    void onlyLocalhostIsTrusted() throws Exception {
        new AccessFolder(folder).certify(List.of("127.0.0.1"), Instant.now());
        new AccessFolder(folder).addUser("ann", Role.READ, "");
        HttpAddress address = new HttpAddress("127.0.0.1", 0, Set.of(), Access.open(folder));
        InetAddress localhost = InetAddress.getLoopbackAddress();

        try (ServerSocket server = new ServerSocket(0, 1, localhost);
                Socket client = new Socket(localhost, server.getLocalPort());
                Socket accepted = server.accept()) {
            assertThat(address.trusts(accepted)).isTrue();
            for (String other : List.of("127.0.0.6", "192.0.2.1")) {
                assertThat(address.trusts(
                                new InetSocketAddress(other, client.getLocalPort()),
                                new InetSocketAddress(localhost, server.getLocalPort())))
                        .as(other)
                        .isFalse();
            }
        }
    }

    @Test
    void aReaderReachesNothingButTables() throws Exception {
        Path file = Files.writeString(folder.resolve("private.csv"), "a\n1\n");
        try (Connection db = Shop.connect("");
                ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String url = "http://127.0.0.1:" + own.getLocalPort() + "/a.csv";
            for (String sql : List.of(
                    "SELECT * FROM '" + file + "'",
                    "SELECT * FROM read_text('" + file + "')",
                    "SELECT * FROM glob('" + folder + "/*')",
                    "SELECT * FROM '" + url + "'",
                    "INSTALL '" + url + "'",
                    "LOAD '" + file + "'",
                    "ATTACH '" + folder + "/db'",
                    "COPY kinds TO '" + folder + "/out'",
                    "SET enable_external_access = true",
                    "PRAGMA version",
                    "SELECT * FROM duckdb_settings()",
                    "SELECT * FROM duckdb_views",
                    "SELECT * FROM system.\"PG_CATALOG\".pg_settings",
                    "SELECT current_setting('secret_directory')",
                    "SELECT \"current_setting\"('threads')",
                    "SELECT ('threads').current_setting()",
                    "SELECT millrace_kernel('1')",
                    "SELECT * FROM millrace_catalog.served_tables",
                    "SELECT set_config('enable_external_access', 'true', false)",
                    "SELECT * FROM pg_stat_user_tables_rows",
                    "SELECT * FROM enable_logging()",
                    "SELECT (SELECT * FROM query('SELECT 1'))")) {
                assertThat(error(db, sql)).as(sql).matches("(?s)(42501|42P01|42704|0A000|42601|42883).*");
            }
            own.setSoTimeout(1);
            assertThatThrownBy(own::accept).isInstanceOf(SocketTimeoutException.class);
            assertThat(folder.toFile().list()).containsExactly("private.csv");
        }
    }

    @Test
    void anotherProtocolIsTurnedAway() throws Exception {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), Shop.endpoint().port())) {
            socket.getOutputStream().write("POST".getBytes(StandardCharsets.US_ASCII));
            assertThat(socket.getInputStream().readAllBytes())
                    .asString(StandardCharsets.UTF_8)
                    .contains("08P01");
        }
    }
}
