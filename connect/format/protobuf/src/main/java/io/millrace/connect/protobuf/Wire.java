package io.millrace.connect.protobuf;

import com.google.protobuf.WireFormat;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;

/** The ways in which values lie in the bytes of a message, whatever they mean. */
final class Wire {
    private Wire() {}

    /** Steps over the value of a field that nobody reads. */
    static void skip(BinaryCursor in, int number, int wire) throws DecodeException {
        switch (wire) {
            case WireFormat.WIRETYPE_VARINT -> in.varint();
            case WireFormat.WIRETYPE_FIXED32 -> in.skip(Integer.BYTES);
            case WireFormat.WIRETYPE_FIXED64 -> in.skip(Long.BYTES);
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.skip(in.varint());
            case WireFormat.WIRETYPE_START_GROUP -> skipGroup(in, number);
            default -> throw in.fail("a field of kind " + wire);
        }
    }

    private static void skipGroup(BinaryCursor in, int group) throws DecodeException {
        in.enter();
        while (true) {
            int tag = tag(in);
            int number = WireFormat.getTagFieldNumber(tag);
            if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_END_GROUP) {
                if (number != group) {
                    throw in.fail("the end of another group");
                }
                in.leave();
                return;
            }
            skip(in, number, WireFormat.getTagWireType(tag));
        }
    }

    /** What a field begins with: its number and how its value lies. */
    static int tag(BinaryCursor in) throws DecodeException {
        int tag = (int) in.varint();
        if (WireFormat.getTagFieldNumber(tag) == 0) {
            throw in.fail("a field with number 0");
        }
        return tag;
    }

    /** Lets the cursor end where a value with a length does, and steps over that length; returns where the cursor ended before. */
    static int begin(BinaryCursor in) throws DecodeException {
        long length = in.varint();
        int start = in.position();
        in.skip(length);
        int outer = in.limit();
        in.limitTo(in.position());
        in.moveTo(start);
        return outer;
    }
}
