package io.millrace.server.project;

import io.millrace.backbone.BrokerOptions;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The ports on which commands look for a broker and a registry if no server runs and none is named. Outside a project, they use what listens
 * there, as Kafka's tools do. In a project they never do, since it may belong to another project.
 */
public final class StandardPorts {
    private static final int CONNECT_TIMEOUT_MILLIS = 300;

    private StandardPorts() {}

    public static boolean isTaken(int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** The project that a folder is in, unless a process runs it. */
    public static Optional<Path> stoppedProject(Path folder) {
        if (FolderClaim.find(folder).isPresent()) {
            return Optional.empty();
        }
        for (Path at = folder.toAbsolutePath().normalize(); at != null; at = at.getParent()) {
            if (FolderClaim.hasRun(at) || Files.exists(at.resolve("millrace.yaml"))) {
                return Optional.of(at);
            }
        }
        return Optional.empty();
    }

    /** {@link FolderClaim#broker}, for a command that connects to it. */
    public static String broker(Path folder) {
        String broker = FolderClaim.broker(folder);
        requireNotForeign(BrokerOptions.KAFKA_PORT, folder, "--broker " + broker);
        return broker;
    }

    /** Whether the folder is in a project that does not run, so that whatever listens on the port is not its own. */
    public static boolean isForeign(int port, Path folder) {
        return stoppedProject(folder).isPresent() && isTaken(port);
    }

    /**
     * Fails if the port {@link #isForeign}.
     *
     * @param option with which the user can name it all the same, with its value
     */
    public static void requireNotForeign(int port, Path folder, String option) {
        if (isForeign(port, folder)) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "No server is running for " + stoppedProject(folder).orElse(folder) + ", and port " + port
                            + " may belong to another project",
                    "Start the project with 'millrace up'. To use what listens there, add " + option + ".",
                    null);
        }
    }

    /** For a server that has to know its address before it starts. */
    public static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
