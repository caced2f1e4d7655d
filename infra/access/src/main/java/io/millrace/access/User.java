package io.millrace.access;

import java.util.regex.Pattern;

/** Somebody, or a service, that logs in. */
public record User(String name, Role role, StoredPassword password) {
    /** Kafka calls whoever has not logged in so. */
    private static final String NOBODY = "ANONYMOUS";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,99}");

    /** Whether a user can be called so, at every door. */
    public static boolean canBe(String name) {
        return NAME.matcher(name).matches() && !name.equals(NOBODY);
    }

    /** Whether this is still the same user with the same password; the role may be another one. */
    public boolean isSame(User other) {
        return name.equals(other.name) && password.isSame(other.password);
    }
}
