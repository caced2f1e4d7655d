package io.millrace.operators.aggregate;

import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes groups of an {@link AggregateState} to the records of spilled keys, and reads them: call after call, then the distinct sets. */
public final class AggregateRecords {
    private final AggregateCalls plan;
    private final Accumulators[] accumulators;
    private final DistinctState[] distinctValues;
    private final DistinctRecords[] distinct;

    /** Whose layout is written, and for each of its calls the one here; null for this one's own. */
    private @Nullable AggregateRecords target;

    private int[] sourceCalls = {};
    private boolean keepsDistinct = true;

    AggregateRecords(AggregateCalls plan, Accumulators[] accumulators, DistinctState[] distinctValues) {
        this.plan = plan;
        this.accumulators = accumulators;
        this.distinctValues = distinctValues;
        this.distinct = new DistinctRecords[distinctValues.length];
        Arrays.setAll(
                distinct,
                set -> new DistinctRecords(
                        distinctValues[set], plan.distinctSets().get(set)));
    }

    public DistinctRecords distinct(int set) {
        return distinct[set];
    }

    /** Lets a group have more distinct values than fit in memory. Its owner must never merge or copy groups. */
    public void splitDistinctValues(ColdState cold) {
        Arrays.stream(distinct).forEach(set -> set.splitInto(cold));
    }

    /** Whether a group has entries of its own in the cold store, or will after an eviction. */
    boolean isSplit(int slot) {
        return Arrays.stream(distinct).anyMatch(set -> set.isSplit(slot));
    }

    public void beginWriting() {
        Arrays.stream(distinctValues).forEach(DistinctState::beginListing);
    }

    public void endWriting() {
        Arrays.stream(distinctValues).forEach(DistinctState::endListing);
    }

    /**
     * Makes it write in the layout of an unused state with other calls, as {@link AggregateState#snapshotAs} does.
     *
     * @return whether that keeps the distinct values
     */
    public boolean writeAs(AggregateState other, List<Integer> oldCalls) {
        other.ensureCapacity(1);
        AggregateRecords layout = other.records();
        target = layout;
        sourceCalls = new int[layout.accumulators.length];
        keepsDistinct = false;
        for (int i = 0; i < sourceCalls.length; i++) {
            sourceCalls[i] = i == layout.plan.countStar() ? plan.countStar() : oldCalls.get(i);
            keepsDistinct |= sourceCalls[i] >= 0 && layout.plan.calls().get(i).distinctSet() >= 0;
        }
        return keepsDistinct;
    }

    public void write(int[] slots, int count, RecordWriter[] records) {
        AggregateRecords layout = target == null ? this : target;
        for (int i = 0; i < layout.accumulators.length; i++) {
            int source = target == null ? i : sourceCalls[i];
            if (source < 0) {
                layout.accumulators[i].write(new int[count], count, records);
            } else {
                accumulators[source].writeAs(layout.accumulators[i], slots, count, records);
            }
        }
        for (int set = 0; set < layout.distinct.length; set++) {
            if (keepsDistinct) {
                distinct[set].write(slots, count, records);
            } else {
                DistinctRecords.writeEmpty(count, records);
            }
        }
    }

    /** The slots have to be usable, and in their initial state. */
    public void read(int[] slots, int count, RecordReader[] records) {
        for (Accumulators each : accumulators) {
            each.read(slots, count, records);
        }
        for (DistinctRecords each : distinct) {
            each.read(slots, count, records);
        }
    }
}
