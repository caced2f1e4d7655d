package io.millrace.serve.http;

import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Handler;
import io.javalin.http.HandlerType;
import io.millrace.access.Access;
import io.millrace.access.Audit;
import io.millrace.access.AuditEntry;
import io.millrace.access.Rights;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.server.DetectorConnectionFactory;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.util.ssl.SslContextFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port of an HTTP server, and the set-up of Javalin that all of Millrace's servers share: origin checks, logins, security
 * headers and the audit log. The port is bound at once, so that the server can start later. If logins are required, it accepts
 * HTTP from this machine and HTTPS from anywhere.
 */
public final class HttpListener implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

    /** For the request line and the headers. A token that lists its groups can have tens of kilobytes. */
    static final int MAX_HEADER_BYTES = 64 << 10;

    private static final String CONTENT_POLICY =
            "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'";
    private static final Set<String> HERE = Set.of("127.0.0.1", "0.0.0.0", "::");

    /** After a restart, all browsers connect at once. */
    private static final int BACKLOG = 4096;

    /** A name or a key in a path may hold any character. Routes and rights go by the encoded path, so none is ambiguous. */
    private static final UriCompliance ANY_NAMES = UriCompliance.LEGACY.with(
            "ANY_NAMES",
            UriCompliance.Violation.AMBIGUOUS_PATH_PARAMETER,
            UriCompliance.Violation.SUSPICIOUS_PATH_CHARACTERS,
            UriCompliance.Violation.ILLEGAL_PATH_CHARACTERS);

    private final HttpAddress address;
    private final ServerSocketChannel channel;
    private final int port;
    private volatile @Nullable Server server;

    private HttpListener(HttpAddress address, ServerSocketChannel channel) {
        this.address = address;
        this.channel = channel;
        this.port = channel.socket().getLocalPort();
    }

    /**
     * Binds the port, or any free one if it is taken. Clients may come from then on; they wait until a server answers.
     *
     * @param what who listens there, for the message if nobody can
     */
    public static HttpListener bind(HttpAddress address, String what) {
        try {
            InetAddress host = InetAddress.getByName(address.host());
            ServerSocketChannel channel;
            try {
                channel = openChannel(host, address.port(), address.isShared());
            } catch (IOException e) {
                channel = openChannel(host, 0, false);
            }
            return new HttpListener(address, channel);
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.IN_USE,
                    what + " cannot listen on " + address.host() + ": " + e.getMessage(),
                    "Give an address of this machine.",
                    e);
        }
    }

    /** A port is shared if both sides say so. All allow it once they listen, and only a successor asks for it: to others it is taken. */
    private static ServerSocketChannel openChannel(InetAddress address, int port, boolean isShared) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            boolean canShare = channel.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT);
            if (canShare && isShared) {
                channel.setOption(StandardSocketOptions.SO_REUSEPORT, true);
            }
            channel.bind(new InetSocketAddress(address, port), BACKLOG);
            return canShare ? channel.setOption(StandardSocketOptions.SO_REUSEPORT, true) : channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** The port that is bound. */
    public int port() {
        return port;
    }

    /** Whether the wanted port was taken, so that another one is bound. */
    public boolean isOnOtherPort() {
        return address.port() != 0 && address.port() != port;
    }

    /** Where programs of this machine find it. */
    public String url() {
        return "http://" + (HERE.contains(address.host()) ? "localhost" : address.host()) + ":" + port;
    }

    /** For whoever waits for the first client before starting a server. */
    public ServerSocketChannel channel() {
        return channel;
    }

    /**
     * Starts a server on this port, which answers until {@link #close}.
     *
     * @param name for its threads
     * @param threads at most, one for each request that is answered at a time
     * @param rights which role a request takes
     * @param routes adds them, and decides how an {@link ApiException} looks to a client
     */
    public void serve(String name, int threads, Rights.OfPaths rights, Consumer<RoutesConfig> routes) {
        Javalin javalin = Javalin.create(config -> {
            configure(config, name, threads);
            guard(config.routes, rights);
            routes.accept(config.routes);
        });
        server = javalin.jettyServer().server();
        javalin.start();
    }

    private void guard(RoutesConfig routes, Rights.OfPaths rights) {
        OriginGuard origins = new OriginGuard(address.host(), address.allowedHosts());
        Access access = address.access();
        TrustedConnections trusted = new TrustedConnections(address);
        LoginGuard logins = access == null ? null : new LoginGuard(trusted, access, rights);
        routes.before(context -> {
            context.header("Content-Security-Policy", CONTENT_POLICY);
            context.header("X-Content-Type-Options", "nosniff");
            context.header("Referrer-Policy", "no-referrer");
            context.header("Cross-Origin-Resource-Policy", "same-origin");
            BrowserAccess browsers = address.browsers();
            if (browsers != null && browsers.admits(context, origins, logins != null)) {
                return;
            }
            origins.check(context);
            if (logins != null) {
                logins.check(context);
            } else {
                trusted.require(context);
            }
        });
        // Javalin decodes query parameters in the body's encoding, and drops them all if it does not know that.
        routes.before(RequestCharset::of);
        if (logins != null) {
            logins.addTo(routes);
        } else {
            trusted.keepDetailsFromOthers(routes);
        }
        routes.after(context -> audit(context, rights));
    }

    /** Adds a route. One for GET also handles HEAD, which Javalin would otherwise answer with 200 whatever GET returns. */
    public static void addRoute(RoutesConfig routes, HandlerType method, String path, Handler handler) {
        routes.addHttpHandler(method, path, handler);
        if (method.equals(HandlerType.GET)) {
            routes.addHttpHandler(HandlerType.HEAD, path, handler);
        }
    }

    /** Strangers change nothing, and must not be able to fill the record. */
    private static void audit(Context context, Rights.OfPaths rights) {
        String method = context.method().name();
        Caller caller = Caller.of(context);
        int status = context.statusCode();
        boolean isDone = status < 400;
        if (Rights.isChange(rights, method, context.path())
                && (status < 300 || (caller.user() != null && status == 403))) {
            Audit.record(new AuditEntry(caller.user(), caller.address(), "http", method, context.path(), isDone, null));
        }
    }

    private void configure(JavalinConfig config, String name, int threads) {
        config.startup.showJavalinBanner = false;
        config.startup.showOldJavalinVersionWarning = false;
        config.startup.startupWatcherEnabled = false;
        config.http.prefer405over404 = true;
        QueuedThreadPool pool = new QueuedThreadPool(threads, Math.min(threads, 4), 30_000);
        pool.setName(name);
        pool.setDaemon(true);
        config.jetty.threadPool = pool;
        config.jetty.modifyServer(jetty -> jetty.setErrorHandler(new MalformedRequests()));
        config.jetty.modifyServletContextHandler(
                context -> context.getServletHandler().setDecodeAmbiguousURIs(true));
        config.jetty.addConnector(this::connector);
    }

    private ServerConnector connector(Server server, HttpConfiguration http) {
        http.setUriCompliance(ANY_NAMES);
        http.setSendServerVersion(false);
        http.setRequestHeaderSize(MAX_HEADER_BYTES);
        HttpConnectionFactory plain = new HttpConnectionFactory(http);
        Access access = address.access();
        // No acceptor thread: a stop interrupts it, which leaks a connection that it is just accepting.
        ServerConnector connector = access == null
                ? new ServerConnector(server, 0, 1, plain)
                : new ServerConnector(server, 0, 1, new DetectorConnectionFactory(tls(http, access)), plain);
        // A stop waits for requests, but not for clients that merely keep a connection.
        connector.setShutdownIdleTimeout(50);
        try {
            connector.open(channel);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return connector;
    }

    private static SslConnectionFactory tls(HttpConfiguration http, Access access) {
        // Which names are ours is up to OriginGuard.
        http.addCustomizer(new SecureRequestCustomizer(false));
        SslContextFactory.Server factory = new SslContextFactory.Server();
        factory.setSslContext(access.tls());
        return new SslConnectionFactory(factory, "http/1.1");
    }

    /** Gives the requests that are being answered a second. */
    @Override
    public void close() {
        close(Duration.ofSeconds(1));
    }

    /** Stops the server, if there is one, and lets go of the port. Requests that outlast the wait are cut off. */
    public void close(Duration wait) {
        try {
            channel.close();
        } catch (IOException e) {
            // It is gone either way.
        }
        Server running = server;
        if (running != null) {
            running.setStopTimeout(wait.toMillis());
            try {
                running.stop();
            } catch (TimeoutException e) {
                LOG.debug("The server on port {} has stopped with requests in progress.", port, e);
            } catch (Exception e) {
                LOG.warn("The server on port {} has not stopped cleanly.", port, e);
            }
        }
    }
}
