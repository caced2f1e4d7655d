package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.access.Claims;
import io.millrace.access.User;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Who sends a request.
 *
 * @param user the name by which somebody has logged in; null where nobody has to
 * @param address the machine
 * @param claims null unless the request has a token
 */
public record Caller(
        @Nullable String user, String address, @Nullable Claims claims) {
    private static final String CLAIMS = "millrace.claims";

    private static final String KEY = "millrace.user";

    static void remember(User user, Context context) {
        context.attribute(KEY, user.name());
    }

    static void remember(Claims claims, Context context) {
        context.attribute(CLAIMS, claims);
    }

    public static Caller of(Context context) {
        return new Caller(context.attribute(KEY), context.req().getRemoteAddr(), context.attribute(CLAIMS));
    }

    /** A copy of the query string's parameters, without the token. */
    static Map<String, List<String>> parameters(Context context) {
        Map<String, List<String>> parameters = new LinkedHashMap<>(context.queryParamMap());
        if (of(context).claims() != null) {
            parameters.remove(BrowserAccess.PARAMETER);
        }
        return parameters;
    }
}
