package io.millrace.bench.stack;

import io.millrace.base.FileTrees;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An empty PostgreSQL server in a temporary folder, on a free port of 127.0.0.1. */
final class LocalPostgres implements AutoCloseable {
    static final String USER = "bench";

    /** Like a broker with Kafka's defaults, it survives the crash of a process but not a power failure. */
    private static final List<String> SETTINGS = List.of(
            "listen_addresses=127.0.0.1",
            "unix_socket_directories=",
            "fsync=off",
            "full_page_writes=off",
            "max_wal_size=4GB");

    /** PostgreSQL refuses to run as root. */
    private static final boolean IS_ROOT = "root".equals(System.getProperty("user.name"));

    private static final List<String> AS_NOBODY =
            List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", "--");
    private static final String STARTING_UP = "57P03";

    private final Path programs;
    private final String password = UUID.randomUUID().toString();
    private @Nullable Path folder;
    private @Nullable Process server;
    private int port;

    /** @param programs see {@link #find} */
    LocalPostgres(Path programs) {
        this.programs = programs;
    }

    /**
     * The folder with PostgreSQL's server programs.
     *
     * @param given the only folder to look into; null: the {@code PATH}, and where Debian installs them
     */
    static Path find(@Nullable Path given) throws IOException {
        for (Path candidate : given == null ? usualFolders() : List.of(given)) {
            if (Stream.of("initdb", "postgres", "pg_ctl")
                    .allMatch(name -> Files.isExecutable(candidate.resolve(name)))) {
                return candidate.toAbsolutePath();
            }
        }
        throw new MillraceException(
                ErrorCode.NOT_FOUND,
                "PostgreSQL's programs initdb, postgres and pg_ctl were not found "
                        + (given == null ? "on this machine" : "in " + given),
                "Install the server (Debian: apt install postgresql; macOS: brew install postgresql), or name the folder of its"
                        + " programs with --postgres.",
                null);
    }

    private static List<Path> usualFolders() throws IOException {
        List<Path> folders = new ArrayList<>();
        for (String entry : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
            folders.add(Path.of(entry));
        }
        Path debian = Path.of("/usr/lib/postgresql");
        if (Files.isDirectory(debian)) {
            try (Stream<Path> versions = Files.list(debian)) {
                versions.sorted(Comparator.reverseOrder()).forEach(version -> folders.add(version.resolve("bin")));
            }
        }
        return folders;
    }

    /** @param moreSettings such as {@code wal_level=logical} */
    void start(String... moreSettings) throws IOException, InterruptedException {
        Path home = Files.createTempDirectory("millrace-bench-postgres");
        folder = home;
        Files.writeString(home.resolve("password"), password);
        if (IS_ROOT) {
            Files.setAttribute(home.resolve("password"), "unix:uid", 65_534);
            Files.setAttribute(home, "unix:uid", 65_534);
        }
        Path log = home.resolve("log");
        ProcessBuilder initdb = command(
                "initdb",
                "-D",
                "data",
                "--username=" + USER,
                "--pwfile=password",
                "--auth=scram-sha-256",
                "--no-locale",
                "--encoding=UTF8",
                "--no-sync");
        if (Servers.start(initdb, log).waitFor() != 0) {
            throw new MillraceException(ErrorCode.UNAVAILABLE, "PostgreSQL's initdb failed:\n" + Files.readString(log));
        }
        port = Servers.freePorts(1)[0];
        ProcessBuilder postgres = command("postgres", "-D", "data", "-p", String.valueOf(port));
        Stream.concat(SETTINGS.stream(), Stream.of(moreSettings))
                .forEach(setting -> postgres.command().addAll(List.of("-c", setting)));
        server = Servers.start(postgres, log);
        Servers.awaitPort("PostgreSQL", server, port, log);
        while (isStartingUp()) {
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    private boolean isStartingUp() {
        try {
            connect().close();
            return false;
        } catch (SQLException e) {
            return STARTING_UP.equals(e.getSQLState());
        }
    }

    private ProcessBuilder command(String program, String... arguments) {
        List<String> command = new ArrayList<>(IS_ROOT ? AS_NOBODY : List.of());
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(Objects.requireNonNull(folder).toFile());
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
    }

    /** As {@code millrace init --from} takes it. */
    String importUrl() {
        return "postgresql://" + USER + "@127.0.0.1:" + port + "/postgres";
    }

    String password() {
        return password;
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url(), USER, password);
    }

    ProcessHandle process() {
        return Objects.requireNonNull(server).toHandle();
    }

    @Override
    public void close() throws IOException {
        if (folder == null) {
            return;
        }
        if (server != null) {
            // A killed server would leave its shared memory behind.
            Servers.start(command("pg_ctl", "stop", "-D", "data", "--mode=immediate"), folder.resolve("stop.log"))
                    .onExit()
                    .join();
            Servers.kill(server);
        }
        FileTrees.delete(folder);
    }
}
