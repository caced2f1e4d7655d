package io.millrace.operators.match;

import io.millrace.data.Batch;
import io.millrace.data.ColumnBuilder;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.aggregate.AggregateCalls;
import io.millrace.operators.aggregate.AggregateState;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.state.RowTable;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** An aggregate over the rows that a match has taken for one variable, or over all its rows. It is recomputed each time, as in Flink. */
final class MatchAggregate implements AutoCloseable {
    private static final int[] SLOT = {0};

    private static final Set<String> BUILT_IN = Set.of(
            "COUNT",
            "SUM",
            "$SUM0",
            "AVG",
            "MIN",
            "MAX",
            "LISTAGG",
            "FIRST_VALUE",
            "LAST_VALUE",
            "COLLECT",
            "ARRAY_AGG",
            "PERCENTILE",
            "$WELFORD_M2$1");

    private final Prepared prepared;
    private final CompiledCalc arguments;
    private final AggregateState state;

    /**
     * What all instances share.
     *
     * @param variable its place in the pattern, or {@link Navigations#ALL}
     */
    record Prepared(int variable, LogicalType type, Compiled<CompiledCalc> arguments, AggregateCalls calls)
            implements Navigations.Value {
        /** @param arguments over the columns of a row */
        static Prepared of(
                Call call, int variable, List<Expression> arguments, RowType rowType, ExpressionCompiler compiler) {
            List<Integer> columns = IntStream.range(0, arguments.size()).boxed().toList();
            RowType types = RowType.of(arguments.stream().map(Expression::type).toArray(LogicalType[]::new));
            AggregateCall aggregate =
                    new AggregateCall(null, call.function(), columns, -1, false, false, false, call.type());
            return new Prepared(
                    variable,
                    call.type().copy(true),
                    compiler.compileCalc(rowType, arguments, null),
                    AggregateCalls.of(List.of(aggregate), List.of(false), types, false, null, compiler));
        }
    }

    MatchAggregate(Prepared prepared) {
        this.prepared = prepared;
        this.arguments = prepared.arguments().newInstance();
        this.state = prepared.calls().create();
        state.ensureCapacity(1);
    }

    static boolean isAggregate(Call call, ExpressionCompiler compiler) {
        if (call.function() instanceof FunctionIdentifier.BuiltIn function) {
            return BUILT_IN.contains(function.name())
                    || function.name().matches("BITMAP_.*_AGG")
                    || ExtraAggregate.parse(function.name()).isPresent();
        }
        return org.apache.flink.table.functions.AggregateFunction.class.isAssignableFrom(
                compiler.functions().classOf(call.function()));
    }

    /**
     * Appends its value.
     *
     * @param current the variable of the row at hand, or -1
     * @return false if it is a sum that overflows
     */
    boolean appendTo(
            ColumnBuilder column,
            RowTable rows,
            MatchPartition partition,
            PartialMatch match,
            int current,
            EvaluationContext evaluation) {
        int variable = prepared.variable();
        boolean isAll = variable == Navigations.ALL;
        long first = isAll ? match.start() : match.firstOf(variable);
        int count = (isAll ? match.size() : match.counts()[variable])
                + (current >= 0 && (isAll || variable == current) ? 1 : 0);
        state.reset(SLOT[0]);
        if (count > 0) {
            int[] slots = new int[count];
            Arrays.setAll(slots, i -> partition.slot(first + i));
            Batch values = arguments.apply(Batch.of(count, rows.gather(slots, count)), evaluation);
            if (values != null) {
                state.accumulate(values, new int[values.size()]);
            }
        }
        column.append(state.results(SLOT, 1)[0], 0);
        return !state.overflows(SLOT[0]);
    }

    @Override
    public void close() {
        arguments.close();
        state.close();
    }
}
