package io.millrace.operators.join;

import io.millrace.data.Batch;
import java.util.Arrays;

/**
 * Joins one row with a key that has a long list on the other side, a chunk of candidates at a time. The list may be partly on disk, and
 * neither it nor the result has to fit in memory at once.
 */
final class LongProbe {
    private final SpilledSide other;
    private final SpilledSide.Candidates candidates;
    private final JoinedRows matches;
    private final Filter filter;
    private final Runnable emit;

    /** Drops the pairs of the matches that do not meet the condition. */
    interface Filter {
        /** @param isAgain whether it has seen them before, and so has reported those for which the condition fails */
        void run(boolean isAgain);
    }

    /**
     * @param emit emits what was decided, and clears the matches
     */
    LongProbe(SpilledSide other, SpilledSide.Candidates candidates, JoinedRows matches, Filter filter, Runnable emit) {
        this.other = other;
        this.candidates = candidates;
        this.matches = matches;
        this.filter = filter;
        this.emit = emit;
    }

    /** Emits the matches of a row as they are, for an inner join. */
    void match(byte kind, int row) {
        other.forEachChunk(candidates, slots -> {
            findMatches(kind, row, slots, false);
            emit.run();
        });
    }

    /** Returns the degree of the row. */
    int decide(JoinChanges decisions, byte kind, int row) {
        int[] degree = {0};
        other.forEachChunk(candidates, slots -> {
            degree[0] += findMatches(kind, row, slots, false);
            decisions.decideSome(kind, row);
            emit.run();
        });
        decisions.decideRest(kind, row, degree[0]);
        emit.run();
        return degree[0];
    }

    /** The same for a row that takes the place of the one before it in the batch; the degree is 0 unless it is needed. */
    int replace(JoinChanges decisions, int row, boolean needsDegree) {
        int[] degrees = {0, 0};
        if (needsDegree) {
            other.forEachChunk(candidates, slots -> {
                degrees[0] += findMatches(Batch.UPDATE_BEFORE, row - 1, slots, false);
                degrees[1] += findMatches(Batch.UPDATE_AFTER, row, slots, false);
            });
        }
        if (decisions.beginReplacing(row, degrees[0], degrees[1])) {
            other.forEachChunk(candidates, slots -> {
                boolean[] wasMatch = matching(Batch.UPDATE_BEFORE, row - 1, slots, needsDegree);
                boolean[] isMatch = matching(Batch.UPDATE_AFTER, row, slots, needsDegree);
                for (int i = 0; i < slots.length; i++) {
                    if (wasMatch[i] || isMatch[i]) {
                        decisions.replaceMatch(row, slots[i], wasMatch[i], isMatch[i]);
                    }
                }
                emit.run();
            });
            decisions.endReplacing(row, degrees[0], degrees[1]);
        }
        emit.run();
        return degrees[1];
    }

    /** For a row that differs from the one before it only in a bound of the condition. The pairs that match both stay as they are. */
    void moveBound(JoinChanges decisions, int row) {
        other.forEachChunk(candidates, slots -> {
            boolean[] wasMatch = matching(Batch.UPDATE_BEFORE, row - 1, slots, false);
            boolean[] isMatch = matching(Batch.UPDATE_AFTER, row, slots, false);
            for (int i = 0; i < slots.length; i++) {
                if (wasMatch[i] != isMatch[i]) {
                    decisions.replaceMatch(row, slots[i], wasMatch[i], isMatch[i]);
                }
            }
            emit.run();
        });
    }

    private int findMatches(byte kind, int row, int[] slots, boolean isAgain) {
        matches.clear();
        Arrays.stream(slots).forEach(slot -> matches.add(kind, row, slot));
        filter.run(isAgain);
        return matches.count();
    }

    private boolean[] matching(byte kind, int row, int[] slots, boolean isAgain) {
        findMatches(kind, row, slots, isAgain);
        return matches.flagsOf(slots);
    }
}
