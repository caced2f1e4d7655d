package io.millrace.connect.onnx;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ColumnBuilder;
import io.millrace.data.Values;
import io.millrace.dataflow.ColumnModel;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.table.functions.PredictFunction;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** The same model on Flink, which asks row by row. Each row counts as an epoch. */
public final class OnnxPredictFunction extends PredictFunction {
    private static final long serialVersionUID = 1;

    private final DeclaredModel declared;
    private transient @Nullable ColumnModel model;
    private transient long rows;

    OnnxPredictFunction(DeclaredModel declared) {
        this.declared = declared;
    }

    @Override
    public void open(FunctionContext context) {
        model = declared.open();
    }

    @Override
    public Collection<RowData> predict(RowData features) {
        Column[] columns = new Column[features.getArity()];
        Arrays.setAll(columns, i -> column(features, i));
        Batch answer = Objects.requireNonNull(model).predict(++rows, Batch.of(1, columns));
        GenericRowData row = new GenericRowData(answer.columnCount());
        for (int i = 0; i < row.getArity(); i++) {
            row.setField(i, Values.get(answer.column(i), declared.output().getTypeAt(i), 0));
        }
        return List.of(row);
    }

    private Column column(RowData features, int index) {
        LogicalType type = declared.input().getTypeAt(index);
        ColumnBuilder column = ColumnBuilder.of(type);
        try {
            Object value = RowData.createFieldGetter(type, index).getFieldOrNull(features);
            if (value instanceof DecimalData decimal && type instanceof DecimalType wanted) {
                value = DecimalData.fromBigDecimal(decimal.toBigDecimal(), wanted.getPrecision(), wanted.getScale());
            }
            column.appendInternal(value);
        } catch (ClassCastException e) {
            throw declared.misfit(
                    "the argument for '" + declared.input().getFieldNames().get(index) + "' is not of type " + type,
                    "On Flink, CAST the column to the declared type.");
        }
        return column.build();
    }

    @Override
    public void close() {
        if (model != null) {
            model.close();
        }
    }
}
