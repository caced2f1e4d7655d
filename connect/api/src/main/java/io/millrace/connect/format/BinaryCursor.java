package io.millrace.connect.format;

import io.millrace.data.ByteSearch;
import io.millrace.data.BytesColumnBuilder;

/**
 * A position in the bytes of one event of a binary format, and the steps that such formats have in common. Never leaves the
 * event, whatever lengths it claims.
 */
public final class BinaryCursor {
    /** Values in values at most; more are the work of somebody who wants the stack to end. */
    private static final int MAX_DEPTH = 1000;

    private static final int MAX_VARINT_LENGTH = 10;

    /** Of eight bytes; the last byte of a number has none. */
    private static final long HIGH_BITS = 0x8080808080808080L;

    private byte[] bytes = {};
    private int start;
    private int position;
    private int limit;
    private int depth;

    /** Begins with the event {@code newBytes[from..to)}. */
    public void reset(byte[] newBytes, int from, int to) {
        bytes = newBytes;
        start = from;
        position = from;
        limit = to;
        depth = 0;
    }

    /** The array that the event lies in. */
    public byte[] bytes() {
        return bytes;
    }

    /** The index of the next byte. */
    public int position() {
        return position;
    }

    /** Goes to a position that the cursor has been at. */
    public void moveTo(int newPosition) {
        position = newPosition;
    }

    /** The index behind the last byte. */
    public int limit() {
        return limit;
    }

    /** Lets the event end earlier, or where it did: for a value that is a message of its own. */
    public void limitTo(int newLimit) {
        limit = newLimit;
    }

    /** Bytes that are left. */
    public int remaining() {
        return limit - position;
    }

    /** A number of up to 64 bits, seven a byte. */
    public long varint() throws DecodeException {
        int at = position;
        if (at < limit) {
            byte first = bytes[at];
            if (first >= 0) {
                position = at + 1;
                return first;
            }
        }
        return longVarint();
    }

    private long longVarint() throws DecodeException {
        int at = position;
        if (limit - at < Long.BYTES) {
            return varintByByte();
        }
        long word = ByteSearch.word(bytes, at);
        long ends = ~word & HIGH_BITS;
        if (ends == 0) {
            return varintByByte();
        }
        int bits = Long.numberOfTrailingZeros(ends) + 1; // of the word, that belong to the number
        position = at + (bits >>> 3);
        long groups = word & (-1L >>> (Long.SIZE - bits));
        // Seven bits a byte move together: first pairs of bytes, then pairs of those, then both halves.
        groups = (groups & 0x007F007F007F007FL) | (groups & 0x7F007F007F007F00L) >>> 1;
        groups = (groups & 0x00003FFF00003FFFL) | (groups & 0x3FFF00003FFF0000L) >>> 2;
        return (groups & 0x000000000FFFFFFFL) | (groups & 0x0FFFFFFF00000000L) >>> 4;
    }

    private long varintByByte() throws DecodeException {
        byte[] in = bytes;
        int at = position;
        int end = Math.min(limit, at + MAX_VARINT_LENGTH);
        long value = 0;
        for (int shift = 0; at < end; shift += 7) {
            byte next = in[at++];
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                position = at;
                return value;
            }
        }
        throw end == limit ? endsTooEarly() : fail("a number of more than " + MAX_VARINT_LENGTH + " bytes");
    }

    /** A signed number whose small values have few bits, also the negative ones. */
    public long zigzag() throws DecodeException {
        long value = varint();
        return (value >>> 1) ^ -(value & 1);
    }

    /** The next byte. */
    public byte next() throws DecodeException {
        if (position == limit) {
            throw endsTooEarly();
        }
        return bytes[position++];
    }

    /** Appends the next bytes to a column, if they are UTF-8. */
    public void text(long length, BytesColumnBuilder column) throws DecodeException {
        int from = skip(length);
        int to = position;
        // Whole words are copied, which may reach beyond the text: what is behind it is overwritten by the next one.
        int rounded = (to - from + Long.BYTES - 1) & -Long.BYTES;
        if (from + rounded > bytes.length) {
            Utf8.check(bytes, from, to);
            column.append(bytes, from, to);
            return;
        }
        int at = column.reserve(rounded);
        byte[] target = column.bytes();
        long all = 0;
        for (int i = 0; i < rounded; i += Long.BYTES) {
            long word = ByteSearch.word(bytes, from + i);
            ByteSearch.putWord(target, at + i, word);
            all |= word;
        }
        if ((all & HIGH_BITS) != 0) {
            Utf8.check(bytes, from, to);
        }
        column.appendReserved(to - from);
    }

    /** The next four bytes, the lowest first. */
    public int fixedInt() throws DecodeException {
        int at = skip(Integer.BYTES);
        return (bytes[at] & 0xFF) | (bytes[at + 1] & 0xFF) << 8 | (bytes[at + 2] & 0xFF) << 16 | bytes[at + 3] << 24;
    }

    /** The next eight bytes, the lowest first. */
    public long fixedLong() throws DecodeException {
        return ByteSearch.word(bytes, skip(Long.BYTES));
    }

    /** Steps over bytes; returns where they begin. */
    public int skip(long length) throws DecodeException {
        int at = position;
        if (length < 0 || length > limit - at) {
            throw length < 0 ? fail("a length of " + length) : endsTooEarly();
        }
        position = at + (int) length;
        return at;
    }

    /** Steps into a value that can hold others of its kind. */
    public void enter() throws DecodeException {
        if (++depth > MAX_DEPTH) {
            throw fail("more than " + MAX_DEPTH + " levels of nesting");
        }
    }

    /** Steps out of it. */
    public void leave() {
        depth--;
    }

    /** That the bytes are not what their schema says. */
    public DecodeException fail(String reason) {
        return new DecodeException("does not match its schema: " + reason + " at byte " + (position - start));
    }

    private DecodeException endsTooEarly() {
        return new DecodeException(
                "does not match its schema: the event ends within a value that begins at byte " + (position - start));
    }
}
