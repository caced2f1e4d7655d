package io.millrace.bench.stack;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Starts servers on this machine, with their output in a file. */
final class Servers {
    private static final long START_LIMIT_NANOS = TimeUnit.MINUTES.toNanos(3);
    private static final long CHECK_MILLIS = 100;

    private Servers() {}

    /** Distinct ports that are free at the moment. */
    static int[] freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().mapToInt(ServerSocket::getLocalPort).toArray();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    /** A new temporary folder in which a sync takes its time. Many systems keep {@code /tmp} in memory. */
    static Path folderOnDisk() throws IOException {
        for (Path parent : List.of(Path.of(System.getProperty("java.io.tmpdir")), Path.of("/var/tmp"))) {
            if (Files.isWritable(parent)
                    && !List.of("tmpfs", "ramfs")
                            .contains(Files.getFileStore(parent).type())) {
                return Files.createTempDirectory(parent, "millrace-bench");
            }
        }
        throw new MillraceException(
                ErrorCode.UNAVAILABLE,
                "No temporary folder is on a disk, so the results would leave out the broker's syncs",
                "Name one with MILLRACE_JAVA_OPTIONS=-Djava.io.tmpdir=FOLDER.",
                null);
    }

    static Process start(ProcessBuilder command, Path log) throws IOException {
        return command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    }

    /** Waits until the process accepts connections; fails with its output if it does not. */
    static void awaitPort(String name, Process process, int port, Path log) throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        while (!process.waitFor(CHECK_MILLIS, TimeUnit.MILLISECONDS)
                && System.nanoTime() - startNanos < START_LIMIT_NANOS) {
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return;
            } catch (IOException e) {
                // not yet
            }
        }
        throw new MillraceException(ErrorCode.UNAVAILABLE, name + " did not start:\n" + Files.readString(log));
    }

    static void kill(Process process) {
        process.destroyForcibly().onExit().join();
    }
}
