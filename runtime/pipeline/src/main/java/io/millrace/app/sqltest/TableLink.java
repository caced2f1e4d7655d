package io.millrace.app.sqltest;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.epoch.Watermarks;
import java.util.List;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.apache.flink.types.RowKind;

/** Hands the changes and the watermark of a table from the pipelines that write it to one that reads it. */
final class TableLink {
    private final InputTable table;
    private final SteppedPipeline reader;
    private long watermarkMillis = Watermarks.UNKNOWN;

    TableLink(InputTable table, SteppedPipeline reader) {
        this.table = table;
        this.reader = reader;
    }

    void forward(SteppedPipeline.Written written) {
        TableSchema from = written.table();
        if (!from.location().equals(table.schema().location())) {
            return;
        }
        int[] columns = match(from, table.schema());
        for (GenericRowData change : written.changes()) {
            GenericRowData row = project(change, columns, table.schema(), written.clockMillis());
            if (row.getRowKind() == RowKind.UPDATE_BEFORE && !from.key().isEmpty()) {
                row.setRowKind(RowKind.DELETE); // The row after the update can have another key.
            }
            reader.add(table, row);
        }
    }

    /** For each column of one declaration of a table, the column of the same name in another; -1 if it has none. */
    static int[] match(TableSchema from, TableSchema to) {
        int[] columns = new int[to.columns().size()];
        for (int i = 0; i < columns.length; i++) {
            String name = to.columns().get(i).name();
            columns[i] = from.indexOf(name);
            if (columns[i] >= 0 && !plain(from.type(columns[i])).equals(plain(to.type(i)))) {
                throw new MillraceException(
                        ErrorCode.SQL,
                        "Column '" + name + "' of '" + from.name() + "' is written as " + plain(from.type(columns[i]))
                                + ", but another file declares it as " + plain(to.type(i)),
                        "Declare the table once: it is known by its name in all files.",
                        null);
            }
        }
        return columns;
    }

    /** @param columns what {@link #match} has returned */
    static GenericRowData project(GenericRowData change, int[] columns, TableSchema to, long clockMillis) {
        GenericRowData row = new GenericRowData(change.getRowKind(), columns.length);
        for (int i = 0; i < columns.length; i++) {
            row.setField(
                    i,
                    columns[i] < 0
                            ? DefaultValues.of(to.columns().get(i), 0, clockMillis)
                            : change.getField(columns[i]));
        }
        return row;
    }

    private static String plain(LogicalType type) {
        return LogicalTypeUtils.removeTimeAttributes(type).asSummaryString().replace(" NOT NULL", "");
    }

    void forwardWatermark(List<SteppedPipeline> pipelines) {
        TableSchema.EventTime time = table.schema().eventTime();
        if (time == null || !time.followsUpstream()) {
            return;
        }
        long millis = pipelines.stream()
                .mapToLong(pipeline -> pipeline.watermarkMillis(table.schema().location()))
                .min()
                .orElseThrow();
        if (millis > watermarkMillis) {
            watermarkMillis = millis;
            reader.advanceWatermark(table, millis);
        }
    }
}
