package io.millrace.serve.http;

import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.Cookie;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpStatus;
import io.javalin.http.SameSite;
import io.millrace.access.Access;
import io.millrace.access.Sessions;
import io.millrace.access.User;
import io.millrace.access.Users;
import io.millrace.base.Resources;
import java.util.Objects;
import java.util.Optional;

/** Where people log in, and the cookie that their browser shows from then on. */
final class LoginPage {

    /** With this beginning, a browser takes it over TLS and from this very server only. */
    private static final String COOKIE = "__Host-millrace";

    private static final String MESSAGE = "<!--message-->";

    private final Users users;
    private final Sessions sessions;

    LoginPage(Access access) {
        this.users = access.users();
        this.sessions = access.sessions();
    }

    void addTo(RoutesConfig routes) {
        routes.get("/login", context -> answer(context, ""));
        routes.post("/login", this::logIn);
        routes.post("/logout", this::logOut);
    }

    /** Who has logged in with this browser. */
    Optional<User> find(Context context) {
        return sessions.find(context.cookie(COOKIE));
    }

    static boolean isAskedByBrowser(Context context) {
        String accepted = context.header("Accept");
        return context.method().equals(HandlerType.GET) && accepted != null && accepted.contains("text/html");
    }

    private void logIn(Context context) {
        String name = Objects.requireNonNullElse(context.formParam("name"), "").trim();
        String password =
                Objects.requireNonNullElse(context.formParam("password"), "").trim();
        Optional<User> user = users.logIn(name, password, "http", context.req().getRemoteAddr());
        if (!context.req().isSecure() || user.isEmpty()) {
            context.status(HttpStatus.UNAUTHORIZED);
            answer(context, "<p class=\"wrong\" role=\"alert\">There is no user with this name and password.</p>");
            return;
        }
        set(context, sessions.begin(user.get()), -1);
        context.redirect("/", HttpStatus.SEE_OTHER);
    }

    private void logOut(Context context) {
        sessions.end(context.cookie(COOKIE));
        set(context, "", 0);
        context.redirect("/login", HttpStatus.SEE_OTHER);
    }

    private static void set(Context context, String value, int maxAge) {
        Cookie cookie = new Cookie(COOKIE, value, "/", maxAge);
        cookie.setSecure(true);
        cookie.setHttpOnly(true);
        cookie.setSameSite(SameSite.LAX);
        context.cookie(cookie);
    }

    private static void answer(Context context, String message) {
        context.header(
                "Content-Security-Policy",
                "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'");
        context.header("Cache-Control", "no-store");
        context.html(Resources.text(LoginPage.class, "/io/millrace/serve/page/login.html")
                .replace(MESSAGE, message));
    }
}
