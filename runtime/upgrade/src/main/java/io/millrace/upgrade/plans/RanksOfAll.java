package io.millrace.upgrade.plans;

import io.millrace.plan.Calc;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.AggregateCall;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.Input;
import io.millrace.plan.spec.OverGroup;
import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankType;
import io.millrace.plan.spec.WindowBound;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * A top-N keeps few rows only if it knows how many: not where rows may share a rank, nor where there is no last rank. Such a one
 * becomes what it was written as, a ranking of all rows with a filter behind it.
 */
final class RanksOfAll {
    private static final LogicalType RANK = new BigIntType(false);
    private static final LogicalType TRUTH = new BooleanType(false);

    private RanksOfAll() {}

    static Plan writtenOut(Plan plan) {
        int free = plan.freeId();
        List<PlanNode> nodes = new ArrayList<>();
        for (PlanNode node : plan.nodes()) {
            if (node instanceof Rank rank && !isShort(rank)) {
                RowType inputType = plan.node(rank.inputs().get(0).sourceId()).outputType();
                OverAggregate ranking = ranking(rank, free++, inputType);
                nodes.add(ranking);
                nodes.add(filter(rank, ranking));
            } else {
                nodes.add(node);
            }
        }
        return nodes.size() == plan.nodes().size() ? plan : new Plan(plan.flinkVersion(), nodes);
    }

    private static boolean isShort(Rank rank) {
        return rank.rankType() == RankType.ROW_NUMBER && !(rank.range() instanceof RankRange.ConstantWithoutEnd);
    }

    private static OverAggregate ranking(Rank rank, int id, RowType inputType) {
        List<RowType.RowField> fields = new ArrayList<>(inputType.getFields());
        fields.add(new RowType.RowField("rank of " + id, RANK));
        AggregateCall call = new AggregateCall(
                null, FunctionIdentifier.BuiltIn.of(rank.rankType().name()), List.of(), -1, false, false, false, RANK);
        OverGroup group = new OverGroup(
                rank.orderBy(),
                rank.rankType() == RankType.ROW_NUMBER,
                new WindowBound.UnboundedPreceding(),
                new WindowBound.CurrentRow(),
                List.of(call));
        return new OverAggregate(
                rank.header().as(id, new RowType(fields), rank.inputs()),
                rank.partition(),
                List.of(group),
                List.of(),
                inputType.getFieldCount(),
                2);
    }

    private static Calc filter(Rank rank, OverAggregate ranking) {
        RowType ranked = ranking.outputType();
        List<Expression> columns = IntStream.range(0, rank.outputType().getFieldCount())
                .mapToObj(column -> (Expression) new InputReference(column, ranked.getTypeAt(column)))
                .toList();
        Expression number = new InputReference(ranked.getFieldCount() - 1, RANK);
        Input input = new Input(ranking.id(), new Distribution.Unknown());
        return new Calc(
                rank.header().as(rank.id(), rank.outputType(), List.of(input)),
                columns,
                condition(rank.range(), number, ranked));
    }

    private static Expression condition(RankRange range, Expression number, RowType ranked) {
        if (range instanceof RankRange.Constant constant) {
            return compare(
                    "AND",
                    compare(">=", number, new Literal(constant.start(), RANK)),
                    compare("<=", number, new Literal(constant.end(), RANK)));
        } else if (range instanceof RankRange.Variable variable) {
            return compare(
                    "<=", number, new InputReference(variable.endIndex(), ranked.getTypeAt(variable.endIndex())));
        }
        return compare(">=", number, new Literal(((RankRange.ConstantWithoutEnd) range).start(), RANK));
    }

    private static Call compare(String operator, Expression left, Expression right) {
        return new Call(new FunctionIdentifier.BuiltIn(operator, 1, "BINARY"), List.of(left, right), TRUTH);
    }
}
