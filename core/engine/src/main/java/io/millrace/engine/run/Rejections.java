package io.millrace.engine.run;

import io.millrace.data.FailedRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The rows that one instance has rejected. A join reads one input after the other, so it can emit a row and retract it in the same epoch. Such a
 * row belongs to no state of the input, and its error is dropped.
 */
@NullMarked
final class Rejections {
    private final LeftOutRows leftOut;
    private List<RejectedRow> confirmed = new ArrayList<>();

    /** The computed rows of this epoch that a later change can still take back. */
    private final List<FailedRow> provisional = new ArrayList<>();

    private final BitSet retracted = new BitSet();

    /** By the text of a row, its positions among the first {@link #indexed} provisional ones. Only a failed retraction pays for these texts. */
    private final Map<String, Deque<Integer>> positions = new HashMap<>();

    private int indexed;

    Rejections(LeftOutRows leftOut) {
        this.leftOut = leftOut;
    }

    void confirm(FailedRow row, RejectedRow.@Nullable Origin origin) {
        confirmed.add(new RejectedRow(row.reason(), row.text(), origin));
    }

    void addProvisional(FailedRow row) {
        provisional.add(new FailedRow(
                row.batch().gather(new int[] {row.row()}, 1), 0, row.reason(), row.text(), row.failure()));
    }

    /** Returns whether the row was added in this epoch. */
    boolean retract(FailedRow row) {
        for (; indexed < provisional.size(); indexed++) {
            positions
                    .computeIfAbsent(provisional.get(indexed).text().get(), absent -> new ArrayDeque<>(1))
                    .add(indexed);
        }
        Deque<Integer> equal =
                positions.isEmpty() ? null : positions.get(row.text().get());
        if (equal == null || equal.isEmpty()) {
            return false;
        }
        retracted.set(equal.removeLast());
        return true;
    }

    /** At the end of an epoch: the provisional rows that are still left out. */
    List<FailedRow> takeRemaining() {
        if (provisional.isEmpty()) {
            return List.of();
        }
        List<FailedRow> remaining = IntStream.range(0, provisional.size())
                .filter(i -> !retracted.get(i))
                .mapToObj(provisional::get)
                .filter(row -> !leftOut.isReplaced(row.batch()))
                .toList();
        provisional.clear();
        retracted.clear();
        positions.clear();
        indexed = 0;
        return remaining;
    }

    List<RejectedRow> takeConfirmed() {
        if (confirmed.isEmpty()) {
            return List.of();
        }
        List<RejectedRow> taken = confirmed;
        confirmed = new ArrayList<>();
        return taken;
    }
}
