package io.millrace.serve.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * A primary key: the texts of its columns in UTF-8, each behind its length and a colon, or {@code -} for NULL. White space and field
 * order of a record's JSON key do not matter.
 */
public final class RowKey {
    /** The state of the hash before the first part of a key. */
    static final long NO_PARTS = 0xCBF29CE484222325L;

    private final byte[] bytes;
    private final int hash;

    RowKey(byte[] bytes) {
        this.bytes = bytes;
        this.hash = finish(hash(NO_PARTS, bytes, 0, bytes.length));
    }

    /** @param parts in the order of the primary key */
    public static RowKey of(List<? extends @Nullable String> parts) {
        JsonOutput joined = new JsonOutput(32);
        for (String part : parts) {
            add(joined, part == null ? null : part.getBytes(UTF_8));
        }
        return new RowKey(joined.toByteArray());
    }

    static void add(JsonOutput joined, byte @Nullable [] part) {
        if (part == null) {
            joined.put('-');
        } else {
            joined.number(part.length).put(':').put(part);
        }
    }

    /** Continues a hash with the bytes that {@link #add} writes for the part {@code text[from..to)}. */
    static long hashPart(long state, byte[] text, int from, int to) {
        return hash(hash(hashDigits(state, to - from), ':'), text, from, to);
    }

    static long hashNull(long state) {
        return hash(state, '-');
    }

    private static long hashDigits(long state, int number) {
        return number < 10 ? hash(state, '0' + number) : hash(hashDigits(state, number / 10), '0' + number % 10);
    }

    private static long hash(long state, byte[] bytes, int from, int to) {
        long hash = state;
        for (int at = from; at < to; at++) {
            hash = hash(hash, bytes[at]);
        }
        return hash;
    }

    /** FNV-1a, which {@link #finish} mixes. Segment files store the result, so neither must change. */
    private static long hash(long state, int next) {
        return (state ^ next) * 0x100000001B3L;
    }

    static int finish(long state) {
        return (int) (((state ^ (state >>> 32)) * 0x9E3779B97F4A7C15L) >>> 32);
    }

    /** The inverse of {@link #of}. */
    public List<@Nullable String> parts() {
        List<@Nullable String> parts = new ArrayList<>();
        int at = 0;
        while (at < bytes.length) {
            int length = 0;
            for (; bytes[at] != ':' && bytes[at] != '-'; at++) {
                length = 10 * length + bytes[at] - '0';
            }
            parts.add(bytes[at] == '-' ? null : new String(bytes, at + 1, length, UTF_8));
            at += length + 1;
        }
        return parts;
    }

    /** They must not be changed. */
    public byte[] bytes() {
        return bytes;
    }

    /** Identifies the row without showing its key. */
    public String opaque() {
        return HexFormat.of().formatHex(DigestUtils.sha256(bytes), 0, 16);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RowKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
