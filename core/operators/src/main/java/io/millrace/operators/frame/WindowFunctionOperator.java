package io.millrace.operators.frame;

import io.millrace.data.Batch;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.RowTrees;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.Snapshots;
import io.millrace.operators.aggregate.GroupingKeys;
import io.millrace.operators.aggregate.Overflows;
import io.millrace.plan.OverAggregate;
import io.millrace.plan.spec.Columns;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.KeyTable;
import io.millrace.state.Members;
import io.millrace.state.RowTable;
import io.millrace.state.TimeToLive;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Appends the results of window functions to rows that are inserted, updated and deleted. It keeps each partition in order, with the
 * results that it has emitted. At the end of an epoch, each function names the rows that the changes can affect ({@link Spans}); only
 * those are evaluated, and only those whose results differ are emitted.
 *
 * <p>With a time to live, a partition is forgotten as a whole.
 */
public final class WindowFunctionOperator implements Spillable {
    private static final int VERSION = 1;

    /** A partition with no more rows than this for each change is evaluated as a whole, which is cheaper than finding the spans. */
    private static final int ROWS_PER_CHANGE = 4;

    private final int[] keyColumns;
    private final KeyTable keys;
    private final RowTable rows;
    private final List<WindowFunction> functions;
    private final RowTrees trees;
    private final SortedRows sorted;
    private final Overflows overflows;
    private final ResultChanges changes;
    private final TimeToLive ttl;

    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);
    private int[] slots = {};

    /** The rows that this epoch has added or removed, by partition. Partitions are in the order of their first change. */
    private final Map<Integer, IntStream.Builder> touched = new LinkedHashMap<>();

    /** @param ttlMillis {@code table.exec.state.ttl}; 0 for never */
    public static OperatorFactory factory(
            OverAggregate node, RowType inputType, long ttlMillis, ExpressionCompiler expressions) {
        WindowCalls calls = new WindowCalls(node, inputType, expressions);
        int[] keyColumns = Columns.toArray(node.partition());
        List<LogicalType> keyTypes = GroupingKeys.types(keyColumns, inputType);
        return OperatorFactory.withState(
                        "by partition: all rows in order, " + calls,
                        () -> new WindowFunctionOperator(
                                calls,
                                keyColumns,
                                keyTypes,
                                Overflows.of(node.outputType(), expressions),
                                new TimeToLive(ttlMillis)),
                        context -> WindowCost.note(node, context))
                .emittingResult(ttlMillis == 0)
                .acceptingResults(ttlMillis == 0)
                .spilling();
    }

    private WindowFunctionOperator(
            WindowCalls calls, int[] keyColumns, List<LogicalType> keyTypes, Overflows overflows, TimeToLive ttl) {
        this.keyColumns = keyColumns;
        this.keys = new KeyTable(keyTypes);
        this.rows = new RowTable(calls.storedTypes());
        List<WindowFunction> created = calls.create(rows);
        this.functions = created;
        this.trees = new RowTrees(node -> {
            for (int i = 0; i < created.size(); i++) {
                created.get(i).invalidate(node);
            }
        });
        this.sorted = new SortedRows(rows, calls, trees);
        this.overflows = overflows;
        this.changes = new ResultChanges(rows, calls, overflows);
        this.ttl = ttl;
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        overflows.open(context);
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        forgetExpired();
        slots = SlotArrays.scratch(slots, batch.size());
        keys.findOrInsert(batch, keyColumns, slots);
        ttl.written(slots, batch.size(), evaluation.processingTimeMillis());
        sorted.ensurePartitions(keys.slotLimit());
        sorted.use(batch);
        for (int row = 0; row < batch.size(); row++) {
            IntStream.Builder changed = touched.computeIfAbsent(slots[row], partition -> IntStream.builder());
            if (Batch.isAddition(batch.rowKind(row))) {
                int slot = sorted.add(slots[row], batch, row);
                changes.add(slot, batch.rowKind(row));
                changed.add(slot);
            } else {
                int slot = sorted.remove(slots[row], batch, row);
                if (slot != RowTrees.NONE) {
                    changes.remove(slot);
                    changed.add(slot);
                }
            }
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        forgetExpired();
    }

    @Override
    public long nextTimerMillis() {
        return ttl.nextTimerMillis();
    }

    /** A partition with changes in this epoch has been written in it, so it does not expire. */
    private void forgetExpired() {
        long now = evaluation.processingTimeMillis();
        for (int partition = ttl.nextExpired(now); partition >= 0; partition = ttl.nextExpired(now)) {
            sorted.clear(partition);
            keys.remove(partition);
        }
    }

    @Override
    public void endEpoch(Output output) {
        if (touched.isEmpty()) {
            return;
        }
        touched.forEach((partition, changed) -> {
            if (sorted.size(partition) == 0) {
                ttl.removed(partition);
                keys.remove(partition);
            } else {
                update(
                        partition,
                        changed.build().filter(row -> !changes.isCanceled(row)).toArray());
            }
        });
        touched.clear();
        changes.emit(output);
    }

    private void update(int key, int[] changed) {
        if (changed.length == 0) {
            return;
        }
        boolean isWhole = sorted.size(key) <= (long) ROWS_PER_CHANGE * changed.length;
        int[] positions = new int[isWhole ? 0 : changed.length];
        int added = 0;
        for (int i = 0; i < positions.length; i++) {
            positions[i] = sorted.position(key, changed[i]);
            added += changes.isAdded(changed[i]) ? 1 : 0;
        }
        Partition partition = new Partition(trees, sorted.root(key), changed.length, 2 * added != changed.length);
        for (int call = 0; call < functions.size(); call++) {
            Reevaluation reevaluation = new Reevaluation(partition, functions.get(call), call, changes);
            if (isWhole) {
                reevaluation.all();
            } else {
                reevaluation.around(changed, positions);
            }
        }
    }

    /** Bytes: version, keys, rows with their results, for each partition the number of its rows and their slots, times of writes. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        keys.snapshot(out);
        rows.snapshot(out);
        for (int partition = 0; partition < keys.slotLimit(); partition++) {
            out.writeInt(sorted.size(partition));
            SlotArrays.write(sorted.rowsOf(partition), sorted.size(partition), out);
        }
        ttl.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "window functions");
        keys.restore(in);
        rows.restore(in);
        sorted.ensurePartitions(keys.slotLimit());
        for (int partition = 0; partition < keys.slotLimit(); partition++) {
            int size = in.readInt();
            sorted.fill(partition, SlotArrays.read(size, RowTrees.NONE, in), 0, size);
        }
        ttl.restore(in);
    }

    @Override
    public void emitResult(Output output) {
        changes.emitStored(
                IntStream.range(0, keys.slotLimit())
                        .flatMap(partition -> Arrays.stream(sorted.rowsOf(partition)))
                        .toArray(),
                output);
    }

    @Override
    public KeyTable keys() {
        return keys;
    }

    @Override
    public int[] keyColumns(int input) {
        return keyColumns;
    }

    /** A record: the number of rows, the rows in order with their results, the time of the last write. */
    @Override
    public void writeKeys(int[] keySlots, int count, RecordWriter[] records) {
        Members.Out members = new Members.Out();
        for (int i = 0; i < count; i++) {
            members.addList(sorted.rowsOf(keySlots[i]), 0, sorted.size(keySlots[i]), records[i]);
        }
        rows.write(members.slots(), members.count(), members.records());
        ttl.write(keySlots, count, records);
    }

    @Override
    public void readKeys(int[] keySlots, int count, RecordReader[] records) {
        sorted.ensurePartitions(keys.slotLimit());
        Members.In members = Members.In.ofLists(keySlots, count, records);
        int[] read = rows.read(members.records(), members.count());
        int from = 0;
        for (int to = 1; to <= read.length; to++) {
            if (to == read.length || members.owners()[to] != members.owners()[from]) {
                sorted.fill(members.owners()[from], read, from, to);
                from = to;
            }
        }
        ttl.read(keySlots, count, records);
    }

    @Override
    public long expiresAtMillis(int slot) {
        return ttl.expiresAtMillis(slot);
    }

    @Override
    public long stateRows() {
        return rows.size();
    }

    @Override
    public long stateBytes() {
        return keys.sizeBytes()
                + sorted.sizeBytes()
                + changes.sizeBytes()
                + functions.stream().mapToLong(WindowFunction::sizeBytes).sum()
                + ttl.sizeBytes();
    }

    @Override
    public void close() {
        functions.forEach(WindowFunction::close);
    }
}
