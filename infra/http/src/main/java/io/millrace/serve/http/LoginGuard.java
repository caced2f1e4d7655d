package io.millrace.serve.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpStatus;
import io.millrace.access.Access;
import io.millrace.access.Audit;
import io.millrace.access.LocalToken;
import io.millrace.access.Rights;
import io.millrace.access.Role;
import io.millrace.access.User;
import io.millrace.access.Users;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lets in who has logged in, over TLS, and may do what is asked for. Plain HTTP is for this machine: a client needs a
 * trusted connection or the {@link LocalToken}, and then has every right unless it names a user.
 */
final class LoginGuard {

    private static final String BASIC = "basic ";
    private static final String BEARER = "bearer ";

    private final TrustedConnections trusted;
    private final LocalToken token;
    private final Users users;
    private final Rights.OfPaths rights;
    private final LoginPage page;

    LoginGuard(TrustedConnections trusted, Access access, Rights.OfPaths rights) {
        this.trusted = trusted;
        this.token = access.localToken();
        this.users = access.users();
        this.rights = rights;
        this.page = new LoginPage(access);
    }

    /** The form to log in by. */
    void addTo(RoutesConfig routes) {
        page.addTo(routes);
        routes.after(this::keepDetailsFromStrangers);
    }

    /** @throws ApiException if the request is to go no further */
    void check(Context context) {
        boolean isOpen = Rights.isOpen(context.path());
        if (!context.req().isSecure()) {
            if (!isTrusted(context) && !Rights.isHealth(context.path())) {
                refusePlain(context);
                return;
            } else if (isOpen || context.header("Authorization") == null) {
                return;
            }
        }
        Optional<User> user = find(context);
        user.ifPresent(known -> Caller.remember(known, context));
        if (isOpen) {
            return;
        }
        if (user.isEmpty()) {
            refuseStranger(context);
        } else {
            require(user.get(), rights.needed(context.method().name(), context.path()));
        }
    }

    private boolean isTrusted(Context context) {
        return LocalRequests.isLocal(context)
                && (token.matches(context.header(LocalToken.HEADER)) || trusted.includes(context));
    }

    private static void require(User user, Role needed) {
        if (!user.role().includes(needed)) {
            throw new ApiException(
                    403,
                    "not_allowed",
                    user.name() + " has the role " + user.role().word() + "; this requires " + needed.word() + ".",
                    "'millrace secure --add " + user.name() + " --role " + needed.word()
                            + "', on the server, grants it.");
        }
    }

    /** A browser is led to the right place; a program has sent its password in the clear and should hear of it. */
    private static void refusePlain(Context context) {
        boolean isBrowser = context.header("Authorization") == null && LoginPage.isAskedByBrowser(context);
        if (isBrowser) {
            String query = context.queryString();
            context.redirect(
                    "https://" + context.host() + context.path() + (query == null ? "" : "?" + query),
                    HttpStatus.TEMPORARY_REDIRECT);
            context.skipRemainingHandlers();
            return;
        }
        throw new ApiException(
                403,
                "needs_tls",
                "Connections from other machines and other Unix users must use TLS. With --no-local-trust, all must.",
                "Use https:// and the same port. Run commands as the owner of the project, in its folder and without --url.");
    }

    private static void refuseStranger(Context context) {
        if (LoginPage.isAskedByBrowser(context)) {
            context.redirect("/login", HttpStatus.SEE_OTHER);
            context.skipRemainingHandlers();
            return;
        }
        if (context.header("Sec-Fetch-Mode") == null) { // else a browser would ask with a form of its own
            context.header("WWW-Authenticate", "Basic realm=\"Millrace\", charset=\"UTF-8\"");
        }
        throw new ApiException(
                401,
                "login_needed",
                context.header("Authorization") == null
                        ? "This requires a login."
                        : "There is no user with this name and password.",
                "Send 'Authorization: Basic', or 'Authorization: Bearer NAME.PASSWORD'. 'millrace secure' creates users.");
    }

    private Optional<User> find(Context context) {
        String given = context.header("Authorization");
        if (given == null) {
            return page.find(context);
        }
        String kind = given.toLowerCase(Locale.ROOT);
        if (kind.startsWith(BASIC)) {
            return logIn(context, decoded(given.substring(BASIC.length()).trim()), ':');
        }
        return kind.startsWith(BEARER)
                ? logIn(context, given.substring(BEARER.length()).trim(), '.')
                : Optional.empty();
    }

    /** Names may have dots, passwords do not. */
    private Optional<User> logIn(Context context, @Nullable String text, char separator) {
        int end = text == null ? -1 : separator == '.' ? text.lastIndexOf(separator) : text.indexOf(separator);
        String address = context.req().getRemoteAddr();
        if (text == null || end < 0) {
            Audit.recordRefusedToken("http", address, "malformed credentials");
            return Optional.empty();
        }
        return users.logIn(text.substring(0, end), text.substring(end + 1), "http", address);
    }

    private static @Nullable String decoded(String text) {
        try {
            return new String(Base64.getDecoder().decode(text), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Load balancers need to know that something is wrong, not what. */
    private void keepDetailsFromStrangers(Context context) {
        boolean isStranger = Caller.of(context).user() == null && (context.req().isSecure() || !isTrusted(context));
        if (isStranger && Rights.isHealth(context.path())) {
            context.result("");
        }
    }
}
