package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** {@code null}, which takes no bytes. */
final class NullField extends AvroField {
    private final boolean allowed;

    NullField(LogicalType type) {
        this.allowed = type.isNullable();
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        read(in);
        column.appendNull();
    }

    @Override
    @Nullable
    Object read(BinaryCursor in) throws DecodeException {
        if (!allowed) {
            throw DecodeException.ofValue("is null, and declared NOT NULL");
        }
        return null;
    }
}
