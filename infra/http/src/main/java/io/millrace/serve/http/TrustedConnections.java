package io.millrace.serve.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.millrace.access.Rights;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.io.EndPoint;

/** The connections that need no login, and the guard of a server without logins, which answers only those. Thread-safe. */
final class TrustedConnections {
    private final HttpAddress address;
    private final Map<EndPoint, Boolean> known = Collections.synchronizedMap(new WeakHashMap<>());

    TrustedConnections(HttpAddress address) {
        this.address = address;
    }

    boolean includes(Context context) {
        EndPoint connection = ServletContextRequest.getServletContextRequest(context.req())
                .getServletChannel()
                .getEndPoint();
        Boolean isTrusted = known.get(connection);
        if (isTrusted == null) {
            isTrusted = connection.getRemoteSocketAddress() instanceof InetSocketAddress client
                    && connection.getLocalSocketAddress() instanceof InetSocketAddress server
                    && address.trusts(client, server);
            known.put(connection, isTrusted);
        }
        return isTrusted;
    }

    /** @throws ApiException if the request comes from anybody else, and its path is not open to all */
    void require(Context context) {
        if (!Rights.isOpen(context.path()) && !includes(context)) {
            throw new ApiException(403, "other_user", HttpAddress.ONLY_OWN_USER + ".", HttpAddress.HOW_TO_ADMIT_OTHERS);
        }
    }

    /** A supervisor needs to know that something is wrong, not what. */
    void keepDetailsFromOthers(RoutesConfig routes) {
        routes.after(context -> {
            if (Rights.isHealth(context.path()) && !includes(context)) {
                context.result("");
            }
        });
    }
}
