package io.millrace.testkit;

import io.millrace.base.FileTrees;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * A real server for a test: on a port of 127.0.0.1 that was free, with an empty folder of its own. It is gone when it is
 * closed, and also when this JVM ends in whatever way.
 *
 * <pre>
 * Path redis = RequiredProgram.find("redis-server", "redis-server");
 * ServerProcess server = ServerProcess.start((port, folder) -&gt;
 *         List.of(redis.toString(), "--bind", "127.0.0.1", "--port", port.toString(), "--dir", folder.toString()));
 * </pre>
 */
public final class ServerProcess implements AutoCloseable {

    /** The command of a server; it may prepare the folder with {@link #run}. */
    @FunctionalInterface
    public interface Command {
        List<String> on(Integer port, Path folder) throws Exception;
    }

    /** Servers refuse to run as root, or they change the user and cannot read their files any more. */
    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    private static final List<String> AS_NOBODY =
            List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "--");

    /** A session of its own, so that what the server starts ends with it. Standard input ends with this JVM, even if killed. */
    private static final String UNTIL_INPUT_ENDS = """
            exec 3<&0
            setsid "$@" 3<&- < /dev/null & server=$!
            (cat <&3 > /dev/null; kill -KILL -$server) > /dev/null 2>&1 & watch=$!
            wait $server; code=$?
            kill $watch
            exit $code
            """;

    private final Path folder;
    private final int port;
    private final List<String> command;
    private final boolean isOther;
    private Process process;

    private ServerProcess(Path folder, int port, boolean isOther, Command command) throws Exception {
        this.folder = folder;
        this.isOther = isOther;
        this.port = port;
        this.command = command.on(port, folder);
    }

    /** Starts a server and waits until it takes connections. */
    public static ServerProcess start(Command command) throws Exception {
        return start(true, command);
    }

    /** The same for one that runs as any user, and reads files of this one: a program in Java, with the jars of the test. */
    public static ServerProcess startAsSelf(Command command) throws Exception {
        return start(false, command);
    }

    private static ServerProcess start(boolean isOther, Command command) throws Exception {
        // A short name: the path of a Unix socket in it may have only 107 bytes.
        Path folder = Files.createTempDirectory("srv");
        try {
            if (ROOT && isOther) {
                Files.setOwner(
                        folder,
                        FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName("nobody"));
            }
            ServerProcess server = new ServerProcess(folder, freePort(), isOther, command);
            server.start();
            return server;
        } catch (Throwable e) {
            FileTrees.delete(folder);
            throw e;
        }
    }

    public int port() {
        return port;
    }

    /** The folder of its own, which is gone after {@link #close}. */
    public Path folder() {
        return folder;
    }

    /** What the server has written to its standard output and error. */
    public String log() throws IOException {
        return Files.exists(logFile()) ? Files.readString(logFile()) : "";
    }

    /** Starts the server again after {@link #kill}, on the same port and with the same files. */
    public void start() throws Exception {
        List<String> watched = new ArrayList<>(List.of("sh", "-c", UNTIL_INPUT_ENDS, "sh"));
        watched.addAll(isOther ? asUser(command) : command);
        process = new ProcessBuilder(watched)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
                .start();
        try {
            Await.until(command.get(0) + " takes connections", () -> {
                if (!process.isAlive()) {
                    throw new IOException(command + " ended with code " + process.exitValue());
                }
                return takesConnections();
            });
        } catch (Throwable e) {
            e.addSuppressed(new IOException("It wrote: " + log()));
            kill();
            throw e;
        }
    }

    /** Copies the folder {@code data} of a stopped server, as a snapshot of its volume would. */
    void saveData() throws Exception {
        run(List.of(
                "cp",
                "-a",
                folder.resolve("data").toString(),
                folder.resolve("snapshot").toString()));
    }

    /** Puts back what {@link #saveData} has copied. */
    void restoreData() throws IOException {
        FileTrees.delete(folder.resolve("data"));
        Files.move(folder.resolve("snapshot"), folder.resolve("data"));
    }

    /** Waits for a server that was asked to shut down. */
    public void awaitEnd() throws Exception {
        Await.until(command.get(0) + " shuts down", () -> !process.isAlive());
    }

    /** Ends the server at once, as a crash does. */
    public void kill() throws IOException {
        process.getOutputStream().close();
        try {
            if (!process.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException(command + " does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ends the server and deletes its folder. A second call does nothing. */
    @Override
    public void close() throws IOException {
        kill();
        FileTrees.delete(folder);
    }

    /** Runs a program to its end, as the user that servers run as; what it has written. */
    public static String run(List<String> command) throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(asUser(command)).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " ended with code " + process.exitValue() + ":\n" + output);
        }
        return output;
    }

    private static List<String> asUser(List<String> command) {
        List<String> whole = new ArrayList<>(ROOT ? AS_NOBODY : List.of());
        whole.addAll(command);
        return whole;
    }

    private Path logFile() {
        return folder.resolve("server.log");
    }

    private boolean takesConnections() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1000);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Below the ports that systems give to connections: nobody else gets it until the server takes it. */
    public static int freePort() throws IOException {
        for (int attempt = 0; ; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (IOException e) {
                if (attempt == 100) {
                    throw e;
                }
            }
        }
    }
}
