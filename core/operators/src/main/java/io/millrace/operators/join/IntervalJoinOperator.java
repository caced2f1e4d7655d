package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.data.LongColumn;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.FullBatches;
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
import io.millrace.plan.IntervalJoin;
import io.millrace.plan.spec.JoinType;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.KeyTable;
import io.millrace.state.TimeQueue;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Joins rows whose times lie within bounds of each other: {@link IntervalJoin}. Follows Flink's TimeIntervalJoin change by
 * change, as if each key had an instance of its own; only the order of several matches of one row is our own, that in which
 * they came.
 *
 * <p>A row is kept while rows of the other input may come in time to match it. A kept row that has expired is dropped when a
 * row of the other input meets it, which it may still match, or when the timer of its key fires; if its side is an outer one
 * and it never matched, it comes out with nulls then. A row behind the watermark may have lost partners: see {@link OperatorContext#rejectsLateRows}.
 */
public final class IntervalJoinOperator implements Spillable.WithTimers {
    private static final int VERSION = 1;

    private final JoinKeys joinKeys;
    private final boolean[] isOuter;
    private final boolean isEventTime;
    private final int[] timeColumns;
    /** By input: how far behind a row's time rows of the other input may lie; before it, by the other input's entry. */
    private final long[] reachMillis;

    private final long cleanUpMillis;
    private final @Nullable JoinCondition condition;

    private final KeyTable keys;
    private final IntervalSide[] sides;
    /** Takes the late rows; null if they are joined. */
    private @Nullable OperatorContext lateRows;

    private long watermark = Long.MIN_VALUE;
    /** Of both sides, by key. The due timers of a key fire together, the right one first, as in Flink. */
    private final TimeQueue timers = new TimeQueue();

    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    // Scratch space of one batch.
    private int[] keySlots = {};
    private final JoinedRows matches = new JoinedRows();
    private final JoinedRows expired = new JoinedRows();
    private final JoinedRows changes = new JoinedRows();
    private final RowPairs padded = new RowPairs();
    /** Sides and slots. */
    private final RowPairs dropped = new RowPairs();

    private IntervalJoinOperator(
            IntervalJoin node,
            RowType leftType,
            RowType rightType,
            long cleanUpMillis,
            @Nullable Compiled<CompiledFilter> condition) {
        JoinType type = node.join().joinType();
        this.joinKeys = JoinKeys.of(node.join());
        this.isOuter = new boolean[] {
            type == JoinType.LEFT || type == JoinType.FULL, type == JoinType.RIGHT || type == JoinType.FULL
        };
        this.isEventTime = node.isEventTime();
        this.timeColumns = new int[] {node.leftTimeIndex(), node.rightTimeIndex()};
        this.reachMillis = new long[] {-node.leftLowerBoundMillis(), node.leftUpperBoundMillis()};
        this.cleanUpMillis = Math.max(0, cleanUpMillis);
        this.condition = JoinCondition.of(condition, node.join().nonEquiCondition());
        this.keys = new KeyTable(joinKeys.types(leftType.getChildren()));
        this.sides =
                new IntervalSide[] {new IntervalSide(leftType.getChildren()), new IntervalSide(rightType.getChildren())
                };
    }

    /** @param cleanUpMillis {@code table.exec.interval-join.min-cleanup-interval} */
    public static OperatorFactory factory(
            IntervalJoin node, RowType leftType, RowType rightType, long cleanUpMillis, ExpressionCompiler compiler) {
        return factory(
                node,
                leftType,
                rightType,
                cleanUpMillis,
                JoinCondition.compile(node.join().nonEquiCondition(), leftType, rightType, compiler));
    }

    /** @param condition over the columns of both inputs, left first; null if there is none besides keys and bounds */
    static OperatorFactory factory(
            IntervalJoin node,
            RowType leftType,
            RowType rightType,
            long cleanUpMillis,
            @Nullable Compiled<CompiledFilter> condition) {
        JoinType type = node.join().joinType();
        if (type == JoinType.SEMI || type == JoinType.ANTI) {
            throw new NotNativeException("an interval join of type " + type);
        }
        if (node.leftUpperBoundMillis() < node.leftLowerBoundMillis()) {
            return () -> new NeverMatchingJoin(type, leftType, rightType);
        }
        if (node.isEventTime()) {
            TimeColumns.require(leftType, node.leftTimeIndex(), "an interval join by");
            TimeColumns.require(rightType, node.rightTimeIndex(), "an interval join by");
        }
        return OperatorFactory.withState(
                        "the rows of both inputs that may still be matched",
                        () -> new IntervalJoinOperator(node, leftType, rightType, cleanUpMillis, condition))
                .spilling();
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        lateRows = isEventTime && context.rejectsLateRows() ? context : null;
    }

    /** The time that rows are judged by: before the first watermark, and before 1970, it is zero, as in Flink. */
    private long now() {
        return isEventTime ? Math.max(0, watermark) : evaluation.processingTimeMillis();
    }

    @Override
    public void process(int input, Batch batch, Output output) {
        Batch inTime = lateRows == null ? batch : withoutLateRows(input, batch, lateRows);
        if (inTime.size() > 0) {
            join(input, inTime, output);
        }
    }

    private void join(int input, Batch batch, Output output) {
        int size = batch.size();
        keySlots = SlotArrays.scratch(keySlots, size);
        keys.findOrInsert(batch, joinKeys.columns()[input], keySlots);
        sides[0].addKeys(keys);
        sides[1].addKeys(keys);
        long now = now();
        int row = 0;
        while (row < size) {
            int from = row;
            while (row < size && matches.count() < Limits.BATCH_ROWS && meet(input, batch, row, now)) {
                row++;
            }
            if (row == from) {
                meetLongList(input, batch, row++, now, output);
                continue;
            }
            filterMatches(input, batch);
            settle(input, batch, from, row, now);
            emit(input, batch, output);
        }
        for (int i = 0; i < size; i++) {
            forgetIfEmpty(keySlots[i]);
        }
    }

    private Batch withoutLateRows(int input, Batch batch, OperatorContext context) {
        int[] inTime = new int[batch.size()];
        int count = 0;
        for (int row = 0; row < batch.size(); row++) {
            if (time(input, batch, row, watermark) < watermark) {
                context.dropLateRow(batch, row);
            } else {
                inTime[count++] = row;
            }
        }
        return count == batch.size() ? batch : batch.gather(inTime, count);
    }

    private void filterMatches(int input, Batch batch) {
        if (condition != null && matches.count() > 0) {
            Batch candidates = matches.joined(batch, sides[1 - input].rows(), input == 0, condition.columns());
            int count = condition.select(candidates, evaluation);
            matches.keep(condition.selected(), count);
        }
    }

    private long time(int input, Batch batch, int row, long now) {
        return isEventTime ? ((LongColumn) batch.column(timeColumns[input])).get(row) : now;
    }

    /**
     * Finds the rows of the other side that a row may match, and takes out of it those that have expired.
     *
     * @return false, with nothing done, if their list is long
     */
    private boolean meet(int input, Batch batch, int row, long now) {
        IntervalSide other = sides[1 - input];
        int key = keySlots[row];
        if (other.hasColdRows(key)) {
            return false;
        }
        Reach reach = reach(input, batch, row, now);
        int firstMatch = matches.count();
        int firstExpired = expired.count();
        int room = other.cold().longList();
        for (int slot = other.lists().first(key);
                slot != RowLists.NONE;
                slot = other.lists().next(slot)) {
            if (room-- == 0) {
                matches.truncate(firstMatch);
                expired.truncate(firstExpired);
                return false;
            }
            if (reach.includes(other.time(slot))) {
                matches.add(Batch.INSERT, row, slot);
            }
            if (other.time(slot) <= reach.expiration()) {
                expired.add(Batch.INSERT, row, slot);
            }
        }
        for (int i = firstExpired; i < expired.count(); i++) {
            other.lists().unlink(key, expired.otherRow(i));
        }
        return true;
    }

    /** The times of the other side that a row may match, and up to which its rows have expired. */
    private record Reach(long earliest, long latest, long expiration) {
        boolean includes(long time) {
            return time >= earliest && time <= latest;
        }

        boolean concerns(long time) {
            return includes(time) || time <= expiration;
        }
    }

    private Reach reach(int input, Batch batch, int row, long now) {
        long time = time(input, batch, row, now);
        long latest = joinKeys.matchesNothing(input, batch, row) ? Long.MIN_VALUE : time + reachMillis[input];
        return new Reach(time - reachMillis[1 - input], latest, expiration(1 - input, now));
    }

    /** Does all for one row that meets a long list, which may be partly on disk. */
    private void meetLongList(int input, Batch batch, int row, long now, Output output) {
        IntervalSide other = sides[1 - input];
        int key = keySlots[row];
        Reach reach = reach(input, batch, row, now);
        FullBatches batches = new FullBatches(output);
        boolean[] isMatched = {false};
        other.cold().forEach(key, record -> reach.concerns(record.readNumber()), chunk -> {
            for (int i = 0; i < chunk.slots.length; i++) {
                if (other.time(chunk.slots[i]) <= reach.expiration()) {
                    chunk.remove(i);
                } else if (isOuter[1 - input] && !other.isMatched(chunk.slots[i])) {
                    chunk.change(i);
                }
            }
            isMatched[0] |= meetSome(input, batch, row, reach, chunk.slots);
            emit(input, batch, batches);
        });
        int[] slots = IntStream.of(other.lists().list(key))
                .filter(slot -> reach.concerns(other.time(slot)))
                .toArray();
        isMatched[0] |= meetSome(input, batch, row, reach, slots);
        for (int slot : slots) {
            if (other.time(slot) <= reach.expiration()) {
                other.lists().unlink(key, slot);
                expired.add(Batch.INSERT, row, slot);
            }
        }
        keepOrPad(input, batch, row, now, isMatched[0]);
        emit(input, batch, batches);
        batches.finish();
    }

    /** Returns whether the row matches any of them. */
    private boolean meetSome(int input, Batch batch, int row, Reach reach, int[] slots) {
        IntervalSide other = sides[1 - input];
        for (int slot : slots) {
            if (reach.includes(other.time(slot))) {
                matches.add(Batch.INSERT, row, slot);
            }
        }
        filterMatches(input, batch);
        boolean[] isMatch = matches.flagsOf(slots);
        for (int i = 0; i < slots.length; i++) {
            if (isMatch[i]) {
                other.setMatched(slots[i]);
                changes.add(Batch.INSERT, row, slots[i]);
            } else if (isOuter[1 - input] && !other.isMatched(slots[i]) && other.time(slots[i]) <= reach.expiration()) {
                changes.add(Batch.INSERT, JoinedRows.MISSING, slots[i]);
            }
        }
        return matches.count() > 0;
    }

    /** The time up to which rows of a side can no longer be matched by rows that come in time. */
    private long expiration(int side, long now) {
        return now == Long.MAX_VALUE ? now : now - reachMillis[side] - 1;
    }

    /** Puts out the matches of the rows {@code [from, to)}, then what expired as they came, and keeps them. */
    private void settle(int input, Batch batch, int from, int to, long now) {
        IntervalSide other = sides[1 - input];
        int match = 0;
        int expiredCount = 0;
        for (int row = from; row < to; row++) {
            int firstMatch = match;
            while (match < matches.count() && matches.inputRow(match) == row) {
                int slot = matches.otherRow(match++);
                other.setMatched(slot);
                changes.add(Batch.INSERT, row, slot);
            }
            while (expiredCount < expired.count() && expired.inputRow(expiredCount) == row) {
                int slot = expired.otherRow(expiredCount++);
                if (isOuter[1 - input] && !other.isMatched(slot)) {
                    changes.add(Batch.INSERT, JoinedRows.MISSING, slot);
                }
            }
            keepOrPad(input, batch, row, now, match > firstMatch);
        }
    }

    private void keepOrPad(int input, Batch batch, int row, long now, boolean isMatched) {
        long time = time(input, batch, row, now);
        if (now < time + reachMillis[input]) {
            keep(input, batch, row, time, isMatched);
        } else if (isOuter[input] && !isMatched) {
            changes.add(Batch.INSERT, row, JoinedRows.MISSING);
        }
    }

    private void keep(int input, Batch batch, int row, long time, boolean isMatched) {
        int key = keySlots[row];
        sides[input].add(key, batch, row, time, isMatched);
        if (sides[input].timer(key) == IntervalSide.NO_TIMER) {
            setTimer(input, key, time);
        }
    }

    private void setTimer(int side, int key, long earliestRowTime) {
        long time = earliestRowTime + reachMillis[side] + cleanUpMillis + 1;
        sides[side].setTimer(key, time);
        timers.add(time, key);
    }

    private void emit(int input, Batch batch, Output output) {
        if (changes.count() > 0) {
            output.emit(changes.joined(batch, sides[1 - input].rows(), input == 0));
        }
        for (int i = 0; i < expired.count(); i++) {
            sides[1 - input].rows().free(expired.otherRow(i));
        }
        matches.clear();
        expired.clear();
        changes.clear();
    }

    private void forgetIfEmpty(int key) {
        if (sides[0].isEmpty(key) && sides[1].isEmpty(key)) {
            keys.remove(key);
            sides[0].lists().forgetKey(key);
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        watermark = Math.max(watermark, watermarkMillis);
        long now = firesUntil(watermark);
        while (!timers.isEmpty() && timers.firstTime() <= now) {
            long time = timers.firstTime();
            int key = timers.removeFirst(keys);
            if (firstTimer(key) == time) {
                for (int side = 1; side >= 0; side--) {
                    if (sides[side].timer(key) != IntervalSide.NO_TIMER && sides[side].timer(key) <= now) {
                        dropExpired(side, key, output);
                    }
                }
                forgetIfEmpty(key);
            }
        }
        emitPadded(output);
    }

    private long firstTimer(int key) {
        long first = Long.MAX_VALUE;
        for (IntervalSide side : sides) {
            first = side.timer(key) == IntervalSide.NO_TIMER ? first : Math.min(first, side.timer(key));
        }
        return first;
    }

    /** A timer fired: drops what has expired, and sets the next timer by what is left. */
    private void dropExpired(int side, int key, Output output) {
        IntervalSide rows = sides[side];
        long expiration = expiration(side, now());
        long earliest = rows.hasColdRows(key) ? dropColdRows(side, key, expiration, output) : Long.MAX_VALUE;
        int next;
        for (int slot = rows.lists().first(key); slot != RowLists.NONE; slot = next) {
            next = rows.lists().next(slot);
            if (rows.time(slot) > expiration) {
                earliest = Math.min(earliest, rows.time(slot));
                continue;
            }
            pad(side, slot);
            rows.lists().unlink(key, slot);
            dropped.add(side, slot);
        }
        rows.setTimer(key, IntervalSide.NO_TIMER);
        if (rows.hasColdRows(key) || rows.lists().first(key) != RowLists.NONE) {
            setTimer(side, key, earliest);
        }
    }

    /** Returns the earliest time that is left. */
    private long dropColdRows(int side, int key, long expiration, Output output) {
        long[] earliest = {Long.MAX_VALUE};
        Predicate<RecordReader> hasExpired = record -> {
            long time = record.readNumber();
            earliest[0] = time > expiration ? Math.min(earliest[0], time) : earliest[0];
            return time <= expiration;
        };
        sides[side].cold().forEach(key, hasExpired, chunk -> {
            for (int i = 0; i < chunk.slots.length; i++) {
                pad(side, chunk.slots[i]);
                chunk.remove(i);
            }
            emitPadded(output);
        });
        return earliest[0];
    }

    private void pad(int side, int slot) {
        if (isOuter[side] && !sides[side].isMatched(slot)) {
            padded.add(side == 0 ? slot : RowPairs.MISSING, side == 0 ? RowPairs.MISSING : slot);
        }
    }

    private void emitPadded(Output output) {
        if (padded.count() > 0) {
            output.emit(padded.joined(sides[0].rows(), sides[1].rows()));
        }
        for (int i = 0; i < dropped.count(); i++) {
            sides[dropped.left(i)].rows().free(dropped.right(i));
        }
        padded.clear();
        dropped.clear();
    }

    /** Rows may come out as late as the bounds allow, so the watermark is held back by that. */
    @Override
    public long outputWatermarkMillis(long inputWatermarkMillis) {
        boolean isHeldBack =
                isEventTime && inputWatermarkMillis != Long.MIN_VALUE && inputWatermarkMillis != Long.MAX_VALUE;
        return isHeldBack ? inputWatermarkMillis - Math.max(reachMillis[0], reachMillis[1]) : inputWatermarkMillis;
    }

    @Override
    public long nextTimerMillis() {
        return isEventTime || timers.isEmpty() ? Long.MAX_VALUE : timers.firstTime();
    }

    /** Bytes: version, watermark, keys, left side, right side. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        out.writeLong(watermark);
        keys.snapshot(out);
        sides[0].snapshot(keys.slotLimit(), out);
        sides[1].snapshot(keys.slotLimit(), out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "interval join");
        watermark = in.readLong();
        keys.restore(in);
        for (int side = 0; side < 2; side++) {
            sides[side].restore(keys.slotLimit(), in);
            for (int key = 0; key < keys.slotLimit(); key++) {
                if (sides[side].timer(key) != IntervalSide.NO_TIMER) {
                    timers.add(sides[side].timer(key), key);
                }
            }
        }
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
        sides[0].writeKeys(slots, count, records);
        sides[1].writeKeys(slots, count, records);
    }

    @Override
    public void readKeys(int[] slots, int count, RecordReader[] records) {
        for (IntervalSide side : sides) {
            side.addKeys(keys);
            side.readKeys(slots, count, records);
            for (int i = 0; i < count; i++) {
                if (side.timer(slots[i]) != IntervalSide.NO_TIMER) {
                    timers.add(side.timer(slots[i]), slots[i]);
                }
            }
        }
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
        sides[0].cold().use(cold);
        sides[1].cold().use(cold);
    }

    @Override
    public Timer timer(int slot) {
        return Timer.of(firstTimer(slot), keys, slot);
    }

    @Override
    public boolean isProcessingTime() {
        return !isEventTime;
    }

    @Override
    public long firesUntil(long watermarkMillis) {
        return isEventTime ? Math.max(watermark, watermarkMillis) : evaluation.processingTimeMillis();
    }

    @Override
    public long stateRows() {
        return (long) sides[0].rows().size() + sides[1].rows().size();
    }

    @Override
    public long stateBytes() {
        return keys.sizeBytes() + sides[0].sizeBytes() + sides[1].sizeBytes() + timers.sizeBytes();
    }
}
