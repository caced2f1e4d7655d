package io.millrace.serve.http;

import io.javalin.http.Context;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Predicate;

/** Whether a request is from this machine, and not from a proxy here that speaks for somebody elsewhere. */
final class LocalRequests {

    private static final List<String> SIGNS_OF_A_PROXY = List.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via");

    private LocalRequests() {}

    static boolean isLocal(Context context) {
        boolean isHere = comesFrom(context, HttpAddress::isLocalhost)
                || context.req().getRemoteAddr().equals(context.req().getLocalAddr());
        return isHere && SIGNS_OF_A_PROXY.stream().allMatch(name -> context.header(name) == null);
    }

    static boolean comesFrom(Context context, Predicate<InetAddress> addresses) {
        try {
            return addresses.test(InetAddress.getByName(context.req().getRemoteAddr()));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
