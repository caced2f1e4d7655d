package io.millrace.operators.lateral;

import io.millrace.data.Batch;
import io.millrace.expression.CompiledCalc;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.CorrelationVariable;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The operands of a function that is called for each row of a table: they see its columns. */
public final class Operands {
    private Operands() {}

    /** The operands with the fields of the correlation variable as columns of the input. */
    public static List<Expression> overInput(Call call) {
        List<Expression> operands = new ArrayList<>();
        for (Expression operand : call.operands()) {
            operands.add(overInput(operand));
        }
        return operands;
    }

    public static Expression overInput(Expression expression) {
        if (expression instanceof FieldAccess access) {
            return access.input() instanceof CorrelationVariable
                    ? new InputReference(access.index(), access.type())
                    : new FieldAccess(overInput(access.input()), access.index(), access.name(), access.type());
        } else if (expression instanceof Call call) {
            return new Call(call.function(), overInput(call), call.type());
        }
        return expression;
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
