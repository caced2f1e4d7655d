package io.millrace.engine.run;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Arrays;

/** What a dataflow's random numbers come from: 128 bits that no other has, kept with its state. */
record RandomKey(byte[] bytes) {
    static final int BYTES = 16;

    static RandomKey create() {
        byte[] bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        return new RandomKey(bytes);
    }

    /** The key of a part of the dataflow, which tells nothing of the others'. */
    RandomKey derive(String part) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(bytes);
            return new RandomKey(Arrays.copyOf(digest.digest(part.getBytes(StandardCharsets.UTF_8)), BYTES));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }
}
