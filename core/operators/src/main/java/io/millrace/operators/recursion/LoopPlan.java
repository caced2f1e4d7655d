package io.millrace.operators.recursion;

import io.millrace.data.NotNativeException;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.CalcOperator;
import io.millrace.operators.StructuredKeysOperator;
import io.millrace.operators.Volatility;
import io.millrace.operators.aggregate.GroupAggregateOperator;
import io.millrace.operators.join.JoinOperator;
import io.millrace.operators.lateral.CorrelateOperator;
import io.millrace.operators.rank.RankOperator;
import io.millrace.plan.Calc;
import io.millrace.plan.ClockColumns;
import io.millrace.plan.Correlate;
import io.millrace.plan.Exchange;
import io.millrace.plan.GroupAggregate;
import io.millrace.plan.Join;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.NodeHeader;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Rank;
import io.millrace.plan.Recursion;
import io.millrace.plan.TemporalFilter;
import io.millrace.plan.Union;
import io.millrace.plan.WorkingTable;
import io.millrace.plan.changelog.Recursions;
import io.millrace.plan.changelog.StructuredKeys;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.spec.Distribution;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RankStrategy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * The nodes in the loop of a {@link Recursion}, as operators. Every row that derives from the working table gets one more column, the
 * number of its iteration. So the operators hold the rows of all iterations at once, and never mix them.
 */
final class LoopPlan {
    static final LogicalType ITERATION = new IntType(false);

    /** The stage whose rows are those of the working table. */
    static final int WORKING_TABLE = 0;

    /** The iteration of rows that do not derive from the working table. They are in the result of the next one, which is the first. */
    private static final Expression BEFORE_FIRST = new Literal(-1, ITERATION);

    /**
     * @param factory null if rows pass unchanged
     * @param inputs earlier stages
     */
    record Stage(@Nullable OperatorFactory factory, List<Integer> inputs) {}

    /** @param isNumbered whether the last column is the iteration */
    private record Rows(int stage, RowType type, boolean isNumbered) {
        int last() {
            return type.getFieldCount() - 1;
        }
    }

    private final Plan plan;
    private final Recursions loops;
    private final Recursion recursion;
    private final ExpressionCompiler expressions;
    private final List<Stage> stages = new ArrayList<>();
    private final Map<Integer, Rows> byNode = new HashMap<>();

    LoopPlan(Plan plan, Recursion recursion, ExpressionCompiler expressions) {
        this.plan = plan;
        this.loops = new Recursions(plan);
        this.recursion = recursion;
        this.expressions = expressions;
        stages.add(new Stage(null, List.of()));
        for (PlanNode input : loops.inputsOfLoop(recursion)) {
            byNode.put(input.id(), add(null, input.outputType(), false));
        }
        Rows both = numbered(input(recursion, 0));
        Rows result = project(
                both,
                Stream.concat(recursion.columns().stream(), Stream.of(both.last()))
                        .toList());
        var unused = withKeys(result, IntStream.range(0, result.last()).boxed().toList());
    }

    /** First the working table, then one for each input of the loop. The last one gives the rows of the next iteration. */
    List<Stage> stages() {
        return stages;
    }

    private Rows input(PlanNode node, int input) {
        PlanNode source = plan.node(node.inputs().get(input).sourceId());
        Rows rows = byNode.get(source.id());
        if (rows == null) {
            rows = rowsOf(source);
            byNode.put(source.id(), rows);
        }
        return rows;
    }

    private Rows rowsOf(PlanNode node) {
        if (node instanceof WorkingTable working && working.table().equals(recursion.table())) {
            return new Rows(
                    WORKING_TABLE,
                    withIteration(node.outputType(), node.outputType().getFieldCount()),
                    true);
        } else if (node instanceof Exchange exchange && exchange.distribution() instanceof Distribution.Hash hash) {
            return withKeys(input(node, 0), hash.keys());
        } else if (node instanceof Exchange || node instanceof Union || node instanceof MiniBatchAssigner) {
            Rows[] inputs = IntStream.range(0, node.inputs().size())
                    .mapToObj(i -> numbered(input(node, i)))
                    .toArray(Rows[]::new);
            return add(null, withIteration(node.outputType(), node.outputType().getFieldCount()), true, inputs);
        } else if (node instanceof Calc calc) {
            return calc(calc, input(node, 0));
        } else if (node instanceof Correlate correlate) {
            return correlate(correlate, input(node, 0));
        } else if (node instanceof Join join) {
            return join(join, input(node, 0), input(node, 1));
        } else if (node instanceof GroupAggregate aggregate
                && !aggregate.grouping().isEmpty()) {
            return aggregate(aggregate, input(node, 0));
        } else if (node instanceof Rank rank) {
            return rank(rank, input(node, 0));
        } else if (node instanceof GroupAggregate) {
            throw refusal("an aggregate without GROUP BY");
        } else if (node instanceof OverAggregate) {
            throw refusal("an OVER window");
        } else if (node instanceof Recursion || node instanceof WorkingTable) {
            throw refusal("another recursion");
        } else if (node instanceof TemporalFilter || node instanceof ClockColumns) {
            throw refusal("a condition on the clock");
        }
        throw refusal(node.header().type().replace("stream-exec-", "").replace('-', ' '));
    }

    private static NotNativeException refusal(String what) {
        return new NotNativeException(
                what + " over the recursive reference in WITH RECURSIVE",
                "Apply it to the result of the recursion, in the outer query.");
    }

    private Rows calc(Calc calc, Rows input) {
        Stream.concat(calc.projection().stream(), Stream.ofNullable(calc.condition()))
                .forEach(LoopPlan::requireRepeatable);
        List<Expression> projection = new ArrayList<>(calc.projection());
        projection.add(new InputReference(input.last(), ITERATION));
        return compute(input, withIteration(calc.outputType(), calc.projection().size()), projection, calc.condition());
    }

    /** A row is retracted by computing it again. */
    private static void requireRepeatable(Expression expression) {
        if (Volatility.readsClockOrChance(expression)) {
            throw refusal("a function of the clock or of chance");
        }
    }

    private Rows correlate(Correlate node, Rows input) {
        requireRepeatable(node.functionCall());
        RowType type = withIteration(node.outputType(), input.last());
        Correlate numbered = new Correlate(header(node, type), node.joinType(), node.functionCall(), node.condition());
        return iterationLast(
                add(CorrelateOperator.factory(numbered, input.type(), expressions), type, false, input), input.last());
    }

    private Rows join(Join node, Rows left, Rows right) {
        JoinSpec spec = node.join();
        JoinType kind = spec.joinType();
        boolean followsLeft = left.isNumbered() && kind != JoinType.RIGHT;
        if (kind == JoinType.FULL
                || (!followsLeft && !(right.isNumbered() && (kind == JoinType.INNER || kind == JoinType.RIGHT)))) {
            throw new NotNativeException(
                    "a recursive reference in a subquery, or on the optional side of an outer join, in WITH RECURSIVE",
                    "Join the recursive reference with an inner join.");
        }
        boolean areBoth = left.isNumbered() && right.isNumbered();
        Expression condition = spec.nonEquiCondition();
        if (condition != null) {
            requireRepeatable(condition);
            condition = InputColumns.moved(
                    condition, column -> left.isNumbered() && column >= left.last() ? column + 1 : column);
        }
        JoinSpec numbered = new JoinSpec(
                kind,
                areBoth ? with(spec.leftKeys(), left.last()) : spec.leftKeys(),
                areBoth ? with(spec.rightKeys(), right.last()) : spec.rightKeys(),
                areBoth ? with(spec.filterNulls(), true) : spec.filterNulls(),
                condition);
        RowType type = left.isNumbered() ? withIteration(node.outputType(), left.last()) : node.outputType();
        boolean showsRight = right.isNumbered() && kind != JoinType.SEMI && kind != JoinType.ANTI;
        type = showsRight ? withIteration(type, type.getFieldCount()) : type;
        Join join = new Join(
                header(node, type),
                numbered,
                left.isNumbered() ? List.of() : node.leftUpsertKeys(),
                right.isNumbered() ? List.of() : node.rightUpsertKeys());
        Rows joined = add(
                JoinOperator.factory(join, left.type(), right.type(), Set.of(), expressions), type, false, left, right);
        List<Integer> columns = IntStream.range(0, node.outputType().getFieldCount())
                .mapToObj(column -> left.isNumbered() && column >= left.last() ? column + 1 : column)
                .toList();
        return project(joined, with(columns, followsLeft ? left.last() : joined.last()));
    }

    private Rows aggregate(GroupAggregate node, Rows input) {
        int keys = node.grouping().size();
        RowType type = withIteration(node.outputType(), keys);
        GroupAggregate numbered = new GroupAggregate(
                header(node, type),
                with(node.grouping(), input.last()),
                node.aggregateCalls(),
                Collections.nCopies(node.aggregateCalls().size(), true),
                true,
                true);
        return iterationLast(
                add(GroupAggregateOperator.factory(numbered, input.type(), expressions), type, false, input), keys);
    }

    private Rows rank(Rank node, Rows input) {
        RowType type = withIteration(node.outputType(), input.last());
        Rank numbered = new Rank(
                header(node, type),
                Rank.Kind.RANK,
                node.rankType(),
                with(node.partition(), input.last()),
                node.orderBy(),
                node.range(),
                new RankStrategy.Retract(),
                node.outputRowNumber(),
                true);
        return iterationLast(add(RankOperator.factory(numbered, input.type()), type, false, input), input.last());
    }

    private Rows numbered(Rows rows) {
        if (rows.isNumbered()) {
            return rows;
        }
        List<Expression> projection =
                references(rows, IntStream.rangeClosed(0, rows.last()).boxed().toList());
        return compute(rows, withIteration(rows.type(), projection.size()), with(projection, BEFORE_FIRST), null);
    }

    private Rows iterationLast(Rows rows, int iteration) {
        return project(
                rows,
                with(
                        IntStream.rangeClosed(0, rows.last())
                                .filter(column -> column != iteration)
                                .boxed()
                                .toList(),
                        iteration));
    }

    /** @param columns the last one is the iteration */
    private Rows project(Rows rows, List<Integer> columns) {
        RowType type = new RowType(columns.stream()
                .map(column -> rows.type().getFields().get(column))
                .collect(ArrayList::new, LoopPlan::addWithOwnName, List::addAll));
        return compute(rows, type, references(rows, columns), null);
    }

    private Rows compute(Rows rows, RowType type, List<Expression> projection, @Nullable Expression condition) {
        Calc calc = new Calc(header(recursion, type), projection, condition);
        return add(CalcOperator.factory(calc, rows.type(), expressions), type, true, rows);
    }

    private Rows withKeys(Rows rows, List<Integer> keys) {
        List<Integer> structured = keys.stream()
                .filter(key -> StructuredKeys.isStructured(rows.type().getTypeAt(key)))
                .toList();
        return structured.isEmpty()
                ? rows
                : add(StructuredKeysOperator.factory(structured, rows.type()), rows.type(), true, rows);
    }

    private Rows add(@Nullable OperatorFactory factory, RowType type, boolean isNumbered, Rows... inputs) {
        stages.add(new Stage(factory, Stream.of(inputs).map(Rows::stage).toList()));
        return new Rows(stages.size() - 1, type, isNumbered);
    }

    /** Without a time to live: a retraction has to find every row again. */
    private static NodeHeader header(PlanNode node, RowType type) {
        NodeHeader planned = node.header();
        return new NodeHeader(
                planned.id(),
                planned.type(),
                planned.version(),
                type,
                planned.description(),
                planned.inputs(),
                planned.configuration(),
                List.of());
    }

    private static List<Expression> references(Rows rows, List<Integer> columns) {
        return columns.stream()
                .<Expression>map(
                        column -> new InputReference(column, rows.type().getTypeAt(column)))
                .toList();
    }

    private static RowType withIteration(RowType type, int position) {
        List<RowType.RowField> fields = new ArrayList<>(type.getFields());
        fields.add(position, new RowType.RowField("$iteration", ITERATION));
        return new RowType(fields.stream().collect(ArrayList::new, LoopPlan::addWithOwnName, List::addAll));
    }

    private static void addWithOwnName(List<RowType.RowField> fields, RowType.RowField field) {
        boolean isTaken = fields.stream().anyMatch(other -> other.getName().equals(field.getName()));
        fields.add(isTaken ? new RowType.RowField(field.getName() + "$" + fields.size(), field.getType()) : field);
    }

    private static <T> List<T> with(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }
}
