package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.state.ColumnSerializer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** How what the outside has answered is kept with an epoch: as the columns that it became. */
final class KeptAnswers {
    private KeptAnswers() {}

    /** A value for each row, in a column for each batch. */
    static ExternalCalls.Form<Column[]> values(LogicalType type) {
        return new ExternalCalls.Form<>() {
            @Override
            public void write(Column[] columns, DataOutput out) throws IOException {
                out.writeInt(columns.length);
                for (Column column : columns) {
                    ColumnSerializer.write(column, type, out);
                }
            }

            @Override
            public Column[] read(DataInput in) throws IOException {
                Column[] columns = new Column[in.readInt()];
                for (int i = 0; i < columns.length; i++) {
                    columns[i] = ColumnSerializer.read(type, in);
                }
                return columns;
            }
        };
    }

    /** Rows that belong to those of a batch, for each batch. */
    static ExternalCalls.Form<List<FoundRows>> found(RowType type) {
        return new ExternalCalls.Form<>() {
            @Override
            public void write(List<FoundRows> batches, DataOutput out) throws IOException {
                out.writeInt(batches.size());
                for (FoundRows found : batches) {
                    writeRows(found.rows(), type, out);
                    writeNumbers(found.leftRows(), out);
                }
            }

            @Override
            public List<FoundRows> read(DataInput in) throws IOException {
                List<FoundRows> batches = new ArrayList<>();
                for (int left = in.readInt(); left > 0; left--) {
                    batches.add(new FoundRows(readRows(type, in), readNumbers(in)));
                }
                return batches;
            }
        };
    }

    static void writeRows(Batch rows, RowType type, DataOutput out) throws IOException {
        out.writeInt(rows.size());
        for (int i = 0; i < rows.columnCount(); i++) {
            ColumnSerializer.write(rows.column(i), type.getTypeAt(i), out);
        }
    }

    static Batch readRows(RowType type, DataInput in) throws IOException {
        int size = in.readInt();
        Column[] columns = new Column[type.getFieldCount()];
        for (int i = 0; i < columns.length; i++) {
            columns[i] = ColumnSerializer.read(type.getTypeAt(i), in);
        }
        return new Batch(columns, null, size);
    }

    static void writeNumbers(int[] numbers, DataOutput out) throws IOException {
        out.writeInt(numbers.length);
        for (int number : numbers) {
            out.writeInt(number);
        }
    }

    static int[] readNumbers(DataInput in) throws IOException {
        int[] numbers = new int[in.readInt()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = in.readInt();
        }
        return numbers;
    }
}
