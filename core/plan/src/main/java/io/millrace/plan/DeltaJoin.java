package io.millrace.plan;

import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.LookupKey;
import io.millrace.plan.spec.SourceTable;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Joins two streams without keeping their rows: what a row of one side meets is looked up in the tables that the other side
 * is read from. Where a side is itself a delta join, its tables are looked up one after the other. Tables are numbered from
 * left to right over the whole join; Flink calls the numbers ordinals of binary inputs.
 *
 * @param leftJoinKeys columns of the left input, equal to those of the right at the same position
 * @param leftUpsertKey unique columns of the left input; null: the whole row
 * @param condition what must hold of the joined row, the keys among it; null in Flink's plans of version 1, where each
 *     side is one table
 * @param leftToRight the lookups for a row of the left input, in their order
 * @param rightToLeft the lookups for a row of the right input, in their order
 * @param tree how all tables are joined; null in Flink's plans of version 1
 */
public record DeltaJoin(
        NodeHeader header,
        JoinType joinType,
        List<Integer> leftJoinKeys,
        @Nullable List<Integer> leftUpsertKey,
        List<Integer> rightJoinKeys,
        @Nullable List<Integer> rightUpsertKey,
        @Nullable Expression condition,
        List<Lookup> leftToRight,
        List<Lookup> rightToLeft,
        Tree.@Nullable Joined tree,
        AsyncOptions asyncOptions)
        implements PlanNode {

    /**
     * One lookup.
     *
     * @param fromTables the tables of the rows that give the keys: the stream's own, or some looked up before
     * @param table number of the table looked up
     * @param tableType row type the lookup gives before {@code projection}
     * @param lookupKeys by column of the table, of the rows that give the keys
     * @param remainingCondition what must hold of these rows and those found, in the order of the tables; or null
     * @param projection applied to what was found; empty for none
     * @param filter applied to what was found; or null
     */
    public record Lookup(
            List<Integer> fromTables,
            int table,
            SourceTable source,
            RowType tableType,
            Map<Integer, LookupKey> lookupKeys,
            @Nullable Expression remainingCondition,
            List<Expression> projection,
            @Nullable Expression filter) {

        /** Whether the table looked up is to the right of those that give the keys. */
        public boolean looksRight() {
            return fromTables.get(0) < table;
        }
    }

    /** How tables are joined. */
    public sealed interface Tree {
        /** Numbers of the tables, ascending. */
        List<Integer> tables();

        /** The columns of its rows. */
        RowType type();

        /** A table, as lookups give it: filtered and projected. */
        record Table(int table, RowType type) implements Tree {
            @Override
            public List<Integer> tables() {
                return List.of(table);
            }
        }

        /**
         * Two sides joined.
         *
         * @param condition on the columns of the left, then the right side
         * @param projection of the joined row; empty for none
         * @param filter on the joined row; or null
         * @param type columns behind the projection
         */
        record Joined(
                JoinType joinType,
                Expression condition,
                List<Expression> projection,
                @Nullable Expression filter,
                RowType type,
                Tree left,
                Tree right)
                implements Tree {
            @Override
            public List<Integer> tables() {
                return Stream.concat(left.tables().stream(), right.tables().stream())
                        .toList();
            }

            /** The columns before the projection. */
            public RowType joinedType() {
                return beside(left.type(), right.type());
            }
        }

        /** The columns of one row type, then those of another; names do not matter. */
        static RowType beside(RowType left, RowType right) {
            return RowType.of(Stream.concat(left.getChildren().stream(), right.getChildren().stream())
                    .toArray(LogicalType[]::new));
        }
    }
}
