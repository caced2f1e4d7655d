package io.millrace.access;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of one login by SCRAM-SHA-256 (RFC 5802, RFC 7677), as clients of PostgreSQL make it: the name is known before, and
 * the password is never sent. A name that nobody has gets the same questions as any other.
 */
public final class ScramLogin {
    private static final String MECHANISM = "SCRAM-SHA-256";

    /** The client also proves which certificate it has seen (RFC 5929). */
    private static final String BOUND_MECHANISM = MECHANISM + "-PLUS";

    private static final String BOUND_HEADER = "p=tls-server-end-point,,";
    private static final Pattern SIGNATURE = Pattern.compile("SHA(256|384|512)with.*");

    private static final int BITS = 256;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final byte[] KEY_OF_MADE_UP_SALTS = random();
    private static final Pattern FIRST = Pattern.compile("([ny],,|" + BOUND_HEADER + ")(n=[^,]*,r=([^,]+))");
    private static final Pattern LAST = Pattern.compile("(.*),p=([A-Za-z0-9+/]{43}=)");

    private final String name;
    private final @Nullable User user;
    private byte @Nullable [] certificateDigest;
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

    /**
     * The mechanisms for the client to choose from.
     *
     * @param certificate the server's in this connection. It has a digest only if its signature names one
     */
    public List<String> offer(@Nullable X509Certificate certificate) {
        Matcher signature = SIGNATURE.matcher(certificate == null ? "" : certificate.getSigAlgName());
        if (certificate == null || !signature.matches()) {
            return List.of(MECHANISM);
        }
        try {
            certificateDigest =
                    DigestUtils.getDigest("SHA-" + signature.group(1)).digest(certificate.getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The certificate has just been sent", e);
        }
        return List.of(BOUND_MECHANISM, MECHANISM);
    }

    /** The answer to the client's first message; empty if that is malformed, or shows that the offer was changed on its way. */
    public Optional<String> challenge(String mechanism, String first) {
        Matcher parts = FIRST.matcher(first);
        byte[] digest = mechanism.equals(BOUND_MECHANISM) ? certificateDigest : null;
        if (!parts.matches()
                || (digest == null && !mechanism.equals(MECHANISM))
                || (digest != null) != parts.group(1).equals(BOUND_HEADER)
                || (certificateDigest != null && parts.group(1).startsWith("y"))) {
            return Optional.empty();
        }
        String nonce = parts.group(3) + base64(random());
        byte[] salt = user == null
                ? Arrays.copyOf(StoredPassword.keyed(BITS, KEY_OF_MADE_UP_SALTS, name), StoredPassword.SALT_BYTES)
                : user.password().salt();
        String challenge = "r=" + nonce + ",s=" + base64(salt) + ",i="
                + (user == null ? StoredPassword.ITERATIONS : user.password().iterations());
        ByteArrayOutputStream binding = new ByteArrayOutputStream();
        binding.writeBytes(parts.group(1).getBytes(StandardCharsets.US_ASCII));
        binding.writeBytes(digest == null ? new byte[0] : digest);
        expected = "c=" + base64(binding.toByteArray()) + ",r=" + nonce;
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
