package io.millrace.connect.avro;

import io.millrace.connect.format.BinaryCursor;
import io.millrace.connect.format.DecodeException;
import io.millrace.data.ColumnBuilder;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.table.data.GenericMapData;
import org.jspecify.annotations.Nullable;

/** MAP and MULTISET, with text as keys, from blocks of entries. */
final class MapField extends AvroField {
    private final AvroField value;

    MapField(AvroField value) {
        this.value = value;
    }

    @Override
    void append(BinaryCursor in, ColumnBuilder column) throws DecodeException {
        column.appendInternal(read(in));
    }

    @Override
    Object read(BinaryCursor in) throws DecodeException {
        // As in Flink, so that a map that is printed shows its entries in the same order; a function of the keys alone.
        Map<Object, @Nullable Object> entries = new HashMap<>();
        for (long count = Blocks.next(in); count > 0; count = Blocks.next(in)) {
            for (long i = 0; i < count; i++) {
                Object key = TextField.value(in);
                entries.put(key, value.read(in));
            }
        }
        return new GenericMapData(entries);
    }
}
