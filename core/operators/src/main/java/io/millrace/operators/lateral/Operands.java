package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.expression.CompiledCalc;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.CorrelationVariable;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import java.util.List;
import java.util.stream.IntStream;

/** The operands of a function that is called for each row of a table: they see its columns. */
public final class Operands {
    private Operands() {}

    /** The operands with the fields of the correlation variable as columns of the input. */
    public static List<Expression> overInput(Call call) {
        return call.operands().stream().map(Operands::overInput).toList();
    }

    public static Expression overInput(Expression expression) {
        return expression instanceof FieldAccess access && access.input() instanceof CorrelationVariable
                ? new InputReference(access.index(), access.type())
                : expression.mapChildren(Operands::overInput);
    }

    /** An expression over some columns, where these come behind {@code offset} others. */
    static Expression behind(int offset, Expression expression) {
        return InputColumns.moved(expression, column -> column + offset);
    }

    /** The rows of a batch for which a calc has just given these values: it has rejected those whose operands fail. */
    static Batch computedRows(Batch batch, CompiledCalc calc, Batch values) {
        return values.size() == batch.size()
                ? batch
                : batch.gather(
                        IntStream.range(0, values.size()).map(calc::inputRow).toArray(), values.size());
    }
}
