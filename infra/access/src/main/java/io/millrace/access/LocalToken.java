package io.millrace.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * The secret by which commands get every right at a server that does not trust their address. It is valid while the server's process lives,
 * and is passed on in a file that only the project's owner can read.
 */
public final class LocalToken {
    /** The HTTP header that carries it. */
    public static final String HEADER = "X-Millrace-Token";

    /** On the SQL port, it is the password of this name, which no user can have. */
    public static final String SQL_USER = "millrace command";

    private static final int BYTES = 32;

    private final String text;

    LocalToken() {
        byte[] bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        text = HexFormat.of().formatHex(bytes);
    }

    public String text() {
        return text;
    }

    public boolean matches(@Nullable String given) {
        return given != null
                && MessageDigest.isEqual(text.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }
}
