package io.millrace.registry.http;

import io.millrace.base.Threads;
import io.millrace.serve.http.HttpListener;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A schema registry in this process. Most who start Millrace never ask it anything, so until somebody does it is a port and a
 * thread that waits there: no server, no Kafka clients, no topic.
 */
public final class RegistryServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryServer.class);

    private final RegistryOptions options;
    private final HttpListener listener;
    private final Selector firstClient;
    private @Nullable RegistryApi api;
    private boolean isClosed;

    private RegistryServer(RegistryOptions options, HttpListener listener) throws IOException {
        this.options = options;
        this.listener = listener;
        this.firstClient = Selector.open();
        listener.channel().configureBlocking(false);
        listener.channel().register(firstClient, SelectionKey.OP_ACCEPT);
    }

    /** Takes the port, or any free one if it is taken, and returns at once. */
    public static RegistryServer start(RegistryOptions options) {
        HttpListener listener = HttpListener.bind(options.address(), "The schema registry");
        try {
            RegistryServer server = new RegistryServer(options, listener);
            Threads.startDaemon("millrace-registry", server::awaitFirstClient);
            return server;
        } catch (IOException e) {
            listener.close();
            throw new UncheckedIOException(e);
        }
    }

    /** The client waits in the port's queue meanwhile, and is served as all later ones. */
    private void awaitFirstClient() {
        try {
            firstClient.select();
            synchronized (this) {
                if (!isClosed) {
                    firstClient.close();
                    listener.channel().configureBlocking(true);
                    api = RegistryApi.start(options.bootstrapServers(), listener);
                }
            }
        } catch (IOException | RuntimeException e) {
            if (!(e instanceof ClosedSelectorException)) {
                LOG.error("The schema registry does not start.", e);
            }
        }
    }

    /** The port that is bound. */
    public int port() {
        return listener.port();
    }

    /** Whether the wanted port was taken, so that another one is bound. */
    public boolean isOnOtherPort() {
        return listener.isOnOtherPort();
    }

    /** What clients of this machine call {@code schema.registry.url}. */
    public String url() {
        return listener.url();
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            if (api != null) {
                api.close();
            }
        }
        try {
            firstClient.close();
        } catch (IOException e) {
            LOG.warn("The registry does not stop waiting: {}", e.getMessage());
        }
        listener.close();
    }
}
