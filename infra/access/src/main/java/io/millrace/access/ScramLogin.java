package io.millrace.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of one login by SCRAM-SHA-256 (RFC 5802, RFC 7677), as clients of PostgreSQL make it: the name is known before, and
 * the password is never sent. A name that nobody has gets the same questions as any other.
 */
public final class ScramLogin {
    public static final String MECHANISM = "SCRAM-SHA-256";

    private static final int BITS = 256;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final byte[] KEY_OF_MADE_UP_SALTS = random();
    private static final Pattern FIRST = Pattern.compile("([ny],,)(n=[^,]*,r=([^,]+))");
    private static final Pattern LAST = Pattern.compile("(.*),p=([A-Za-z0-9+/]{43}=)");

    private final String name;
    private final @Nullable User user;
    private String said = "";
    private @Nullable String expected;

    /** @param answer the last message, which proves the server to the client */
    public record Proven(User user, String answer) {}

    private ScramLogin(String name, @Nullable User user) {
        this.name = name;
        this.user = user;
    }

    /** Empty for a user whose password was stored without the keys for it. */
    public static Optional<ScramLogin> of(Users users, String name) {
        User user = users.find(name).orElse(null);
        return user != null && user.password().sha256() == null
                ? Optional.empty()
                : Optional.of(new ScramLogin(name, user));
    }

    /** The answer to the client's first message; empty if that is malformed. */
    public Optional<String> challenge(String first) {
        Matcher parts = FIRST.matcher(first);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String nonce = parts.group(3) + base64(random());
        byte[] salt = user == null
                ? Arrays.copyOf(StoredPassword.keyed(BITS, KEY_OF_MADE_UP_SALTS, name), StoredPassword.SALT_BYTES)
                : user.password().salt();
        String challenge = "r=" + nonce + ",s=" + base64(salt) + ",i="
                + (user == null ? StoredPassword.ITERATIONS : user.password().iterations());
        expected = "c=" + base64(parts.group(1).getBytes(StandardCharsets.US_ASCII)) + ",r=" + nonce;
        said = parts.group(2) + "," + challenge + "," + expected;
        return Optional.of(challenge);
    }

    /** Empty unless the client's last message proves that it has the password. */
    public Optional<Proven> check(String last) {
        Matcher parts = LAST.matcher(last);
        if (user == null || !parts.matches() || !parts.group(1).equals(expected)) {
            return Optional.empty();
        }
        StoredPassword.Keys keys = Objects.requireNonNull(user.password().sha256());
        byte[] clientKey = Base64.getDecoder().decode(parts.group(2));
        byte[] signature = StoredPassword.keyed(BITS, keys.storedKey(), said);
        for (int i = 0; i < clientKey.length; i++) {
            clientKey[i] ^= signature[i];
        }
        return MessageDigest.isEqual(StoredPassword.hash(BITS, clientKey), keys.storedKey())
                ? Optional.of(new Proven(user, "v=" + base64(StoredPassword.keyed(BITS, keys.serverKey(), said))))
                : Optional.empty();
    }

    private static byte[] random() {
        byte[] bytes = new byte[24];
        RANDOM.nextBytes(bytes);
        return bytes;
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
