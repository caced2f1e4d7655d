package io.millrace.connect.avro;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import org.jspecify.annotations.Nullable;

/** Writes the values of one type as one schema says, from a column or from Flink's internal data structures. */
abstract class AvroWriter {
    /** Writes the value of a row, which is not null. */
    abstract void writeValue(Column column, int row, ByteSink into);

    /** Writes a value that is not null. */
    abstract void writeValue(Object value, ByteSink into);

    /** A place in a schema: what is written there, and how null is. */
    static final class Place {
        private static final int NEVER = -1;

        private final String name;
        private final AvroWriter writer;

        /** The number of the union's branch that is null; {@link #NEVER}: there is no union. */
        private final int nullBranch;

        private Place(String name, AvroWriter writer, int nullBranch) {
            this.name = name;
            this.writer = writer;
            this.nullBranch = nullBranch;
        }

        /** A value that is always there. */
        static Place required(String name, AvroWriter writer) {
            return new Place(name, writer, NEVER);
        }

        /**
         * A union of null and something else.
         *
         * @param nullBranch 0 if null comes first, otherwise 1
         */
        static Place nullable(String name, AvroWriter writer, int nullBranch) {
            return new Place(name, writer, nullBranch);
        }

        void write(Column column, int row, ByteSink into) {
            if (column.isNull(row)) {
                writeNull(into);
                return;
            }
            beginValue(into);
            writer.writeValue(column, row, into);
        }

        void write(@Nullable Object value, ByteSink into) {
            if (value == null) {
                writeNull(into);
                return;
            }
            beginValue(into);
            writer.writeValue(value, into);
        }

        /** Writes the row of a batch where the schema has a record; by field, the index of its column. */
        void writeRow(Batch batch, int row, int[] columns, ByteSink into) {
            beginValue(into);
            ((RowWriter) writer).writeRow(batch, row, columns, into);
        }

        void writeNull(ByteSink into) {
            if (nullBranch == NEVER) {
                throw new MillraceException(
                        ErrorCode.DATA,
                        "'" + name + "' is null, which its schema does not allow",
                        "Declare the column without NOT NULL, or filter such rows.",
                        null);
            }
            into.put((byte) (nullBranch << 1));
        }

        /** Writes what comes before a value that is not null. */
        void beginValue(ByteSink into) {
            if (nullBranch != NEVER) {
                into.put((byte) ((1 - nullBranch) << 1));
            }
        }
    }

    static void writeLong(long value, ByteSink into) {
        into.putVarint((value << 1) ^ (value >> 63));
    }

    static void writeBytes(byte[] bytes, int from, int to, ByteSink into) {
        writeLong(to - from, into);
        into.put(bytes, from, to);
    }
}
