package io.millrace.upgrade.operators;

import io.millrace.data.NotNativeException;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.lateral.LookupPlan;
import io.millrace.operators.lateral.LookupSource;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.JoinType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * One input of a delta join made ready: how its rows find those of the other side.
 *
 * @param isLeft which input
 * @param type its columns
 * @param foundType the columns of the other input, which those found have too
 * @param steps the lookups, in their order
 * @param result joins what was found in several tables; null after a single lookup
 * @param condition on the joined row, the left columns first; or null
 * @param joinKey columns of this input; those of the other are equal, one by one
 * @param upsertKey columns of this input that are unique in it
 */
record DeltaJoinPlan(
        boolean isLeft,
        RowType type,
        RowType foundType,
        List<Step> steps,
        @Nullable Supplier<DeltaTree> result,
        @Nullable Compiled<CompiledFilter> condition,
        int[] joinKey,
        int[] upsertKey) {

    /**
     * A lookup.
     *
     * @param table number of the table
     * @param source joins the rows that give the keys, of tables looked up before; null: the rows of the input give them
     */
    record Step(int table, LookupPlan lookup, @Nullable Supplier<DeltaTree> source) {}

    /** @param sources where the lookups of the node go */
    static DeltaJoinPlan of(
            DeltaJoin node,
            boolean isLeft,
            RowType leftType,
            RowType rightType,
            Function<DeltaJoin.Lookup, LookupSource> sources,
            ExpressionCompiler compiler) {
        if (node.joinType() != JoinType.INNER) {
            throw new NotNativeException("a delta join of type " + node.joinType());
        }
        List<DeltaJoin.Lookup> lookups = isLeft ? node.leftToRight() : node.rightToLeft();
        RowType type = isLeft ? leftType : rightType;
        List<Step> steps = new ArrayList<>();
        Supplier<DeltaTree> result = null;
        Expression condition = lookups.get(0).remainingCondition();
        if (lookups.size() == 1) {
            steps.add(step(node, lookups.get(0), null, type, sources, compiler));
        } else {
            DeltaJoin.Tree.Joined tree = Objects.requireNonNull(node.tree(), "the tree of a delta join of many tables");
            List<Integer> ownTables = (isLeft ? tree.left() : tree.right()).tables();
            for (DeltaJoin.Lookup lookup : lookups) {
                DeltaJoin.Tree source =
                        lookup.fromTables().equals(ownTables) ? null : DeltaTree.find(tree, lookup.fromTables());
                steps.add(step(node, lookup, source, type, sources, compiler));
            }
            result = DeltaTree.plan(isLeft ? tree.right() : tree.left(), compiler);
            condition = node.condition();
        }
        return new DeltaJoinPlan(
                isLeft,
                type,
                isLeft ? rightType : leftType,
                List.copyOf(steps),
                result,
                LookupPlan.filter(compiler, DeltaJoin.Tree.beside(leftType, rightType), condition),
                columns(isLeft ? node.leftJoinKeys() : node.rightJoinKeys(), type),
                columns(isLeft ? node.leftUpsertKey() : node.rightUpsertKey(), type));
    }

    /**
     * A condition between a row of the input and those found is left to the end, where all of the join is checked: so what
     * is found depends on the join key alone, and can be kept for other rows with this key.
     */
    private static Step step(
            DeltaJoin node,
            DeltaJoin.Lookup lookup,
            DeltaJoin.@Nullable Tree source,
            RowType type,
            Function<DeltaJoin.Lookup, LookupSource> sources,
            ExpressionCompiler compiler) {
        LookupPlan plan = LookupPlan.of(
                lookup,
                source == null ? type : source.type(),
                source == null ? null : lookup.remainingCondition(),
                node.asyncOptions(),
                sources.apply(lookup),
                compiler);
        return new Step(lookup.table(), plan, source == null ? null : DeltaTree.plan(source, compiler));
    }

    private static int[] columns(@Nullable List<Integer> columns, RowType type) {
        return columns == null || columns.isEmpty()
                ? IntStream.range(0, type.getFieldCount()).toArray()
                : columns.stream().mapToInt(Integer::intValue).toArray();
    }
}
