package io.millrace.operators.recursion;

import io.millrace.data.Batch;
import io.millrace.data.Column;
import io.millrace.data.ErrorCode;
import io.millrace.data.FailedRow;
import io.millrace.data.IntColumn;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.expression.RowText;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.Snapshots;
import io.millrace.plan.Plan;
import io.millrace.plan.Recursion;
import io.millrace.plan.changelog.Recursions;
import io.millrace.state.KeyTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.flink.configuration.ReadableConfig;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a {@link Recursion} incrementally, in one instance. Its inputs are {@linkplain Recursions#inputsOfLoop those of the loop}.
 *
 * <p>It counts how often each iteration derives each row. A change of an input changes such counts, in any iterations. At the end of the
 * epoch the iterations are settled in ascending order: the difference in the working table of one goes through the {@link Loop}, and changes
 * counts of the next. A row is only supported by rows of the iteration before, so rows on a cycle cannot keep each other alive. The work is
 * proportional to the rows that enter, leave or change their iteration.
 *
 * <p>With {@code UNION}, the first iteration that derives a row has the only copy. Rows of the iteration after the last allowed one are rejected.
 */
public final class RecursionOperator implements Operator {
    private static final int VERSION = 1;

    private record Settings(boolean keepsDuplicates, int maxIterations, long maxRows, RowText text) {}

    private final Settings settings;
    private final int[] columns;
    private final Loop loop;
    private final KeyTable rows;
    private final Derivations derivations = new Derivations();

    /** The number of rows in the result. */
    private long total;

    private @Nullable OperatorContext context;

    /** By iteration: the slots whose copies in it may be wrong. */
    private final TreeMap<Integer, IntStream.Builder> unsettled = new TreeMap<>();

    private long unsettledCount;

    /** By slot: how many copies this epoch has added to the result. */
    private long[] added = {};

    private final BitSet isTouched = new BitSet();
    private int[] touched = {};
    private int touchedCount;
    private int[] slots = {};

    private RecursionOperator(LoopPlan plan, Settings settings) {
        this.settings = settings;
        this.columns =
                IntStream.range(0, settings.text().type().getFieldCount()).toArray();
        this.rows = new KeyTable(settings.text().type().getChildren());
        this.loop = new Loop(plan, this::count);
    }

    public static OperatorFactory factory(
            Plan plan, Recursion node, ReadableConfig configuration, ExpressionCompiler expressions) {
        LoopPlan loop = new LoopPlan(plan, node, expressions);
        Settings settings = new Settings(
                node.keepsDuplicates(),
                Math.max(0, configuration.get(Recursion.MAX_ITERATIONS)),
                configuration.get(Recursion.MAX_ROWS),
                new RowText(node.outputType(), expressions));
        return OperatorFactory.withState(
                        "the rows of at most " + settings.maxIterations()
                                + " iterations and the tables that they join, maintained incrementally",
                        () -> new RecursionOperator(loop, settings))
                .emittingResult(true)
                .acceptingResults(true);
    }

    @Override
    public void open(OperatorContext newContext) {
        context = newContext;
        loop.open(newContext);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        loop.send(LoopPlan.WORKING_TABLE + 1 + input, batch);
    }

    /** Takes rows that the loop derives. Their last column is the iteration that they derive from. */
    private void count(Batch batch) {
        long bytesBefore = stateBytes();
        slots = SlotArrays.scratch(slots, batch.size());
        rows.findOrInsert(batch, columns, slots);
        derivations.ensureCapacity(rows.slotLimit());
        added = SlotArrays.grow(added, rows.slotLimit(), 0);
        touched = SlotArrays.grow(touched, touchedCount + batch.size(), 0);
        IntColumn iterations = (IntColumn) batch.column(columns.length);
        for (int row = 0; row < batch.size(); row++) {
            int slot = slots[row];
            int iteration = iterations.get(row) + 1;
            derivations.addDerived(slot, iteration, Batch.isAddition(batch.rowKind(row)) ? 1 : -1);
            unsettle(slot, iteration);
            if (!isTouched.get(slot)) {
                isTouched.set(slot);
                touched[touchedCount++] = slot;
            }
        }
        if (stateBytes() > bytesBefore || unsettledCount > rows.slotLimit()) {
            checkMemory();
        }
    }

    private void checkMemory() {
        long bytes = stateBytes() + unsettledCount * Integer.BYTES;
        if (!Objects.requireNonNull(context, "the operator was not opened").fitsInMemory(bytes)) {
            throw tooLarge(
                    "WITH RECURSIVE exceeds its share of the memory budget with " + (bytes >> 20) + " MB for "
                            + rows.size() + " distinct rows",
                    "add memory with MILLRACE_JAVA_OPTIONS=-Xmx");
        }
    }

    /** The epoch is not recorded, so the pipeline's next attempt takes later corrections together with the rows that have failed. */
    private static MillraceException tooLarge(String message, String remedy) {
        return new MillraceException(
                ErrorCode.EXHAUSTED,
                message,
                "Look for a cycle in the data; a view resumes when its input is corrected. Or write UNION instead of UNION ALL, or "
                        + remedy + ".",
                null);
    }

    private void unsettle(int slot, int iteration) {
        if (iteration != Derivations.NONE) {
            unsettled.computeIfAbsent(iteration, any -> IntStream.builder()).add(slot);
            unsettledCount++;
        }
    }

    @Override
    public void endEpoch(Output output) {
        loop.flush();
        for (var next = unsettled.pollFirstEntry(); next != null; next = unsettled.pollFirstEntry()) {
            Objects.requireNonNull(context, "the operator was not opened").checkCanceled();
            settle(next.getKey(), next.getValue().build().toArray());
        }
        Copies deletions = new Copies(Batch.DELETE, output);
        Copies insertions = new Copies(Batch.INSERT, output);
        for (int i = 0; i < touchedCount; i++) {
            deletions.add(touched[i], -added[touched[i]]);
        }
        deletions.flush();
        for (int i = 0; i < touchedCount; i++) {
            insertions.add(touched[i], added[touched[i]]);
        }
        insertions.flush();
        for (int i = 0; i < touchedCount; i++) {
            added[touched[i]] = 0;
            isTouched.clear(touched[i]);
            if (derivations.isEmpty(touched[i])) {
                rows.remove(touched[i]);
            }
        }
        touchedCount = 0;
    }

    /** All earlier iterations are settled. */
    private void settle(int iteration, int[] candidates) {
        unsettledCount -= candidates.length;
        Output working = batch -> loop.send(LoopPlan.WORKING_TABLE, withIteration(batch, iteration));
        Copies deletions = new Copies(Batch.DELETE, working);
        Copies insertions = new Copies(Batch.INSERT, working);
        for (int slot : candidates) {
            long before = derivations.copies(slot, iteration);
            long change = wantedCopies(slot, iteration) - before;
            if (change != 0) {
                derivations.addCopies(slot, iteration, change);
                if (iteration > settings.maxIterations()) {
                    leaveOut(slot, before, before + change);
                } else {
                    added[slot] += change;
                    total += change;
                    checkSize();
                    deletions.add(slot, -change);
                    insertions.add(slot, change);
                }
            }
            if (!settings.keepsDuplicates()) {
                unsettleLaterCopy(slot, iteration);
            }
        }
        deletions.flush();
        insertions.flush();
        loop.flush();
    }

    private long wantedCopies(int slot, int iteration) {
        if (settings.keepsDuplicates()) {
            return Math.max(0, derivations.derived(slot, iteration));
        }
        return derivations.nextDeriving(slot, Derivations.NONE) == iteration ? 1 : 0;
    }

    /** The only copy of a row may have to leave a later iteration, or to move there. */
    private void unsettleLaterCopy(int slot, int iteration) {
        unsettle(slot, derivations.nextWithCopies(slot, iteration));
        int first = derivations.nextDeriving(slot, Derivations.NONE);
        if (first > iteration) {
            unsettle(slot, first);
        }
    }

    private void leaveOut(int slot, long copiesBefore, long copies) {
        if (copiesBefore == 0 || copies == 0) {
            String reason = "WITH RECURSIVE still adds rows after " + settings.maxIterations() + " iterations";
            String hint = "Look for a cycle in the data, write UNION instead of UNION ALL, or raise '"
                    + Recursion.MAX_ITERATIONS.key() + "'.";
            byte[] kind = {copies == 0 ? Batch.DELETE : Batch.INSERT};
            Batch row = new Batch(rows.gatherKeys(new int[] {slot}, 1), kind, 1);
            MillraceException failure = new MillraceException(ErrorCode.DATA, reason, hint, null);
            Objects.requireNonNull(context, "the operator was not opened")
                    .reject(new FailedRow(
                            row, 0, reason + ": " + hint, settings.text().of(row, 0), failure));
        }
    }

    /** Over cycles with branches, the rows multiply long before the last iteration. */
    private void checkSize() {
        if (total > settings.maxRows()) {
            throw tooLarge(
                    "WITH RECURSIVE has more than " + settings.maxRows() + " rows",
                    "raise '" + Recursion.MAX_ROWS.key() + "'");
        }
    }

    private static Batch withIteration(Batch batch, int iteration) {
        int[] iterations = new int[batch.size()];
        Arrays.fill(iterations, iteration);
        Column[] numbered = Arrays.copyOf(batch.columns(), batch.columnCount() + 1);
        numbered[batch.columnCount()] = new IntColumn(iterations, null, batch.size());
        return batch.withColumns(numbered);
    }

    /** Collects copies of rows into batches of one kind. */
    private final class Copies {
        private final byte kind;
        private final Output output;
        private int[] changed = {};
        private int count;

        Copies(byte kind, Output output) {
            this.kind = kind;
            this.output = output;
        }

        /** Adds nothing for a negative number. */
        void add(int slot, long copies) {
            for (long copy = 0; copy < copies; copy++) {
                changed = SlotArrays.grow(changed, count + 1, 0);
                changed[count++] = slot;
                if (count == Limits.BATCH_ROWS) {
                    flush();
                }
            }
        }

        void flush() {
            if (count > 0) {
                byte[] kinds = new byte[count];
                Arrays.fill(kinds, kind);
                output.emit(new Batch(rows.gatherKeys(changed, count), kind == Batch.INSERT ? null : kinds, count));
                count = 0;
            }
        }
    }

    @Override
    public void emitResult(Output output) {
        Copies insertions = new Copies(Batch.INSERT, output);
        for (int slot : rows.slots()) {
            int iteration = derivations.nextWithCopies(slot, Derivations.NONE);
            while (iteration != Derivations.NONE && iteration <= settings.maxIterations()) {
                insertions.add(slot, derivations.copies(slot, iteration));
                iteration = derivations.nextWithCopies(slot, iteration);
            }
        }
        insertions.flush();
    }

    /** Bytes: version, the number of rows in the result (long), the distinct rows, their derivations, the loop. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeLong(total);
        rows.snapshot(out);
        derivations.snapshot(rows.slotLimit(), out);
        loop.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "recursion");
        total = in.readLong();
        rows.restore(in);
        derivations.restore(rows.slotLimit(), in);
        loop.restore(in);
    }

    @Override
    public long stateRows() {
        return rows.size() + loop.stateRows();
    }

    @Override
    public long stateBytes() {
        return rows.sizeBytes()
                + derivations.sizeBytes()
                + loop.stateBytes()
                + (long) added.length * Long.BYTES
                + (long) touched.length * Integer.BYTES;
    }

    @Override
    public void close() {
        loop.close();
    }
}
