package io.millrace.operators.match;

import io.millrace.data.NotNativeException;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.PatternReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * The values of matched rows that expressions ask for ({@code A.price}, {@code LAST(A.price, 1)}, {@code SUM(A.price)}), collected as columns: an
 * expression over them is then one over a row like any other. Follows Flink's MatchCodeGenerator.
 */
final class Navigations {
    /** In place of a variable: all rows of the match. */
    static final int ALL = -1;

    private final List<String> variables;
    private final RowType rowType;
    private final int timeColumn;
    private final ExpressionCompiler compiler;
    private final List<Value> navigations = new ArrayList<>();

    /** One of the columns: a {@link Navigation}, the {@link MatchTime} or an aggregate. */
    interface Value {
        LogicalType type();
    }

    /** {@code MATCH_ROWTIME()}. */
    record MatchTime(int column, LogicalType type) implements Value {}

    /**
     * A value of a row.
     *
     * @param variable place of the variable in the pattern, or {@link #ALL}
     * @param isFirst whether rows are counted from the first, otherwise from the last
     * @param offset how many rows after the first, or before the last; null if there is none
     * @param back how many rows of the partition before that one: {@code PREV}
     * @param column of the row
     */
    record Navigation(int variable, boolean isFirst, int offset, int back, int column, LogicalType type)
            implements Value {}

    Navigations(List<String> variables, RowType rowType, int timeColumn, ExpressionCompiler compiler) {
        this.compiler = compiler;
        this.variables = variables;
        this.rowType = rowType;
        this.timeColumn = timeColumn;
    }

    List<Value> list() {
        return navigations;
    }

    /** The columns of the navigations. */
    RowType type() {
        return RowType.of(navigations.stream().map(Value::type).toArray(LogicalType[]::new));
    }

    /** The expression over the columns of the navigations; those that it needs are added. */
    Expression rewrite(Expression expression) {
        return rewrite(expression, false, 0, 0);
    }

    private Expression rewrite(Expression expression, boolean isFirst, int offset, int back) {
        if (expression instanceof PatternReference reference) {
            LogicalType type = rowType.getTypeAt(reference.index()).copy(true);
            return add(new Navigation(variable(reference.alpha()), isFirst, offset, back, reference.index(), type));
        }
        return expression instanceof Call call ? rewrite(call, isFirst, offset, back) : expression;
    }

    private Expression rewrite(Call call, boolean isFirst, int offset, int back) {
        if (call.calls("FINAL") || call.calls("RUNNING")) { // the same, with one row for each match
            return rewrite(call.operands().get(0), isFirst, offset, back);
        } else if (call.calls("FIRST") || call.calls("LAST")) {
            int count = count(call);
            if (count < 0) {
                throw new NotNativeException("FIRST or LAST with a negative offset in MATCH_RECOGNIZE");
            }
            return rewrite(call.operands().get(0), call.calls("FIRST"), count, back);
        } else if (call.calls("PREV") || call.calls("NEXT")) {
            int count = count(call);
            if (count < 0 || (count > 0 && call.calls("NEXT"))) {
                throw new NotNativeException(
                        "NEXT, or PREV with a negative offset, in MATCH_RECOGNIZE",
                        "Put the condition on the next variable of the pattern, with PREV or LAST.");
            }
            return rewrite(call.operands().get(0), false, 0, Math.addExact(back, count));
        } else if (call.calls("MATCH_ROWTIME")) {
            return add(new MatchTime(timeColumn, rowType.getTypeAt(timeColumn).copy(true)));
        } else if (MatchAggregate.isAggregate(call, compiler)) {
            return aggregate(call);
        } else if (call.calls("CLASSIFIER") || call.calls("MATCH_PROCTIME")) {
            throw new NotNativeException(call.function().displayName() + " in MATCH_RECOGNIZE");
        }
        return call.mapChildren(operand -> rewrite(operand, isFirst, offset, back));
    }

    private Expression aggregate(Call call) {
        SortedSet<Integer> read = new TreeSet<>();
        List<Expression> arguments =
                call.operands().stream().map(operand -> overRow(operand, read)).toList();
        if (read.size() > 1) {
            throw new NotNativeException("an aggregate over several variables of a pattern in MATCH_RECOGNIZE");
        }
        return add(MatchAggregate.Prepared.of(call, read.isEmpty() ? ALL : read.first(), arguments, rowType, compiler));
    }

    /** An argument of an aggregate as an expression over one row. Adds the variables that it reads. */
    private Expression overRow(Expression expression, Set<Integer> read) {
        if (expression instanceof PatternReference reference) {
            read.add(variable(reference.alpha()));
            return new InputReference(reference.index(), rowType.getTypeAt(reference.index()));
        }
        return expression.mapChildren(child -> overRow(child, read));
    }

    private static int count(Call call) {
        if (call.operands().size() == 2
                && call.operands().get(1) instanceof Literal literal
                && literal.value() instanceof Number count) {
            return Math.toIntExact(count.longValue());
        }
        throw new NotNativeException("an offset in MATCH_RECOGNIZE that is not a constant");
    }

    private int variable(String alpha) {
        int variable = alpha.equals("*") ? ALL : variables.indexOf(Objects.requireNonNull(alpha));
        if (variable == ALL && !alpha.equals("*")) {
            throw new NotNativeException("variable " + alpha + ", which is not in the pattern, in MATCH_RECOGNIZE");
        }
        return variable;
    }

    private InputReference add(Value navigation) {
        int index = navigations.indexOf(navigation);
        if (index < 0) {
            index = navigations.size();
            navigations.add(navigation);
        }
        return new InputReference(index, navigation.type());
    }
}
