package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.align.Cut;
import io.millrace.engine.epoch.EpochCut;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Transition;
import io.millrace.engine.table.TableCursors;
import io.millrace.spill.MemoryPool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Where readers and the epoch loop meet: a queue of decoded batches for every split of every source. Readers pause when too
 * much is queued for their source, and wake the loop when they have added something. One lock for all; it is taken once a batch. Members
 * that are not private are shared with {@link FeedOutput}, the readers' end.
 */
final class SourceFeeds {
    final ReentrantLock lock = new ReentrantLock();
    private final Condition wake = lock.newCondition();
    final Condition room = lock.newCondition();
    private final SortedMap<Integer, SourceFeed> feeds = new TreeMap<>();
    volatile @Nullable RecordedEpochs recorded;
    private volatile @Nullable Throwable failure;
    private volatile boolean isStopping;
    private final MemoryPool.Lease memory;
    private final CutInput cutInput = new CutInput(feeds);
    volatile boolean keepsRowPositions;
    volatile List<Transition.Skip> skips = List.of();
    volatile BiConsumer<SplitName, String> onLoss = (split, reason) -> {
        throw SplitOutput.gap(reason);
    };
    volatile long downtimeMillis;

    private final List<PolledReading> polled = new CopyOnWriteArrayList<>();
    private volatile Runnable onChange = () -> {};
    private volatile boolean isHurried;

    /** The sources that read shared tables. */
    private volatile Set<Integer> shared = Set.of();

    /** Whether anything has happened since the loop last looked {@link #ahead}. */
    private volatile boolean hasChanged = true;

    /** The split whose next batch an epoch that is run again needs; null if none. */
    volatile @Nullable SplitName awaited;

    /** What is there of that epoch. */
    private List<TakenBatch> again = new ArrayList<>();

    /** With a limit for each source only. */
    SourceFeeds() {
        this(new MemoryPool(Long.MAX_VALUE).lease());
    }

    /** @param memory counts what is queued; the caller closes it */
    SourceFeeds(MemoryPool.Lease memory) {
        this.memory = memory;
    }

    /** Epochs that will be taken first, as they were; said before a reader starts. */
    void expect(RecordedEpochs epochs) {
        recorded = epochs;
    }

    /** What the loop finds when it looks: everything in the order in which it is to be applied. */
    record Taken(
            List<EpochRecord.Opened> opened,
            List<TakenBatch> batches,
            List<SplitName> finishedSplits,
            List<Integer> finishedSources,
            boolean allFinished) {
        static final Taken NOTHING = new Taken(List.of(), List.of(), List.of(), List.of(), false);

        boolean isEmpty() {
            return opened.isEmpty() && batches.isEmpty() && finishedSplits.isEmpty() && finishedSources.isEmpty();
        }

        Taken withBatches(List<TakenBatch> others) {
            return new Taken(opened, others, finishedSplits, finishedSources, allFinished);
        }

        List<EpochRecord.Range> ranges() {
            List<EpochRecord.Range> ranges = new ArrayList<>();
            for (TakenBatch each : batches) {
                SourceBatch batch = each.batch();
                ranges.add(new EpochRecord.Range(
                        new SplitName(each.source(), batch.split()), batch.from(), batch.to(), batch.digest()));
            }
            return ranges;
        }
    }

    record TakenBatch(int source, SourceBatch batch) {
        boolean isOf(SplitName split) {
            return source == split.source() && batch.split().equals(split.split());
        }
    }

    /** Must be called for all readers of all sources before any of them starts. */
    void addReader(int source) {
        lock.lock();
        try {
            SourceFeed feed = feeds.computeIfAbsent(source, key -> new SourceFeed(memory));
            feed.readersRunning++;
            feed.readersSilent++;
        } finally {
            lock.unlock();
        }
    }

    /** A source without readers has ended before it began. */
    void addSource(int source) {
        lock.lock();
        try {
            feeds.computeIfAbsent(source, key -> new SourceFeed(memory));
        } finally {
            lock.unlock();
        }
    }

    /** The end at which a source's readers put their batches. */
    SplitOutput output(int source) {
        return new FeedOutput(this, source);
    }

    SourceFeed feed(int source) {
        SourceFeed feed = feeds.get(source);
        if (feed == null) {
            throw new IllegalStateException("source " + source + " is not known");
        }
        return feed;
    }

    /** A reader has returned; without having opened a split, if there was none for it. */
    void readerDone(int source, SplitOutput output) {
        lock.lock();
        try {
            SourceFeed feed = feed(source);
            feed.readersRunning--;
            if (!((FeedOutput) output).hasAnnounced()) {
                feed.readersSilent--;
            }
            signalLocked();
        } finally {
            lock.unlock();
        }
    }

    /** Something failed: the loop learns of it when it looks next. */
    void fail(Throwable cause) {
        lock.lock();
        try {
            if (failure == null) {
                failure = cause;
            }
            signalLocked();
        } finally {
            lock.unlock();
        }
    }

    /** The loop shall return, even though nothing is there. */
    void stop() {
        lock.lock();
        try {
            isStopping = true;
            signalLocked();
        } finally {
            lock.unlock();
        }
    }

    boolean isStopping() {
        return isStopping;
    }

    /** What went wrong elsewhere; null if nothing has. */
    @Nullable
    Throwable failure() {
        return failure;
    }

    /** Whether all readers of a source have said which splits they have. */
    boolean hasAnnounced(int source) {
        lock.lock();
        try {
            return feed(source).readersSilent == 0;
        } finally {
            lock.unlock();
        }
    }

    /** The rows that are read and that no epoch has taken yet, by split. */
    Map<String, Long> queuedRows(int source) {
        return locked(() -> feeds.getOrDefault(source, new SourceFeed(memory)).queuedRows());
    }

    /** How far epochs have taken each split of a source. */
    Map<String, Long> positions(int source) {
        return locked(() -> {
            Map<String, Long> positions = new HashMap<>();
            feed(source).queues.forEach((split, queue) -> positions.put(split, queue.position()));
            return positions;
        });
    }

    /** How far the readers have handed over each split of a source. */
    Map<String, Long> queueEnds(int source) {
        return locked(() -> feed(source).queueEnds());
    }

    /** Whether epochs have taken the events before these positions, and know which splits have opened and ended. */
    boolean isTakenUpTo(int source, Map<String, Long> positions) {
        return locked(() -> feed(source).isTakenUpTo(positions));
    }

    /** Waits until there is something to take, the source ends, a stop or a failure; at most the time given. */
    void await(long maxMillis) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long leftNanos = TimeUnit.MILLISECONDS.toNanos(maxMillis);
            while (leftNanos > 0 && failure == null && !isStopping && !hasSomething()) {
                leftNanos = wake.awaitNanos(leftNanos);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Whether every reader has opened its splits. Before that no row is taken: a split that is not known yet cannot hold
     * the watermark back, and its first rows would be late.
     */
    private boolean allHaveAnnounced() {
        for (SourceFeed feed : feeds.values()) {
            if (feed.readersSilent > 0) {
                return false;
            }
        }
        return true;
    }

    private boolean hasSomething() {
        SplitName split = awaited;
        if (split != null) {
            return isThere(split) || hasEnded(split);
        }
        boolean allDone = true;
        boolean allAnnounced = allHaveAnnounced();
        for (SourceFeed feed : feeds.values()) {
            if (!feed.opened.isEmpty() || !feed.drainedSplits().isEmpty()) {
                return true;
            }
            for (SplitQueue queue : feed.queues.values()) {
                if (allAnnounced && !queue.isHeldBack() && !queue.isEmpty()) {
                    return true;
                }
            }
            allDone &= feed.readersRunning == 0;
        }
        return allDone;
    }

    /** What waits for an epoch. It counts as a look for {@link #hasChanged}. */
    EpochPace.Backlog backlog(long nowNanos) {
        return locked(() -> {
            hasChanged = false;
            long rows = 0;
            long ageNanos = 0;
            boolean isUrgent = false;
            for (SourceFeed feed : feeds.values()) {
                isUrgent |= feed.isUrgent();
                for (SplitQueue queue : feed.queues.values()) {
                    rows += queue.rows();
                    ageNanos = Math.max(ageNanos, queue.ageNanos(nowNanos));
                }
            }
            return new EpochPace.Backlog(rows, ageNanos, isUrgent);
        });
    }

    /** Lets readers read ahead far enough to fill an epoch of so many rows. */
    void readAhead(int epochRows) {
        lock.lock();
        try {
            feeds.values().forEach(feed -> feed.epochRows = epochRows);
            signalRoom();
        } finally {
            lock.unlock();
        }
    }

    /** Takes what an epoch gets. */
    Taken take(int maxRows) {
        return locked(() -> taken(allHaveAnnounced() ? takeBatches(maxRows) : List.of()));
    }

    /** See {@link SourceFeed#dropEnded}. Not while {@link BoundedCuts} compares the splits with those of another version. */
    void dropEnded() {
        lock.lock();
        try {
            feeds.values().forEach(SourceFeed::dropEnded);
        } finally {
            lock.unlock();
        }
    }

    /** Readers are to say where each row is, so that batches can be cut anywhere; said before a reader starts. */
    void keepRowPositions() {
        keepsRowPositions = true;
    }

    /** Sets what {@link SplitOutput#lost} and {@link SplitOutput#downtimeMillis} do; called before a reader starts. */
    void watchLosses(BiConsumer<SplitName, String> handler, long downtime) {
        onLoss = handler;
        downtimeMillis = downtime;
    }

    /** Leaves events out; said before a reader starts. */
    void skip(List<Transition.Skip> ranges) {
        skips = ranges;
        if (!ranges.isEmpty()) {
            keepRowPositions();
        }
    }

    /** Has a source read its shared table, if it has one; said before its readers are created. */
    void share(GraphNode.SourceNode node, TableCursors tables) {
        shared = tables.sources();
        List<Transition.Skip> own = skips;
        tables.share(node, own, batch -> SkippedEvents.without(own, batch));
    }

    boolean isShared(int source) {
        return shared.contains(source);
    }

    /** The queues of all splits; null until every reader has opened its splits. */
    @Nullable
    List<CutInput.Queue> queues() {
        lock.lock();
        try {
            hasChanged = false;
            return allHaveAnnounced() ? cutInput.queues() : null;
        } finally {
            lock.unlock();
        }
    }

    /** See {@link CutInput#takeWithin}. */
    Taken takeWithin(Map<SplitName, Long> limits, int maxRows, List<CutInput.Queue> known) {
        return locked(() -> {
            Taken taken = taken(cutInput.takeWithin(limits, maxRows, known));
            hasChanged |= !taken.isEmpty();
            signalRoom();
            return taken;
        });
    }

    /** What has been read ahead; null until every reader has opened its splits. */
    CutInput.@Nullable Ahead ahead(int maxRows, Function<SplitName, @Nullable String> logIds) {
        lock.lock();
        try {
            hasChanged = false;
            return allHaveAnnounced() ? cutInput.ahead(maxRows, logIds) : null;
        } finally {
            lock.unlock();
        }
    }

    /** What an epoch takes toward a cut, and whether that is all of it. */
    record Toward(Taken taken, boolean isComplete, CutInput.Ahead after) {}

    /**
     * Null while the readers have yet to reach the cut, and have room to do so.
     *
     * @param partRows how many rows an epoch takes of a cut that does not fit into memory
     */
    @Nullable
    Toward takeToward(Cut cut, int maxRows, int partRows, Function<SplitName, @Nullable String> logIds) {
        lock.lock();
        try {
            boolean isComplete = cutInput.want(cut);
            if (!isComplete && !cutInput.overflows()) {
                signalRoom();
                return null;
            }
            Taken taken = taken(isComplete ? cutInput.takeAll(cut, maxRows) : cutInput.takePart(cut, partRows));
            if (isComplete) {
                cutInput.wantNothing();
            }
            CutInput.Ahead after = cutInput.ahead(0, logIds);
            hasChanged |= !isComplete || !cut.isNewest() || after.hasNews() || !cutInput.isEmpty();
            return new Toward(taken, isComplete, after);
        } finally {
            lock.unlock();
        }
    }

    CutInput.Rest rest(Cut cut) {
        return locked(() -> cutInput.rest(cut));
    }

    void changeInput(Consumer<CutInput> change) {
        lock.lock();
        try {
            change.accept(cutInput);
        } finally {
            lock.unlock();
        }
    }

    /** The splits that have not reached the cut that is waited for. */
    List<SplitName> shortSplits() {
        return locked(cutInput::shortSplits);
    }

    void abandonCut() {
        lock.lock();
        try {
            cutInput.wantNothing();
            hasChanged = true;
            signalRoom();
        } finally {
            lock.unlock();
        }
    }

    /** Whether something has happened since the last look {@link #ahead}. */
    boolean hasChanged() {
        return hasChanged;
    }

    /** Whether there is something to take, or all sources have ended. */
    boolean isReady() {
        return locked(this::hasSomething);
    }

    /** Whether the reader of a shared table has nothing queued, and has yet to reach a position. */
    boolean isAnyEmptyBefore(ToLongFunction<SplitName> positions) {
        return locked(() -> {
            for (int source : shared) {
                for (Map.Entry<String, SplitQueue> split : feed(source).queues.entrySet()) {
                    SplitQueue queue = split.getValue();
                    if (queue.isEmpty()
                            && queue.position() < positions.applyAsLong(new SplitName(source, split.getKey()))) {
                        return true;
                    }
                }
            }
            return false;
        });
    }

    /** Whether batches are queued, and all are from these sources. */
    boolean hasOnlyRowsOf(Set<Integer> sources) {
        return locked(() -> {
            boolean hasRows = false;
            for (Map.Entry<Integer, SourceFeed> entry : feeds.entrySet()) {
                if (!entry.getValue().isDrained()) {
                    if (!sources.contains(entry.getKey())) {
                        return false;
                    }
                    hasRows = true;
                }
            }
            return hasRows;
        });
    }

    /** @param wake has the loop look soon; it is called under the lock */
    void onChange(Runnable wake) {
        onChange = wake;
    }

    void addPolled(PolledReading reading) {
        polled.add(reading);
    }

    /** Says whether a statement waits for the newest events, so that no reader may leave them for later. */
    void hurry(boolean isAwaited) {
        boolean was = isHurried;
        isHurried = isAwaited;
        if (isAwaited && !was) {
            polled.forEach(PolledReading::wake);
        }
    }

    boolean isHurried() {
        return isHurried;
    }

    private void signalRoom() {
        room.signalAll();
        polled.forEach(PolledReading::onRoom);
    }

    /** Has the loop look again. From any thread. */
    void signal() {
        lock.lock();
        try {
            signalLocked();
        } finally {
            lock.unlock();
        }
    }

    void signalLocked() {
        hasChanged = true;
        wake.signal();
        onChange.run();
    }

    <T> T locked(Supplier<T> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }

    /** The batches, with the splits and sources that have been opened or have ended. */
    private Taken taken(List<TakenBatch> batches) {
        List<EpochRecord.Opened> opened = new ArrayList<>();
        List<SplitName> finishedSplits = new ArrayList<>();
        List<Integer> finishedSources = new ArrayList<>();
        boolean allFinished = true;
        for (Map.Entry<Integer, SourceFeed> entry : feeds.entrySet()) {
            SourceFeed feed = entry.getValue();
            feed.opened.forEach((split, position) ->
                    opened.add(new EpochRecord.Opened(new SplitName(entry.getKey(), split), position)));
            feed.opened.clear();
            boolean hasEnded = feed.readersRunning == 0 && feed.isDrained();
            for (String split : feed.drainedSplits()) {
                // Its last rows tell the time before its end does: more splits may follow, and go on from there.
                SplitName name = new SplitName(entry.getKey(), split);
                if (hasEnded || batches.stream().noneMatch(each -> each.isOf(name))) {
                    feed.finished.remove(split);
                    finishedSplits.add(name);
                }
            }
            if (hasEnded && !feed.isEndTaken) {
                feed.isEndTaken = true;
                finishedSources.add(entry.getKey());
            }
            allFinished &= hasEnded;
        }
        return new Taken(opened, batches, finishedSplits, finishedSources, allFinished);
    }

    /**
     * Takes what the epoch took when it ran before the restart.
     *
     * @return null as long as some of it is not there
     */
    @Nullable
    List<TakenBatch> takeAgain(EpochRecord epoch) {
        lock.lock();
        try {
            awaited = null;
            for (EpochRecord.Range range :
                    epoch.ranges().subList(again.size(), epoch.ranges().size())) {
                SplitName split = range.split();
                if (!isThere(split)) {
                    if (hasEnded(split)) {
                        throw RecordedEpochs.gone(range, "nothing");
                    }
                    awaited = split;
                    return null;
                }
                SourceBatch batch = Objects.requireNonNull(
                                feed(split.source()).queues.get(split.split()))
                        .remove();
                RecordedEpochs.check(range, batch);
                again.add(new TakenBatch(split.source(), batch));
            }
            List<TakenBatch> taken = again;
            again = new ArrayList<>();
            return taken;
        } finally {
            signalRoom();
            lock.unlock();
        }
    }

    /** About how much {@link #takeAgain} will hold, judging by the batches that have been read. */
    long bytesToTakeAgain(EpochRecord epoch) {
        return locked(() -> {
            long bytes = 0;
            for (EpochRecord.Range range : epoch.ranges()) {
                SplitQueue queue =
                        feed(range.split().source()).queues.get(range.split().split());
                bytes += queue == null
                        ? 0
                        : queue.estimatedBytes(Math.min(Limits.BATCH_ROWS, range.to() - range.from()));
            }
            return bytes;
        });
    }

    private boolean isThere(SplitName split) {
        SplitQueue queue = feed(split.source()).queues.get(split.split());
        return queue != null && !queue.isEmpty();
    }

    private boolean hasEnded(SplitName split) {
        SourceFeed feed = feed(split.source());
        return feed.readersRunning == 0 || feed.finished.contains(split.split());
    }

    /** Wakes readers that wait for room, which {@link #take} has made. */
    void wakeReaders() {
        lock.lock();
        try {
            signalRoom();
        } finally {
            lock.unlock();
        }
    }

    private List<TakenBatch> takeBatches(int maxRows) {
        List<Integer> sources = new ArrayList<>();
        List<SplitQueue> queues = new ArrayList<>();
        List<int[]> rows = new ArrayList<>();
        feeds.forEach((source, feed) -> feed.queues.values().forEach(queue -> {
            sources.add(source);
            queues.add(queue);
            rows.add(queue.rowsToTake());
        }));
        int[] take = EpochCut.batchesToTake(rows.toArray(int[][]::new), maxRows);
        List<TakenBatch> taken = new ArrayList<>();
        for (int i = 0; i < take.length; i++) {
            for (int j = 0; j < take[i]; j++) {
                taken.add(new TakenBatch(sources.get(i), queues.get(i).remove()));
            }
        }
        return taken;
    }

    /** Epochs take nothing of these splits from now on, and again of those that are not named any more. */
    void holdBack(Set<SplitName> splits) {
        lock.lock();
        try {
            feeds.forEach((source, feed) -> feed.queues.forEach(
                    (split, queue) -> queue.holdBack(splits.contains(new SplitName(source, split)))));
            signalRoom();
        } finally {
            lock.unlock();
        }
    }
}
