package io.millrace.serve.http;

import io.millrace.access.Access;
import io.millrace.access.PeerUser;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where HTTP is answered, and to whom.
 *
 * @param host the address to bind; {@code 127.0.0.1} is reachable from this machine only
 * @param port the port to bind; any free one if it is taken or 0
 * @param allowedHosts names by which the server may be called beside its own, such as that of a proxy before it
 * @param access who may come in by TLS and a login; null if there are no logins
 * @param isShared whether to listen beside the process of Millrace that has the port, which is about to end
 * @param trust who needs no login
 * @param browsers null if tokens are not accepted
 */
public record HttpAddress(
        String host,
        int port,
        Set<String> allowedHosts,
        @Nullable Access access,
        boolean isShared,
        Trust trust,
        @Nullable BrowserAccess browsers) {

    public enum Trust {
        NOBODY,
        /** The Unix user of this process; see {@link PeerUser}. */
        OWN_USER,
        EVERYBODY
    }

    public static final String ONLY_OWN_USER =
            "This server has no logins, so it answers only the Unix user that runs it";
    public static final String HOW_TO_ADMIT_OTHERS =
            "Connect as that user, or create logins with 'millrace secure' and start the server with --secure .millrace/secure.";

    private static final Set<String> LOCALHOST_IS_REACHED = Set.of("127.0.0.1", "::1", "localhost", "0.0.0.0", "::");

    public HttpAddress(String host, int port, Set<String> allowedHosts, @Nullable Access access, boolean isShared) {
        this(host, port, allowedHosts, access, isShared, Trust.OWN_USER, null);
    }

    public HttpAddress(String host, int port, Set<String> allowedHosts, @Nullable Access access) {
        this(host, port, allowedHosts, access, false);
    }

    public HttpAddress {
        allowedHosts = Set.copyOf(allowedHosts);
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("A port is between 0 and 65535: port=" + port);
        }
    }

    public static HttpAddress onThisMachine(int port) {
        return new HttpAddress("127.0.0.1", port, Set.of(), null);
    }

    public HttpAddress shared() {
        return new HttpAddress(host, port, allowedHosts, access, true, trust, browsers);
    }

    /** For another server of the process, which accepts no tokens. */
    public HttpAddress withPort(int newPort) {
        return new HttpAddress(host, newPort, allowedHosts, access, false, trust, null);
    }

    /** Whether a client needs no login. Ask once for each connection. */
    public boolean trusts(InetSocketAddress client, InetSocketAddress server) {
        return switch (trust) {
            case NOBODY -> false;
            case OWN_USER ->
                (access == null || isLocalhost(client.getAddress()))
                        && PeerUser.of(client, server) == PeerUser.Owner.OWN;
            case EVERYBODY -> true;
        };
    }

    public boolean trusts(Socket accepted) {
        return trusts(
                new InetSocketAddress(accepted.getInetAddress(), accepted.getPort()),
                new InetSocketAddress(accepted.getLocalAddress(), accepted.getLocalPort()));
    }

    /** Whether programs of this machine need a login, when they connect to {@link HttpListener#url}. */
    public boolean asksOwnMachine() {
        return access != null && !(trust == Trust.OWN_USER && LOCALHOST_IS_REACHED.contains(host));
    }

    /** Not the rest of 127.0.0.0/8: the proxy of a service mesh passes on other machines' connections from there. */
    static boolean isLocalhost(InetAddress address) {
        return address.isLoopbackAddress()
                && (address instanceof Inet6Address || address.getHostAddress().equals("127.0.0.1"));
    }
}
