package io.millrace.plan;

import io.millrace.plan.spec.RankRange;
import io.millrace.plan.spec.RankStrategy;
import io.millrace.plan.spec.RankType;
import io.millrace.plan.spec.SortField;
import java.util.List;

/**
 * Keeps the first rows of each key: top-N, {@code LIMIT} and {@code ORDER BY … LIMIT}.
 *
 * @param kind the clause it came from
 * @param rankType ranking function
 * @param partition key columns
 * @param orderBy sort keys
 * @param range ranks to keep
 * @param strategy what holds of the input
 * @param outputRowNumber whether the rank is appended as a column
 * @param generateUpdateBefore whether the old row of an update is put out
 * @param deletesFirst whether rows that {@linkplain #updatesByRank lose their rank} are all deleted before the new ones are inserted,
 *     instead of being updated. No plan of Flink's says so
 */
public record Rank(
        NodeHeader header,
        Kind kind,
        RankType rankType,
        List<Integer> partition,
        List<SortField> orderBy,
        RankRange range,
        RankStrategy strategy,
        boolean outputRowNumber,
        boolean generateUpdateBefore,
        boolean deletesFirst)
        implements PlanNode {
    public Rank(
            NodeHeader header,
            Kind kind,
            RankType rankType,
            List<Integer> partition,
            List<SortField> orderBy,
            RankRange range,
            RankStrategy strategy,
            boolean outputRowNumber,
            boolean generateUpdateBefore) {
        this(header, kind, rankType, partition, orderBy, range, strategy, outputRowNumber, generateUpdateBefore, false);
    }

    public Rank withDeletesFirst() {
        return new Rank(
                header,
                kind,
                rankType,
                partition,
                orderBy,
                range,
                strategy,
                outputRowNumber,
                generateUpdateBefore,
                true);
    }

    /** Whether changes say which row has each rank now, as opposed to which rows have entered and left. */
    public boolean updatesByRank() {
        return outputRowNumber
                || (range instanceof RankRange.Constant constant && constant.start() > 1)
                || (isTop1() && !(strategy instanceof RankStrategy.Retract));
    }

    /** Whether only the best row of each key is kept. */
    public boolean isTop1() {
        return range instanceof RankRange.Constant constant && constant.start() == 1 && constant.end() == 1;
    }

    /** Clause a rank came from; a limit has neither keys nor order, a sort limit no keys. */
    public enum Kind {
        RANK,
        LIMIT,
        SORT_LIMIT
    }
}
