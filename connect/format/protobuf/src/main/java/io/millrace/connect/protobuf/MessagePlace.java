package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.DecodeException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which of its schema's messages an event is, as it stands behind the schema's id: its number, behind those of the messages that it is
 * declared in.
 */
record MessagePlace(List<Integer> numbers) {
    static final MessagePlace FIRST = new MessagePlace(List.of(0));

    /** What the tag of field 1, which is 8 or more, is as a length. */
    private static final int LEAST_TAG = 4;

    MessagePlace {
        numbers = List.copyOf(numbers);
    }

    static MessagePlace of(Descriptor message) {
        List<Integer> numbers = new ArrayList<>();
        for (Descriptor outer = message; outer != null; outer = outer.getContainingType()) {
            numbers.add(0, outer.getIndex());
        }
        return new MessagePlace(numbers);
    }

    /**
     * Reads what is at the cursor. For the first message of all there is a single zero, and from some clients nothing: what stands there
     * is then the message, whose first byte would be the length of a longer path than the schema has.
     */
    static MessagePlace read(BinaryCursor in, FileDescriptor file) throws DecodeException {
        int start = in.position();
        if (in.remaining() == 0) {
            return FIRST;
        }
        long count = in.zigzag();
        if (count == 0) {
            return FIRST;
        } else if (count >= 0 && count < LEAST_TAG) {
            return read(in, count);
        }
        try {
            MessagePlace found = read(in, count);
            if (count > 0 && found.in(file) != null) {
                return found;
            }
        } catch (DecodeException e) {
            // There are not so many numbers.
        }
        in.moveTo(start);
        return FIRST;
    }

    private static MessagePlace read(BinaryCursor in, long count) throws DecodeException {
        List<Integer> numbers = new ArrayList<>();
        for (long i = 0; i < count; i++) {
            numbers.add((int) in.zigzag());
        }
        return new MessagePlace(numbers);
    }

    /** The message of a file; null if there is none. */
    @Nullable
    Descriptor in(FileDescriptor file) {
        List<Descriptor> messages = file.getMessageTypes();
        Descriptor found = null;
        for (int number : numbers) {
            if (number < 0 || number >= messages.size()) {
                return null;
            }
            found = messages.get(number);
            messages = found.getNestedTypes();
        }
        return found;
    }

    /** Writes that it is the first message of all. */
    static void writeFirst(ByteSink into) {
        into.put((byte) 0);
    }
}
