package io.millrace.engine.run;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.EpochInputs;
import io.millrace.dataflow.Lineage;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.journal.RowJournal;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.LostInput;
import io.millrace.engine.recovery.SavedState;
import io.millrace.engine.recovery.SnapshotExtent;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.engine.recovery.UnusableStateException;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a pipeline outlive its process: finds where an earlier one was, says what of an epoch has arrived already, and
 * writes snapshots bit by bit between epochs. Of the loop's thread, but for what the commit thread asks.
 */
final class LastingState implements AutoCloseable, StateKeeper.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(LastingState.class);

    /** Epochs wait for so long at most while parts of a snapshot are taken, unless a single part takes longer. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

    /** A snapshot that would be premature is considered again after so long. */
    private static final long POSTPONE_MILLIS = 4_000;

    /** How often a snapshot that waits for the disk or for the sinks is looked at while no epoch runs. */
    private static final long LOOK_MILLIS = 10;

    /** Parts that wait for the disk hold the next ones up. */
    private static final long MAX_QUEUED_BYTES = 64L << 20;

    /**
     * The pause after a snapshot, as a multiple of the time that capturing it took, so that large state does not take all the time.
     * The wait for its epochs to be delivered does not count: it can last as long as the outage of a sink.
     */
    private static final int MIN_REST = 10;
    /** A standby has the state already, and waits while a last snapshot is written. */
    private static final long MAX_BYTES_BEFORE_STANDBY = 4L << 20;

    /** A snapshot that saves the replay of so many rows does not wait for a slot. */
    private static final long MANY_ROWS = 100_000;

    /** Snapshots that are {@linkplain #isPremature premature} are so many intervals apart. */
    private static final int MAX_INTERVALS_APART = 30;

    /** Nobody waits for the epochs of a load, and a snapshot that is spread over many of them saves little of a replay. */
    private static final long LOAD_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StateSettings settings;
    private final Graph graph;
    private final Dataflow dataflow;
    private final StateKeeper keeper;
    private final UnsyncedInputs inputs;
    private final ReplayCheck replayCheck;
    private final SinkHolds holds;
    private final SinkJournals journals;

    /** By sink that remembers its epochs, the last one that it had when the pipeline started. */
    private final Map<Integer, Long> remembered;

    /** The first epoch whose results were still withheld at the restart. */
    private final long firstWithheld;

    private volatile @Nullable SavedState saved;
    private final FrontierTracker positions = new FrontierTracker();
    private long nextSnapshotMillis = Long.MIN_VALUE;
    private long beganMillis;
    private long captureMillis;
    private long lastSnapshotEpoch;
    private @Nullable Capture capture;
    private StateKeeper.@Nullable Snapshot snapshot;
    private long lastCapturedEpoch;
    private boolean isAdopted;
    private volatile boolean isSnapshotRequested;
    private @Nullable SnapshotSlots slots;

    /** Whether the next snapshot begins at {@link #nextSnapshotMillis} without asking for a slot. */
    private boolean hasSlot;

    private long rowsSinceSnapshot;
    private long computedNanosSinceSnapshot;
    private long epochBeganNanos;

    private LastingState(
            StateSettings settings,
            Graph graph,
            Dataflow dataflow,
            Map<Integer, Long> remembered,
            SinkHolds holds,
            @Nullable SavedState saved) {
        this.holds = holds;
        Outputs outputs = settings.outputs();
        this.journals = new SinkJournals(
                graph,
                settings.folder(),
                outputs == null ? List.of() : outputs.destinations(),
                holds.hidden().names());
        this.settings = settings;
        this.graph = graph;
        this.dataflow = dataflow;
        this.remembered = remembered;
        this.saved = saved;
        long last = saved == null ? 0 : saved.lastEpoch();
        long delivered = saved == null ? 0 : EpochRecord.lastDelivered(saved.epochs(), last);
        this.firstWithheld = delivered < last ? delivered + 1 : Long.MAX_VALUE;
        this.replayCheck = new ReplayCheck(graph, settings.folder(), this::isDelivered);
        this.keeper = new StateKeeper(
                settings.folder(),
                graph.keys(),
                saved == null ? 1 : saved.firstEpoch(),
                saved == null ? 1 : saved.nextEpoch(),
                saved == null ? 0 : saved.arrived(),
                holds.forRecovery(remembered),
                settings.isSynced());
        this.inputs = new UnsyncedInputs(graph, keeper);
        keeper.listen(this);
        dataflow.keepRowsOf(journals.tables());
        dataflow.follow(holds.transition());
    }

    /**
     * Takes the destinations over from whoever wrote them before; called when the sinks are open.
     *
     * @return by sink that remembers its epochs, the last one that it has
     */
    static Map<Integer, Long> resumeSinks(StateSettings settings, Graph graph, HiddenTables hidden) {
        Map<Integer, Long> remembered = new TreeMap<>();
        hidden.rememberingSinks().forEach(sink -> remembered.put(sink, 0L));
        Map<String, Integer> writers = new TreeMap<>();
        for (GraphNode.SinkNode node : graph.sinks()) {
            if (hidden.names().contains(node.table())) {
                continue;
            }
            int number = writers.merge(node.table(), 1, Integer::sum);
            Lineage lineage = settings.folder().lineage().ofInsert(number);
            TableCalls.write(node.table(), () -> node.sink().resume(lineage))
                    .ifPresent(epoch -> remembered.put(node.index(), epoch));
        }
        return remembered;
    }

    /** Goes on with the dataflow of a standby; null if that does not fit what is there. */
    static @Nullable LastingState adopt(
            StateSettings settings,
            Graph graph,
            Dataflow dataflow,
            Map<Integer, Long> remembered,
            SinkHolds holds,
            SnapshotExtent state) {
        SavedState saved = SavedState.after(
                state, settings.folder(), graph.keys(), holds.forRecovery(remembered), new SourceInputs(graph));
        if (saved == null) {
            return null;
        }
        dataflow.writeTo(graph);
        LastingState adopted = new LastingState(settings, graph, dataflow, remembered, holds, saved);
        adopted.openJournals(saved);
        adopted.keeper.goesOnFrom(saved);
        adopted.positions.restore(saved.sources());
        adopted.lastSnapshotEpoch =
                Objects.requireNonNull(adopted.keeper.last()).epoch() - 1;
        adopted.isAdopted = true;
        return adopted;
    }

    /** Finds what is there and brings the dataflow to where it was, before anything is read. */
    static LastingState open(
            StateSettings settings, Graph graph, Dataflow dataflow, Map<Integer, Long> remembered, SinkHolds holds)
            throws InterruptedException {
        try {
            return find(settings, graph, dataflow, remembered, holds);
        } catch (MillraceException e) {
            throw UnusableStateException.of(e);
        }
    }

    private static LastingState find(
            StateSettings settings, Graph graph, Dataflow dataflow, Map<Integer, Long> remembered, SinkHolds holds)
            throws InterruptedException {
        if (SavedState.hasOtherNodes(settings.folder(), graph.keys(), graph.cursorKeys())) {
            ReplayCheck.rebuildIfPossible(graph, "its state has copies of tables that are shared here");
        }
        SavedState saved = SavedState.find(
                settings.folder(), graph.keys(), holds.forRecovery(remembered), new SourceInputs(graph));
        if (saved != null
                && saved.hasLost()
                && (remembered.size() < graph.sinks().size()
                        || saved.isBehind(holds.forRecovery(remembered).values()))) {
            ReplayCheck.rebuildIfPossible(graph, "the end of its input or of its epoch log was lost");
        }
        dataflow.keepAnswers();
        dataflow.useBudget(settings.budget());
        dataflow.spillBeside(settings.folder());
        LastingState opened = new LastingState(settings, graph, dataflow, remembered, holds, saved);
        if (saved == null) {
            StateCalls.run(settings.folder(), opened.journals::begin);
            opened.saveNow(1);
            if (opened.keeper.last() == null) { // epochs would be recorded that nothing could be run again on
                throw new MillraceException(
                                ErrorCode.IO,
                                "the pipeline's state cannot be written: " + opened.keeper.snapshotFailure(),
                                "Check the folder's permissions and the free disk space.",
                                null)
                        .with("path", settings.folder().path());
            }
        } else {
            opened.openJournals(saved);
            opened.restore(saved);
        }
        return opened;
    }

    private void openJournals(SavedState from) {
        StateCalls.run(settings.folder(), () -> {
            holds.hidden().restoreJournals(journals, settings.folder(), from.arrived());
            journals.dropOthers();
            discardLostEpochs(from);
        });
    }

    /** A journal can outlast the records of its last epochs. Their rows stay in it only if the sink may have them. */
    private void discardLostEpochs(SavedState from) throws IOException {
        long last = from.lastEpoch();
        for (String table : journals.tables()) {
            RowJournal journal = journals.journal(table);
            boolean mayHaveThem = graph.sinksOf(table).stream()
                    .map(GraphNode.SinkNode::index)
                    .anyMatch(sink ->
                            !holds.isHeld(sink, last + 1) && remembered.getOrDefault(sink, Long.MAX_VALUE) > last);
            if (!mayHaveThem) {
                journal.discardAfter(last, from.firstEpoch());
            } else if (from.hasLost()
                    && !from.isBehind(remembered.values())
                    && journal.hasRowsAfter(last, from.firstEpoch())) {
                LostInput.mark(settings.folder());
            }
        }
    }

    private void restore(SavedState from) {
        from.restoreTo(dataflow::restore);
        keeper.goesOnFrom(from);
        positions.restore(from.sources());
        lastSnapshotEpoch = dataflow.epoch();
    }

    /** Where the pipeline goes on; null if it begins. */
    @Nullable
    Resumed resumed() {
        SavedState from = saved;
        if (from == null || from.nextEpoch() == 1) {
            return null;
        }
        List<EpochRecord> again = from.epochs();
        long atMillis = again.isEmpty()
                ? dataflow.clockMillis()
                : again.get(again.size() - 1).processingTimeMillis();
        return new Resumed(from.nextEpoch() - 1, atMillis, from.stateBytes(), isAdopted);
    }

    /** The epochs that have to be run again first. */
    List<EpochRecord> recorded() {
        SavedState from = saved;
        return from == null ? List.of() : from.epochs();
    }

    /** Fails unless a recorded epoch may run with the batches that were read for it. */
    void verify(EpochRecord epoch, List<SourceFeeds.TakenBatch> batches) {
        replayCheck.verify(epoch, batches);
    }

    /** Fails unless the pipeline may continue without events that it has never read. From any thread. */
    void lost(SplitName split, String reason) {
        replayCheck.verifyUnread(split, reason);
    }

    /** How long ago the last epoch ran; 0 if none has. */
    long downtimeMillis(long nowMillis) {
        Resumed from = resumed();
        long lastMillis = from == null ? dataflow.clockMillis() : from.atMillis();
        return lastMillis <= 0 ? 0 : Math.max(0, nowMillis - lastMillis);
    }

    /** Whether no sink needs the rows of an epoch again. One that remembers an earlier epoch may have had no rows in this one. */
    private boolean isDelivered(long epoch) {
        return epoch < firstWithheld
                && graph.sinks().stream()
                        .allMatch(node -> hasArrived(node.index(), epoch)
                                || (hasArrived(epoch) && !node.sink().gathers()));
    }

    /** The epochs to run again have run. */
    void caughtUp() {
        settings.folder().endAcceptance();
        SavedState from = saved;
        saved = from == null ? null : from.withoutEpochs();
    }

    /** Connects the keyed sinks with what is known of their destinations; before the first epoch. */
    LostRows watchDestinations(Runnable onLoss) throws IOException {
        SavedState from = saved;
        return DestinationWatches.connect(
                graph,
                settings,
                journals,
                holds.pending(Destination.Kind.KEYED),
                from == null ? null : from.arrived(),
                onLoss);
    }

    /** The number of the next epoch that is new. */
    long nextEpoch() {
        SavedState from = saved;
        return from == null ? 1 : from.nextEpoch();
    }

    /** Where the splits of a source are read from when the pipeline starts. */
    Map<String, Long> start(int source) {
        return positions.start(source, recorded());
    }

    /** Whether it has been read before, so that it is not new to the pipeline. */
    boolean isKnown(SplitName split) {
        return positions.has(split);
    }

    /** Snapshots are written in the background from now on, in turns with those of other pipelines. */
    void startWriting(SnapshotSlots shared) {
        slots = shared;
        keeper.start();
    }

    void beforeEpoch() {
        epochBeganNanos = settings.nanoTime().getAsLong();
    }

    /** An epoch has taken this. */
    void took(EpochRecord epoch, long rows) {
        rowsSinceSnapshot += rows;
        computedNanosSinceSnapshot += settings.nanoTime().getAsLong() - epochBeganNanos;
        if (hasSlot && rowsSinceSnapshot >= MANY_ROWS) {
            requestSnapshot();
        }
        positions.took(epoch);
        // Until a snapshot has the source's notes, nothing says which log such a position belongs to, or what was
        // skipped.
        if (epoch.opened().stream().anyMatch(opened -> opened.position() > 0)) {
            requestSnapshot();
        }
    }

    /** Whether a sink had its rows of an epoch before the restart, or from another version. From any thread. */
    boolean hasArrived(int sink, long epoch) {
        Long last = remembered.get(sink);
        return holds.isHeld(sink, epoch) || (last == null ? hasArrived(epoch) : epoch <= last);
    }

    /** Whether all of an epoch had arrived before the restart. From any thread. */
    boolean hasArrived(long epoch) {
        SavedState from = saved;
        return from != null && epoch <= from.arrived();
    }

    /** Whether the epoch ran before the restart. From any thread. */
    boolean isRecorded(long epoch) {
        SavedState from = saved;
        return from != null && epoch < from.nextEpoch();
    }

    /** Whether a sink remembers its last epoch. From any thread. */
    boolean remembers(int sink) {
        return remembered.containsKey(sink);
    }

    StateKeeper keeper() {
        return keeper;
    }

    boolean isWarmUp() {
        return settings.isWarmUp();
    }

    SinkHolds holds() {
        return holds;
    }

    SinkJournals journals() {
        return journals;
    }

    /** How far the epochs so far have taken a split. */
    long position(SplitName split) {
        return positions.of(split);
    }

    /**
     * Writes what has to be on disk before an epoch leaves; if that is not possible, the epoch has to wait. On the commit thread.
     *
     * @param waiting the epochs that have run and not left, in order. They share a sync
     */
    boolean record(EpochRecord epoch, List<Dataflow.Staged> staged, Supplier<List<EpochRecord>> waiting) {
        if (!record(epoch)) {
            return false;
        }
        boolean needsSync = false;
        for (Dataflow.Staged rows : staged) {
            needsSync |= needsSyncedInputs(rows.sink(), epoch.epoch());
        }
        if (needsSync
                && !inputs.isSynced(epoch.epoch())
                && !(waiting.get().stream().allMatch(this::record) && keeper.tryWriting(inputs::sync))) {
            return false;
        }
        return journals.tables().isEmpty() || keeper.tryWriting(() -> journals.append(epoch.epoch(), staged));
    }

    private boolean record(EpochRecord epoch) {
        if (!inputs.has(epoch.epoch()) && (isRecorded(epoch.epoch()) || keeper.record(epoch))) {
            inputs.add(epoch);
        }
        return inputs.has(epoch.epoch());
    }

    /** A transactional sink would get the rows of a lost epoch twice, and a keyed one would keep rows that nothing retracts. */
    private boolean needsSyncedInputs(GraphNode.SinkNode node, long epoch) {
        return !hasArrived(node.index(), epoch)
                && (remembers(node.index())
                        ? !node.sink().protect(inputs)
                        : journals.tables().contains(node.table()));
    }

    /** Of the epochs that were handed to the sinks. */
    EpochInputs inputs() {
        return inputs;
    }

    @Override
    public void beforeSnapshotCounts() throws IOException {
        journals.sync();
        inputs.syncEvents();
        for (GraphNode.SinkNode node : graph.sinks()) {
            node.sink().sync();
        }
    }

    @Override
    public void afterSnapshot(long settled) {
        Outputs outputs = settings.outputs();
        if (outputs != null) {
            outputs.afterSnapshot().run();
            try {
                journals.compact(settled);
            } catch (IOException e) {
                LOG.debug("The journals are compacted after a later snapshot.", e);
            }
        }
    }

    /** Has the next snapshot begin at once. From any thread. */
    void requestSnapshot() {
        isSnapshotRequested = true;
    }

    /** When {@link #betweenEpochs} is to be called though no epoch is due. */
    long nextTimerMillis() {
        return (snapshot != null && !isCapturePaused()) || hasNews() ? nextSnapshotMillis : Long.MAX_VALUE;
    }

    /** Takes some of the state, if that is due. */
    void betweenEpochs(long nowMillis) {
        dataflow.stateMemory().relieve();
        if (nextSnapshotMillis == Long.MIN_VALUE) {
            beganMillis = nowMillis;
            nextSnapshotMillis = nowMillis + settings.snapshotIntervalMillis();
        }
        if (isSnapshotRequested && snapshot == null) {
            isSnapshotRequested = false;
            nextSnapshotMillis = nowMillis;
            hasSlot = true;
        }
        if (!hasSlot
                && isSnapshotDue(nowMillis)
                && isPremature(nowMillis)
                && (nowMillis - beganMillis) / MAX_INTERVALS_APART < settings.snapshotIntervalMillis()) {
            nextSnapshotMillis = nowMillis + Math.min(settings.snapshotIntervalMillis(), POSTPONE_MILLIS);
        }
        if (slots != null && !hasSlot && rowsSinceSnapshot < MANY_ROWS && isSnapshotDue(nowMillis)) {
            hasSlot = true;
            nextSnapshotMillis = nowMillis + slots.reserve(settings.snapshotIntervalMillis());
        }
        long beganNanos = settings.nanoTime().getAsLong();
        if (isSnapshotDue(nowMillis)) {
            begin(dataflow.epoch() + 1);
            beganMillis = nowMillis;
        }
        if (snapshot != null && !isCapturePaused()) {
            if (capture != null) {
                captureMillis = isLoading() ? 0 : nowMillis - beganMillis;
            }
            takeSome();
            boolean canContinue = capture != null && keeper.hasRoom(MAX_QUEUED_BYTES);
            nextSnapshotMillis = canContinue ? nowMillis : nowMillis + LOOK_MILLIS;
            snapshot.paused(settings.nanoTime().getAsLong() - beganNanos);
            if (capture == null && snapshot.canCount(lastCapturedEpoch)) {
                snapshot.finish(lastCapturedEpoch);
                snapshot = null;
                nextSnapshotMillis = nowMillis + Math.max(settings.snapshotIntervalMillis(), MIN_REST * captureMillis);
            }
        }
    }

    /**
     * During a load, a snapshot is outdated at once. After little work, it costs more than it saves. But
     * only a snapshot tells a pipeline with a mirror that another machine has taken over.
     */
    private boolean isPremature(long nowMillis) {
        StateKeeper.Saved last = keeper.last();
        return isLoading()
                || (last != null
                        && !settings.folder().hasMirror()
                        && rowsSinceSnapshot < MANY_ROWS
                        && (SnapshotCost.exceedsReplay(last.bytes(), computedNanosSinceSnapshot)
                                || SnapshotCost.waitsForTrickle(
                                        settings.snapshotIntervalMillis(),
                                        nowMillis - beganMillis,
                                        settings.nanoTime().getAsLong() - epochBeganNanos,
                                        computedNanosSinceSnapshot)));
    }

    private boolean isLoading() {
        return dataflow.stateMemory().isFirstLoad();
    }

    private boolean isSnapshotDue(long nowMillis) {
        return snapshot == null && nowMillis >= nextSnapshotMillis && hasNews();
    }

    /** Whether there is something for a snapshot that the one before has not. */
    private boolean hasNews() {
        return dataflow.epoch() > lastSnapshotEpoch && dataflow.isInStep() && !dataflow.isWithholding();
    }

    /** Withheld rows are in no snapshot. A restart computes them again, from the state before their first epoch. */
    private boolean isCapturePaused() {
        return capture != null && dataflow.isWithholding();
    }

    private void begin(long firstEpoch) {
        Map<Integer, Frontier> sources = new TreeMap<>();
        for (GraphNode.SourceNode node : graph.sources()) {
            positions.forget(node.index(), node.source()::hasForgotten);
            sources.put(node.index(), positions.frontier(node.index(), node.source()::notes));
        }
        StateKeeper.Snapshot begun = keeper.begin(firstEpoch, sources);
        Capture taken = dataflow.capture();
        taken.first().forEach(begun::add);
        capture = taken;
        snapshot = begun;
        hasSlot = false;
        rowsSinceSnapshot = 0;
        computedNanosSinceSnapshot = 0;
        lastSnapshotEpoch = dataflow.epoch();
        lastCapturedEpoch = dataflow.epoch();
    }

    private void takeSome() {
        long beganNanos = settings.nanoTime().getAsLong();
        while (capture != null
                && snapshot != null
                && keeper.hasRoom(MAX_QUEUED_BYTES)
                && settings.nanoTime().getAsLong() - beganNanos < (isLoading() ? LOAD_PAUSE_NANOS : PAUSE_NANOS)) {
            StateOutput part = capture.next(dataflow.epoch());
            if (part == null) {
                capture = null;
            } else {
                snapshot.add(part);
                lastCapturedEpoch = dataflow.epoch();
            }
        }
    }

    /** Writes all state at once, and waits for it. */
    private void saveNow(long firstEpoch) throws InterruptedException {
        begin(firstEpoch);
        finishNow(firstEpoch - 1);
    }

    /** @param last the last epoch that the snapshot will have anything of */
    private void finishNow(long last) throws InterruptedException {
        StateKeeper.Snapshot begun = snapshot;
        for (takeSome(); capture != null; takeSome()) {
            TimeUnit.MILLISECONDS.sleep(1); // the disk is behind
        }
        if (begun != null) {
            begun.finish(last);
            begun.await();
        }
        snapshot = null;
    }

    /** All epochs are delivered and no more will run: writes the state once more, if that is required or it is small enough to wait for. */
    void saveLast(long stateBytes, boolean isRequired) throws InterruptedException {
        if (!isRequired
                && (stateBytes > 4 * MAX_QUEUED_BYTES
                        || (stateBytes > MAX_BYTES_BEFORE_STANDBY
                                && settings.folder().isFollowed()))) {
            return;
        }
        if (snapshot != null && !isCapturePaused()) { // one that was begun, perhaps after the very last epoch
            finishNow(dataflow.epoch());
        }
        if (hasNews()) {
            saveNow(dataflow.epoch() + 1);
        }
    }

    @Override
    public void close() {
        keeper.close(journals);
    }
}
