package io.millrace.rewrite.calcite;

import static io.millrace.rewrite.calcite.Trees.column;
import static io.millrace.rewrite.calcite.Trees.concat;
import static io.millrace.rewrite.calcite.Trees.width;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Calc;
import org.apache.calcite.rel.core.Join;
import org.apache.calcite.rel.core.JoinRelType;
import org.apache.calcite.rel.core.Snapshot;
import org.apache.calcite.rel.core.Sort;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.rex.RexOver;
import org.apache.calcite.rex.RexShuttle;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.SqlOperator;
import org.apache.calcite.sql.type.OperandTypes;
import org.apache.calcite.sql.type.ReturnTypes;
import org.apache.calcite.util.ImmutableBitSet;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.planner.calcite.FlinkTypeFactory;
import org.apache.flink.table.planner.plan.schema.TableSourceTable;
import org.apache.flink.types.RowKind;

/**
 * Keeps the key of changing rows until they reach a lookup join, which retains what it has found for each row. Without their key, two rows can
 * look the same although they have found different values. A condition that reads the key prevents its pruning, and is removed afterwards.
 */
final class LookupInputKeys {
    private static final SqlOperator READS = new SqlFunction(
            "READS",
            SqlKind.OTHER_FUNCTION,
            ReturnTypes.BOOLEAN,
            null,
            OperandTypes.VARIADIC,
            SqlFunctionCategory.SYSTEM);

    private LookupInputKeys() {}

    static RelNode pinned(RelNode node) {
        if (!(node instanceof Join join
                && join.getRight() instanceof Snapshot snapshot
                && FlinkTypeFactory.isProctimeIndicatorType(snapshot.getPeriod().getType())
                && Trees.any(join.getLeft(), LookupInputKeys::mayChangeRows))) {
            return node;
        }
        RelNode left = join.getLeft();
        Set<ImmutableBitSet> keys = node.getCluster().getMetadataQuery().getUniqueKeys(left);
        ImmutableBitSet used = Expressions.inputs(List.of(join.getCondition()));
        if (keys == null || keys.isEmpty() || keys.stream().anyMatch(used::contains)) {
            return node;
        }
        ImmutableBitSet key = Collections.min(
                keys, Comparator.comparingInt(ImmutableBitSet::cardinality).thenComparing(Comparator.naturalOrder()));
        // With a column of each side, the condition cannot be pushed down.
        RexNode found = RexUtil.shift(column(snapshot, Math.max(0, used.length() - 1 - width(left))), width(left));
        Expressions rex = new Expressions(node);
        RexNode reads = rex.builder.makeCall(
                READS,
                concat(key.asList().stream().map(index -> column(left, index)).toList(), List.of(found)));
        return join.copy(
                join.getTraitSet(),
                rex.and(List.of(join.getCondition(), reads)),
                left,
                snapshot,
                join.getJoinType(),
                join.isSemiJoinDone());
    }

    private static boolean mayChangeRows(RelNode node) {
        if (node instanceof TableScan scan) {
            return !(scan.getTable() instanceof TableSourceTable table)
                    || (table.tableSource() instanceof ScanTableSource source
                            && !source.getChangelogMode().containsOnly(RowKind.INSERT));
        }
        return node instanceof Aggregate
                || node instanceof Sort
                || RexOver.containsOver(Trees.expressions(node), null)
                || (node instanceof Join join && join.getJoinType() != JoinRelType.INNER);
    }

    static RelNode unpinned(RelNode node) {
        Expressions rex = new Expressions(node);
        RexShuttle removal = new RexShuttle() {
            @Override
            public RexNode visitCall(RexCall call) {
                return call.getOperator().equals(READS) ? rex.builder.makeLiteral(true) : super.visitCall(call);
            }
        };
        return node instanceof Join || node instanceof Calc ? node.accept(removal) : node;
    }
}
