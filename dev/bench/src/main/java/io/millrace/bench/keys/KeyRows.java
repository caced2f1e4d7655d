package io.millrace.bench.keys;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.io.Serializable;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.apache.flink.configuration.ReadableConfig;

/**
 * Rows of a key and a value, each a function of its number: the first {@code keys} rows have every key once, in no order;
 * the rows after them have any of the keys.
 *
 * @param isSkewed whether those later keys follow Zipf's law with the exponent 1, instead of being equally likely
 */
record KeyRows(long keys, long rows, int splits, boolean isSkewed) implements Serializable {
    /** Characters of a row's note. */
    static final int NOTE_LENGTH = 128;

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long GOLDEN_GAMMA = 0x9E37_79B9_7F4A_7C15L;

    /** A prime, so that its multiples modulo the number of keys are all keys, unless that is a multiple of it. */
    private static final long STRIDE = 1_000_000_007L;

    KeyRows {
        if (keys < 1 || keys > Integer.MAX_VALUE || keys % STRIDE == 0 || rows < 0 || splits < 1) {
            throw new MillraceException(
                    ErrorCode.OPTION,
                    "'keys' is from 1 to " + Integer.MAX_VALUE + " and no multiple of " + STRIDE
                            + ", 'rows' at least 0, 'splits' at least 1; not " + keys + ", " + rows + ", " + splits,
                    null,
                    null);
        }
    }

    static KeyRows of(ReadableConfig options) {
        return new KeyRows(
                options.get(KeysOptions.KEYS),
                options.get(KeysOptions.ROWS),
                options.get(KeysOptions.SPLITS),
                options.get(KeysOptions.SKEWED));
    }

    long key(long row) {
        if (row < keys) {
            return row * STRIDE % keys; // below 2^31 times 2^30
        }
        long bits = mix(row);
        return isSkewed ? rank(bits) * STRIDE % keys : ((bits >>> 33) * keys) >>> 31;
    }

    /** The upper half of the ranks, the quarter below it and so on are equally likely, and so are the ranks within each. */
    private long rank(long bits) {
        int octaves = Long.SIZE - Long.numberOfLeadingZeros(keys);
        long end = keys >> (((bits & 0xFFFF_FFFFL) * octaves) >>> 32);
        long start = end >> 1;
        return start + (((bits >>> 33) * (end - start)) >>> 31);
    }

    /** Writes the note of a row: random characters from {@code 0} to {@code o}. */
    static void note(long row, byte[] target, int start) {
        for (int i = 0; i < NOTE_LENGTH; i += Long.BYTES) {
            long bits = mix(row * NOTE_LENGTH + i);
            WORDS.set(target, start + i, (bits & 0x3F3F_3F3F_3F3F_3F3FL) + 0x3030_3030_3030_3030L);
        }
    }

    /**
     * The row at an index, for a reader that gives each split a contiguous range of indexes. All splits then start with the first
     * rows, as they do on the native engine.
     */
    long rowAt(long index) {
        long perSplit = rows / splits;
        return index < perSplit * splits ? index % perSplit * splits + index / perSplit : index;
    }

    static long value(long row) {
        return mix(row) & 0xFFFF;
    }

    private static long mix(long row) {
        long mixed = (row + 1) * GOLDEN_GAMMA;
        mixed = (mixed ^ (mixed >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        return mixed ^ (mixed >>> 31);
    }
}
