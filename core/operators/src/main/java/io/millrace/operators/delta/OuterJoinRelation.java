package io.millrace.operators.delta;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.table.Matches;
import io.millrace.table.TableCursor;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** A left, right, semi or anti join of two relations. Each row of the result has a row of the <em>outer</em> one. */
public final class OuterJoinRelation implements Relation {
    private final JoinType joinType;
    private final Side outer;
    private final Side inner;
    private final @Nullable Calculation condition;
    private final RowType type;

    /** @param start the position of its first column among those of both */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Side(Relation relation, int[] key, int start) {
        int width() {
            return relation.type().getFieldCount();
        }

        BitSet own(BitSet columns) {
            return columns.get(start, start + width());
        }

        boolean canFind() {
            return relation.canFind(relation.references(key));
        }
    }

    /** @param join is not inner or full, and its condition cannot fail */
    public OuterJoinRelation(Relation left, Relation right, JoinSpec join, RowType type, ExpressionCompiler compiler) {
        Side first = new Side(left, Columns.toArray(join.leftKeys()), 0);
        Side second = new Side(right, Columns.toArray(join.rightKeys()), first.width());
        this.joinType = join.joinType();
        this.outer = joinType == JoinType.RIGHT ? second : first;
        this.inner = joinType == JoinType.RIGHT ? first : second;
        this.type = type;
        RowType joinedType = RowType.of(Stream.of(left, right)
                .flatMap(side -> side.type().getChildren().stream())
                .toArray(LogicalType[]::new));
        this.condition = join.nonEquiCondition() == null
                ? null
                : new Calculation(joinedType, List.of(), join.nonEquiCondition(), compiler);
    }

    /** Whether a change of either side can find its matches in the other. */
    public boolean isSearchable() {
        return outer.canFind() && inner.canFind();
    }

    JoinType joinType() {
        return joinType;
    }

    /** Whether its rows have the columns of both sides. */
    boolean hasBothSides() {
        return joinType == JoinType.LEFT || joinType == JoinType.RIGHT;
    }

    Side outer() {
        return outer;
    }

    Side inner() {
        return inner;
    }

    @Nullable
    Calculation condition() {
        return condition;
    }

    @Override
    public RowType type() {
        return type;
    }

    /** A column of the inner side that is not NULL comes from a match, which need not hold for an expression over it. */
    private InputKeys entry(Side side, List<Expression> keys) {
        return InputKeys.of(
                keys,
                side.start,
                side.start + side.width(),
                key -> side.start == outer.start || key instanceof InputReference);
    }

    private boolean canFind(Side side, List<Expression> keys) {
        return entry(side, keys).canSearch(side.relation);
    }

    @Override
    public boolean canFind(List<Expression> keys) {
        return canFind(outer, keys) || canFind(inner, keys);
    }

    @Override
    public boolean isUnique(List<Expression> keys) {
        return outer.relation.isUnique(entry(outer, keys).keys())
                && (!hasBothSides() || inner.relation.isUnique(inner.relation.references(inner.key)));
    }

    @Override
    public Lookup lookup(List<Expression> keys, BitSet wanted, OperatorContext context) {
        OuterJoin join = new OuterJoin(this, wanted, context);
        boolean isFromOuter = canFind(outer, keys);
        Side side = isFromOuter ? outer : inner;
        InputKeys entry = entry(side, keys);
        Lookup first = side.relation.lookup(entry.keys(), join.wantedColumns(side), context);
        return (probes, moment, receiver) -> first.find(probes.withKeys(entry.positions()), moment, found -> {
            Batch rows = found.rows().gather(found.matched(), found.count());
            OuterJoin.Receiver results = (joined, origins) -> {
                int[] ofProbes = new int[joined.size()];
                Arrays.setAll(ofProbes, row -> found.probes()[origins[row]]);
                receiver.accept(new Matches(joined, ofProbes, Rows.all(joined.size()), joined.size()));
            };
            if (isFromOuter) {
                join.ofOuterRows(rows, moment, results);
            } else {
                join.ofInnerRows(rows, moment, results);
            }
        });
    }

    @Override
    public long size(OperatorContext context, TableCursor.Moment moment) {
        return outer.relation.size(context, moment);
    }

    @Override
    public boolean isFiltered() {
        return !hasBothSides() || outer.relation.isFiltered();
    }
}
