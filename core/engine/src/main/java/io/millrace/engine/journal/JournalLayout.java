package io.millrace.engine.journal;

import io.millrace.data.PhysicalType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * The columns of the rows in a journal file. A row is its values in the order of the columns' names; a value is its length plus one as a
 * varint, 0 for NULL, and its bytes. So rows of two versions of a table can be compared and converted without knowing their types.
 *
 * @param fields ordered by name
 * @param key the names of the primary key's columns, ordered
 */
public record JournalLayout(List<Field> fields, List<String> key) {
    /** @param type equal for types whose equal values have equal bytes */
    public record Field(String name, String type) {}

    public static JournalLayout of(RowType type, List<String> key) {
        return new JournalLayout(
                type.getFields().stream()
                        .map(field -> new Field(field.getName(), typeName(field.getType())))
                        .sorted(Comparator.comparing(Field::name))
                        .toList(),
                key.stream().sorted().toList());
    }

    private static String typeName(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case TINYINT, SMALLINT, INTEGER, BIGINT -> "INTEGER";
            case CHAR, VARCHAR -> "STRING";
            case BINARY, VARBINARY -> "BYTES";
            case DECIMAL -> "DECIMAL " + LogicalTypeChecks.getScale(type) + " " + PhysicalType.of(type);
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                type.getTypeRoot() + " " + PhysicalType.of(type);
            default -> type.asSummaryString().replace(" NOT NULL", "");
        };
    }

    /** Whether a key of one layout identifies the same row in the other. */
    public boolean hasSameKey(JournalLayout other) {
        return keyFields().equals(other.keyFields());
    }

    /** The layout of an entry's key. */
    JournalLayout ofKey() {
        return new JournalLayout(keyFields(), key);
    }

    /** The same bytes under other names, which need not be in order; only to {@link #convert} from. */
    JournalLayout renamed(Map<String, String> names) {
        return new JournalLayout(
                fields.stream()
                        .map(field -> new Field(names.getOrDefault(field.name(), field.name()), field.type()))
                        .toList(),
                key.stream().map(name -> names.getOrDefault(name, name)).toList());
    }

    private List<Field> keyFields() {
        return fields.stream().filter(field -> key.contains(field.name())).toList();
    }

    /** A row of another layout in this one. A column that is missing there, or has another type, is NULL. */
    byte[] convert(byte[] row, JournalLayout from) {
        int[] starts = new int[from.fields.size() + 1];
        ByteBuffer values = ByteBuffer.wrap(row);
        for (int i = 1; i < starts.length; i++) {
            int length = Math.max(0, readLength(values));
            starts[i] = values.position() + length;
            values.position(starts[i]);
        }
        ByteArrayOutputStream converted = new ByteArrayOutputStream(row.length);
        for (Field field : fields) {
            int index = from.fields.indexOf(field);
            if (index < 0) {
                converted.write(0);
            } else {
                converted.write(row, starts[index], starts[index + 1] - starts[index]);
            }
        }
        return converted.toByteArray();
    }

    /** The length of the next value; -1 for NULL. */
    static int readLength(ByteBuffer values) {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = values.get();
            value |= (next & 0x7F) << shift;
            if (next >= 0) {
                return value - 1;
            }
        }
    }
}
