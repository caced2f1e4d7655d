package io.millrace.connect.protobuf;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Utf8;
import io.millrace.data.BytesColumnBuilder;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.IntColumnBuilder;
import io.millrace.data.LongColumnBuilder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** Values that are not made of others. */
final class ProtoValues {
    /** What Java's classes call a number that an enum does not have; Flink's format has it so in columns. */
    private static final String NOT_KNOWN = "UNRECOGNIZED";

    /** Of a field that no message has. */
    static final ProtoValue NONE = new ProtoValue(-1) {
        @Override
        Object read(BinaryCursor in) {
            throw new IllegalStateException("nobody has such a field");
        }
    };

    private ProtoValues() {}

    /** Whole numbers of all kinds, truth values, and enums that are read as numbers. */
    static final class OfNumber extends ProtoValue {
        private final FieldDescriptor.Type written;
        private final LogicalTypeRoot root;

        OfNumber(FieldDescriptor field, LogicalType type) {
            super(field.getLiteType().getWireType());
            this.written = field.getType();
            this.root = type.getTypeRoot();
        }

        @Override
        void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
            if (column instanceof LongColumnBuilder longs) {
                longs.append(number(in));
            } else if (column instanceof IntColumnBuilder ints) {
                ints.append((int) number(in));
            } else {
                column.appendInternal(read(in));
            }
        }

        @Override
        Object read(BinaryCursor in) throws DecodeException {
            long number = number(in);
            return switch (root) {
                case BOOLEAN -> number != 0;
                case TINYINT -> (byte) number;
                case SMALLINT -> (short) number;
                case INTEGER -> (int) number;
                default -> number;
            };
        }

        private long number(BinaryCursor in) throws DecodeException {
            return switch (written) {
                case SINT32, SINT64 -> in.zigzag();
                case FIXED32, SFIXED32 -> in.fixedInt();
                case FIXED64, SFIXED64 -> in.fixedLong();
                case INT32, UINT32, ENUM -> (int) in.varint();
                default -> in.varint();
            };
        }
    }

    /** {@code float} and {@code double}. */
    static final class OfFloating extends ProtoValue {
        OfFloating(FieldDescriptor field) {
            super(field.getLiteType().getWireType());
        }

        @Override
        Object read(BinaryCursor in) throws DecodeException {
            return wire == WireFormat.WIRETYPE_FIXED32
                    ? (Object) Float.intBitsToFloat(in.fixedInt())
                    : (Object) Double.longBitsToDouble(in.fixedLong());
        }
    }

    /** {@code string} and {@code bytes}. */
    static final class OfBytes extends ProtoValue {
        private final boolean isText;

        OfBytes(FieldDescriptor field) {
            super(WireFormat.WIRETYPE_LENGTH_DELIMITED);
            this.isText = field.getType() == FieldDescriptor.Type.STRING;
        }

        @Override
        void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
            int from = step(in);
            ((BytesColumnBuilder) column).append(in.bytes(), from, in.position());
        }

        @Override
        Object read(BinaryCursor in) throws DecodeException {
            int from = step(in);
            byte[] copy = Arrays.copyOfRange(in.bytes(), from, in.position());
            return isText ? StringData.fromBytes(copy) : copy;
        }

        private int step(BinaryCursor in) throws DecodeException {
            int from = in.skip(in.varint());
            int wrong = isText ? Utf8.firstInvalid(in.bytes(), from, in.position()) : in.position();
            if (wrong < in.position()) {
                throw Utf8.invalid(in.bytes(), from, wrong);
            }
            return from;
        }
    }

    /** The names of an {@code enum}. */
    static final class OfEnum extends ProtoValue {
        private final Map<Integer, StringData> names = new HashMap<>();
        private final @Nullable StringData otherwise;

        /** @param missing what a field is that is not there, and one of an enum that takes no other numbers than its own */
        OfEnum(EnumDescriptor type, @Nullable Object missing) {
            super(WireFormat.WIRETYPE_VARINT);
            for (EnumValueDescriptor value : type.getValues()) {
                names.putIfAbsent(value.getNumber(), StringData.fromString(value.getName()));
            }
            this.otherwise = type.isClosed() ? (StringData) missing : StringData.fromString(NOT_KNOWN);
        }

        @Override
        @Nullable
        Object read(BinaryCursor in) throws DecodeException {
            return names.getOrDefault((int) in.varint(), otherwise);
        }
    }
}
