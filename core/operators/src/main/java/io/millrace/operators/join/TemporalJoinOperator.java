package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.OperatorFactory;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.Spillable;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.operators.OperatorEvaluation;
import io.millrace.operators.SlotArrays;
import io.millrace.operators.Snapshots;
import io.millrace.operators.TimeColumns;
import io.millrace.plan.TemporalJoin;
import io.millrace.plan.spec.JoinType;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.KeyTable;
import io.millrace.state.TimeQueue;
import io.millrace.state.TimeToLive;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Predicate;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Joins a row with the version of a table that was valid at its time, when the watermark has passed that time: {@link
 * TemporalJoin} by event time. Follows Flink's TemporalRowTimeJoinOperator change by change, which knows no filter of null
 * keys.
 *
 * <p>State: by key, the left rows that wait for the watermark, in the order they came, and the versions of the right row by
 * time, from the one that is valid at the watermark on.
 */
public final class TemporalJoinOperator implements Spillable.WithTimers {
    private static final int VERSION = 1;
    private static final long NO_TIMER = Long.MAX_VALUE;

    private final JoinKeys joinKeys;
    private final boolean isLeft;
    private final @Nullable JoinCondition condition;

    private final KeyTable keys;
    private final VersionedRows waiting;
    private final VersionedRows versions;
    /** By key: the earliest time that has come since the key was looked at last, and of rows that still wait. */
    private long[] timers = {};

    private final TimeQueue queue = new TimeQueue();

    /** When a key is forgotten, whatever it has. */
    private final TimeToLive idle;

    /** Takes the left rows whose version is gone; null if they are joined with none. */
    private @Nullable OperatorContext lateRows;

    private long watermark = Long.MIN_VALUE;

    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    // Scratch space.
    private int[] keySlots = {};
    private int[] versionSlots = {};
    private final RowPairs pairs = new RowPairs();
    private final RowPairs outdated = new RowPairs();

    private TemporalJoinOperator(
            TemporalJoin node,
            RowType leftType,
            RowType rightType,
            long stateTtlMillis,
            @Nullable Compiled<CompiledFilter> condition) {
        this.idle = TimeToLive.ofIdleState(stateTtlMillis);
        this.joinKeys = JoinKeys.of(node.join());
        this.isLeft = node.join().joinType() == JoinType.LEFT;
        this.condition = JoinCondition.of(condition, node.join().nonEquiCondition());
        this.keys = new KeyTable(joinKeys.types(leftType.getChildren()));
        this.waiting = new VersionedRows(leftType.getChildren(), node.leftTimeAttributeIndex(), false);
        this.versions = new VersionedRows(rightType.getChildren(), node.rightTimeAttributeIndex(), true);
    }

    /** @param stateTtlMillis {@code table.exec.state.ttl}; zero for state that is kept for ever */
    public static OperatorFactory factory(
            TemporalJoin node, RowType leftType, RowType rightType, long stateTtlMillis, ExpressionCompiler compiler) {
        return factory(
                node,
                leftType,
                rightType,
                stateTtlMillis,
                JoinCondition.compile(node.join().nonEquiCondition(), leftType, rightType, compiler));
    }

    /** @param condition over the columns of both inputs, left first; null if there is none besides the keys */
    static OperatorFactory factory(
            TemporalJoin node,
            RowType leftType,
            RowType rightType,
            long stateTtlMillis,
            @Nullable Compiled<CompiledFilter> condition) {
        JoinType type = node.join().joinType();
        if (type != JoinType.INNER && type != JoinType.LEFT) {
            throw new NotNativeException("a temporal join of type " + type);
        }
        if (node.rightTimeAttributeIndex() < 0) {
            return TemporalProcessTimeJoinOperator.factory(node, leftType, rightType, stateTtlMillis, condition);
        }
        TimeColumns.require(leftType, node.leftTimeAttributeIndex(), "a temporal join by");
        TimeColumns.require(rightType, node.rightTimeAttributeIndex(), "a temporal join by");
        return OperatorFactory.withState(
                        "left rows that wait for the watermark, versions of right rows",
                        () -> new TemporalJoinOperator(node, leftType, rightType, stateTtlMillis, condition))
                .spilling();
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        lateRows = context.rejectsLateRows() ? context : null;
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        forgetIdle();
        int size = batch.size();
        keySlots = SlotArrays.scratch(keySlots, size);
        keys.findOrInsert(batch, joinKeys.columns()[input], keySlots);
        addKeys();
        idle.written(keySlots, size, evaluation.processingTimeMillis());
        VersionedRows side = input == 0 ? waiting : versions;
        for (int row = 0; row < size; row++) {
            int key = keySlots[row];
            if (input == 0 && lateRows != null && hasLostVersion(key, side.time(batch, row), output)) {
                lateRows.dropLateRow(batch, row);
                continue;
            } else if (input == 0) {
                side.append(key, batch, row);
            } else {
                side.put(key, batch, row);
            }
            setTimer(key, Math.min(timers[key], side.time(batch, row)));
        }
    }

    /** Versions are forgotten in their order, and the one that is valid at the watermark stays. */
    private boolean hasLostVersion(int key, long time, Output output) {
        if (time >= watermark) {
            return false;
        }
        int count = collectVersions(key);
        boolean isLost =
                versionAt(key, count, time) == RowLists.NONE && versionAt(key, count, watermark) != RowLists.NONE;
        emit(output); // frees the versions that were read from disk
        return isLost;
    }

    private void addKeys() {
        waiting.addKeys(keys);
        versions.addKeys(keys);
        timers = SlotArrays.grow(timers, keys.slotLimit(), NO_TIMER);
        for (int i = 0; i < keys.newSlotCount(); i++) {
            timers[keys.newSlots()[i]] = NO_TIMER;
        }
    }

    private void setTimer(int key, long time) {
        if (timers[key] != time) {
            timers[key] = time;
            queue.add(time, key);
        }
    }

    /** Forgets keys for which nothing has come for the time to live, left rows that still wait among it, as Flink does. */
    private void forgetIdle() {
        long now = evaluation.processingTimeMillis();
        for (int key = idle.nextExpired(now); key >= 0; key = idle.nextExpired(now)) {
            waiting.clear(key);
            versions.clear(key);
            timers[key] = NO_TIMER;
            keys.remove(key);
        }
    }

    /** Rows behind the watermark wait until it moves again. */
    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        forgetIdle();
        if (watermarkMillis <= watermark) {
            return;
        }
        watermark = watermarkMillis;
        while (!queue.isEmpty() && queue.firstTime() <= watermark) {
            long time = queue.firstTime();
            int key = queue.removeFirst(keys);
            if (timers[key] == time) {
                timers[key] = NO_TIMER;
                join(key, output);
            }
            if (pairs.count() >= Limits.BATCH_ROWS) {
                emit(output);
            }
        }
        emit(output);
    }

    /** Joins the rows of a key that the watermark has passed, and forgets versions that no row can meet any more. */
    private void join(int key, Output output) {
        int versionCount = collectVersions(key);
        long earliestLeft = waiting.cold().has(key) ? joinColdRows(key, versionCount, output) : NO_TIMER;
        int next;
        for (int row = waiting.lists().first(key); row != RowLists.NONE; row = next) {
            next = waiting.lists().next(row);
            long time = waiting.time(row);
            if (time > watermark) {
                earliestLeft = Math.min(earliestLeft, time);
                continue;
            }
            addPair(key, row, versionCount);
            waiting.lists().unlink(key, row);
            outdated.add(row, RowPairs.MISSING);
        }
        int valid = versionAt(key, versionCount, watermark);
        if (valid != RowLists.NONE) {
            for (int i = 0; i < versionCount && versions.time(versionSlots[i]) < versions.time(valid); i++) {
                versions.lists().unlink(key, versionSlots[i]);
                outdated.add(RowPairs.MISSING, versionSlots[i]);
            }
            versions.dropColdVersions(key, versions.time(valid));
        }
        if (!waiting.lists().hasColdRows(key, waiting.cold()) && waiting.isEmpty(key) && versions.isEmpty(key)) {
            idle.removed(key);
            keys.remove(key);
            return;
        }
        idle.written(key, evaluation.processingTimeMillis());
        if (earliestLeft != NO_TIMER) {
            setTimer(key, earliestLeft);
        }
    }

    /** Returns the earliest time of those that still wait. */
    private long joinColdRows(int key, int versionCount, Output output) {
        long[] earliest = {NO_TIMER};
        Predicate<RecordReader> isDue = record -> {
            long time = record.readNumber();
            earliest[0] = time > watermark ? Math.min(earliest[0], time) : earliest[0];
            return time <= watermark;
        };
        waiting.cold().forEach(key, isDue, chunk -> {
            for (int i = 0; i < chunk.slots.length; i++) {
                addPair(key, chunk.slots[i], versionCount);
                chunk.remove(i);
            }
            emit(output);
        });
        return earliest[0];
    }

    private void addPair(int key, int row, int versionCount) {
        int version = versionAt(key, versionCount, waiting.time(row));
        boolean isValid = version != RowLists.NONE && Batch.isAddition(versions.kind(version));
        pairs.add(row, isValid ? version : RowPairs.MISSING);
    }

    /** The slot of the last version that is not after a time, or {@link RowLists#NONE}; valid until the next {@link #emit}. */
    private int versionAt(int key, int versionCount, long time) {
        int index = lastVersion(versionCount, time);
        int resident = index < 0 ? RowLists.NONE : versionSlots[index];
        int cold = versions.readColdVersion(key, time);
        if (cold < 0) {
            return resident;
        }
        outdated.add(RowPairs.MISSING, cold);
        return resident != RowLists.NONE && versions.time(resident) > versions.time(cold) ? resident : cold;
    }

    private int collectVersions(int key) {
        int count = 0;
        for (int row = versions.lists().first(key);
                row != RowLists.NONE;
                row = versions.lists().next(row)) {
            versionSlots = SlotArrays.grow(versionSlots, count + 1, 0);
            versionSlots[count++] = row;
        }
        return count;
    }

    /** The last version not after a time, in {@link #versionSlots}; -1 if all are. */
    private int lastVersion(int count, long time) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (versions.time(versionSlots[middle]) <= time) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low - 1;
    }

    private void emit(Output output) {
        if (pairs.count() > 0) {
            boolean[] isMatch = matches();
            RowPairs joined = new RowPairs();
            byte[] kinds = new byte[pairs.count()];
            for (int i = 0; i < isMatch.length; i++) {
                if (isMatch[i] || isLeft) {
                    kinds[joined.count()] = waiting.kind(pairs.left(i));
                    joined.add(pairs.left(i), isMatch[i] ? pairs.right(i) : RowPairs.MISSING);
                }
            }
            if (joined.count() > 0) {
                Batch batch = joined.joined(waiting.rows(), versions.rows());
                output.emit(batch.withRowKinds(isInsertOnly(kinds) ? null : Arrays.copyOf(kinds, joined.count())));
            }
        }
        for (int i = 0; i < outdated.count(); i++) {
            if (outdated.left(i) != RowPairs.MISSING) {
                waiting.rows().free(outdated.left(i));
            } else {
                versions.rows().free(outdated.right(i));
            }
        }
        pairs.clear();
        outdated.clear();
    }

    /** By pair: whether there is a version and the condition holds. */
    private boolean[] matches() {
        boolean[] isMatch = new boolean[pairs.count()];
        for (int i = 0; i < isMatch.length; i++) {
            isMatch[i] = pairs.right(i) != RowPairs.MISSING;
        }
        if (condition != null) {
            Batch candidates = pairs.joined(waiting.rows(), versions.rows());
            int count = condition.select(candidates, evaluation);
            boolean[] meets = new boolean[isMatch.length];
            for (int i = 0; i < count; i++) {
                int pair = condition.selected()[i];
                meets[pair] = isMatch[pair];
            }
            return meets;
        }
        return isMatch;
    }

    private static boolean isInsertOnly(byte[] kinds) {
        for (byte kind : kinds) {
            if (kind != Batch.INSERT) {
                return false;
            }
        }
        return true;
    }

    @Override
    public long nextTimerMillis() {
        return idle.nextTimerMillis();
    }

    /** Bytes: version, watermark, keys, left rows, right versions, timers by key, idle times. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeLong(watermark);
        keys.snapshot(out);
        waiting.snapshot(keys.slotLimit(), out);
        versions.snapshot(keys.slotLimit(), out);
        SlotArrays.write(timers, keys.slotLimit(), out);
        idle.snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "temporal join");
        watermark = in.readLong();
        keys.restore(in);
        waiting.restore(keys.slotLimit(), in);
        versions.restore(keys.slotLimit(), in);
        timers = SlotArrays.readLongs(keys.slotLimit(), NO_TIMER, in);
        for (int key = 0; key < keys.slotLimit(); key++) {
            if (timers[key] != NO_TIMER) {
                queue.add(timers[key], key);
            }
        }
        idle.restore(in);
    }

    @Override
    public void forgetWatermark() {
        watermark = Long.MIN_VALUE;
    }

    @Override
    public void close() {
        if (condition != null) {
            condition.close();
        }
    }

    @Override
    public KeyTable keys() {
        return keys;
    }

    @Override
    public int[] keyColumns(int input) {
        return joinKeys.columns()[input];
    }

    @Override
    public void writeKeys(int[] slots, int count, RecordWriter[] records) {
        for (int i = 0; i < count; i++) {
            records[i].writeCount(NO_TIMER - timers[slots[i]]);
        }
        waiting.writeKeys(slots, count, records);
        versions.writeKeys(slots, count, records);
        idle.write(slots, count, records);
    }

    @Override
    public void readKeys(int[] slots, int count, RecordReader[] records) {
        addKeys();
        for (int i = 0; i < count; i++) {
            setTimer(slots[i], NO_TIMER - records[i].readCount());
        }
        waiting.readKeys(slots, count, records);
        versions.readKeys(slots, count, records);
        idle.read(slots, count, records);
    }

    /** A key with rows of its own on disk has to be loaded to delete them. */
    @Override
    public long expiresAtMillis(int slot) {
        return waiting.cold().has(slot) || versions.cold().has(slot) ? Long.MAX_VALUE : idle.expiresAtMillis(slot);
    }

    @Override
    public void writeProgress(RecordWriter out) {
        out.writeNumber(watermark);
    }

    @Override
    public void readProgress(RecordReader in) {
        watermark = in.readNumber();
    }

    @Override
    public void useColdState(ColdState cold) {
        waiting.cold().use(cold);
        versions.cold().use(cold);
    }

    @Override
    public Timer timer(int slot) {
        return Timer.of(timers[slot], keys, slot);
    }

    @Override
    public boolean isProcessingTime() {
        return false;
    }

    @Override
    public long firesUntil(long watermarkMillis) {
        return watermarkMillis > watermark ? watermarkMillis : Long.MIN_VALUE;
    }

    @Override
    public long stateRows() {
        return (long) waiting.rows().size() + versions.rows().size();
    }

    @Override
    public long stateBytes() {
        return keys.sizeBytes()
                + waiting.sizeBytes()
                + versions.sizeBytes()
                + idle.sizeBytes()
                + queue.sizeBytes()
                + (long) timers.length * Long.BYTES;
    }
}
