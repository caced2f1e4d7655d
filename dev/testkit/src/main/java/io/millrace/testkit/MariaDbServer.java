package io.millrace.testkit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** An empty server of MariaDB or MySQL that lets {@code test} in with the password {@code test} and forgets everything when it is closed. */
public final class MariaDbServer implements AutoCloseable {
    public static final String USER = "test";
    public static final String PASSWORD = "test";

    /** The database of the tests. */
    public static final String DATABASE = "test";

    private final Path client;
    private final ServerProcess process;

    private MariaDbServer(Path client, ServerProcess process) {
        this.client = client;
        this.process = process;
    }

    /**
     * Starts a server and waits until it answers.
     *
     * @param options as on its command line, such as {@code --log-bin}
     */
    public static MariaDbServer start(String... options) throws Exception {
        Path program = RequiredProgram.find("mariadb-server", "mariadbd");
        Path install = RequiredProgram.find("mariadb-server", "mariadb-install-db");
        return start(
                program,
                data -> List.of(
                        install.toString(),
                        "--no-defaults",
                        "--auth-root-authentication-method=normal",
                        "--skip-test-db",
                        "--datadir=" + data),
                options);
    }

    /** MySQL instead, to which the client of MariaDB speaks as well. */
    public static MariaDbServer startMySql(String... options) throws Exception {
        // MariaDB has a mysqld, too, but not this beside it.
        Path program = RequiredProgram.findFromCondaForge("mysql-server", "mysql.server")
                .resolveSibling("mysqld");
        List<String> all = new ArrayList<>(List.of("--mysqlx=OFF")); // else it takes one more port
        all.addAll(List.of(options));
        return start(
                program,
                data -> List.of(program.toString(), "--no-defaults", "--initialize-insecure", "--datadir=" + data),
                all.toArray(String[]::new));
    }

    /** @param install makes the folder of the data */
    private static MariaDbServer start(Path program, Function<String, List<String>> install, String... options)
            throws Exception {
        Path client = RequiredProgram.find("mariadb-client", "mariadb");
        ServerProcess process = ServerProcess.start((port, folder) -> {
            String data = folder.resolve("data").toString();
            // A server deletes the temporary tables in this directory when it starts, including those of other servers.
            String temporary = "--tmpdir=" + folder;
            ServerProcess.run(Stream.concat(install.apply(data).stream(), Stream.of(temporary))
                    .toList());
            // What is written need not outlive the machine, only the process.
            List<String> command = new ArrayList<>(List.of(
                    program.toString(),
                    "--no-defaults",
                    "--datadir=" + data,
                    temporary,
                    "--bind-address=127.0.0.1",
                    "--port=" + port,
                    "--socket=" + folder.resolve("socket"),
                    "--pid-file=" + folder.resolve("pid"),
                    "--character-set-server=utf8mb4",
                    "--innodb-buffer-pool-size=32M",
                    "--innodb-flush-log-at-trx-commit=2"));
            command.addAll(List.of(options));
            return command;
        });
        MariaDbServer server = new MariaDbServer(client, process);
        try {
            server.awaitAnswer();
            server.run(
                    "CREATE DATABASE " + DATABASE + "; CREATE USER " + USER + "@'%' IDENTIFIED BY '" + PASSWORD
                            + "'; GRANT ALL ON *.* TO " + USER + "@'%'",
                    "mysql");
            return server;
        } catch (Throwable e) {
            server.close();
            throw e;
        }
    }

    public int port() {
        return process.port();
    }

    /** For a driver, with {@link #USER} and {@link #PASSWORD}. */
    public String jdbcUrl() {
        return "jdbc:mariadb://127.0.0.1:" + port() + "/" + DATABASE;
    }

    /** Runs SQL with the server's own client; rows come back a line each, with tabs between the columns. */
    public String execute(String sql) throws Exception {
        return run(sql, DATABASE);
    }

    private String run(String sql, String database) throws Exception {
        return ServerProcess.run(List.of(
                        client.toString(),
                        "--no-defaults",
                        "--user=root",
                        "--socket=" + process.folder().resolve("socket"),
                        "--default-character-set=utf8mb4",
                        "--batch",
                        "--skip-column-names",
                        "--execute=" + sql,
                        database))
                .strip();
    }

    /** Ends the server as a crash does, and starts it again with what it had. */
    public void restart() throws Exception {
        process.kill();
        process.start();
        awaitAnswer();
    }

    /** Shuts the server down, and starts it again. */
    public void restartCleanly() throws Exception {
        shutDown();
        process.start();
        awaitAnswer();
    }

    /** Takes a snapshot of the server's files, for which it restarts. */
    public void takeSnapshot() throws Exception {
        shutDown();
        process.saveData();
        process.start();
        awaitAnswer();
    }

    /** Restarts the server from the snapshot, which is used up. */
    public void restoreSnapshot() throws Exception {
        shutDown();
        process.restoreData();
        process.start();
        awaitAnswer();
    }

    private void shutDown() throws Exception {
        execute("SHUTDOWN");
        process.awaitEnd();
    }

    @Override
    public void close() throws IOException {
        process.close();
    }

    /** It takes connections before it can answer them. */
    private void awaitAnswer() throws Exception {
        Await.until("MariaDB answers", () -> {
            try {
                return run("SELECT 1", "mysql").equals("1");
            } catch (IOException e) {
                return false;
            }
        });
    }
}
