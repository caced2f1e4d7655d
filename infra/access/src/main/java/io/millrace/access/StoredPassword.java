package io.millrace.access;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of a password: the keys of SCRAM-SHA-512 (RFC 5802), by which it is recognized, and from which nobody gets it back.
 *
 * @param iterations how often it was hashed; 4,096 is the least that Kafka takes, and enough for passwords that are random
 * @param sha256 the keys of SCRAM-SHA-256, which clients of PostgreSQL use; null if an earlier release has stored the password
 */
public record StoredPassword(
        byte[] salt,
        int iterations,
        byte[] storedKey,
        byte[] serverKey,
        @Nullable Keys sha256) {
    static final int ITERATIONS = 4_096;
    static final int SALT_BYTES = 16;

    /** What SCRAM keeps, for one hash function. */
    public record Keys(byte[] storedKey, byte[] serverKey) {}

    static StoredPassword of(String password) {
        byte[] salt = new byte[SALT_BYTES];
        new SecureRandom().nextBytes(salt);
        Keys keys = keys(512, password, salt, ITERATIONS);
        return new StoredPassword(
                salt, ITERATIONS, keys.storedKey(), keys.serverKey(), keys(256, password, salt, ITERATIONS));
    }

    private static Keys keys(int bits, String password, byte[] salt, int iterations) {
        try {
            byte[] salted = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA" + bits)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
                    .getEncoded();
            return new Keys(hash(bits, keyed(bits, salted, "Client Key")), keyed(bits, salted, "Server Key"));
        } catch (GeneralSecurityException e) {
            throw missing(bits, e);
        }
    }

    static byte[] hash(int bits, byte[] bytes) {
        return DigestUtils.getDigest("SHA-" + bits).digest(bytes);
    }

    static byte[] keyed(int bits, byte[] key, String text) {
        try {
            Mac mac = Mac.getInstance("HmacSHA" + bits);
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw missing(bits, e);
        }
    }

    private static IllegalStateException missing(int bits, GeneralSecurityException cause) {
        return new IllegalStateException("Every JDK has SHA-" + bits + ".", cause);
    }

    boolean isOf(String password) {
        return !password.isEmpty()
                && MessageDigest.isEqual(
                        storedKey, keys(512, password, salt, iterations).storedKey());
    }

    /** Whether nobody has changed the password in between. */
    boolean isSame(StoredPassword other) {
        return MessageDigest.isEqual(storedKey, other.storedKey);
    }
}
