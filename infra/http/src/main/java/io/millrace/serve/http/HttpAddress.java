package io.millrace.serve.http;

import io.millrace.access.Access;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where HTTP is answered, and to whom.
 *
 * @param host the address to bind; {@code 127.0.0.1} is reachable from this machine only
 * @param port the port to bind; any free one if it is taken or 0
 * @param allowedHosts names by which the server may be called beside its own, such as that of a proxy before it
 * @param access who may come in from other machines, by TLS and a login; null: everybody who reaches the address
 * @param isShared whether to listen beside the process of Millrace that has the port, which is about to end
 * @param trustsLocal whether clients from 127.0.0.1 and ::1 need no login
 * @param browsers null if tokens are not accepted
 */
public record HttpAddress(
        String host,
        int port,
        Set<String> allowedHosts,
        @Nullable Access access,
        boolean isShared,
        boolean trustsLocal,
        @Nullable BrowserAccess browsers) {

    private static final Set<String> LOCALHOST_IS_REACHED = Set.of("127.0.0.1", "::1", "localhost", "0.0.0.0", "::");

    public HttpAddress(String host, int port, Set<String> allowedHosts, @Nullable Access access, boolean isShared) {
        this(host, port, allowedHosts, access, isShared, true, null);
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
        return new HttpAddress(host, port, allowedHosts, access, true, trustsLocal, browsers);
    }

    /** For another server of the process, which accepts no tokens. */
    public HttpAddress withPort(int newPort) {
        return new HttpAddress(host, newPort, allowedHosts, access, false, trustsLocal, null);
    }

    /** Whether a client needs no login at a server that has logins. */
    public boolean trusts(InetAddress client) {
        return trustsLocal && isLocalhost(client);
    }

    /** Whether programs of this machine need a login, when they connect to {@link HttpListener#url}. */
    public boolean asksOwnMachine() {
        return access != null && !(trustsLocal && LOCALHOST_IS_REACHED.contains(host));
    }

    /** Not the rest of 127.0.0.0/8: the proxy of a service mesh passes on other machines' connections from there. */
    static boolean isLocalhost(InetAddress address) {
        return address.isLoopbackAddress()
                && (address instanceof Inet6Address || address.getHostAddress().equals("127.0.0.1"));
    }
}
