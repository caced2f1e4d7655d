package io.millrace.operators.delta;

import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.plan.expression.Expression;
import io.millrace.table.TableCursor;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** An inner join of any number of relations, with a condition and a projection over the columns of all of them in their order. */
public final class InnerJoinRelation implements Relation {
    private final JoinGraph graph;
    private final Calculation result;
    private final RowType type;
    private final RowType joinedType;

    /** By input, the position of its first column, and then the number of all. */
    private final int[] starts;

    /** @param graph has to be {@linkplain JoinGraph#isSearchable searchable} */
    public InnerJoinRelation(
            JoinGraph graph,
            List<Expression> projection,
            @Nullable Expression condition,
            RowType type,
            ExpressionCompiler compiler) {
        this.graph = graph;
        this.type = type;
        this.joinedType = RowType.of(graph.inputs().stream()
                .flatMap(input -> input.type().getChildren().stream())
                .toArray(LogicalType[]::new));
        this.result = new Calculation(joinedType, projection, condition, compiler);
        this.starts = new int[graph.inputs().size() + 1];
        for (int input = 0; input < graph.inputs().size(); input++) {
            starts[input + 1] = starts[input] + graph.inputs().get(input).type().getFieldCount();
        }
    }

    JoinGraph graph() {
        return graph;
    }

    Calculation result() {
        return result;
    }

    RowType joinedType() {
        return joinedType;
    }

    int start(int input) {
        return starts[input];
    }

    @Override
    public RowType type() {
        return type;
    }

    private record Entry(int input, InputKeys own) {}

    private Stream<Entry> entries(List<Expression> keys) {
        List<Expression> joined = result.overInput(keys);
        return IntStream.range(0, graph.inputs().size())
                .mapToObj(
                        input -> new Entry(input, InputKeys.of(joined, starts[input], starts[input + 1], key -> true)))
                .filter(entry -> entry.own.canSearch(graph.inputs().get(entry.input)));
    }

    private boolean isUnique(Entry entry) {
        return graph.inputs().get(entry.input).isUnique(entry.own.keys());
    }

    @Override
    public boolean canFind(List<Expression> keys) {
        return entries(keys).findAny().isPresent();
    }

    @Override
    public boolean isUnique(List<Expression> keys) {
        BitSet single = new BitSet();
        entries(keys).filter(this::isUnique).forEach(entry -> single.set(entry.input));
        return graph.withUniqueMatches(single).cardinality() == graph.inputs().size();
    }

    @Override
    public Lookup lookup(List<Expression> keys, BitSet wanted, OperatorContext context) {
        Entry entry = entries(keys)
                .max(Comparator.comparing((Entry each) -> isUnique(each))
                        .thenComparingInt(each -> each.own.keys().size()))
                .orElseThrow();
        InnerJoin join = new InnerJoin(this, wanted, context);
        Lookup first =
                graph.inputs().get(entry.input).lookup(entry.own.keys(), join.wantedColumns(entry.input), context);
        EvaluationContext evaluation = OperatorEvaluation.again();
        return (probes, moment, receiver) -> {
            if (size(context, moment) > 0) {
                first.find(
                        probes.withKeys(entry.own.positions()),
                        moment,
                        found -> join.complete(entry.input, found, null, input -> moment, evaluation, receiver));
            }
        };
    }

    @Override
    public long size(OperatorContext context, TableCursor.Moment moment) {
        long largest = 0;
        for (Relation input : graph.inputs()) {
            long size = input.size(context, moment);
            if (size == 0) {
                return 0;
            }
            largest = Math.max(largest, size);
        }
        return largest;
    }

    @Override
    public boolean isFiltered() {
        return result.condition() != null || graph.inputs().stream().anyMatch(Relation::isFiltered);
    }
}
