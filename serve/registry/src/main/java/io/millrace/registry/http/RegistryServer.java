package io.millrace.registry.http;

import io.millrace.serve.http.HttpDoor;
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
    private final HttpDoor door;
    private final Selector firstClient;
    private @Nullable RegistryApi api;
    private boolean isClosed;

    private RegistryServer(RegistryOptions options, HttpDoor door) throws IOException {
        this.options = options;
        this.door = door;
        this.firstClient = Selector.open();
        door.channel().configureBlocking(false);
        door.channel().register(firstClient, SelectionKey.OP_ACCEPT);
    }

    /** Takes the port, or any free one if it is taken, and returns at once. */
    public static RegistryServer start(RegistryOptions options) {
        HttpDoor door = HttpDoor.take(options.address(), "The schema registry");
        try {
            RegistryServer server = new RegistryServer(options, door);
            Thread thread = new Thread(server::awaitFirstClient, "millrace-registry");
            thread.setDaemon(true);
            thread.start();
            return server;
        } catch (IOException e) {
            door.close();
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
                    door.channel().configureBlocking(true);
                    api = RegistryApi.start(options.bootstrapServers(), door);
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
        return door.port();
    }

    /** Whether the wanted port was taken, so that another one is bound. */
    public boolean isOnOtherPort() {
        return door.isOnOtherPort();
    }

    /** What clients of this machine call {@code schema.registry.url}. */
    public String url() {
        return door.url();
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
        door.close();
    }
}
