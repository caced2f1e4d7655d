package io.millrace.operators.join;

import io.millrace.data.Batch;
import io.millrace.data.Limits;
import io.millrace.dataflow.CostNote;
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
import io.millrace.operators.StateTtl;
import io.millrace.operators.UpdatePairs;
import io.millrace.operators.Volatility;
import io.millrace.plan.Join;
import io.millrace.plan.spec.Columns;
import io.millrace.plan.spec.JoinSpec;
import io.millrace.plan.spec.JoinType;
import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.state.ColdState;
import io.millrace.state.KeyTable;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Joins two changelogs without a time bound: {@link Join}. Follows Flink's StreamingJoinOperator and
 * StreamingSemiAntiJoinOperator change by change; only the order of several matches of one row is our own, that in which
 * they came.
 *
 * <p>A batch is worked on as a whole: what it can match is in the state of the other side, which it does not change but for
 * the degrees. So all candidates of its rows are gathered first, the condition is evaluated over them at once, and then the
 * rows are gone through one by one.
 */
public final class JoinOperator implements Spillable {
    private static final int VERSION = 3;

    /** A list may get a {@link RangeIndex} from this fraction of a long one on. */
    private static final int INDEXED_LIST_DIVISOR = 8;

    private final int planNodeId;
    private final int outputWidth;
    private final JoinType joinType;
    private final JoinKeys joinKeys;
    private final @Nullable JoinCondition condition;
    private final KeyTable keys;
    private final ChainHeads newest = new ChainHeads(2);
    private final JoinSide[] sides;
    private final SpilledSide[] spilled;
    /** By input, the columns that the join's readers use; null if they need every change. */
    private @Nullable List<BitSet> readColumns;

    private EvaluationContext evaluation = EvaluationContext.of(0, EvaluationContext.NO_WATERMARK);

    // Scratch space of one batch.
    private int[] keySlots = {};
    private int[] matchable = {};
    private int matchableCount;
    private int[] degrees = {};
    private final JoinedRows matches = new JoinedRows();
    private final JoinedRows changes = new JoinedRows();
    /** By input. */
    private final JoinChanges[] decisions;
    /** By input; null where rows come with those that they replace, or where it does not matter. */
    private final @Nullable Replacements[] replacements = new Replacements[2];

    private JoinOperator(
            Join node,
            RowType leftType,
            RowType rightType,
            Set<Integer> upsertInputs,
            Set<Integer> appendOnlyInputs,
            @Nullable Compiled<CompiledFilter> condition,
            @Nullable RangeCondition ranges) {
        JoinSpec spec = node.join();
        this.planNodeId = node.id();
        this.outputWidth = node.outputType().getFieldCount();
        this.joinType = spec.joinType();
        this.condition = JoinCondition.of(condition, node.join().nonEquiCondition());
        this.joinKeys = JoinKeys.of(spec);
        List<LogicalType> leftTypes = leftType.getChildren();
        this.keys = new KeyTable(joinKeys.types(leftTypes));
        boolean leftHasDegrees = joinType != JoinType.INNER && joinType != JoinType.RIGHT;
        boolean rightHasDegrees = joinType == JoinType.RIGHT || joinType == JoinType.FULL;
        this.sides = new JoinSide[] {
            new JoinSide(
                    leftTypes,
                    InputKey.of(joinKeys.columns()[0], toArrays(node.leftUpsertKeys())),
                    new RowChains(newest, 0),
                    leftHasDegrees,
                    StateTtl.millis(node, 0)),
            new JoinSide(
                    rightType.getChildren(),
                    InputKey.of(joinKeys.columns()[1], toArrays(node.rightUpsertKeys())),
                    new RowChains(newest, 1),
                    rightHasDegrees,
                    StateTtl.millis(node, 1))
        };
        for (int input = 0; input < sides.length; input++) {
            if (ranges != null) {
                sides[input].indexBy(ranges, input);
            }
            if (!appendOnlyInputs.contains(input)) {
                sides[input].expectRetractions();
            }
        }
        this.spilled = new SpilledSide[] {new SpilledSide(sides[0]), new SpilledSide(sides[1])};
        this.decisions = new JoinChanges[] {
            new JoinChanges(joinType, sides, 0, matches, changes), new JoinChanges(joinType, sides, 1, matches, changes)
        };
        for (int input : upsertInputs) {
            boolean matters = joinType != JoinType.INNER || condition != null;
            replacements[input] = matters && sides[input].isUnique() ? new Replacements(sides[input]) : null;
        }
    }

    /** @param upsertInputs those whose updates come without the row before */
    public static OperatorFactory factory(
            Join node, RowType leftType, RowType rightType, Set<Integer> upsertInputs, ExpressionCompiler compiler) {
        return factory(node, leftType, rightType, upsertInputs, Set.of(), compiler);
    }

    /** @param appendOnlyInputs those that need no index for retractions */
    public static OperatorFactory factory(
            Join node,
            RowType leftType,
            RowType rightType,
            Set<Integer> upsertInputs,
            Set<Integer> appendOnlyInputs,
            ExpressionCompiler compiler) {
        Compiled<CompiledFilter> condition =
                JoinCondition.compile(node.join().nonEquiCondition(), leftType, rightType, compiler);
        RangeCondition ranges = RangeCondition.of(node.join().nonEquiCondition(), leftType, rightType, compiler);
        return factory(node, leftType, rightType, upsertInputs, appendOnlyInputs, condition, ranges);
    }

    /** @param condition over the columns of both inputs, left first; null if there is none besides the keys */
    static OperatorFactory factory(
            Join node,
            RowType leftType,
            RowType rightType,
            Set<Integer> upsertInputs,
            Set<Integer> appendOnlyInputs,
            @Nullable Compiled<CompiledFilter> condition,
            @Nullable RangeCondition ranges) {
        boolean isRepeatable =
                !StateTtl.isSet(node) && Volatility.isImmutable(node.join().nonEquiCondition());
        return OperatorFactory.withState(
                        "all rows of both inputs",
                        () -> new JoinOperator(
                                node, leftType, rightType, upsertInputs, appendOnlyInputs, condition, ranges),
                        new JoinCost(node, leftType.getFieldCount(), ranges)::note)
                .spilling()
                .emittingResult(isRepeatable && JoinResult.isKept(node.join(), leftType, rightType))
                .acceptingResults(isRepeatable);
    }

    /** For another operator of the same node, which has no index for ranges. */
    public static CostNote.Rule costWithoutRanges(Join node, RowType leftType) {
        return new JoinCost(node, leftType.getFieldCount(), null)::note;
    }

    private static List<int[]> toArrays(List<List<Integer>> keys) {
        return keys.stream().map(Columns::toArray).toList();
    }

    @Override
    public void open(OperatorContext context) {
        evaluation = new OperatorEvaluation(context);
        BitSet read = context.neededColumns(planNodeId);
        readColumns = read == null || sides[0].ranges() == null
                ? null
                : RangeCondition.byInput(
                        read.get(0, outputWidth), sides[0].rows().columnCount());
    }

    @Override
    public void process(int input, Batch received, Output output) {
        forgetExpired();
        findKeys(input, received);
        spilled[input].borrow(received, keySlots);
        Replacements replaced = replacements[input];
        Batch batch = received;
        if (replaced != null) {
            batch = replaced.withRowsBefore(received, keySlots, keys.slotLimit());
            findKeys(input, batch);
        }
        int size = batch.size();
        findMatchable(input, batch);
        degrees = SlotArrays.scratch(degrees, size);
        if (sides[input].ranges() == null) {
            probe(input, batch, output);
        } else {
            FullBatches batches = new FullBatches(output); // the number of candidates depends on the index
            probe(input, batch, batches);
            batches.finish();
        }
        int kept = replaced == null ? matchableCount : replaced.withoutReplaced(matchable, matchableCount);
        sides[input].apply(batch, keySlots, matchable, kept, degrees);
        sides[input].end(batch);
        spilled[input].giveBack(batch, keySlots);
        if (batch.rowKinds() != null || matchableCount < size) {
            forgetEmptyKeys(size);
        }
    }

    private void probe(int input, Batch batch, Output output) {
        int row = 0;
        while (row < batch.size()) {
            int from = row;
            row = addCandidatesFrom(input, batch, row);
            if (row == from) {
                List<Box> moved = movedBounds(input, batch, row);
                row = moved == null
                        ? probeLongList(input, batch, row, output)
                        : moveBounds(input, batch, row, moved, output);
                continue;
            }
            filterMatches(input, batch, evaluation);
            if (!emitsMatches(input)) {
                decisions[input].decide(batch, from, row, keySlots, replacements[input], degrees);
            }
            emit(input, batch, output);
        }
    }

    private void findKeys(int input, Batch batch) {
        keySlots = SlotArrays.scratch(keySlots, batch.size());
        keys.findOrInsert(batch, joinKeys.columns()[input], keySlots);
        newest.addKeys(keys);
        sides[input].begin(batch);
    }

    /** The rows that have no null where that matches nothing; the others are not kept, since they can never match. */
    private void findMatchable(int input, Batch batch) {
        int size = batch.size();
        boolean mayMatchNothing = joinKeys.mayMatchNothing(input, batch);
        matchable = SlotArrays.scratch(matchable, size);
        matchableCount = 0;
        for (int row = 0; row < size; row++) {
            if (!mayMatchNothing || !joinKeys.matchesNothing(input, batch, row)) {
                matchable[matchableCount++] = row;
            }
        }
    }

    /**
     * Adds those of as many rows as make a batch, a row together with the one it replaces, and stops before a row that meets a long list.
     *
     * @return the first row that is left
     */
    private int addCandidatesFrom(int input, Batch batch, int from) {
        Replacements replaced = replacements[input];
        JoinSide other = sides[1 - input];
        RangeIndex ranges = other.ranges();
        boolean isPlain = batch.rowKinds() == null
                && replaced == null
                && matchableCount == batch.size()
                && (ranges == null || ranges.isEmpty());
        int row = isPlain ? addShortLists(input, batch.size(), from) : from;
        spilled[1 - input].countProbes(row - from);
        while (row < batch.size()
                && (matches.count() < Limits.BATCH_ROWS || (replaced != null && replaced.isReplacement(row)))
                && addCandidates(input, batch, row)) {
            row++;
        }
        return row;
    }

    /** The usual case of {@link #addCandidatesFrom}: insertions whose lists are in memory, and too short for an index. Returns the first other row. */
    private int addShortLists(int input, int size, int from) {
        SpilledSide cold = spilled[1 - input];
        RowChains chains = sides[1 - input].chains();
        int shortList = cold.longList() / INDEXED_LIST_DIVISOR;
        int row = from;
        for (; row < size && matches.count() < Limits.BATCH_ROWS && !cold.mayHaveColdRows(keySlots[row]); row++) {
            int first = matches.count();
            for (int slot = chains.newest(keySlots[row]); slot >= 0; slot = chains.older(slot)) {
                if (matches.count() - first == shortList) {
                    matches.truncate(first);
                    return row;
                }
                matches.add(Batch.INSERT, row, slot);
            }
            matches.reverseOthers(first);
        }
        return row;
    }

    /**
     * The rows of the other side with the same key, oldest first. What an inner join puts out has the kind of the row itself.
     *
     * @return false, with nothing added, if their list is long, or the row only moves a bound
     */
    private boolean addCandidates(int input, Batch batch, int row) {
        Replacements replaced = replacements[input];
        if ((matchableCount < batch.size() && joinKeys.matchesNothing(input, batch, row))
                || (replaced != null && replaced.isUnknown(row))) {
            return true;
        } else if (spilled[1 - input].hasColdRows(keySlots[row]) || movedBounds(input, batch, row) != null) {
            return false;
        }
        JoinSide other = sides[1 - input];
        if (isIndexed(other, keySlots[row])) {
            return addIndexedCandidates(input, batch, row);
        }
        byte kind = batch.rowKind(row);
        int from = matches.count();
        int limit = from + spilled[1 - input].longList();
        for (int slot = other.newest(keySlots[row]); slot >= 0; slot = other.older(slot)) {
            if (matches.count() == limit) {
                matches.truncate(from);
                return false;
            }
            matches.add(kind, row, slot);
        }
        matches.reverseOthers(from);
        noteScan(1 - input, keySlots[row], matches.count() - from);
        return true;
    }

    private static boolean isIndexed(JoinSide side, int key) {
        RangeIndex ranges = side.ranges();
        return ranges != null && ranges.covers(key);
    }

    private void noteScan(int side, int key, int length) {
        RangeIndex ranges = sides[side].ranges();
        if (ranges != null && length > spilled[side].longList() / INDEXED_LIST_DIVISOR) {
            ranges.scanned(key, length, keys.size() == 1);
        }
    }

    private boolean addIndexedCandidates(int input, Batch batch, int row) {
        int longList = spilled[1 - input].longList();
        Replacements replaced = replacements[input];
        // The changes of a replacement have another order with a long list, so the index must not make it a short one.
        if (replaced != null
                && replaced.isReplaced(row)
                && sides[1 - input].chains().count(keySlots[row], longList + 1) > longList) {
            return false;
        }
        int[] slots = residentCandidates(input, keySlots[row], () -> boxes(input, batch, row, row));
        if (slots.length > Limits.BATCH_ROWS) {
            return false;
        }
        for (int slot : slots) {
            matches.add(batch.rowKind(row), row, slot);
        }
        return true;
    }

    /** Where the matches of the rows {@code [first, last]} can be. */
    private List<Box> boxes(int input, Batch batch, int first, int last) {
        RangeIndex own = Objects.requireNonNull(sides[input].ranges());
        List<Box> boxes = new ArrayList<>(2);
        for (int row = first; row <= last; row++) {
            boxes.add(Box.matching(own.pointsOf(batch), row, own.condition().dimensions()));
        }
        return boxes;
    }

    /**
     * Null unless a row begins an update of nothing but bounds that no reader uses, as of the average in {@code total > (SELECT avg(total) …)}. Then only
     * the rows between the old and the new bounds change. Short lists are cheaper to join twice, many at a time.
     */
    private @Nullable List<Box> movedBounds(int input, Batch batch, int row) {
        if (readColumns == null
                || sides[input].hasDegrees()
                || replacements[input] != null
                || !UpdatePairs.beginsAt(batch, row)
                || keySlots[row] != keySlots[row + 1]) {
            return null;
        }
        int shortList = spilled[1 - input].longList() / INDEXED_LIST_DIVISOR;
        if (!spilled[1 - input].hasColdRows(keySlots[row])
                && sides[1 - input].chains().count(keySlots[row], shortList + 1) <= shortList) {
            return null;
        }
        BitSet changed = new BitSet();
        for (int column = 0; column < batch.columnCount(); column++) {
            changed.set(column, !UpdatePairs.isUnchanged(batch.column(column), row));
        }
        RangeIndex own = Objects.requireNonNull(sides[input].ranges());
        return changed.intersects(readColumns.get(input))
                ? null
                : own.condition().between(input, changed, own.pointsOf(batch), row);
    }

    /** Returns the row after the update. */
    private int moveBounds(int input, Batch batch, int row, List<Box> between, Output output) {
        longProbe(input, batch, row, () -> between, () -> {
                    emit(changes, input, batch, output);
                    matches.clear();
                    changes.clear();
                })
                .moveBound(decisions[input], row + 1);
        return row + 2;
    }

    private LongProbe longProbe(int input, Batch batch, int row, Supplier<List<Box>> boxes, Runnable emit) {
        SpilledSide other = spilled[1 - input];
        return new LongProbe(
                other,
                other.candidates(keySlots[row], boxes, residentCandidates(input, keySlots[row], boxes)),
                matches,
                isAgain -> filterMatches(input, batch, isAgain ? OperatorEvaluation.silent(evaluation) : evaluation),
                emit);
    }

    /** At least the other side's rows in memory that are in the boxes, the oldest first. */
    private int[] residentCandidates(int input, int key, Supplier<List<Box>> boxes) {
        RangeIndex other = sides[1 - input].ranges();
        if (other != null && other.covers(key)) {
            return other.find(key, boxes.get());
        }
        int[] list = sides[1 - input].chains().list(key);
        noteScan(1 - input, key, list.length);
        return list;
    }

    /** Joins one row, or one with the row that replaces it; returns the next row. */
    private int probeLongList(int input, Batch batch, int row, Output output) {
        FullBatches batches = new FullBatches(output);
        Replacements replaced = replacements[input];
        int last = replaced != null && replaced.isReplaced(row) ? row + 1 : row;
        LongProbe probe =
                longProbe(input, batch, row, () -> boxes(input, batch, row, last), () -> emit(input, batch, batches));

        if (emitsMatches(input)) {
            probe.match(batch.rowKind(row), row);
        } else if (last == row) {
            degrees[row] = probe.decide(decisions[input], batch.rowKind(row), row);
        } else {
            degrees[last] = probe.replace(decisions[input], last, sides[input].hasDegrees());
        }
        batches.finish();
        return last + 1;
    }

    private boolean emitsMatches(int input) {
        return joinType == JoinType.INNER && replacements[input] == null;
    }

    private void filterMatches(int input, Batch batch, EvaluationContext context) {
        if (condition != null && matches.count() > 0) {
            Batch candidates = matches.joined(batch, sides[1 - input].rows(), input == 0, condition.columns());
            int count = condition.select(candidates, context);
            matches.keep(condition.selected(), count);
        }
    }

    private void emit(int input, Batch batch, Output output) {
        emit(emitsMatches(input) ? matches : changes, input, batch, output);
        matches.clear();
        changes.clear();
    }

    private void emit(JoinedRows rows, int input, Batch batch, Output output) {
        if (rows.count() == 0) {
            return;
        }
        if (joinType != JoinType.SEMI && joinType != JoinType.ANTI) {
            output.emit(rows.joined(batch, sides[1 - input].rows(), input == 0));
        } else {
            output.emit(input == 0 ? rows.ofInput(batch) : rows.ofOther(sides[0].rows()));
        }
    }

    private void forgetEmptyKeys(int size) {
        for (int row = 0; row < size; row++) {
            forgetIfEmpty(keySlots[row]);
        }
    }

    private void forgetIfEmpty(int key) {
        if (sides[0].newest(key) == JoinSide.NONE
                && sides[1].newest(key) == JoinSide.NONE
                && !spilled[0].mayHaveColdRows(key)
                && !spilled[1].mayHaveColdRows(key)) {
            keys.remove(key);
            newest.forgetKey(key);
        }
    }

    private void forgetExpired() {
        for (JoinSide side : sides) {
            side.advanceTo(evaluation.processingTimeMillis());
            for (int key = side.forgetNextExpired(); key >= 0; key = side.forgetNextExpired()) {
                forgetIfEmpty(key);
            }
        }
    }

    @Override
    public void advanceTime(long watermarkMillis, Output output) {
        forgetExpired();
    }

    @Override
    public void endEpoch(Output output) {
        keySlots = SlotArrays.trimmed(keySlots);
        matchable = SlotArrays.trimmed(matchable);
        degrees = SlotArrays.trimmed(degrees);
        matches.trim();
        changes.trim();
        sides[0].trimScratch();
        sides[1].trimScratch();
    }

    @Override
    public long nextTimerMillis() {
        return Math.min(sides[0].nextTimerMillis(), sides[1].nextTimerMillis());
    }

    /** Bytes: version, join keys, their newest rows, left side, right side. */
    @Override
    public void snapshot(DataOutput out) throws IOException {
        out.writeByte(VERSION);
        keys.snapshot(out);
        newest.snapshot(keys.slotLimit(), out);
        sides[0].snapshot(out);
        sides[1].snapshot(out);
    }

    @Override
    public void restore(DataInput in) throws IOException {
        Snapshots.checkVersion(in, VERSION, "join");
        keys.restore(in);
        newest.restore(keys.slotLimit(), in);
        sides[0].restore(keys.slotLimit(), in);
        sides[1].restore(keys.slotLimit(), in);
    }

    @Override
    public void close() {
        if (condition != null) {
            condition.close();
        }
    }

    @Override
    public void emitResult(Output output) {
        FullBatches batches = new FullBatches(output);
        new JoinResult(sides, spilled, keys.slots(), batches).emit(joinType, condition);
        batches.finish();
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
        spilled[0].write(slots, count, records);
        spilled[1].write(slots, count, records);
    }

    @Override
    public void readKeys(int[] slots, int count, RecordReader[] records) {
        newest.addKeys(keys);
        spilled[0].read(slots, count, records);
        spilled[1].read(slots, count, records);
    }

    @Override
    public long expiresAtMillis(int slot) {
        return Math.max(spilled[0].expiresAtMillis(slot), spilled[1].expiresAtMillis(slot));
    }

    @Override
    public void useColdState(ColdState cold) {
        spilled[0].use(cold);
        spilled[1].use(cold);
    }

    @Override
    public boolean canEvictWithinEpoch() {
        return true;
    }

    @Override
    public long stateRows() {
        return (long) sides[0].size() + sides[1].size();
    }

    @Override
    public long stateBytes() {
        return keys.sizeBytes()
                + newest.sizeBytes()
                + sides[0].sizeBytes()
                + sides[1].sizeBytes()
                + spilled[0].sizeBytes()
                + spilled[1].sizeBytes();
    }
}
