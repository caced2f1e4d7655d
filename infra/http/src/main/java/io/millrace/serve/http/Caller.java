package io.millrace.serve.http;

import io.javalin.http.Context;
import io.millrace.access.User;
import org.jspecify.annotations.Nullable;

/**
 * Who sends a request.
 *
 * @param user the name by which somebody has logged in; null where nobody has to
 * @param address the machine
 */
public record Caller(@Nullable String user, String address) {

    private static final String KEY = "millrace.user";

    static void remember(User user, Context context) {
        context.attribute(KEY, user.name());
    }

    public static Caller of(Context context) {
        return new Caller(context.attribute(KEY), context.req().getRemoteAddr());
    }
}
