package io.millrace.access;

import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Browsers in which somebody has logged in, at whichever door, until they log out, stay away for a week, or have another password.
 */
public final class Sessions {

    private static final long IDLE_NANOS = TimeUnit.DAYS.toNanos(7);
    private static final int MOST = 10_000;
    private static final int KEY_BYTES = 24;

    private final Users users;
    private final SecureRandom random = new SecureRandom();
    /** The one that was used last is the last. */
    private final Map<String, Session> open = new LinkedHashMap<>(16, 0.75f, true);

    private record Session(User user, long usedAt) {}

    Sessions(Users users) {
        this.users = users;
    }

    /** @return what the browser is to show from now on */
    public synchronized String begin(User user) {
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        String key = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        open.put(key, new Session(user, System.nanoTime()));
        if (open.size() > MOST) {
            open.remove(open.keySet().iterator().next());
        }
        return key;
    }

    /** The user as of now: a role that was changed counts at once. */
    public synchronized Optional<User> find(@Nullable String key) {
        Session session = key == null ? null : open.get(key);
        if (session == null) {
            return Optional.empty();
        }
        Optional<User> user = users.find(session.user().name()).filter(session.user()::isSame);
        if (user.isEmpty() || System.nanoTime() - session.usedAt() > IDLE_NANOS) {
            open.remove(key);
            return Optional.empty();
        }
        open.put(key, new Session(session.user(), System.nanoTime()));
        return user;
    }

    public synchronized void end(@Nullable String key) {
        if (key != null) {
            open.remove(key);
        }
    }
}
