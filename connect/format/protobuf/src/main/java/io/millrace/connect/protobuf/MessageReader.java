package io.millrace.connect.protobuf;

import com.google.protobuf.WireFormat;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of one type in one place. Fields come in any order, though mostly in that of their numbers. A field that
 * comes twice is rare, and not simply the last one of the two: {@link FieldAgain}. Used by one thread, one message after the other.
 */
final class MessageReader {
    private final int[] numbers;
    private final Field[] fields;

    /** By field, the message that had it last; messages are counted. */
    private final int[] seenIn;

    private final int[] oneOfSeenIn;
    private int message;

    /** Elements of the message that is being read, by field that has many. */
    private final List<List<@Nullable Object>> elements = new ArrayList<>();

    /**
     * A field that anything has to be done with.
     *
     * @param value null for a field that is only here because it excludes another one that is read
     * @param target where the value goes
     * @param oneOf number of the group of which a message has one field at most; -1 for none
     * @param whole makes the value of all elements, for a field that can have many; null for others
     * @param missing the value if there is none
     */
    record Field(
            String name,
            int number,
            @Nullable ProtoValue value,
            int target,
            int oneOf,
            @Nullable Function<List<@Nullable Object>, Object> whole,
            @Nullable Object missing) {}

    /** Where the values of a row go. */
    interface Row {
        /** Takes the value at the cursor. */
        void take(int target, ProtoValue value, BinaryCursor in) throws DecodeException;

        void set(int target, @Nullable Object value);
    }

    /** A message has a field twice, or two that exclude each other: it has to be put in order first. */
    static final class FieldAgain extends RuntimeException {
        private static final long serialVersionUID = 1L;

        FieldAgain() {
            super("a field comes twice", null, false, false);
        }
    }

    MessageReader(List<Field> unsorted) {
        fields =
                unsorted.stream().sorted(Comparator.comparingInt(Field::number)).toArray(Field[]::new);
        numbers = Arrays.stream(fields).mapToInt(Field::number).toArray();
        seenIn = new int[fields.length];
        oneOfSeenIn =
                new int[1 + Arrays.stream(fields).mapToInt(Field::oneOf).max().orElse(-1)];
        for (int i = 0; i < fields.length; i++) {
            elements.add(new ArrayList<>());
        }
    }

    /** Reads from the cursor to its end. */
    void read(BinaryCursor in, Row row) throws DecodeException {
        message++;
        int expected = 0;
        while (in.remaining() > 0) {
            int tag = Wire.tag(in);
            int number = WireFormat.getTagFieldNumber(tag);
            int wire = WireFormat.getTagWireType(tag);
            int i = expected < numbers.length && numbers[expected] == number
                    ? expected
                    : Arrays.binarySearch(numbers, number);
            if (i < 0) {
                Wire.skip(in, number, wire);
                continue;
            }
            expected = fields[i].whole() == null ? i + 1 : i;
            try {
                readField(in, i, wire, row);
            } catch (DecodeException e) {
                throw e.within(fields[i].name());
            }
        }
        finish(row);
    }

    private void readField(BinaryCursor in, int i, int wire, Row row) throws DecodeException {
        Field field = fields[i];
        ProtoValue value = field.value();
        if (field.whole() != null && value != null) {
            if (seenIn[i] != message) {
                elements.get(i).clear(); // of a message that was given up
            }
            if (readElements(in, value, wire, elements.get(i))) {
                seenIn[i] = message;
                return;
            }
        }
        if (field.whole() != null || (value != null && value.wire != wire)) {
            Wire.skip(in, field.number(), wire); // what it was in another version of the schema
            return;
        }
        if (seenIn[i] == message || (field.oneOf() >= 0 && oneOfSeenIn[field.oneOf()] == message)) {
            throw new FieldAgain();
        }
        seenIn[i] = message;
        if (field.oneOf() >= 0) {
            oneOfSeenIn[field.oneOf()] = message;
        }
        if (value == null) {
            Wire.skip(in, field.number(), wire);
        } else {
            row.take(field.target(), value, in);
        }
    }

    /** Numbers may lie packed, many of them behind one tag, whatever the schema says; returns false for what is no element. */
    private static boolean readElements(BinaryCursor in, ProtoValue value, int wire, List<@Nullable Object> into)
            throws DecodeException {
        if (wire == value.wire) {
            into.add(value.read(in));
            return true;
        } else if (wire != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            return false;
        }
        int outer = Wire.begin(in);
        while (in.remaining() > 0) {
            into.add(value.read(in));
        }
        in.limitTo(outer);
        return true;
    }

    private void finish(Row row) {
        for (int i = 0; i < fields.length; i++) {
            Field field = fields[i];
            if (seenIn[i] == message) {
                if (field.whole() != null) {
                    List<@Nullable Object> values = elements.get(i);
                    row.set(
                            field.target(),
                            values.isEmpty() ? field.missing() : field.whole().apply(values));
                }
            } else if (field.value() != null) {
                row.set(field.target(), field.missing());
            }
        }
    }
}
