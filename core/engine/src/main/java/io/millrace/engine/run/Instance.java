package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.FailedRow;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.EpochClock;
import io.millrace.dataflow.ExternalCalls;
import io.millrace.dataflow.Idleness;
import io.millrace.dataflow.Operator;
import io.millrace.dataflow.OperatorContext;
import io.millrace.dataflow.Output;
import io.millrace.dataflow.SourceBatch;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphEdge;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.graph.ResultsInState;
import io.millrace.engine.graph.Routing;
import io.millrace.engine.table.TableCursors;
import io.millrace.operators.UpdatePairs;
import io.millrace.plan.OnError;
import io.millrace.state.ColdState;
import io.millrace.table.PartitionCursors;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One operator on one shard or split, with all that connects it: who sends to it, whom it sends to, its watermark and its
 * counters. Touched by one task at a time.
 */
final class Instance implements OperatorContext, Output {
    private static final String HINT =
            "Guard the expression in the SQL (CASE, NULLIF, a WHERE), or run with --debug for the stack trace.";

    private final Graph graph;
    private final GraphNode node;
    private final InstanceId id;
    private final Operator operator;
    private final EpochClock clock;
    private final EpochRandom random;
    private final BooleanSupplier keepsAnswers;
    private final TableCursors tables;

    /** Null if its operator asks nobody outside. */
    private @Nullable RecordedCalls calls;

    private final List<Incoming> incoming = new ArrayList<>();
    private final List<Outgoing> outgoing = new ArrayList<>();
    private final List<Pending> inbox = new ArrayList<>();
    private final Watermarks combined = new Watermarks();

    /** By input; empty if the operator does not ask for them. */
    private final long[] inputWatermarks;

    private long watermarkMillis = Watermarks.UNKNOWN;
    private long outputWatermarkMillis = Watermarks.UNKNOWN;
    private boolean isOpen;
    private boolean holdsKeysOfEpoch;
    private boolean isIdle;
    private boolean isInputIdle;
    private boolean isActive;
    private boolean expectsRows;
    private long runs;

    /** The last epoch that the restored state has already, and which is run again for others. */
    private long seenEpoch;

    private long nextTimerMillis = Long.MAX_VALUE;
    private long rowsIn;
    private long rowsOut;
    private long lateRows;
    /** Null unless its task is running. */
    private @Nullable OperatorTimer timer;

    /** What is being processed, and who has sent it; null in between, and for a sender on another thread or level. */
    private @Nullable Batch current;

    private @Nullable Instance currentSender;
    /** For the instance of a split: the events that are being processed, and the row at which {@link #current} begins in them. */
    private @Nullable SourceBatch events;

    private int firstRow;
    private final boolean rejects;
    private final MemoryShare memory;
    private final EpochWatch watch;
    private final StateMemory.Share share;
    private long rowsOutBeforeEpoch;
    private final Rejections rejections;
    private final LeftOutRows leftOut;

    private Role role = Role.ORDINARY;
    private int resultChunk;
    private int resultChunks;

    /** The part that it takes in an epoch. */
    enum Role {
        ORDINARY,
        /** It ignores rows and time. */
        IDLE,
        /** The same, and it emits a chunk of its result. */
        EMITS_RESULT
    }

    /** A batch that waits, since its sender lies on a lower level. Of a split's events, only the rows {@code [from, to)} may be meant. */
    private record Pending(
            int input, BatchStore.Held batch, @Nullable SourceBatch events, int from, int to) {
        Pending(int input, BatchStore.Held batch) {
            this(input, batch, null, 0, batch.rows());
        }
    }

    /** Where rows come from: another instance, or an exchange. */
    sealed interface Incoming {
        /** Which of the receiver's inputs. */
        int input();

        /** The instance of the same name of another node. */
        record FromInstance(Instance sender, int input) implements Incoming {}

        /** What the senders of an edge have for this instance's shard. */
        record FromExchange(Exchange exchange, int input, int shard) implements Incoming {}
    }

    /** Where rows go to. */
    private sealed interface Outgoing {
        record Direct(Instance receiver, int input) implements Outgoing {}

        record Queued(Instance receiver, int input) implements Outgoing {}

        record Exchanged(Exchange exchange, Outbox outbox) implements Outgoing {}
    }

    Instance(
            Graph graph,
            GraphNode node,
            InstanceId id,
            Operator operator,
            EpochClock clock,
            Supplier<RandomKey> randomKey,
            LeftOutRows leftOut,
            MemoryShare memory,
            EpochWatch watch,
            StateMemory.Share share,
            BooleanSupplier keepsAnswers,
            TableCursors tables) {
        this.tables = tables;
        this.graph = graph;
        this.node = node;
        this.id = id;
        this.operator = operator;
        this.clock = clock;
        this.random = new EpochRandom(clock, () -> randomKey.get().derive(node.index() + " " + id));
        this.rejects = graph.onError() == OnError.DEAD_LETTER;
        this.leftOut = leftOut;
        this.rejections = new Rejections(leftOut);
        this.memory = memory;
        this.watch = watch;
        this.share = share;
        this.keepsAnswers = keepsAnswers;
        this.inputWatermarks = new long[operator.followsInputWatermarks() ? inputCount(node) : 0];
        Arrays.fill(inputWatermarks, Watermarks.UNKNOWN);
    }

    private static int inputCount(GraphNode node) {
        return node instanceof GraphNode.OperatorNode operatorNode ? operatorNode.inputCount() : 1;
    }

    void open() {
        operator.open(this);
        isOpen = true;
        share.afterOpen();
        holdsKeysOfEpoch = operator.holdsKeysOfEpoch();
        nextTimerMillis = operator.nextTimerMillis();
    }

    void receiveFrom(Incoming sender) {
        incoming.add(sender);
    }

    /** Rows go to the receiver as they are emitted if it runs in the same task, otherwise when its level runs. */
    void sendTo(Instance receiver, GraphEdge edge, boolean sameTask) {
        outgoing.add(
                sameTask ? new Outgoing.Direct(receiver, edge.input()) : new Outgoing.Queued(receiver, edge.input()));
    }

    void sendTo(Exchange exchange, Outbox outbox) {
        outgoing.add(new Outgoing.Exchanged(exchange, outbox));
    }

    GraphNode node() {
        return node;
    }

    InstanceId id() {
        return id;
    }

    Operator operator() {
        return operator;
    }

    LeftOutRows leftOut() {
        return leftOut;
    }

    /** For the instance of a split: counts the rows that these events leave out, or bring back. */
    void countUndecodable(SourceBatch batch) {
        leftOut.decoded(batch);
        runs++;
    }

    /** For the instance of a split that is new: the events before this position are not read. */
    void startAt(long position) {
        leftOut.startAt(position);
        runs++;
    }

    /** Puts a batch of the epoch's input into the inbox of a split's instance, with the events that the rows are of. */
    void enqueue(WatermarkRounds.Part part) {
        Dataflow.Input input = part.input();
        SourceBatch ofRows =
                input.events() == null ? SourceBatch.of(input.split(), 0, 0, input.rows()) : input.events();
        inbox.add(new Pending(0, new BatchStore.Borrowed(input.rows()), ofRows, part.from(), part.to()));
    }

    /** For the instance of a split: whether later rounds of this epoch have rows for it. Its end and its source's watermark follow those. */
    void expectRows(boolean hasMore) {
        expectsRows = hasMore;
    }

    /** The same for a batch that a sender in another slice has emitted. */
    void enqueue(int input, BatchStore.Held batch) {
        inbox.add(new Pending(input, batch));
    }

    /** For an instance that runs in another slice: hands over what was sent to it, with the number of the input. */
    void drainInbox(ObjIntConsumer<Batch> receiver) {
        inbox.forEach(pending -> receiver.accept(pending.batch().take(), pending.input()));
        inbox.clear();
    }

    /** In how many epochs it has run. Its state changes only with this number. */
    long runs() {
        return runs;
    }

    /** Whether this epoch has anything for it to do, as far as that is known before its level runs. */
    boolean isDue() {
        if (!inbox.isEmpty() || role == Role.EMITS_RESULT || isTimerDue()) {
            return true;
        }
        for (Incoming sender : incoming) {
            if (sender instanceof Incoming.FromExchange from && from.exchange().hasRowsFor(from.shard())) {
                return true;
            }
        }
        return movesTo() != watermarkMillis || combined.isIdle() != isInputIdle || moveInputs(false);
    }

    private boolean isTimerDue() {
        return nextTimerMillis <= clock.processingTimeMillis()
                || (clock.wakesIdleSplits() && operator.idleness() != Idleness.NEVER)
                || (nextTimerMillis == Operator.WHEN_TABLES_ARE_LOADED && !clock.isLoadingTables());
    }

    /** Rows that wait for it. */
    long pendingRows() {
        long rows = 0;
        for (Pending pending : inbox) {
            rows += pending.to() - pending.from();
        }
        for (Incoming sender : incoming) {
            if (sender instanceof Incoming.FromExchange from) {
                rows += from.exchange().rowsFor(from.shard());
            }
        }
        return rows;
    }

    /** Runs the instance's part of the epoch: rows, then time, then the end. Those it sends to directly come after it. */
    void run(OperatorTimer ofTask) {
        timer = ofTask;
        try {
            if (ignoresInput()) {
                leaveRows();
                if (role == Role.EMITS_RESULT && !hasSeenEpoch()) {
                    operator.emitResultChunk(resultChunk, resultChunks, this);
                    finishOutboxes();
                }
                return;
            }
            takeRows();
            long watermark = movesTo();
            boolean isIdleNow = combined.isIdle();
            boolean due = moveInputs(true)
                    || isActive
                    || watermark != watermarkMillis
                    || isIdleNow != isInputIdle
                    || isTimerDue();
            if (due) {
                runs++;
                watermarkMillis = watermark;
                endRound();
                rejections.takeRemaining().forEach(row -> confirm(row, null));
                finishOutboxes();
                rowsOutBeforeEpoch = rowsOut;
                outputWatermarkMillis = operator.outputWatermarkMillis(watermark);
                isInputIdle = isIdleNow;
                isIdle = operator.isIdle() || isInputIdle;
                nextTimerMillis = operator.nextTimerMillis();
            }
            isActive = false;
        } catch (RuntimeException | OutOfMemoryError e) {
            throw explained(e);
        } finally {
            countTime();
            timer = null;
        }
    }

    /** For the instance of a sink: see {@link OperatorOfSink#output}. */
    void output(EpochRecord.Output output) {
        timer = OperatorTimer.start();
        runs++;
        try {
            ((OperatorOfSink) operator).output(output);
        } catch (RuntimeException | OutOfMemoryError e) {
            throw explained(e);
        } finally {
            countTime();
            timer = null;
        }
    }

    private RuntimeException explained(Throwable e) {
        if (e instanceof MillraceException || e instanceof MemoryFullException || e instanceof EpochCanceledException) {
            return (RuntimeException) e;
        } else if (e instanceof OutOfMemoryError full) {
            return new MemoryFullException(full);
        }
        return new MillraceException(
                        ErrorCode.DATA,
                        node.name() + " failed: " + (e.getMessage() == null ? e.toString() : e.getMessage()),
                        HINT,
                        e)
                .with("node", node.planNodeId());
    }

    private void countTime() {
        if (timer != null) {
            watch.worked(node.index(), timer.lap());
        }
    }

    private void endRound() {
        operator.advanceTime(watermarkMillis, this);
        operator.endEpoch(this);
        share.afterEpoch();
    }

    private void finishOutboxes() {
        for (Outgoing receiver : outgoing) {
            if (receiver instanceof Outgoing.Exchanged to) {
                to.outbox().finish();
            }
        }
    }

    private void takeRows() {
        if (holdsKeysOfEpoch && pendingRows() > KeyRounds.KEYS && takeRowsInRounds()) {
            return;
        }
        for (Pending pending : inbox) {
            events = pending.events();
            Batch rows = pending.batch().take();
            if (events == null || events.resent().isEmpty() || events.rowPositions() == null) {
                processRows(pending.input(), rows, pending.from(), pending.to());
            } else {
                processWithResent(events, rows, events.rowPositions(), pending.from(), pending.to());
            }
        }
        events = null;
        inbox.clear();
        for (Incoming sender : incoming) {
            if (sender instanceof Incoming.FromExchange from) {
                from.exchange().drain(from.shard(), batch -> process(from.input(), batch, null));
            }
        }
    }

    /** The rows before a resent event go first, since its original may be among them. */
    private void processWithResent(SourceBatch batch, Batch rows, long[] positions, int from, int to) {
        int start = from;
        for (SourceBatch.Resent event : batch.resent()) {
            int first = start;
            while (first < to && positions[first] < event.position()) {
                first++;
            }
            int end = first;
            while (end < to && positions[end] == event.position()) {
                end++;
            }
            processRows(0, rows, start, first);
            if (first < end && !ignoresInput() && leftOut.takesResent(event.original())) {
                processRows(0, rows, first, end);
            }
            start = end;
        }
        processRows(0, rows, start, to);
        isActive = true;
    }

    private void processRows(int input, Batch rows, int start, int end) {
        if (end - start == rows.size()) {
            process(input, rows, null);
        } else if (start < end) {
            firstRow = start;
            process(input, rows.gather(IntStream.range(start, end).toArray(), end - start), null);
            firstRow = 0;
        }
    }

    /**
     * An operator that folds the changes of an epoch cannot evict a key that the epoch has touched. So it gets the keys of a large epoch in
     * rounds, each like an epoch of its own.
     *
     * @return false, with nothing done, unless all its rows come by key, and none concerns all keys
     */
    private boolean takeRowsInRounds() {
        List<KeyRounds.Input> inputs = new ArrayList<>();
        for (Incoming sender : incoming) {
            if (!(sender instanceof Incoming.FromExchange from
                    && from.exchange().edge().routing() instanceof Routing.ByKey keys
                    && !from.exchange().hasTruncationFor(from.shard()))) {
                return false;
            }
            inputs.add(new KeyRounds.Input(
                    keys,
                    each -> from.exchange().drain(from.shard(), each),
                    batch -> process(from.input(), batch, null)));
        }
        new KeyRounds(share.batches(), KeyRounds.KEYS, this::endRound).run(inputs);
        return true;
    }

    boolean hasSeenEpoch() {
        return clock.epoch() <= seenEpoch;
    }

    private boolean ignoresInput() {
        return role != Role.ORDINARY || hasSeenEpoch();
    }

    /** From the next epoch on. */
    void assign(Role newRole) {
        role = newRole;
    }

    /** The next epoch emits this chunk of its result. */
    void assignResult(int chunk, int chunks) {
        role = Role.EMITS_RESULT;
        resultChunk = chunk;
        resultChunks = chunks;
        rowsOutBeforeEpoch = rowsOut;
    }

    private void leaveRows() {
        inbox.forEach(pending -> pending.batch().discard());
        inbox.clear();
        for (Incoming sender : incoming) {
            if (sender instanceof Incoming.FromExchange from) {
                from.exchange().clear(from.shard());
            }
        }
    }

    private void process(int input, Batch batch, @Nullable Instance sender) {
        if (ignoresInput()) {
            return;
        }
        if (sender != null) {
            sender.countTime();
            timer = sender.timer;
        }
        isActive = true;
        rowsIn += batch.size();
        watch.took(node.index(), batch.size());
        current = batch;
        currentSender = sender;
        operator.process(input, batch, this);
        // A sink may write its rows later, and a source counts its events.
        if (!(operator instanceof OperatorOfSink || operator instanceof OperatorOfSplit)) {

            leftOut.processed(batch);
        }
        current = null;
        currentSender = null;
        share.afterBatch(batch.size());
        checkCanceled();
    }

    @Override
    public void checkCanceled() {
        countTime();
        watch.check(node.index());
    }

    @Override
    public void reject(FailedRow row) {
        if (role == Role.ORDINARY) { // a result that is emitted again has been counted
            leftOut.reject(row, current);
        }
        RejectedRow.Origin origin =
                row.batch() == current && currentSender != null ? currentSender.originOf(row.row()) : null;
        boolean isProvisional = origin == null
                && role == Role.ORDINARY
                && node instanceof GraphNode.OperatorNode
                && leftOut.follows(row, current);
        if (!Batch.isAddition(row.batch().rowKind(row.row()))) {
            if (!rejections.retract(row) && !rejects) {
                confirm(row, origin);
            }
        } else if (isProvisional) {
            rejections.addProvisional(row);
        } else {
            confirm(row, origin);
            if (role == Role.ORDINARY && !leftOut.follows(row, current)) {
                lose(origin);
            }
        }
    }

    /** Counts an event at the split that it came from, or else here. */
    private void lose(RejectedRow.@Nullable Origin origin) {
        Instance first = this;
        while (origin != null && first.currentSender != null) {
            first = first.currentSender;
        }
        SourceBatch batch = first.events;
        long[] positions = batch == null ? null : batch.rowPositions();
        if (origin == null || batch == null || positions == null) {
            first.leftOut.lose();
            return;
        }
        long position = positions[origin.row()];
        first.leftOut.lose(batch.resent().stream()
                .filter(event -> event.position() == position)
                .mapToLong(SourceBatch.Resent::original)
                .findFirst()
                .orElse(position));
    }

    private void confirm(FailedRow row, RejectedRow.@Nullable Origin origin) {
        if (!rejects) {
            throw row.failure() instanceof MillraceException known
                    ? known.with("row", row.text().get())
                    : new MillraceException(ErrorCode.DATA, row.reason(), HINT, row.failure())
                            .with("row", row.text().get());
        }
        rejections.confirm(row, origin);
    }

    /** Where a row has entered that this instance is emitting. */
    private RejectedRow.@Nullable Origin originOf(int emitted) {
        Batch batch = current;
        if (batch == null) {
            return null;
        } else if (node instanceof GraphNode.SourceNode) {
            Batch whole = events == null ? null : events.rows();
            return new RejectedRow.Origin(node.index(), whole == null ? batch : whole, firstRow + emitted);
        }
        int row = operator.inputRow(emitted);
        return row < 0 || currentSender == null ? null : currentSender.originOf(row);
    }

    @Override
    public long @Nullable [] substreams() {
        if (operator instanceof OperatorOfSplit split) {
            return split.substreams();
        }
        Instance sender = currentSender;
        long[] ofInput = sender == null ? null : sender.substreams();
        if (sender == null || ofInput == null || sender.operator instanceof OperatorOfSplit) {
            return ofInput;
        }
        long[] tags = new long[Objects.requireNonNull(current).size()];
        // A row that cannot be traced counts for the batch's first substream.
        Arrays.setAll(tags, row -> ofInput[Math.max(0, sender.operator.inputRow(row))]);
        return tags;
    }

    /** The rows that were rejected since the last call. */
    List<RejectedRow> takeRejected() {
        return rejections.takeConfirmed();
    }

    @Override
    public void emit(Batch batch) {
        if (memory.isToEnd(rowsOut - rowsOutBeforeEpoch)) {
            throw new MemoryFullException();
        }
        rowsOut += batch.size();
        watch.emitted(node.index(), batch.size());
        if (batch.rowKinds() != null && share.isLoadingState()) {
            watch.revised(batch);
        }
        for (Outgoing receiver : outgoing) {
            if (receiver instanceof Outgoing.Direct direct) {
                direct.receiver().process(direct.input(), batch, this);
            } else if (receiver instanceof Outgoing.Queued queued) {
                queued.receiver()
                        .inbox
                        .add(new Pending(queued.input(), share.batches().hold(batch)));
            } else {
                send(batch, (Outgoing.Exchanged) receiver);
            }
        }
    }

    private void send(Batch batch, Outgoing.Exchanged to) {
        Batch changes = graph.takesNetChanges(to.exchange().edge().to()) ? UpdatePairs.withoutUnchanged(batch) : batch;
        if (changes != null) {
            to.outbox().add(changes);
        }
    }

    @Override
    public @Nullable BitSet neededColumns(int planNodeId) {
        return planNodeId == node.planNodeId() ? graph.neededColumns(node.index()) : null;
    }

    private long movesTo() {
        if (incoming.isEmpty()) {
            return watermarkMillis;
        }
        combined.reset();
        for (Incoming sender : incoming) {
            addWatermark(sender);
        }
        return combined.combined(watermarkMillis);
    }

    private void addWatermark(Incoming sender) {
        if (sender instanceof Incoming.FromInstance from) {
            Instance other = from.sender();
            combined.add(other.expectsRows ? Watermarks.UNKNOWN : other.outputWatermarkMillis, other.isIdle);
        } else {
            Exchange exchange = ((Incoming.FromExchange) sender).exchange();
            combined.add(exchange.watermarkMillis(), exchange.isIdle());
        }
    }

    /** Whether the watermark of an input moves, of those that the operator follows; if {@code take}, it does so now. */
    private boolean moveInputs(boolean take) {
        boolean moves = false;
        for (int input = 0; input < inputWatermarks.length; input++) {
            combined.reset();
            for (Incoming sender : incoming) {
                if (sender.input() == input) {
                    addWatermark(sender);
                }
            }
            long movedTo = combined.combined(inputWatermarks[input]);
            moves |= movedTo != inputWatermarks[input];
            if (take) {
                inputWatermarks[input] = movedTo;
            }
        }
        return moves;
    }

    /** For the instance of a split: its source knows how far event time has come. */
    void advanceWatermark(long millis) {
        watermarkMillis = Math.max(watermarkMillis, millis);
        outputWatermarkMillis = watermarkMillis;
    }

    /** For the instance of a split: nothing more comes from it. */
    void endInput() {
        watermarkMillis = Watermarks.END_OF_INPUT;
        outputWatermarkMillis = Watermarks.END_OF_INPUT;
    }

    /** For an instance of a split: whether its input has ended, and it has no rows, timers or state left. */
    boolean isDone() {
        return outputWatermarkMillis == Watermarks.END_OF_INPUT
                && inbox.isEmpty()
                && leftOut.count() == 0
                && leftOut.lostEvents() == 0
                && !(operator instanceof OperatorOfSink sink && sink.hasWithheldRows())
                && nextTimerMillis == Long.MAX_VALUE
                && (!ResultsInState.isStateful(node) || operator.stateRows() == 0);
    }

    /** It takes part in no further epoch. */
    void release() {
        share.release();
        operator.close();
    }

    /** A snapshot may have been written with a larger budget, or by a release without one. */
    void fitRestoredState() {
        share.afterRestore();
    }

    /** Sets what a snapshot says of the watermark. */
    void restoreTime(long watermark, long outputWatermark, boolean idle) {
        watermarkMillis = watermark;
        outputWatermarkMillis = outputWatermark;
        isIdle = idle;
        nextTimerMillis = operator.nextTimerMillis();
    }

    /** The restored state is that after this epoch; until then this instance takes no part in epochs. */
    void hasSeen(long epoch) {
        seenEpoch = epoch;
    }

    void forgetWatermark() {
        operator.forgetWatermark();
        restoreTime(Watermarks.UNKNOWN, Watermarks.UNKNOWN, isIdle);
    }

    long outputWatermarkMillis() {
        return outputWatermarkMillis;
    }

    boolean isIdle() {
        return isIdle;
    }

    long nextTimerMillis() {
        return nextTimerMillis;
    }

    long rowsIn() {
        return rowsIn;
    }

    long rowsOut() {
        return rowsOut;
    }

    long lateRows() {
        return lateRows;
    }

    @Override
    public ExternalCalls externalCalls() {
        if (isOpen && calls == null) {
            throw new IllegalStateException(node.name() + " has not asked for its external calls when it was opened");
        }
        RecordedCalls made = calls == null ? new RecordedCalls(keepsAnswers) : calls;
        calls = made;
        return made;
    }

    @Nullable
    RecordedCalls calls() {
        return calls;
    }

    @Override
    public boolean fitsInMemory(long stateBytes) {
        return share.canPin(stateBytes);
    }

    @Override
    public PartitionCursors table(int scan) {
        return tables.ofScan(scan);
    }

    @Override
    public String split() {
        return id.split();
    }

    @Override
    public ColdState coldState() {
        return share.cold();
    }

    @Override
    public EpochClock clock() {
        return clock;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public void countLateRows(int rows) {
        lateRows += rows;
    }

    /** An exchange takes its watermark when its receivers' level begins, so its senders see that of the epoch before. */
    @Override
    public long downstreamWatermark() {
        long smallest = outgoing.isEmpty() ? Watermarks.UNKNOWN : Watermarks.END_OF_INPUT;
        for (Outgoing receiver : outgoing) {
            smallest = Math.min(
                    smallest,
                    receiver instanceof Outgoing.Exchanged to ? to.exchange().watermarkMillis() : Watermarks.UNKNOWN);
        }
        return smallest;
    }

    @Override
    public long watermark() {
        return watermarkMillis;
    }

    @Override
    public long inputWatermark(int input) {
        return inputWatermarks[input];
    }

    @Nullable
    OperatorOfSink sink() {
        return operator instanceof OperatorOfSink sink ? sink : null;
    }
}
