package io.millrace.engine.run;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import org.apache.commons.codec.digest.DigestUtils;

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
        MessageDigest digest = DigestUtils.updateDigest(DigestUtils.getSha256Digest(), bytes);
        return new RandomKey(Arrays.copyOf(digest.digest(part.getBytes(StandardCharsets.UTF_8)), BYTES));
    }
}
