package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.data.ByteSearch;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells which field a name in the bytes of an object is. Events of one topic mostly have the same fields in the same
 * order, so the names of the object before are tried first, one after the other, those that nobody reads included; a hash
 * table is asked where they differ.
 */
final class FieldNames {
    /** Index of a name that nobody asked for. */
    static final int UNKNOWN = -1;

    /** No further name: the object has ended. */
    static final int NONE = -2;

    /** Names of one object that are remembered in their order, and the longest name that is. */
    private static final int MAX_REMEMBERED = 256;

    /** Of the word in front of a name: the comma, or what stands in its place before the first name. */
    private static final long FIRST_BYTE = 0xFF;

    /**
     * A name in UTF-8 as it stands in an object: {@code ,"name":}.
     *
     * @param head the first eight bytes, or all of them if it has fewer
     * @param headMask the bytes of {@code head} that count
     * @param tail the last eight bytes, if it has more than eight
     */
    private record Name(byte[] token, int index, long head, long headMask, long tail) {
        static Name of(byte[] name, int index) {
            int length = name.length + 4;
            byte[] token = new byte[Math.max(Long.BYTES, length)];
            token[0] = ',';
            token[1] = '"';
            System.arraycopy(name, 0, token, 2, name.length);
            token[length - 2] = '"';
            token[length - 1] = ':';
            long mask = length >= Long.BYTES ? -1L : (1L << (length * 8)) - 1;
            long tail = length > Long.BYTES ? ByteSearch.word(token, length - Long.BYTES) : 0;
            return new Name(Arrays.copyOf(token, length), index, ByteSearch.word(token, 0), mask, tail);
        }

        boolean isNamed(byte[] in, int from, int to) {
            return Arrays.equals(in, from, to, token, 2, token.length - 2);
        }
    }

    private final @Nullable Name[] table;
    private final @Nullable Name[] order = new @Nullable Name[MAX_REMEMBERED];

    /** Of the name read last, in its object. */
    private int ordinal;

    /** @param names a null is a field that is not to be found */
    FieldNames(List<@Nullable String> names) {
        int capacity = Integer.highestOneBit(Math.max(4, names.size() * 4));
        table = new @Nullable Name[capacity];
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (name != null) {
                byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
                int slot = hash(bytes, 0, bytes.length) & (capacity - 1);
                while (table[slot] != null) {
                    slot = (slot + 1) & (capacity - 1);
                }
                table[slot] = Name.of(bytes, i);
            }
        }
    }

    /**
     * Enters the object at the cursor and steps over its first name and the colon.
     *
     * @return the index of the field, {@link #UNKNOWN}, or {@link #NONE} if the object is empty and has been left
     */
    int first(JsonCursor cursor) throws DecodeException {
        ordinal = 0;
        cursor.enter();
        if (cursor.peek() == '}') {
            cursor.leave();
            return NONE;
        }
        return read(cursor);
    }

    /**
     * Steps over the comma behind a value, the next name and its colon.
     *
     * @return the index of the field, {@link #UNKNOWN}, or {@link #NONE} if the object has ended and has been left
     */
    int next(JsonCursor cursor) throws DecodeException {
        ordinal++;
        if (ordinal < MAX_REMEMBERED) {
            Name guess = order[ordinal];
            if (guess != null && matches(cursor, guess, cursor.position, 0)) {
                return guess.index;
            }
        }
        return cursor.more('}') ? read(cursor) : NONE;
    }

    private int read(JsonCursor cursor) throws DecodeException {
        if (ordinal < MAX_REMEMBERED) {
            Name guess = order[ordinal];
            // There is always a byte in front: a brace, a comma or white space.
            if (guess != null && cursor.peek() == '"' && matches(cursor, guess, cursor.position - 1, FIRST_BYTE)) {
                return guess.index;
            }
        }
        cursor.name();
        if (cursor.tokenEscaped) {
            int length = cursor.unescapeToScratch();
            return find(cursor.scratch(), 0, length, false); // comparing bytes would not know it again
        }
        return find(cursor.bytes, cursor.tokenStart, cursor.tokenEnd, ordinal < MAX_REMEMBERED);
    }

    /** Steps behind {@code ,"name":} if that is what is at {@code from}, but for the bytes ignored of its first eight. */
    private static boolean matches(JsonCursor cursor, Name name, int from, long ignored) {
        byte[] in = cursor.bytes;
        int length = name.token.length;
        int to = from + length;
        if (to >= cursor.limit || from + Long.BYTES > in.length) {
            return false;
        }
        if (((ByteSearch.word(in, from) ^ name.head) & name.headMask & ~ignored) != 0) {
            return false;
        }
        if (length > Long.BYTES) {
            if (ByteSearch.word(in, to - Long.BYTES) != name.tail) {
                return false;
            }
            if (length > 2 * Long.BYTES && !Arrays.equals(in, from + Long.BYTES, to, name.token, Long.BYTES, length)) {
                return false;
            }
        }
        cursor.position = to;
        return true;
    }

    private int find(byte[] in, int from, int to, boolean remember) {
        int slot = hash(in, from, to) & (table.length - 1);
        Name found = table[slot];
        while (found != null && !found.isNamed(in, from, to)) {
            slot = (slot + 1) & (table.length - 1);
            found = table[slot];
        }
        if (remember) {
            if (found != null) {
                order[ordinal] = found;
            } else if (to - from <= MAX_REMEMBERED) {
                order[ordinal] = Name.of(Arrays.copyOfRange(in, from, to), UNKNOWN);
            }
        }
        return found == null ? UNKNOWN : found.index;
    }

    private static int hash(byte[] in, int from, int to) {
        int hash = 1;
        for (int i = from; i < to; i++) {
            hash = 31 * hash + in[i];
        }
        return hash ^ (hash >>> 15);
    }
}
