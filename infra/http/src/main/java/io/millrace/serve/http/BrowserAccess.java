package io.millrace.serve.http;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.millrace.access.Audit;
import io.millrace.access.Claims;
import io.millrace.access.Rights;
import io.millrace.access.TokenVerifier;
import io.millrace.data.MillraceException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Admits the users of an application by their JSON Web Tokens, also from the pages of other origins. Such a page always needs a token: the
 * cookie or the address of its browser gives it nothing.
 *
 * @param origins as browsers send them, such as {@code https://shop.example.com}
 * @param allowsSql whether a token may run queries
 */
public record BrowserAccess(TokenVerifier tokens, Set<String> origins, boolean allowsSql) {
    /** {@code EventSource} cannot send headers. The name is that of RFC 6750. */
    static final String PARAMETER = "access_token";

    private static final Pattern BEARER = Pattern.compile("(?i:bearer) +(e[\\w-]{10,}\\.e[\\w-]+\\.[\\w-]*)");

    /**
     * Returns false if the usual rules apply: the path needs no login, or the request has no token and is not from an allowed origin.
     *
     * @throws ApiException if it is refused
     */
    boolean admits(Context context, OriginGuard guard, boolean hasLogins) {
        if (Rights.isOpen(context.path())) {
            return false;
        }
        String origin = context.header("Origin");
        boolean isListed = origin != null && origins.contains(origin) && !OriginGuard.isSameOrigin(context);
        String token = token(context);
        context.header("Vary", "Origin");
        if (!isListed && token == null) {
            if (!hasLogins && !LocalRequests.isLocal(context)) {
                throw invalid(context, "This requires a token.");
            }
            return false;
        } else if (isListed) {
            guard.checkHost(context);
            context.header("Access-Control-Allow-Origin", Objects.requireNonNull(origin));
            context.header("Access-Control-Expose-Headers", "*");
        } else {
            guard.check(context);
        }
        if (isListed && context.method().equals(HandlerType.OPTIONS)) {
            context.header("Access-Control-Allow-Headers", "Authorization, Content-Type, Last-Event-ID, Cache-Control");
            context.header("Access-Control-Max-Age", "600");
            context.status(204).skipRemainingHandlers();
            return true;
        } else if (hasLogins && !context.req().isSecure() && !LocalRequests.isLocal(context)) {
            throw new ApiException(
                    403,
                    "needs_tls",
                    "Connections from other machines must use TLS.",
                    "Use https:// and the same port.");
        }
        context.header("Cache-Control", "no-store");
        Caller.remember(verify(context, token), context);
        if (!Rights.isForTokens(context.method().name(), context.path(), allowsSql)) {
            throw new ApiException(
                    403,
                    "not_allowed",
                    "A token gives only the rows of tables that have a policy.",
                    "Read /api/tables/NAME. Queries need the server's --jwt-sql.");
        }
        return true;
    }

    private static @Nullable String token(Context context) {
        Matcher bearer = BEARER.matcher(Objects.requireNonNullElse(context.header("Authorization"), ""));
        return bearer.matches() ? bearer.group(1) : context.queryParam(PARAMETER);
    }

    private Claims verify(Context context, @Nullable String token) {
        if (token == null) {
            throw invalid(context, "This requires a token.");
        }
        try {
            return tokens.verify(token);
        } catch (TokenVerifier.InvalidTokenException e) {
            String reason = String.valueOf(e.getMessage());
            Audit.recordRefusedToken("http", context.req().getRemoteAddr(), reason);
            throw invalid(context, reason);
        } catch (MillraceException e) {
            throw new ApiException(
                    503, "keys_unavailable", String.valueOf(e.getMessage()), "The server's log says why.");
        }
    }

    private static ApiException invalid(Context context, String reason) {
        context.header("WWW-Authenticate", "Bearer error=\"invalid_token\"");
        return new ApiException(
                401,
                "invalid_token",
                reason,
                "Send a JSON Web Token as 'Authorization: Bearer TOKEN' or as ?access_token=TOKEN.");
    }
}
