package io.millrace.connect.avro;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.BooleanColumn;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.DoubleColumn;
import io.millrace.data.ErrorCode;
import io.millrace.data.FloatColumn;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;
import io.millrace.data.MillraceException;
import org.apache.avro.Schema;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.binary.BinaryStringData;

/** Writers of values that are not made of others; decimals and timestamps have files of their own. */
final class ScalarWriters {
    private ScalarWriters() {}

    /** BOOLEAN. */
    static final class OfBoolean extends AvroWriter {
        @Override
        void writeValue(Column column, int row, ByteSink into) {
            into.put((byte) (((BooleanColumn) column).get(row) ? 1 : 0));
        }

        @Override
        void writeValue(Object value, ByteSink into) {
            into.put((byte) ((boolean) value ? 1 : 0));
        }
    }

    /** Whole numbers, dates and times of the day. */
    static final class OfNumber extends AvroWriter {
        private final long factor;

        /** @param factor how many of the schema's units one of the column's is */
        OfNumber(long factor) {
            this.factor = factor;
        }

        @Override
        void writeValue(Column column, int row, ByteSink into) {
            long value = column instanceof IntColumn ints ? ints.get(row) : ((LongColumn) column).get(row);
            writeLong(value * factor, into);
        }

        @Override
        void writeValue(Object value, ByteSink into) {
            writeLong(((Number) value).longValue() * factor, into);
        }
    }

    /** FLOAT and DOUBLE. */
    static final class OfFloating extends AvroWriter {
        @Override
        void writeValue(Column column, int row, ByteSink into) {
            if (column instanceof FloatColumn floats) {
                write(floats.get(row), into);
            } else {
                write(((DoubleColumn) column).get(row), into);
            }
        }

        @Override
        void writeValue(Object value, ByteSink into) {
            if (value instanceof Float number) {
                write(number.floatValue(), into);
            } else {
                write((double) value, into);
            }
        }

        private static void write(float value, ByteSink into) {
            into.putLittleEndian(Float.floatToRawIntBits(value), Float.BYTES);
        }

        private static void write(double value, ByteSink into) {
            into.putLittleEndian(Double.doubleToRawLongBits(value), Double.BYTES);
        }
    }

    /** Text and bytes. */
    static final class OfBytes extends AvroWriter {
        private final int length;

        /** @param length of a {@code fixed}, or {@link BinaryField#WITH_LENGTH} */
        OfBytes(int length) {
            this.length = length;
        }

        @Override
        void writeValue(Column column, int row, ByteSink into) {
            BytesColumn bytes = (BytesColumn) column;
            write(bytes.bytes(), bytes.start(row), bytes.end(row), into);
        }

        @Override
        void writeValue(Object value, ByteSink into) {
            byte[] bytes = bytes(value);
            write(bytes, 0, bytes.length, into);
        }

        static byte[] bytes(Object value) {
            if (value instanceof BinaryStringData string) {
                return string.toBytes();
            }
            return value instanceof StringData string ? string.toBytes() : (byte[]) value;
        }

        private void write(byte[] bytes, int from, int to, ByteSink into) {
            if (length == BinaryField.WITH_LENGTH) {
                writeBytes(bytes, from, to, into);
            } else if (to - from == length) {
                into.put(bytes, from, to);
            } else {
                throw new MillraceException(
                        ErrorCode.DATA,
                        (to - from) + " bytes cannot be written as a 'fixed' of " + length,
                        "Make them as long as the schema says.",
                        null);
            }
        }
    }

    /** Text that is the name of an {@code enum}. */
    static final class OfEnum extends AvroWriter {
        private final Schema schema;

        OfEnum(Schema schema) {
            this.schema = schema;
        }

        @Override
        void writeValue(Column column, int row, ByteSink into) {
            write(((BytesColumn) column).string(row).toString(), into);
        }

        @Override
        void writeValue(Object value, ByteSink into) {
            write(value.toString(), into);
        }

        private void write(String name, ByteSink into) {
            if (!schema.hasEnumSymbol(name)) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "'" + name + "' is not a symbol of enum " + schema.getName(),
                        "They are: " + String.join(", ", schema.getEnumSymbols()) + ".",
                        null);
            }
            writeLong(schema.getEnumOrdinal(name), into);
        }
    }
}
