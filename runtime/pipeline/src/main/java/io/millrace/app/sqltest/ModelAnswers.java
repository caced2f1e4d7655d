package io.millrace.app.sqltest;

import io.millrace.app.sqltest.syntax.Literal;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.Values;
import io.millrace.dataflow.ColumnModel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Stands in for the provider of a model: it answers with the rows that a test inserts into the model. */
final class ModelAnswers implements ColumnModel.Provider {
    private final TableSchema schema;
    private final int inputCount;
    private final LiteralText text;

    // Of the current run.
    private final List<Answer> answers = new ArrayList<>();
    private boolean isReplaced;

    /** @param inputs the values that it answers to, by input column; any value matches a column that is left out */
    record Answer(Map<Integer, String> inputs, GenericRowData outputs) {}

    /** @param schema the input columns, then the output columns */
    ModelAnswers(TableSchema schema, int inputCount) {
        this.schema = schema;
        this.inputCount = inputCount;
        this.text = new LiteralText(schema.zone(), true);
    }

    TableSchema schema() {
        return schema;
    }

    RowType outputType() {
        return new RowType(schema.columns().stream()
                .skip(inputCount)
                .map(column -> new RowType.RowField(column.name(), column.type()))
                .toList());
    }

    /** The answer that a row of a test stands for. */
    Answer answer(Map<String, Literal> values) {
        Map<Integer, String> inputs = new HashMap<>();
        GenericRowData outputs = new GenericRowData(schema.columns().size() - inputCount);
        values.forEach((column, literal) -> {
            int index = schema.indexOf(column);
            Object value = index < 0 ? null : LiteralValues.convert(literal, schema.type(index), schema.zone());
            if (index >= inputCount) {
                outputs.setField(index - inputCount, value);
            } else if (index >= 0) {
                inputs.put(index, text.of(value, schema.type(index)));
            }
        });
        return new Answer(inputs, outputs);
    }

    /** Begins a run. */
    void clear(boolean replaced) {
        answers.clear();
        isReplaced = replaced;
    }

    /** Whether the test of the current run inserts into the model. */
    boolean isReplaced() {
        return isReplaced;
    }

    /** Of several answers that match, the one that was added last counts. */
    void add(Answer answer) {
        answers.add(0, answer);
    }

    @Override
    public ColumnModel open(List<LogicalType> types) {
        return new ColumnModel() {
            @Override
            public Batch predict(long epoch, Batch features) {
                BatchBuilder outputs = new BatchBuilder(outputType());
                for (int row = 0; row < features.size(); row++) {
                    List<String> inputs = new ArrayList<>();
                    for (int i = 0; i < types.size(); i++) {
                        @Nullable Object value = Values.get(features.column(i), types.get(i), row);
                        inputs.add(text.of(value, types.get(i)));
                    }
                    outputs.append(find(inputs));
                }
                return outputs.build();
            }

            @Override
            public void close() {}
        };
    }

    private GenericRowData find(List<String> inputs) {
        for (Answer answer : answers) {
            if (answer.inputs().entrySet().stream()
                    .allMatch(input -> inputs.get(input.getKey()).equals(input.getValue()))) {
                return answer.outputs();
            }
        }
        throw new MillraceException(
                ErrorCode.USAGE,
                "Model '" + schema.name() + "' has no answer for (" + String.join(", ", inputs) + ")",
                "Give it one before this step: INSERT INTO " + schema.name() + " ("
                        + String.join(", ", schema.names(schema.visible())) + ") VALUES (...);",
                null);
    }
}
