package io.millrace.connect.testkit;

import io.millrace.base.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/** Stands before a server on this machine. On request, it passes on only the beginning of an answer, and keeps that connection open. */
public final class StallingProxy implements AutoCloseable {
    private static final String END_OF_HEADERS = "\r\n\r\n";

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicBoolean stallsNext = new AtomicBoolean();

    StallingProxy() throws IOException {}

    /** Starts to forward to a port, and returns its own. Called once. */
    public int before(int port) {
        Threads.startDaemon("proxy", () -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    sockets.add(client);
                    Socket server = new Socket(InetAddress.getLoopbackAddress(), port);
                    sockets.add(server);
                    Threads.startDaemon("proxy requests", () -> copy(client, server, new AtomicBoolean()));
                    Threads.startDaemon("proxy answers", () -> copy(server, client, stallsNext));
                }
            } catch (IOException e) {
                // The proxy is closed.
            }
        });
        return listener.getLocalPort();
    }

    /** The same for the port in a URL. */
    public String before(String url) {
        return Pattern.compile("(?<=:)\\d+(?=/|$)")
                .matcher(url)
                .replaceFirst(port -> Integer.toString(before(Integer.parseInt(port.group()))));
    }

    void stallNextAnswer() {
        stallsNext.set(true);
    }

    boolean hasStalled() {
        return !stallsNext.get();
    }

    private static void copy(Socket from, Socket to, AtomicBoolean stalls) {
        byte[] bytes = new byte[1 << 16];
        try {
            for (int size = from.getInputStream().read(bytes);
                    size >= 0;
                    size = from.getInputStream().read(bytes)) {
                if (stalls.getAndSet(false)) {
                    int headers = new String(bytes, 0, size, StandardCharsets.ISO_8859_1).indexOf(END_OF_HEADERS);
                    to.getOutputStream().write(bytes, 0, headers < 0 ? size - 1 : headers + END_OF_HEADERS.length());
                    return;
                }
                to.getOutputStream().write(bytes, 0, size);
            }
        } catch (IOException e) {
            // One side has hung up.
        }
        close(to);
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        sockets.forEach(StallingProxy::close);
    }
}
