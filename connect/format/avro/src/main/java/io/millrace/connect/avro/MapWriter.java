package io.millrace.connect.avro;

import io.millrace.connect.format.ByteSink;
import io.millrace.data.Column;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.ObjectColumn;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.util.CollectionUtil;

/** MAP and MULTISET, in one block. */
final class MapWriter extends AvroWriter {
    private final Place value;
    private final ArrayData.ElementGetter getter;

    MapWriter(LogicalType valueType, Place value) {
        this.value = value;
        this.getter = ArrayData.createElementGetter(valueType);
    }

    @Override
    void writeValue(Column column, int row, ByteSink into) {
        writeValue(Objects.requireNonNull(((ObjectColumn) column).get(row)), into);
    }

    @Override
    void writeValue(Object object, ByteSink into) {
        MapData map = (MapData) object;
        if (map.size() > 0) {
            Map<String, Integer> indexes = indexes(map);
            writeLong(indexes.size(), into);
            for (Map.Entry<String, Integer> entry : indexes.entrySet()) {
                byte[] key = entry.getKey().getBytes(StandardCharsets.UTF_8);
                writeBytes(key, 0, key.length, into);
                value.write(getter.getElementOrNull(map.valueArray(), entry.getValue()), into);
            }
        }
        into.put((byte) 0);
    }

    /** Keys with the index of their value, in the order in which Flink writes them. */
    private static Map<String, Integer> indexes(MapData map) {
        ArrayData keys = map.keyArray();
        Map<String, Integer> indexes = CollectionUtil.newHashMapWithExpectedSize(map.size());
        for (int i = 0; i < map.size(); i++) {
            if (keys.isNullAt(i)) {
                throw new MillraceException(
                        ErrorCode.DATA, "a map with a null key cannot be written as Avro", "Leave it out.", null);
            }
            indexes.put(keys.getString(i).toString(), i);
        }
        return indexes;
    }
}
