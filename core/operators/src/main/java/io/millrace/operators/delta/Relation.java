package io.millrace.operators.delta;

import io.millrace.dataflow.OperatorContext;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.table.TableCursor;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;

/** Rows that are a function of the current rows of shared tables, so that those with a given key can be computed on demand. Immutable. */
public sealed interface Relation permits TableRelation, CalcRelation, InnerJoinRelation, OuterJoinRelation {
    RowType type();

    /** Whether it can be searched by the values of some expressions over its columns. */
    boolean canFind(List<Expression> keys);

    /** Whether at most one row has given values of them. */
    boolean isUnique(List<Expression> keys);

    /**
     * A search by keys that it {@linkplain #canFind can find}, for one operator instance.
     *
     * @param wanted the columns that the caller reads; the others may be NULL
     */
    Lookup lookup(List<Expression> keys, BitSet wanted, OperatorContext context);

    /** About how many rows it would have without its filters; 0 only if it has none. It depends on nothing but the tables' rows. */
    long size(OperatorContext context, TableCursor.Moment moment);

    /** Whether a condition drops some of those. */
    boolean isFiltered();

    /** References to some of its columns. */
    default List<Expression> references(int[] columns) {
        return IntStream.of(columns)
                .<Expression>mapToObj(column -> new InputReference(column, type().getTypeAt(column)))
                .toList();
    }
}
