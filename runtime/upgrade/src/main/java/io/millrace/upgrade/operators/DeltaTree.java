package io.millrace.upgrade.operators;

import io.millrace.data.NotNativeException;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.lateral.FoundRows;
import io.millrace.operators.lateral.LookupPlan;
import io.millrace.plan.DeltaJoin;
import io.millrace.plan.spec.JoinType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Joins what was looked up, table by table, for the rows of a batch. Of one operator instance. */
sealed interface DeltaTree extends AutoCloseable {
    /** @param tables by number, what was looked up in each table, each time for the same batch */
    FoundRows rows(Map<Integer, FoundRows> tables, EvaluationContext evaluation);

    @Override
    void close();

    /** Makes a tree of a plan ready. */
    static Supplier<DeltaTree> plan(DeltaJoin.Tree tree, ExpressionCompiler compiler) {
        if (tree instanceof DeltaJoin.Tree.Table table) {
            return () -> new Table(table.table());
        }
        DeltaJoin.Tree.Joined joined = (DeltaJoin.Tree.Joined) tree;
        if (joined.joinType() != JoinType.INNER) {
            throw new NotNativeException("a delta join of type " + joined.joinType());
        }
        RowType joinedType = joined.joinedType();
        Supplier<DeltaTree> left = plan(joined.left(), compiler);
        Supplier<DeltaTree> right = plan(joined.right(), compiler);
        Compiled<CompiledFilter> condition = compiler.compileFilter(joinedType, joined.condition());
        Compiled<CompiledFilter> filter = LookupPlan.filter(compiler, joinedType, joined.filter());
        Compiled<CompiledCalc> projection = LookupPlan.projection(compiler, joinedType, joined.projection());
        return () -> new Joined(
                left.get(),
                right.get(),
                condition.newInstance(),
                filter == null ? null : filter.newInstance(),
                projection == null ? null : projection.newInstance(),
                joined.type());
    }

    /** The part of a tree that joins these tables and no other. */
    static DeltaJoin.Tree find(DeltaJoin.Tree tree, List<Integer> tables) {
        if (tree.tables().equals(tables)) {
            return tree;
        }
        if (tree instanceof DeltaJoin.Tree.Joined joined) {
            return find(joined.left().tables().containsAll(tables) ? joined.left() : joined.right(), tables);
        }
        throw new NotNativeException(
                "a delta join that looks up by rows of tables " + tables + ", which it does not join");
    }

    /** What was looked up in one table. */
    record Table(int table) implements DeltaTree {
        @Override
        public FoundRows rows(Map<Integer, FoundRows> tables, EvaluationContext evaluation) {
            return Objects.requireNonNull(tables.get(table), "a table that was not looked up");
        }

        @Override
        public void close() {}
    }

    /** Two sides joined, then filtered, then projected. */
    record Joined(
            DeltaTree left,
            DeltaTree right,
            CompiledFilter condition,
            @Nullable CompiledFilter filter,
            @Nullable CompiledCalc projection,
            RowType type)
            implements DeltaTree {
        @Override
        public FoundRows rows(Map<Integer, FoundRows> tables, EvaluationContext evaluation) {
            FoundRows joined = left.rows(tables, evaluation)
                    .product(right.rows(tables, evaluation))
                    .filter(condition, evaluation);
            if (filter != null) {
                joined = joined.filter(filter, evaluation);
            }
            return projection == null ? joined : joined.project(projection, type, evaluation);
        }

        @Override
        public void close() {
            left.close();
            right.close();
            condition.close();
            if (filter != null) {
                filter.close();
            }
            if (projection != null) {
                projection.close();
            }
        }
    }
}
