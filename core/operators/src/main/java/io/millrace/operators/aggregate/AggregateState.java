package io.millrace.operators.aggregate;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ObjectColumn;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The accumulators of all calls of a node, for groups that the owner numbers by slots. The owner says with
 * {@link #ensureCapacity} how far slots go, and gives a slot back with {@link #reset}. Not thread-safe.
 */
public final class AggregateState implements AutoCloseable {
    private final AggregateCalls plan;
    private final List<AggregateCalls.Call> calls;
    private final GroupWords groups = new GroupWords();
    private final Accumulators[] accumulators;
    private final DistinctState[] distinctValues;

    private final AggregateRecords records;
    private final Selections selections;

    /** @param flagsSuffice see {@link AggregateCalls#createForResults} */
    AggregateState(AggregateCalls plan, boolean flagsSuffice) {
        this.plan = plan;
        this.calls = plan.calls();
        this.accumulators = new Accumulators[calls.size()];
        for (int i = 0; i < accumulators.length; i++) {
            accumulators[i] = calls.get(i).function().create(groups);
        }
        this.distinctValues = new DistinctState[plan.distinctSets().size()];
        for (int i = 0; i < distinctValues.length; i++) {
            AggregateCalls.DistinctSet set = plan.distinctSets().get(i);
            distinctValues[i] = flagsSuffice && set.isOfNumbers()
                    ? new DistinctFlags(set)
                    : new DistinctValues(set.types(), set.filters().size());
        }
        this.records = new AggregateRecords(plan, accumulators, distinctValues);
        this.selections = new Selections(plan.filterColumns());
    }

    /** How its groups are spilled. */
    public AggregateRecords records() {
        return records;
    }

    List<AggregateCalls.Call> calls() {
        return calls;
    }

    /** The state of one call. */
    Accumulators accumulators(int call) {
        return accumulators[call];
    }

    public int distinctSetCount() {
        return distinctValues.length;
    }

    /** Calls that have a result column. */
    int resultCount() {
        return plan.resultCount();
    }

    /** Makes the slots {@code [0, slots)} usable. */
    public void ensureCapacity(int slots) {
        groups.ensureCapacity(slots);
        for (Accumulators each : accumulators) {
            each.ensureCapacity(slots);
        }
        for (DistinctState each : distinctValues) {
            each.ensureCapacity(slots);
        }
    }

    /** Forgets a group. */
    public void reset(int slot) {
        for (Accumulators each : accumulators) {
            each.reset(slot);
        }
        for (int set = 0; set < distinctValues.length; set++) {
            distinctValues[set].reset(slot);
            records.distinct(set).reset(slot);
        }
    }

    /** Forgets the accumulators of a group but not its distinct values. */
    public void resetAccumulators(int slot) {
        for (Accumulators each : accumulators) {
            each.reset(slot);
        }
    }

    /** Whether a group has distinct values. */
    public boolean hasDistinctValues(int slot) {
        for (int set = 0; set < distinctValues.length; set++) {
            if (counted(set).hasValues(slot) || records.distinct(set).hasColdValues(slot)) {
                return true;
            }
        }
        return false;
    }

    /** Takes a batch; {@code slots} has the group of each row. Rows of kind -U and -D are taken back. */
    public void accumulate(Batch batch, int[] slots) {
        accumulate(batch, slots, retractions(batch), -1);
    }

    /**
     * Takes a batch as {@link #accumulate} does, but ignores rows that are to be taken back from a group without rows.
     * Needs a call that counts all rows.
     */
    public void accumulateKnown(Batch batch, int[] slots) {
        byte[] rowKinds = retractions(batch);
        if (rowKinds == null) {
            accumulate(batch, slots, null, -1);
            return;
        }
        int[] kept = new int[batch.size()];
        int keptCount =
                ((CountAccumulators) accumulators[plan.countStar()]).countKnown(slots, rowKinds, batch.size(), kept);
        if (keptCount == batch.size()) {
            accumulate(batch, slots, rowKinds, plan.countStar());
        } else if (keptCount > 0) {
            Batch known = batch.gather(kept, keptCount);
            accumulate(known, gather(slots, kept, keptCount), retractions(known), plan.countStar());
        }
    }

    private void accumulate(Batch batch, int[] slots, byte @Nullable [] rowKinds, int skippedCall) {
        selections.use(slots, rowKinds, batch.size());
        for (int i = 0; i < accumulators.length; i++) {
            AggregateCalls.Call call = calls.get(i);
            if (i == skippedCall || call.distinctSet() >= 0) {
                continue;
            }
            if (call.filter() > 0 && call.filter() < Integer.SIZE && countsAllRows(i, batch)) {
                ((CountAccumulators) accumulators[i])
                        .accumulateSet(selections.passed(batch), call.filter(), slots, rowKinds, batch.size());
            } else {
                Selections.Selection selection = selections.of(call.filter(), batch);
                accumulators[i].accumulate(
                        selection.gather(batch, call.arguments()),
                        selection.slots(),
                        selection.rowKinds(),
                        selection.count());
            }
        }
        for (int set = 0; set < distinctValues.length; set++) {
            accumulateDistinct(set, batch, slots);
        }
        selections.clear();
    }

    /** Whether a call counts rows, none of which it leaves out for a null. */
    private boolean countsAllRows(int call, Batch batch) {
        int[] arguments = calls.get(call).arguments();
        return accumulators[call] instanceof CountAccumulators
                && (arguments.length == 0 || batch.column(arguments[0]).nulls() == null);
    }

    private void accumulateDistinct(int set, Batch batch, int[] slots) {
        AggregateCalls.DistinctSet plan = this.plan.distinctSets().get(set);
        int count = batch.size();
        if (distinctValues[set] instanceof DistinctFlags flags) {
            Column[] values = selections.all().gather(batch, plan.arguments());
            addDistinct(set, flags, values, slots, selections.passed(batch), count);
            return;
        }
        long[][] deltas = new long[plan.filters().size()][];
        for (int i = 0; i < deltas.length; i++) {
            deltas[i] = selections.of(plan.filters().get(i), batch).deltas(count);
        }
        changeDistinct(set, selections.all().gather(batch, plan.arguments()), slots, deltas, count);
    }

    /** Notes values, and has the calls take those that are new. */
    private void addDistinct(
            int set, DistinctFlags distinct, Column[] values, int[] slots, int[] passedFilters, int count) {
        AggregateCalls.DistinctSet plan = this.plan.distinctSets().get(set);
        records.distinct(set).load(values, slots, count);
        distinct.add(values[0], slots, passedFilters, plan.filterBits(), count);
        int[] rows = new int[count];
        for (int filter : plan.filters()) {
            int added = distinct.newRows(filter, rows);
            if (added > 0) {
                accumulateChanged(set, filter, values, gather(slots, rows, added), rows, null, added);
            }
        }
    }

    private DistinctValues counted(int set) {
        if (distinctValues[set] instanceof DistinctValues counted) {
            return counted;
        }
        throw new IllegalStateException("distinct values of which only results are to be asked");
    }

    /** Changes how often values occur, and has the calls take those that came up and went away by that. */
    private void changeDistinct(int set, Column[] values, int[] slots, long[][] deltas, int count) {
        changeDistinct(set, values, slots, slots, deltas, count);
    }

    /** @param slots the groups of the accumulators, which need not be those of the values */
    private void changeDistinct(int set, Column[] values, int[] valueSlots, int[] slots, long[][] deltas, int count) {
        if (count == 0) {
            return;
        }
        DistinctValues distinct = counted(set);
        List<Integer> filters = plan.distinctSets().get(set).filters();
        records.distinct(set).load(values, valueSlots, count);
        int[] entries = distinct.findOrInsert(values, valueSlots, count);
        int[] rows = new int[count];
        byte[] rowKinds = new byte[count];
        for (int i = 0; i < deltas.length; i++) {
            int changed = distinct.change(i, entries, deltas[i], count, rows, rowKinds);
            if (changed > 0) {
                accumulateChanged(set, filters.get(i), values, gather(slots, rows, changed), rows, rowKinds, changed);
            }
        }
        distinct.removeUnused(entries, count);
    }

    private void accumulateChanged(
            int set, int filter, Column[] values, int[] slots, int[] rows, byte @Nullable [] rowKinds, int changed) {
        Column[] gathered = new Column[values.length];
        for (int column = 0; column < values.length; column++) {
            gathered[column] = values[column].gather(rows, changed);
        }
        for (int i = 0; i < accumulators.length; i++) {
            if (calls.get(i).distinctSet() == set && calls.get(i).filter() == filter) {
                accumulators[i].accumulate(gathered, slots, rowKinds, changed);
            }
        }
    }

    /**
     * Takes the output of a local aggregate.
     *
     * @param firstColumn the first accumulator's column in the batch
     */
    public void merge(Batch batch, int firstColumn, int[] slots) {
        int column = mergeAccumulators(batch, firstColumn, slots);
        for (int set = 0; set < distinctValues.length; set++) {
            mergeDistinct(set, (ObjectColumn) batch.column(column + set), slots);
        }
    }

    /** Merges all but distinct values; returns the column behind. */
    private int mergeAccumulators(Batch batch, int firstColumn, int[] slots) {
        int column = firstColumn;
        for (int i = 0; i < accumulators.length; i++) {
            int width = accumulators[i].accumulatorTypes().length;
            if (calls.get(i).distinctSet() < 0) {
                accumulators[i].merge(Arrays.copyOfRange(batch.columns(), column, column + width), slots, batch.size());
            }
            column += width;
        }
        PartialRemainders.merge(
                batch, accumulators, slots, call -> calls.get(call).distinctSet() < 0);
        return column;
    }

    private void mergeDistinct(int set, ObjectColumn groups, int[] slots) {
        AggregateCalls.DistinctSet plan = this.plan.distinctSets().get(set);
        DistinctValues.Flat flat =
                DistinctValues.Flat.of(groups, plan.types(), plan.filters().size(), slots);
        if (distinctValues[set] instanceof DistinctFlags flags) {
            int[] occurring = occurring(flat.deltas(), plan.filters(), flat.count());
            addDistinct(set, flags, flat.values(), flat.slots(), occurring, flat.count());
            return;
        }
        changeDistinct(set, flat.values(), flat.slots(), flat.deltas(), flat.count());
    }

    /** A bit for each filter under which a value occurs, at the filter's position. */
    static int[] occurring(long[][] counts, List<Integer> filters, int size) {
        int[] bits = new int[size];
        for (int i = 0; i < counts.length; i++) {
            int bit = 1 << filters.get(i);
            for (int row = 0; row < size; row++) {
                bits[row] |= counts[i][row] > 0 ? bit : 0;
            }
        }
        return bits;
    }

    /**
     * Takes the output of a local aggregate as {@link #merge} does, but with the distinct values of a row in another group
     * than its accumulators.
     *
     * @param valueSlots the group of each row's distinct values
     * @param slots the group of each row's accumulators, one and the same for all rows of a group of values
     */
    public void mergeIncrements(Batch batch, int firstColumn, int[] valueSlots, int[] slots) {
        int column = mergeAccumulators(batch, firstColumn, slots);
        int[] slotOfValues =
                new int[Arrays.stream(valueSlots, 0, batch.size()).max().orElse(0) + 1];
        for (int row = 0; row < batch.size(); row++) {
            slotOfValues[valueSlots[row]] = slots[row];
        }
        for (int set = 0; set < distinctValues.length; set++) {
            AggregateCalls.DistinctSet distinct = plan.distinctSets().get(set);
            ObjectColumn groups = (ObjectColumn) batch.column(column + set);
            DistinctValues.Flat flat = DistinctValues.Flat.of(
                    groups, distinct.types(), distinct.filters().size(), valueSlots);
            int[] flatSlots = gather(slotOfValues, flat.slots(), flat.count());
            changeDistinct(set, flat.values(), flat.slots(), flatSlots, flat.deltas(), flat.count());
        }
    }

    /** Adds the groups {@code from[i]} to the groups {@code to[i]}; no group is among both. */
    public void mergeSlots(int[] from, int[] to, int count) {
        for (int i = 0; i < accumulators.length; i++) {
            if (calls.get(i).distinctSet() < 0) {
                accumulators[i].mergeSlots(from, to, count);
            }
        }
        for (int set = 0; set < distinctValues.length; set++) {
            mergeDistinct(set, counted(set).groups(from, count), to);
        }
    }

    /** The same for distinct values alone; with a sign of -1, they are subtracted. */
    void addDistinctSlots(int[] from, int[] to, int count, int sign) {
        for (int set = 0; set < distinctValues.length; set++) {
            AggregateCalls.DistinctSet distinct = plan.distinctSets().get(set);
            DistinctValues.Flat flat = DistinctValues.Flat.of(
                    counted(set).groups(from, count),
                    distinct.types(),
                    distinct.filters().size(),
                    to);
            for (long[] deltas : flat.deltas()) {
                Arrays.setAll(deltas, row -> sign * deltas[row]);
            }
            changeDistinct(set, flat.values(), flat.slots(), flat.deltas(), flat.count());
        }
    }

    /** Makes groups copies of others: {@code to[i]}, which is in its initial state, of {@code from[i]}. */
    public void copySlots(int[] from, int[] to, int count) {
        for (int i = 0; i < accumulators.length; i++) {
            if (calls.get(i).distinctSet() < 0) {
                accumulators[i].copySlots(from, to, count);
            }
        }
        for (int set = 0; set < distinctValues.length; set++) {
            mergeDistinct(set, counted(set).groups(from, count), to);
        }
    }

    /** Whether code of users runs here, which must not be asked for results that nobody wants. */
    boolean callsUserCode() {
        for (Accumulators each : accumulators) {
            if (each.callsUserCode()) {
                return true;
            }
        }
        return false;
    }

    /** The results of groups: a column a call, without the count that was added. */
    public Column[] results(int[] slots, int count) {
        Column[] results = new Column[plan.resultCount()];
        for (int i = 0; i < results.length; i++) {
            results[i] = accumulators[i].result(slots, count);
        }
        return results;
    }

    /** Whether one of the results of a group does not fit its type. */
    public boolean overflows(int slot) {
        return overflowing(new int[] {slot}, 1) != null;
    }

    /** By group, whether one of its results does not fit its type; null if all do. See {@link Overflows}. */
    public boolean @Nullable [] overflowing(int[] slots, int count) {
        boolean[] flags = null;
        for (int call = 0; call < plan.resultCount(); call++) {
            Accumulators each = accumulators[call];
            for (int i = 0; each.canOverflow() && i < count; i++) {
                if (each.overflows(slots[i])) {
                    flags = Overflows.set(flags, i, count);
                }
            }
        }
        return flags;
    }

    /** The accumulators of groups, in the layout of a local aggregate's output. */
    public Column[] accumulatorColumns(int[] slots, int count) {
        Column[] columns = Arrays.copyOf(accumulatorColumnsWithoutDistinct(slots, count), width());
        int column = columns.length - distinctValues.length;
        for (int set = 0; set < distinctValues.length; set++) {
            columns[column++] = counted(set).groups(slots, count);
        }
        return columns;
    }

    /** Completes rows that have the accumulator columns of these groups; see {@link PartialRemainders}. */
    public Column[] withRemainders(Column[] columns, int[] slots, int count) {
        return PartialRemainders.append(columns, accumulators, slots, count);
    }

    public Column[] accumulatorColumnsWithoutDistinct(int[] slots, int count) {
        Column[] columns = new Column[width() - distinctValues.length];
        int column = 0;
        for (Accumulators each : accumulators) {
            for (Column accumulator : each.accumulatorColumns(slots, count)) {
                columns[column++] = accumulator;
            }
        }
        return columns;
    }

    /** Number of columns of {@link #accumulatorColumns}. */
    public int width() {
        int width = distinctValues.length;
        for (Accumulators each : accumulators) {
            width += each.accumulatorTypes().length;
        }
        return width;
    }

    /** Rows in a group; needs a call that counts them, or one that adds up counts of them. */
    public long rowCount(int slot) {
        Accumulators counts = accumulators[plan.countStar()];
        return counts instanceof LongSumAccumulators sums ? sums.sum(slot) : ((CountAccumulators) counts).count(slot);
    }

    /** The kinds of a batch; null if all its rows are added. */
    static byte @Nullable [] retractions(Batch batch) {
        byte[] rowKinds = batch.rowKinds();
        if (rowKinds == null) {
            return null;
        }
        int odd = 0;
        for (int row = 0; row < batch.size(); row++) {
            odd |= rowKinds[row];
        }
        return (odd & 1) == 0 ? null : rowKinds;
    }

    static int[] gather(int[] values, int[] rows, int count) {
        int[] gathered = new int[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = values[rows[i]];
        }
        return gathered;
    }

    static byte[] gather(byte[] values, int[] rows, int count) {
        byte[] gathered = new byte[count];
        for (int i = 0; i < count; i++) {
            gathered[i] = values[rows[i]];
        }
        return gathered;
    }

    /** Bytes held, about. */
    public long sizeBytes() {
        long bytes = groups.sizeBytes();
        for (Accumulators each : accumulators) {
            bytes += each.sizeBytes();
        }
        for (int set = 0; set < distinctValues.length; set++) {
            bytes += distinctValues[set].sizeBytes() + records.distinct(set).sizeBytes();
        }
        return bytes;
    }

    /** Closes the functions that it calls. */
    @Override
    public void close() {
        for (Accumulators each : accumulators) {
            each.close();
        }
    }

    /** Writes the groups of the slots {@code [0, slotLimit)}: call after call, then the distinct sets. */
    public void snapshot(int slotLimit, DataOutput out) throws IOException {
        for (Accumulators each : accumulators) {
            each.snapshot(slotLimit, out);
        }
        for (DistinctState each : distinctValues) {
            each.snapshot(slotLimit, out);
        }
    }

    /**
     * Writes the groups in the layout of an unused state with other calls.
     *
     * @param oldCalls for each result of the other state, the call here whose accumulators it takes; -1 for none
     */
    public void snapshotAs(AggregateState other, List<Integer> oldCalls, int slotLimit, DataOutput out)
            throws IOException {
        other.ensureCapacity(slotLimit);
        boolean keepsDistinct = false;
        for (int i = 0; i < other.accumulators.length; i++) {
            int old = i == other.plan.countStar() ? plan.countStar() : oldCalls.get(i);
            keepsDistinct |= old >= 0 && other.calls.get(i).distinctSet() >= 0;
            (old < 0 ? other.accumulators[i] : accumulators[old]).snapshotAs(other.accumulators[i], slotLimit, out);
        }
        for (int set = 0; set < other.distinctValues.length; set++) {
            if (keepsDistinct && distinctValues[set].getClass() != other.distinctValues[set].getClass()) {
                throw new IOException("the distinct values are kept in another form");
            }
            (keepsDistinct ? distinctValues[set] : other.distinctValues[set]).snapshot(slotLimit, out);
        }
    }

    /** Reads what {@link #snapshot} wrote, into an instance that was not used. */
    public void restore(int slotLimit, DataInput in) throws IOException {
        ensureCapacity(slotLimit);
        for (Accumulators each : accumulators) {
            each.restore(slotLimit, in);
        }
        for (DistinctState each : distinctValues) {
            each.restore(slotLimit, in);
        }
    }

    /** See {@link Accumulators#compact}. */
    void compact() {
        for (Accumulators each : accumulators) {
            each.compact();
        }
    }
}
