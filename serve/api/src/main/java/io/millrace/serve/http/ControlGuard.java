package io.millrace.serve.http;

import io.javalin.http.Context;
import java.util.regex.Pattern;

/**
 * Lets only this machine start and stop pipelines, or whoever has logged in and may: neither another machine, nor a proxy here
 * that speaks for one, nor a web site that has its own name lead here.
 */
final class ControlGuard {

    /** Names can be made to lead anywhere, addresses cannot. */
    private static final Pattern ADDRESS = Pattern.compile("(localhost|[0-9.]+|\\[[0-9a-fA-F:.%]+])(:\\d+)?");

    private ControlGuard() {}

    static boolean allows(Context context) {
        try {
            check(context);
            return true;
        } catch (ApiException e) {
            return false;
        }
    }

    static void check(Context context) {
        boolean hasLoggedIn = Caller.of(context).user() != null;
        if (!hasLoggedIn && !LocalRequests.isLocal(context)) {
            throw new ApiException(
                    403,
                    "not_from_here",
                    "Without a login, pipelines can be started and stopped only from the machine that runs them.",
                    "Use the command line there, such as 'millrace restart NAME'.");
        }
        String host = context.host() == null ? "" : context.host();
        if (!hasLoggedIn && !ADDRESS.matcher(host).matches()) {
            throw new ApiException(
                    403,
                    "foreign_host",
                    "Pipelines cannot be started or stopped through the host name '" + host + "'.",
                    "Use http://localhost, or the machine's address.");
        }
        String site = context.header("Sec-Fetch-Site");
        if (site != null && !site.equals("same-origin")) {
            throw new ApiException(
                    403,
                    "foreign_origin",
                    "Requests from pages of other sites are not accepted.",
                    "Use the command line, or a page that this server delivers.");
        }
    }
}
