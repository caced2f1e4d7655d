package io.millrace.optimizer.pass;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.zip;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.and;
import static io.millrace.optimizer.logical.Scalars.bigint;
import static io.millrace.optimizer.logical.Scalars.builtIn;
import static io.millrace.optimizer.logical.Scalars.predicate;

import io.millrace.optimizer.logical.AggregateNode;
import io.millrace.optimizer.logical.Aggregation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.JoinNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.SetOperationNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.spec.JoinType;
import java.util.List;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Reduces all set operations to {@code UNION ALL}, joins and aggregates. */
public final class SetOperations {
    private final PlanningContext context;

    public SetOperations(PlanningContext context) {
        this.context = context;
    }

    public LogicalNode apply(LogicalNode tree) {
        return tree.bottomUp(node -> node instanceof SetOperationNode set ? reduce(set) : node);
    }

    private LogicalNode reduce(SetOperationNode set) {
        if (set.kind() == SetOperationNode.Kind.UNION) {
            LogicalNode all = SetOperationNode.unionAll(set.inputs(), set.arguments(), set.columns());
            return set.isAll() ? all : new AggregateNode(all, set.columns(), List.of());
        }
        return set.isAll() ? byCounts(set) : byJoins(set);
    }

    private static LogicalNode byJoins(SetOperationNode set) {
        LogicalNode rows = new ProjectNode(
                set.inputs().get(0),
                zip(
                        set.columns(),
                        set.arguments().get(0),
                        (column, source) -> new Assignment(column, source.reference())));
        JoinType type = set.kind() == SetOperationNode.Kind.INTERSECT ? JoinType.SEMI : JoinType.ANTI;
        for (int i = 1; i < set.inputs().size(); i++) {
            rows = new JoinNode(
                    type,
                    rows,
                    set.inputs().get(i),
                    and(zip(set.columns(), set.arguments().get(i), Scalars::notDistinct)));
        }
        return new AggregateNode(rows, set.columns(), List.of());
    }

    /** Counts each row in each input, and repeats it as often as the counts say. */
    private LogicalNode byCounts(SetOperationNode set) {
        LogicalType number = new BigIntType(false);
        List<Integer> inputs = range(set.inputs().size());
        List<Assignment> tags = map(inputs, input -> context.assign("$input", bigint(input)));
        Column tag = context.column("$input", number);
        LogicalNode union = SetOperationNode.unionAll(
                zip(set.inputs(), tags, (input, each) -> input.extend(List.of(each))),
                zip(set.arguments(), tags, (columns, each) -> append(columns, each.column())),
                append(set.columns(), tag));
        List<Aggregation> counts = map(
                inputs,
                input -> Aggregation.of(context.column("$count", number), "COUNT")
                        .onlyWhere(predicate("=", tag.reference(), bigint(input))));
        String combination = set.kind() == SetOperationNode.Kind.INTERSECT ? "LEAST" : "-";
        Expression copies = counts.stream()
                .map(count -> count.result().reference())
                .reduce((first, second) -> builtIn(combination, number, first, second))
                .orElseThrow();
        LogicalNode rows = new AggregateNode(union, set.columns(), counts).filter(predicate(">", copies, bigint(0)));
        return new TableFunctionNode(
                JoinType.INNER,
                rows,
                new TableFunctionNode.Routine(
                        FunctionIdentifier.BuiltIn.of("REPLICATE_ROWS"), RowType.of(false, number)),
                List.of(copies, bigint(0)),
                List.of(context.column("$copy", number)),
                TRUE);
    }
}
