package io.millrace.connect.protobuf;

import com.google.protobuf.WireFormat;
import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.RowColumnBuilder;
import java.util.function.IntFunction;
import org.apache.flink.table.data.GenericRowData;
import org.jspecify.annotations.Nullable;

/** ROW, from a message inside a message. */
final class MessageValue extends ProtoValue {
    private final MessageReader reader;
    private final int fieldCount;

    MessageValue(MessageReader reader, int fieldCount) {
        super(WireFormat.WIRETYPE_LENGTH_DELIMITED);
        this.reader = reader;
        this.fieldCount = fieldCount;
    }

    /** A row whose fields are columns. */
    record Columns(IntFunction<ColumnBuilder> columns) implements MessageReader.Row {
        @Override
        public void take(int target, ProtoValue value, BinaryCursor in) throws DecodeException {
            value.append(in, columns.apply(target));
        }

        @Override
        public void set(int target, @Nullable Object value) {
            columns.apply(target).appendInternal(value);
        }
    }

    /** A row that is an object. */
    private record Fields(GenericRowData row) implements MessageReader.Row {
        @Override
        public void take(int target, ProtoValue value, BinaryCursor in) throws DecodeException {
            row.setField(target, value.read(in));
        }

        @Override
        public void set(int target, @Nullable Object value) {
            row.setField(target, value);
        }
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        RowColumnBuilder rows = (RowColumnBuilder) column;
        int outer = Wire.begin(in);
        reader.read(in, new Columns(rows::field));
        rows.endRow();
        in.limitTo(outer);
    }

    @Override
    GenericRowData read(BinaryCursor in) throws DecodeException {
        int outer = Wire.begin(in);
        GenericRowData row = readAll(in);
        in.limitTo(outer);
        return row;
    }

    /** From the cursor to its end. */
    private GenericRowData readAll(BinaryCursor in) throws DecodeException {
        GenericRowData row = new GenericRowData(fieldCount);
        reader.read(in, new Fields(row));
        return row;
    }

    /** The row of a message without any field. */
    GenericRowData ofNothing() {
        try {
            return readAll(new BinaryCursor());
        } catch (DecodeException e) {
            throw new IllegalStateException("no bytes that are wrong", e);
        }
    }
}
