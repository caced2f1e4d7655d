package io.millrace.dataflow;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why an operator's work for one change grows with its input.
 *
 * @param work a sentence without a full stop
 * @param advice what to write instead, in whole sentences
 */
public record CostNote(String work, String advice) {
    /** What the plan says about the surroundings of an operator. */
    public interface Context {
        /** Whether an input has at most one row for each value of some columns. */
        boolean isUnique(int input, List<Integer> columns);

        boolean isInsertOnly(int input);

        /** Whether an input is computed from the text of the query alone. */
        boolean isConstant(int input);

        /** See {@link OperatorContext#neededColumns}. */
        @Nullable
        BitSet neededColumns();
    }

    /** Decides whether an operator needs a note. */
    public interface Rule {
        @Nullable
        CostNote noteFor(Context context);
    }
}
