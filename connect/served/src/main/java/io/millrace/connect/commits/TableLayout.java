package io.millrace.connect.commits;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.ServedFormat;
import io.millrace.state.ColumnSerializer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.flink.table.api.TableException;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeParser;
import org.jspecify.annotations.Nullable;

/** The columns and key of a served table, and how its rows are stored in the commit log and encoded for its topic. Immutable. */
public final class TableLayout {
    /** In place of the number of key columns, for {@link #RECORDS}. */
    private static final int OF_RECORDS = -1;

    /** The same for {@link #BATCHES}. */
    private static final int OF_BATCHES = -2;

    /** For rows that are encoded already, in any table with a key; see {@link EncodedRows}. */
    public static final TableLayout RECORDS = new TableLayout(EncodedRows.TYPE);

    /** For whole record batches, in any topic with keys; see {@link BatchRows}. It has no use for its encoders. */
    static final TableLayout BATCHES = new TableLayout(BatchRows.TYPE);

    private final RowType type;
    private final String typeText;
    private final int[] keyColumns;
    private final @Nullable Supplier<Encoder> keys;
    private final Supplier<Encoder> values;

    private TableLayout(RowType type) {
        this.type = type;
        this.typeText = type.asSerializableString();
        this.keyColumns = new int[] {EncodedRows.KEY};
        this.keys = () -> EncodedRows.bytesOf(EncodedRows.KEY);
        this.values = () -> EncodedRows.bytesOf(EncodedRows.VALUE);
    }

    private TableLayout(String typeText, int[] keyColumns) {
        // Rows are always encoded by the type that is stored, so a recovery gives the same bytes.
        this.type = (RowType) LogicalTypeParser.parse(typeText, TableLayout.class.getClassLoader());
        this.typeText = typeText;
        this.keyColumns = keyColumns;
        Formats.Chosen json = json(type);
        List<Integer> key = new ArrayList<>();
        List<RowType.RowField> keyFields = new ArrayList<>();
        for (int column : keyColumns) {
            key.add(column);
            keyFields.add(type.getFields().get(column));
        }
        this.keys = key.isEmpty() ? null : json.encoders(new EncoderRequest(new RowType(false, keyFields), key));
        this.values = json.encoders(EncoderRequest.all(type));
    }

    /** The format of served tables' records. */
    public static Formats.Chosen json(RowType type) {
        Map<String, String> options = new HashMap<>();
        ServedFormat.JSON_OPTIONS.forEach((option, value) -> options.put("json." + option, value));
        return Formats.findOr(
                new TableOptions(new TableDefinition("", "", type, List.of(), List.of(), options)),
                FactoryUtil.FORMAT,
                "json");
    }

    /** Null if the commit log cannot store one of the types. */
    public static @Nullable TableLayout of(RowType type, List<String> primaryKey) {
        if (LogicalTypeChecks.hasNested(
                type, nested -> nested.isAnyOf(LogicalTypeRoot.VARIANT, LogicalTypeRoot.NULL, LogicalTypeRoot.RAW))) {
            return null;
        }
        try {
            return new TableLayout(
                    type.asSerializableString(),
                    primaryKey.stream().mapToInt(type::getFieldIndex).toArray());
        } catch (TableException | ValidationException e) {
            return null;
        }
    }

    public RowType type() {
        return type;
    }

    public boolean hasKey() {
        return keys != null;
    }

    boolean hasRecords() {
        return equals(RECORDS);
    }

    boolean hasBatches() {
        return equals(BATCHES);
    }

    /** How many offsets some of its rows take. */
    int recordCount(Batch rows) {
        return hasBatches() ? BatchRows.recordCount(rows) : rows.size();
    }

    /** Whether its rows are those of a table. */
    boolean hasColumns() {
        return !hasRecords() && !hasBatches();
    }

    /** Not to be written to. */
    int[] keyColumns() {
        return keyColumns;
    }

    /** The rows as deletions, with NULL outside their keys. */
    public Batch deletionOf(Batch rows) {
        int[] missing = new int[rows.size()];
        Arrays.fill(missing, -1);
        Column[] columns = new Column[rows.columnCount()];
        Arrays.setAll(columns, column -> rows.column(column).gatherOrNull(missing, missing.length));
        for (int column : keyColumns) {
            columns[column] = rows.column(column);
        }
        byte[] kinds = new byte[rows.size()];
        Arrays.fill(kinds, Batch.DELETE);
        return new Batch(columns, kinds, rows.size());
    }

    /** A new one. */
    public RowEncoder encoder() {
        return new RowEncoder(keys == null ? null : keys.get(), values.get());
    }

    /** Writes the number of rows (int), whether they have kinds (byte) and if so one byte for each, then the columns as snapshots do. */
    public void writeRows(Batch rows, DataOutput out) throws IOException {
        byte[] kinds = rows.rowKinds();
        out.writeInt(rows.size());
        out.writeBoolean(kinds != null);
        if (kinds != null) {
            out.write(kinds, 0, rows.size());
        }
        for (int column = 0; column < type.getFieldCount(); column++) {
            ColumnSerializer.write(rows.column(column), type.getTypeAt(column), out);
        }
    }

    public Batch readRows(DataInput in) throws IOException {
        int size = in.readInt();
        byte[] kinds = in.readBoolean() ? new byte[size] : null;
        if (kinds != null) {
            in.readFully(kinds);
        }
        Column[] columns = new Column[type.getFieldCount()];
        for (int column = 0; column < columns.length; column++) {
            columns[column] = ColumnSerializer.read(type.getTypeAt(column), in);
        }
        return new Batch(columns, kinds, size);
    }

    /** Writes the type in SQL (int length, UTF-8), the number of key columns (int) and the position of each (int). That number is -1 for records, and -2 for batches. */
    void write(DataOutput out) throws IOException {
        byte[] text = typeText.getBytes(StandardCharsets.UTF_8);
        out.writeInt(text.length);
        out.write(text);
        if (!hasColumns()) {
            out.writeInt(hasRecords() ? OF_RECORDS : OF_BATCHES);
            return;
        }
        out.writeInt(keyColumns.length);
        for (int column : keyColumns) {
            out.writeInt(column);
        }
    }

    static TableLayout read(DataInput in) throws IOException {
        byte[] text = new byte[in.readInt()];
        in.readFully(text);
        int count = in.readInt();
        if (count < 0) {
            return count == OF_RECORDS ? RECORDS : BATCHES;
        }
        int[] keyColumns = new int[count];
        for (int i = 0; i < keyColumns.length; i++) {
            keyColumns[i] = in.readInt();
        }
        return new TableLayout(new String(text, StandardCharsets.UTF_8), keyColumns);
    }
}
