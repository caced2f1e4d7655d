package io.millrace.serve.http;

import io.javalin.http.Context;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Whether a request is from this machine, and not from a proxy here that speaks for somebody elsewhere. */
final class LocalRequests {

    private static final List<String> SIGNS_OF_A_PROXY = List.of("Forwarded", "X-Forwarded-For", "X-Real-IP", "Via");

    private LocalRequests() {}

    static boolean isLocal(Context context) {
        boolean isHere = isFromLocalhost(context)
                || context.req().getRemoteAddr().equals(context.req().getLocalAddr());
        return isHere && SIGNS_OF_A_PROXY.stream().allMatch(name -> context.header(name) == null);
    }

    private static boolean isFromLocalhost(Context context) {
        try {
            return HttpAddress.isLocalhost(InetAddress.getByName(context.req().getRemoteAddr()));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
