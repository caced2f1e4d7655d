package io.millrace.connect.format.json;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.FieldSpelling;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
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

    /** How many names of an object are remembered in their order. */
    private static final int MAX_REMEMBERED = 256;

    private static final ValuePrefix NO_PREFIX = new ValuePrefix();

    /** @param isUnique whether no other name differs from it only in case */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Name(byte[] utf8, int index, boolean isUnique) {}

    private final @Nullable Name[] table;
    private ValuePrefix[] order = {};

    FieldNames(List<String> names) {
        this(names, IntStream.range(0, names.size()).toArray());
    }

    /** @param indexes by name; {@link #UNKNOWN} for a field that is not to be found */
    FieldNames(List<String> names, int[] indexes) {
        int capacity = Integer.highestOneBit(Math.max(4, names.size() * 4));
        table = new @Nullable Name[capacity];
        for (int i = 0; i < names.size(); i++) {
            byte[] bytes = names.get(i).getBytes(StandardCharsets.UTF_8);
            int slot = hash(bytes, 0, bytes.length) & (capacity - 1);
            while (table[slot] != null) {
                slot = (slot + 1) & (capacity - 1);
            }
            table[slot] = new Name(bytes, indexes[i], FieldSpelling.isUnique(names.get(i), names));
        }
    }

    /** Between the index of a field and the negative number that stands for its name {@linkplain FieldSpelling in another case}, both ways. */
    static int inOtherCase(int index) {
        return NONE - 1 - index;
    }

    /** What preceded the value at this place in an earlier object. */
    ValuePrefix expected(int ordinal) {
        return ordinal < order.length ? order[ordinal] : NO_PREFIX;
    }

    /**
     * Steps to the next value of an object that the cursor has {@linkplain JsonCursor#descend descended} into.
     *
     * @param ordinal how many of its values have been read; with 0, the cursor is at the opening brace
     * @return the index of the field, that {@link #inOtherCase}, {@link #UNKNOWN}, or {@link #NONE} if the object has ended and has been left
     */
    int next(JsonCursor cursor, int ordinal) throws DecodeException {
        ValuePrefix prefix = expected(ordinal);
        if (prefix.matches(cursor.bytes, cursor.position, cursor.limit)) {
            cursor.position += prefix.length();
            return prefix.field();
        }
        return parseNext(cursor, ordinal);
    }

    /** The same for a caller that has tried the {@link #expected} prefix. */
    int parseNext(JsonCursor cursor, int ordinal) throws DecodeException {
        int from = cursor.position;
        if (ordinal == 0) {
            cursor.position++;
            if (cursor.peek() == '}') {
                cursor.leave();
                return NONE;
            }
        } else if (!cursor.more('}')) {
            return NONE;
        }
        cursor.name();
        int field = findToken(cursor);
        cursor.peek();
        if (ordinal < MAX_REMEMBERED) {
            if (ordinal == order.length) {
                order = Arrays.copyOf(order, ordinal + 1);
                order[ordinal] = new ValuePrefix();
            }
            order[ordinal].set(cursor.bytes, from, cursor.position, field);
        }
        return field;
    }

    private int findToken(JsonCursor cursor) {
        if (cursor.tokenEscaped) {
            int length = cursor.unescapeToScratch();
            return find(cursor.scratch(), 0, length);
        }
        return find(cursor.bytes, cursor.tokenStart, cursor.tokenEnd);
    }

    private int find(byte[] in, int from, int to) {
        int slot = hash(in, from, to) & (table.length - 1);
        for (Name found = table[slot]; found != null; found = table[slot]) {
            if (Arrays.equals(in, from, to, found.utf8, 0, found.utf8.length)) {
                return found.index;
            } else if (found.isUnique && isAlike(in, from, to, found.utf8)) {
                return found.index == UNKNOWN ? UNKNOWN : inOtherCase(found.index);
            }
            slot = (slot + 1) & (table.length - 1);
        }
        return UNKNOWN;
    }

    private static boolean isAlike(byte[] in, int from, int to, byte[] name) {
        boolean isAlike = to - from == name.length;
        for (int i = 0; isAlike && i < name.length; i++) {
            isAlike = FieldSpelling.folded(in[from + i]) == FieldSpelling.folded(name[i]);
        }
        return isAlike;
    }

    private static int hash(byte[] in, int from, int to) {
        int hash = 1;
        for (int i = from; i < to; i++) {
            hash = 31 * hash + FieldSpelling.folded(in[i]);
        }
        return hash ^ (hash >>> 15);
    }
}
