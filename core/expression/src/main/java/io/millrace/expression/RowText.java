package io.millrace.expression;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.data.Batch;
import io.millrace.data.BooleanColumn;
import io.millrace.data.BytesColumn;
import io.millrace.data.NotNativeException;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import java.math.BigDecimal;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a type as JSON, for people: each value as SQL casts it to text, numbers and booleans as they are. Thread-safe; nothing
 * is compiled before the first row.
 */
public final class RowText {
    private static final EvaluationContext CONTEXT = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    private final RowType type;
    private final ExpressionCompiler compiler;
    /** By column. */
    private @Nullable List<Function<Batch, String>> texts;

    public RowText(RowType type, ExpressionCompiler compiler) {
        this.type = type;
        this.compiler = compiler;
    }

    public RowType type() {
        return type;
    }

    /** The text of a row, made when it is asked for. */
    public Supplier<String> of(Batch batch, int row) {
        Batch alone = batch.gather(new int[] {row}, 1);
        return () -> json(alone);
    }

    private synchronized String json(Batch row) {
        if (texts == null) {
            texts = IntStream.range(0, type.getFieldCount())
                    .mapToObj(this::text)
                    .toList();
        }
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        for (int column = 0; column < texts.size(); column++) {
            if (isBlank(row, column)) {
                continue;
            }
            String text =
                    row.column(column).isNull(0) ? "null" : texts.get(column).apply(row);
            put(json, type.getFieldNames().get(column), type.getTypeAt(column), text);
        }
        return json.toString();
    }

    /** The candidates of a join have {@linkplain BooleanColumn#blank blanks} in the columns that its condition does not read. */
    private boolean isBlank(Batch row, int column) {
        return row.column(column) instanceof BooleanColumn values
                && !values.isNull(0)
                && !type.getTypeAt(column).is(LogicalTypeRoot.BOOLEAN);
    }

    private static void put(ObjectNode json, String name, LogicalType type, String text) {
        if (text.equals("null")) {
            json.putNull(name);
        } else if (type.is(LogicalTypeRoot.BOOLEAN)) {
            json.put(name, Boolean.parseBoolean(text));
        } else if (type.is(LogicalTypeFamily.NUMERIC) && !text.endsWith("y") && !text.endsWith("N")) {
            json.put(name, new BigDecimal(text));
        } else {
            json.put(name, text);
        }
    }

    /** Makes the text of a column that is not null in a batch of one row. */
    private Function<Batch, String> text(int column) {
        LogicalType columnType = type.getTypeAt(column);
        Expression cast = new Call(
                FunctionIdentifier.BuiltIn.of("CAST"),
                List.of(new InputReference(column, columnType)),
                new VarCharType(VarCharType.MAX_LENGTH));
        try {
            CompiledCalc calc = compiler.compileCalc(type, List.of(cast), null).newInstance();
            return row -> {
                Batch made = calc.apply(row, CONTEXT);
                return made != null && made.column(0) instanceof BytesColumn strings
                        ? strings.string(0).toString()
                        : "";
            };
        } catch (NotNativeException e) {
            return row -> columnType.asSummaryString();
        }
    }
}
