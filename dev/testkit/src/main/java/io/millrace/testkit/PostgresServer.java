package io.millrace.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An empty PostgreSQL server that lets {@code postgres} in without a password and forgets everything when it is closed. */
public final class PostgresServer implements AutoCloseable {

    public static final String USER = "postgres";

    private final Path programs;
    private final ServerProcess process;

    private PostgresServer(Path programs, ServerProcess process) {
        this.programs = programs;
        this.process = process;
    }

    /**
     * Starts a server and waits until it answers.
     *
     * @param settings as in {@code postgresql.conf}, such as {@code wal_level=logical}
     */
    public static PostgresServer start(String... settings) throws Exception {
        return start(
                (programs, data) -> initialize(programs, data, "--no-locale"),
                RequiredProgram.find("postgresql", "postgres"),
                settings);
    }

    /** The same with a default collation of ICU, such as {@code en-US}. */
    public static PostgresServer startWithIcu(String locale, String... settings) throws Exception {
        return start(
                (programs, data) -> initialize(
                        programs, data, "--locale=C.utf8", "--locale-provider=icu", "--icu-locale=" + locale),
                RequiredProgram.find("postgresql", "postgres"),
                settings);
    }

    /** The same with a copy of a data directory, which any user must be able to read. Needs the major version that wrote it. */
    public static PostgresServer startFrom(Path original, String... settings) throws Exception {
        return start(
                (programs, data) -> {
                    ServerProcess.run(List.of("cp", "-R", original.toString(), data));
                    ServerProcess.run(List.of("chmod", "700", data));
                },
                RequiredProgram.findPostgres(
                        Files.readString(original.resolve("PG_VERSION")).strip()),
                settings);
    }

    @FunctionalInterface
    private interface DataDirectory {
        void create(Path programs, String path) throws Exception;
    }

    private static void initialize(Path programs, String data, String... locale) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                programs.resolve("initdb").toString(),
                "--pgdata=" + data,
                "--username=" + USER,
                "--auth=trust",
                "--encoding=UTF8",
                "--no-sync"));
        command.addAll(List.of(locale));
        ServerProcess.run(command);
    }

    private static PostgresServer start(DataDirectory directory, Path found, String... settings) throws Exception {
        Path program = found.toRealPath();
        Path programs = program.resolveSibling("");
        ServerProcess process = ServerProcess.start((port, folder) -> {
            String data = folder.resolve("data").toString();
            directory.create(programs, data);
            List<String> command = new ArrayList<>(List.of(program.toString(), "-D", data, "-p", port.toString()));
            for (String setting : defaults()) {
                command.addAll(List.of("-c", setting));
            }
            for (String setting : settings) {
                command.addAll(List.of("-c", setting));
            }
            return command;
        });
        PostgresServer server = new PostgresServer(programs, process);
        try {
            server.awaitAnswer();
            return server;
        } catch (Throwable e) {
            server.close();
            throw e;
        }
    }

    /** What is written need not outlive the machine, only the process. A Unix socket's path would be too long in some tests. */
    private static List<String> defaults() {
        return List.of("listen_addresses=127.0.0.1", "unix_socket_directories=", "fsync=off");
    }

    /** One of the programs that come with it, such as {@code pg_dump}. */
    public Path program(String name) {
        return programs.resolve(name);
    }

    public int port() {
        return process.port();
    }

    /** For a driver; the user is {@link #USER}, the password does not matter. */
    public String jdbcUrl() {
        return "jdbc:postgresql://127.0.0.1:" + port() + "/postgres";
    }

    /** Runs SQL with the server's own client; rows come back a line each, with {@code |} between the columns. */
    public String execute(String sql) throws Exception {
        return ServerProcess.run(List.of(
                        programs.resolve("psql").toString(),
                        "--no-psqlrc",
                        "--quiet",
                        "--no-align",
                        "--tuples-only",
                        "--set=ON_ERROR_STOP=1",
                        "--dbname=postgresql://" + USER + "@127.0.0.1:" + port() + "/postgres",
                        "--command=" + sql))
                .strip();
    }

    /** Ends the server as a crash does, and starts it again with what it had. */
    public void restart() throws Exception {
        process.kill();
        Await.until("the processes of its connections have noticed", () -> {
            try {
                process.start();
                return true;
            } catch (IOException e) {
                return false;
            }
        });
        awaitAnswer();
    }

    /** Shuts the server down as {@code pg_ctl restart} does, and starts it again. */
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
        ServerProcess.run(List.of(
                programs.resolve("pg_ctl").toString(),
                "stop",
                "--no-wait",
                "--pgdata=" + process.folder().resolve("data")));
        process.awaitEnd();
    }

    @Override
    public void close() throws IOException {
        process.close();
    }

    /** It takes connections before it can answer them. */
    private void awaitAnswer() throws Exception {
        String ready = programs.resolve("pg_isready").toString();
        List<String> command = List.of(ready, "--quiet", "--host=127.0.0.1", "--port=" + port());
        Await.until(
                "PostgreSQL answers", () -> new ProcessBuilder(command).start().waitFor() == 0);
    }
}
