package io.millrace.serve.http;

import io.javalin.http.Context;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other web sites out of a server that the reader's browser reaches: a page from elsewhere may neither post events (its
 * {@code Origin} is not ours) nor read tables by giving its own name our address (its {@code Host} is not ours).
 */
public final class OriginGuard {

    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");
    private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|\\[[0-9a-f:.%]+]");

    /** Ends of names that no public name server answers for. */
    private static final Pattern PRIVATE_NAME =
            Pattern.compile("[^.]+|.*\\.(localhost|local|lan|internal|intranet|home\\.arpa|test)");

    private final boolean isLoopbackOnly;
    private final Set<String> names;
    private @Nullable Set<String> machineNames;

    /** @param names other names by which the server may be called, such as that of a proxy before it */
    public OriginGuard(String boundHost, Set<String> names) {
        this.isLoopbackOnly = LOOPBACK.contains(boundHost) || boundHost.equals("::1");
        this.names = Stream.concat(names.stream(), Stream.of(boundHost))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    /** @throws ApiException if the request is not for this server */
    void checkHost(Context context) {
        String host = context.host() == null ? "" : context.host();
        if (!isOurs(withoutPort(host).toLowerCase(Locale.ROOT))) {
            throw new ApiException(
                    403,
                    "foreign_host",
                    isLoopbackOnly
                            ? "This server answers on this machine only, not as '" + host + "'."
                            : "This server does not accept the host name '" + host + "'.",
                    isLoopbackOnly
                            ? "Use http://localhost, or start the server with --host, or with --allow-host "
                                    + withoutPort(host) + " if a proxy uses that name."
                            : "Use its address, or start the server with --allow-host " + withoutPort(host) + ".");
        }
    }

    static boolean isSameOrigin(Context context) {
        return Objects.equals(context.host(), authority(String.valueOf(context.header("Origin"))));
    }

    /** @throws ApiException if the request is not for this server, or from a page of another one */
    public void check(Context context) {
        checkHost(context);
        String origin = context.header("Origin");
        if (origin != null && !isSameOrigin(context)) {
            throw new ApiException(
                    403,
                    "foreign_origin",
                    "Requests from pages of '" + origin + "' are not accepted.",
                    "Call the API from a server, or give the page a token and start the server with --allow-origin.");
        }
    }

    /**
     * A site on the web can have its name lead to any address, so a name is ours only if it cannot be such a site's. An
     * address is always the one that was asked.
     */
    private boolean isOurs(String host) {
        if (names.contains(host) || LOOPBACK.contains(host)) {
            return true;
        }
        return !isLoopbackOnly
                && (ADDRESS.matcher(host).matches()
                        || PRIVATE_NAME.matcher(host).matches()
                        || machineNames().contains(host));
    }

    /** What this machine calls itself. Asked for once, and only when needed: the system may have to look it up. */
    private synchronized Set<String> machineNames() {
        if (machineNames == null) {
            try {
                InetAddress machine = InetAddress.getLocalHost();
                machineNames = Stream.of(machine.getHostName(), machine.getCanonicalHostName())
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .collect(Collectors.toSet());
            } catch (UnknownHostException e) {
                machineNames = Set.of();
            }
        }
        return machineNames;
    }

    private static String withoutPort(String host) {
        int colon = host.lastIndexOf(':');
        return colon > host.lastIndexOf(']') ? host.substring(0, colon) : host;
    }

    private static String authority(String origin) {
        try {
            return String.valueOf(URI.create(origin).getAuthority());
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
