package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.plan.expression.Expression;
import io.millrace.table.Matches;
import io.millrace.table.RejectedRows;
import io.millrace.table.TableCursor;
import java.util.BitSet;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** A projection and a filter of another relation. */
public final class CalcRelation implements Relation {
    private final Relation input;
    private final Calculation calculation;
    private final RowType type;

    private CalcRelation(Relation input, Calculation calculation, RowType type) {
        this.input = input;
        this.calculation = calculation;
        this.type = type;
    }

    /** The expressions have to be immutable. */
    public static Relation of(
            Relation input, List<Expression> projection, @Nullable Expression condition, ExpressionCompiler compiler) {
        RowType type = RowType.of(projection.stream().map(Expression::type).toArray(LogicalType[]::new));
        if (input instanceof CalcRelation lower
                && lower.calculation.onlySelects()
                && (condition == null || lower.calculation.condition() == null)) {
            Expression either = condition == null
                    ? lower.calculation.condition()
                    : lower.calculation.overInput(List.of(condition)).get(0);
            return of(lower.input, lower.calculation.overInput(projection), either, compiler);
        }
        return new CalcRelation(input, new Calculation(input.type(), projection, condition, compiler), type);
    }

    @Override
    public RowType type() {
        return type;
    }

    @Override
    public boolean canFind(List<Expression> keys) {
        return input.canFind(calculation.overInput(keys));
    }

    @Override
    public boolean isUnique(List<Expression> keys) {
        return input.isUnique(calculation.overInput(keys));
    }

    @Override
    public Lookup lookup(List<Expression> keys, BitSet wanted, OperatorContext context) {
        RejectedRows rejected = new RejectedRows();
        Lookup rows = input instanceof TableRelation table
                ? table.lookup(calculation.overInput(keys), calculation.reads(wanted), rejected, context)
                : input.lookup(calculation.overInput(keys), calculation.reads(wanted), context);
        CompiledCalc calc = calculation.open();
        EvaluationContext evaluation = OperatorEvaluation.again();
        return (probes, moment, receiver) -> rows.find(probes, moment, found -> {
            Batch result = calc.apply(found.rows(), evaluation);
            rejected.rejectAllBut(result == null ? 0 : result.size(), calc::inputRow);
            Matches left = result == null ? null : remaining(found, result, calc);
            if (left != null) {
                receiver.accept(left);
            }
        });
    }

    private static @Nullable Matches remaining(Matches found, Batch result, CompiledCalc calc) {
        if (result.size() == found.rows().size()) {
            return new Matches(result, found.probes(), found.matched(), found.count());
        }
        int[] positions = new int[found.rows().size()];
        for (int row = 0; row < result.size(); row++) {
            positions[calc.inputRow(row)] = row + 1;
        }
        int[] probes = new int[found.count()];
        int[] matched = new int[found.count()];
        int count = 0;
        for (int i = 0; i < found.count(); i++) {
            probes[count] = found.probes()[i];
            matched[count] = positions[found.matched()[i]] - 1;
            count += matched[count] < 0 ? 0 : 1;
        }
        return count == 0 ? null : new Matches(result, probes, matched, count);
    }

    @Override
    public long size(OperatorContext context, TableCursor.Moment moment) {
        return input.size(context, moment);
    }

    @Override
    public boolean isFiltered() {
        return calculation.condition() != null || input.isFiltered();
    }
}
