package io.millrace.engine.graph;

import io.millrace.data.PhysicalType;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.delta.CalcRelation;
import io.millrace.operators.delta.InnerJoinOperator;
import io.millrace.operators.delta.InnerJoinRelation;
import io.millrace.operators.delta.JoinGraph;
import io.millrace.operators.delta.OuterJoinOperator;
import io.millrace.operators.delta.OuterJoinRelation;
import io.millrace.operators.delta.Relation;
import io.millrace.operators.join.JoinOperator;
import io.millrace.plan.Calc;
import io.millrace.plan.Exchange;
import io.millrace.plan.Join;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.changelog.Fallibility;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/** Decides which joins of a {@link SharedPlan} look their matches up, and merges adjacent inner ones, which then choose their order as they run. */
final class SharedJoins {
    private static final Set<String> RANGES = Set.of("<", "<=", ">", ">=");

    /** These have a value for all operands. Unlike {@link Fallibility}, an overflow counts, since an outer join would not report it. */
    private static final Set<String> TOTAL = Set.of(
            "AND,OR,NOT,=,<>,<,<=,>,>=,IS NULL,IS NOT NULL,IS TRUE,IS NOT TRUE,IS FALSE,IS NOT FALSE,IS DISTINCT FROM,IS NOT DISTINCT FROM,SEARCH,LIKE,CAST"
                    .split(","));

    private final Plan plan;
    private final Map<Integer, Relation> relations;
    private final ExpressionCompiler expressions;

    /** By the id of an inner join. */
    private final Map<Integer, Flat> flattened = new HashMap<>();

    private final Set<Integer> merged = new HashSet<>();

    /**
     * A tree of inner joins. Its expressions are over the columns of all inputs, in their order.
     *
     * @param keys pairs of values that are equal, each over one input
     * @param conditions each may fail for rows that do not meet those before it
     * @param within the ids of the nodes between its inputs and its result
     */
    private record Flat(
            List<PlanNode> inputs,
            List<Expression> columns,
            List<List<Expression>> keys,
            List<Expression> conditions,
            List<Integer> within) {
        static Flat of(PlanNode input) {
            return new Flat(List.of(input), InputColumns.all(input.outputType()), List.of(), List.of(), List.of());
        }

        int start(int input) {
            return inputs.subList(0, input).stream()
                    .mapToInt(node -> node.outputType().getFieldCount())
                    .sum();
        }

        /** The only input that a value depends on; -1 if there is none. */
        int inputOf(Expression value) {

            return IntStream.range(0, inputs.size())
                    .filter(input -> InputColumns.areWithin(value, start(input), start(input + 1)))
                    .findFirst()
                    .orElse(-1);
        }

        Flat through(PlanNode node, List<Expression> projection, @Nullable Expression condition) {
            return new Flat(
                    inputs,
                    projection.stream()
                            .map(value -> InputColumns.replaced(value, columns))
                            .toList(),
                    keys,
                    concat(conditions, replaced(condition, columns)),
                    concat(within, List.of(node.id())));
        }

        Flat join(Flat right, Join node) {
            int width = start(inputs.size());
            UnaryOperator<List<Expression>> shift = values -> values.stream()
                    .map(value -> InputColumns.moved(value, column -> column + width))
                    .toList();
            List<Expression> rightColumns = shift.apply(right.columns);
            JoinSpec spec = node.join();
            List<List<Expression>> pairs = IntStream.range(0, spec.leftKeys().size())
                    .mapToObj(i -> List.of(
                            columns.get(spec.leftKeys().get(i)),
                            rightColumns.get(spec.rightKeys().get(i))))
                    .toList();
            List<Expression> both = concat(columns, rightColumns);
            return new Flat(
                    concat(inputs, right.inputs),
                    both,
                    concat(concat(keys, right.keys.stream().map(shift).toList()), pairs),
                    concat(concat(conditions, shift.apply(right.conditions)), replaced(spec.nonEquiCondition(), both)),
                    concat(within, right.within));
        }
    }

    /** A {@link Flat} whose inputs have their computed keys as further columns. */
    private record Keyed(InnerJoinRelation relation, List<List<Expression>> withKeys) {}

    /** @param relations a live view, by the id of a node */
    SharedJoins(Plan plan, Map<Integer, Relation> relations, ExpressionCompiler expressions) {
        this.plan = plan;
        this.relations = relations;
        this.expressions = expressions;
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    private static List<Expression> replaced(@Nullable Expression condition, List<Expression> columns) {
        return condition == null ? List.of() : List.of(InputColumns.replaced(condition, columns));
    }

    private PlanNode input(PlanNode node, int index) {
        return plan.node(node.inputs().get(index).sourceId());
    }

    private Relation relation(PlanNode node) {
        return Objects.requireNonNull(relations.get(node.id()));
    }

    /** Null if a join of two relations has to store them. */
    @Nullable
    Relation derive(Join join) {
        JoinSpec spec = join.join();
        if (spec.joinType() == JoinType.FULL
                || spec.leftKeys().isEmpty()
                || spec.filterNulls().contains(false)
                || !hasPlainKeys(join)) {
            return null;
        }
        Expression condition = spec.nonEquiCondition();
        // Without a unique side, a stored join has an index for ranges.
        boolean isCheap =
                condition == null || isUnique(join, 0, spec.leftKeys()) || isUnique(join, 1, spec.rightKeys());
        if (spec.joinType() == JoinType.INNER) {
            return isCheap ? deriveInner(join) : null;
        } else if (condition != null
                && (Fallibility.canFail(condition)
                        || !callsOnly(condition, TOTAL::contains)
                        || !(isCheap || callsOnly(condition, name -> !RANGES.contains(name))))) {
            return null;
        }
        OuterJoinRelation outer = new OuterJoinRelation(
                relation(input(join, 0)), relation(input(join, 1)), spec, join.outputType(), expressions);
        return outer.isSearchable() ? outer : null;
    }

    private static boolean callsOnly(Expression condition, Predicate<String> isAllowed) {
        return ClockConditions.calls(condition)
                .allMatch(call -> call.function() instanceof FunctionIdentifier.BuiltIn function
                        && isAllowed.test(function.name()));
    }

    private boolean hasPlainKeys(Join join) {
        return IntStream.range(0, join.join().leftKeys().size()).allMatch(i -> {
            LogicalType left =
                    input(join, 0).outputType().getTypeAt(join.join().leftKeys().get(i));
            LogicalType right = input(join, 1)
                    .outputType()
                    .getTypeAt(join.join().rightKeys().get(i));
            return PhysicalType.of(left) == PhysicalType.of(right)
                    && (PhysicalType.of(left) != PhysicalType.OBJECT
                            || left.isAnyOf(LogicalTypeFamily.NUMERIC, LogicalTypeFamily.TIMESTAMP));
        });
    }

    private boolean isUnique(Join join, int input, List<Integer> key) {
        Relation side = relation(input(join, input));
        return side.isUnique(side.references(Columns.toArray(key)));
    }

    private @Nullable Relation deriveInner(Join join) {
        Flat flat = side(join, 0, join.join().leftKeys())
                .join(side(join, 1, join.join().rightKeys()), join);
        Keyed keyed = keyed(flat, join);
        if (keyed == null) {
            return null;
        }
        flattened.put(join.id(), flat);
        merged.addAll(flat.within);
        return keyed.relation;
    }

    /** A key that can fail is computed where the plan has it. */
    private Flat side(Join join, int input, List<Integer> key) {
        Flat flat = below(input(join, input));
        return flat != null
                        && key.stream()
                                .map(flat.columns::get)
                                .allMatch(value -> flat.inputOf(value) >= 0 && !Fallibility.canFail(value))
                ? flat
                : Flat.of(input(join, input));
    }

    /** Null unless a node has the rows of an inner join, for one reader. */
    private @Nullable Flat below(PlanNode node) {
        if (plan.readers(node).size() != 1) {
            return null;
        } else if (node instanceof Join) {
            Flat flat = flattened.get(node.id());
            return flat == null ? null : flat.through(node, InputColumns.all(node.outputType()), null);
        }
        // The planner keeps two projections apart if merging them would repeat too much.
        boolean isPassed = node instanceof Exchange || (node instanceof Calc && !(input(node, 0) instanceof Calc));
        Flat flat = isPassed ? below(input(node, 0)) : null;
        if (flat == null) {
            return null;
        }
        return node instanceof Calc calc
                ? flat.through(node, calc.projection(), calc.condition())
                : flat.through(node, InputColumns.all(node.outputType()), null);
    }

    /** Null if an input cannot be searched by its keys. */
    private @Nullable Keyed keyed(Flat flat, Join join) {
        List<List<Expression>> withKeys = flat.inputs.stream()
                .<List<Expression>>map(input -> new ArrayList<>(InputColumns.all(input.outputType())))
                .toList();
        List<JoinGraph.Equality> equalities = new ArrayList<>();
        for (List<Expression> pair : flat.keys) {
            equalities.add(new JoinGraph.Equality(
                    flat.inputOf(pair.get(0)),
                    keyColumn(pair.get(0), flat, withKeys),
                    flat.inputOf(pair.get(1)),
                    keyColumn(pair.get(1), flat, withKeys)));
        }
        List<Relation> inputs = new ArrayList<>();
        List<Integer> positions = new ArrayList<>();
        for (int input = 0, start = 0;
                input < withKeys.size();
                start += withKeys.get(input++).size()) {
            PlanNode node = flat.inputs.get(input);
            inputs.add(CalcRelation.of(relation(node), withKeys.get(input), null, expressions));
            IntStream.range(start, start + node.outputType().getFieldCount()).forEach(positions::add);
        }
        JoinGraph graph = new JoinGraph(inputs, equalities);
        if (!graph.isSearchable()) {
            return null;
        }
        Expression condition =
                ScanFilter.and(flat.conditions.stream().map(SharedJoins::isTrue).toList());
        InnerJoinRelation relation = new InnerJoinRelation(
                graph,
                flat.columns.stream()
                        .map(value -> InputColumns.moved(value, positions::get))
                        .toList(),
                condition == null ? null : InputColumns.moved(condition, positions::get),
                join.outputType(),
                expressions);
        return new Keyed(relation, withKeys);
    }

    /** The column of its input that has a key, which is added if it is computed. */
    private static int keyColumn(Expression key, Flat flat, List<List<Expression>> withKeys) {
        int input = flat.inputOf(key);
        Expression own = InputColumns.moved(key, column -> column - flat.start(input));
        List<Expression> columns = withKeys.get(input);
        if (!(own instanceof InputReference) && !columns.contains(own)) {
            columns.add(own);
        }
        return own instanceof InputReference reference ? reference.index() : columns.indexOf(own);
    }

    /** So that a later condition is not evaluated where this one is unknown. */
    private static Expression isTrue(Expression condition) {
        return new Call(
                new FunctionIdentifier.BuiltIn("IS TRUE", 1, "POSTFIX"), List.of(condition), new BooleanType(false));
    }

    boolean isMerged(PlanNode node) {
        return merged.contains(node.id());
    }

    /** See {@link OuterJoinOperator} for the order. */
    List<Integer> inputsOf(Join join) {
        Flat flat = flattened.get(join.id());
        int outer = join.join().joinType() == JoinType.RIGHT ? 1 : 0;
        return (flat == null ? List.of(input(join, outer), input(join, 1 - outer)) : flat.inputs)
                .stream().map(PlanNode::id).toList();
    }

    OperatorFactory factory(Join join) {
        Flat flat = flattened.get(join.id());
        if (flat == null) {
            return OuterJoinOperator.factory(
                    (OuterJoinRelation) relation(join),
                    JoinOperator.costWithoutRanges(join, input(join, 0).outputType()));
        }
        Keyed keyed = Objects.requireNonNull(keyed(flat, join));
        return InnerJoinOperator.factory(
                keyed.relation, flat.inputs.stream().map(PlanNode::outputType).toList(), keyed.withKeys, expressions);
    }
}
