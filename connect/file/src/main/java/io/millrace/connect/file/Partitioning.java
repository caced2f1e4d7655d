package io.millrace.connect.file;

import io.millrace.connect.format.EncoderRequest;
import io.millrace.data.Batch;
import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.NotNativeException;
import io.millrace.data.Values;
import io.millrace.dataflow.TableDefinition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.core.fs.Path;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.utils.PartitionPathUtils;

/**
 * Which directory a row belongs to: {@code dt=2024-02-28/hm=23%3A00/}, as Flink writes it. Without PARTITIONED BY all rows
 * belong to the directory of the table, whose name is empty here.
 *
 * @param keys the columns of PARTITIONED BY, in its order
 * @param columns by key, the index of its column
 * @param types by key
 * @param defaultName stands for null and for an empty text
 */
record Partitioning(List<String> keys, List<Integer> columns, List<LogicalType> types, String defaultName) {

    static Partitioning of(TableDefinition table, String defaultName) {
        RowType physical = table.physicalType();
        List<Integer> columns = new ArrayList<>();
        List<LogicalType> types = new ArrayList<>();
        for (String key : table.partitionKeys()) {
            int column = physical.getFieldIndex(key);
            if (!hasName(physical.getTypeAt(column))) {
                throw new NotNativeException(
                        "PARTITIONED BY a column of type "
                                + physical.getTypeAt(column).asSummaryString() + " of table " + table.name(),
                        "Partition by text, a whole number or a date, such as DATE_FORMAT(ts, 'yyyy-MM-dd').");
            }
            columns.add(column);
            types.add(physical.getTypeAt(column));
        }
        return new Partitioning(table.partitionKeys(), List.copyOf(columns), List.copyOf(types), defaultName);
    }

    /** Whether values have a text that Flink can read back, or is at least the same for the same value. */
    private static boolean hasName(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case CHAR,
                    VARCHAR,
                    BOOLEAN,
                    TINYINT,
                    SMALLINT,
                    INTEGER,
                    BIGINT,
                    FLOAT,
                    DOUBLE,
                    DECIMAL,
                    DATE,
                    TIMESTAMP_WITHOUT_TIME_ZONE -> true;
            default -> false;
        };
    }

    /** What is written into the files: all columns but the keys. */
    EncoderRequest written(RowType type) {
        List<RowType.RowField> fields = new ArrayList<>();
        List<Integer> others = new ArrayList<>();
        for (int column = 0; column < type.getFieldCount(); column++) {
            if (!columns.contains(column)) {
                fields.add(type.getFields().get(column));
                others.add(column);
            }
        }
        return new EncoderRequest(new RowType(false, fields), others);
    }

    String directory(Batch batch, int row) {
        LinkedHashMap<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            Object value = Values.get(batch.column(columns.get(i)), types.get(i), row);
            String text = value == null ? "" : value.toString();
            values.put(keys.get(i), text.isEmpty() ? defaultName : text);
        }
        return PartitionPathUtils.generatePartitionPath(values);
    }

    /** The values that a directory is named by, as text, by column. */
    static Map<String, String> values(String directory) {
        return PartitionPathUtils.extractPartitionSpecFromPath(new Path("/" + directory));
    }

    /** By row, whether it belongs elsewhere than the one before; few do when time orders them. False for the first. */
    boolean[] changes(Batch batch) {
        boolean[] changes = new boolean[batch.size()];
        for (int i = 0; i < columns.size(); i++) {
            Column column = batch.column(columns.get(i));
            if (column instanceof BytesColumn text) {
                markChanges(text, changes);
            } else {
                markChanges(column, types.get(i), changes);
            }
        }
        return changes;
    }

    /** Null is empty here, and has the name of the empty text. */
    private static void markChanges(BytesColumn text, boolean[] changes) {
        byte[] bytes = text.bytes();
        int start = text.start(0);
        int end = text.end(0);
        for (int row = 1; row < changes.length; row++) {
            int nextStart = text.start(row);
            int nextEnd = text.end(row);
            // A text that comes again is often the very same bytes.
            if (nextStart != start || nextEnd != end) {
                changes[row] |= !Arrays.equals(bytes, start, end, bytes, nextStart, nextEnd);
                start = nextStart;
                end = nextEnd;
            }
        }
    }

    private static void markChanges(Column column, LogicalType type, boolean[] changes) {
        Object value = Values.get(column, type, 0);
        for (int row = 1; row < changes.length; row++) {
            Object next = Values.get(column, type, row);
            changes[row] |= !Objects.equals(value, next);
            value = next;
        }
    }
}
