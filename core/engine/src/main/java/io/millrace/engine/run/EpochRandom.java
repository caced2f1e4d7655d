package io.millrace.engine.run;

import io.millrace.dataflow.EpochClock;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Random numbers of an instance, the same again when an epoch is run again, and as hard to guess as those of
 * {@link java.security.SecureRandom}: AES of the epoch's number and a counter.
 */
final class EpochRandom implements RandomGenerator {
    /** Numbers are made by so many blocks at once. */
    private static final int BLOCKS = 32;

    private final EpochClock clock;
    private final Supplier<RandomKey> key;
    private @Nullable Cipher cipher;
    private ByteBuffer numbers = ByteBuffer.allocate(0);
    private long epoch;
    private long nextBlock;

    /** @param key asked for with the first number */
    EpochRandom(EpochClock clock, Supplier<RandomKey> key) {
        this.clock = clock;
        this.key = key;
    }

    @Override
    public long nextLong() {
        if (epoch != clock.epoch()) {
            epoch = clock.epoch();
            nextBlock = 0;
            numbers.position(numbers.limit());
        }
        if (!numbers.hasRemaining()) {
            numbers = more();
        }
        return numbers.getLong();
    }

    private ByteBuffer more() {
        ByteBuffer blocks = ByteBuffer.allocate(BLOCKS * RandomKey.BYTES);
        while (blocks.hasRemaining()) {
            blocks.putLong(epoch).putLong(nextBlock++);
        }
        try {
            if (cipher == null) {
                cipher = Cipher.getInstance("AES/ECB/NoPadding");
                cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key.get().bytes(), "AES"));
            }
            return ByteBuffer.wrap(cipher.doFinal(blocks.array()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has AES", e);
        }
    }
}
