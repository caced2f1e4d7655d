package io.millrace.serve.http;

import io.javalin.Javalin;
import io.millrace.access.Rights;
import java.nio.channels.ServerSocketChannel;

/** @deprecated use {@link HttpListener} */
@Deprecated
public final class HttpDoor implements AutoCloseable {
    private final HttpListener listener;

    private HttpDoor(HttpListener listener) {
        this.listener = listener;
    }

    public static HttpDoor take(HttpAddress address, String what) {
        return new HttpDoor(HttpListener.bind(address, what));
    }

    public int port() {
        return listener.port();
    }

    public boolean isOnOtherPort() {
        return listener.isOnOtherPort();
    }

    public String url() {
        return listener.url();
    }

    public ServerSocketChannel channel() {
        return listener.channel();
    }

    public Javalin server(String name, int threads, Rights.OfPaths rights) {
        return listener.createServer(name, threads, rights);
    }

    @Override
    public void close() {
        listener.close();
    }
}
