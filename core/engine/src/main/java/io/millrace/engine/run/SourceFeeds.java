package io.millrace.engine.run;

import io.millrace.data.Limits;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.epoch.EpochCut;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Where readers and the epoch loop meet: a queue of decoded batches for every split of every source. Readers wait here when
 * too much is queued for their source, the loop waits here when nothing is. One lock for all; it is taken once a batch.
 */
final class SourceFeeds {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition wake = lock.newCondition();
    private final Condition room = lock.newCondition();
    private final SortedMap<Integer, Feed> feeds = new TreeMap<>();
    private volatile @Nullable RecordedEpochs recorded;
    private @Nullable Throwable failure;
    private boolean isStopping;

    /** The split whose next batch an epoch that is run again needs; null if none. */
    private volatile @Nullable SplitName awaited;

    /** What is there of that epoch. */
    private List<TakenBatch> again = new ArrayList<>();

    /** Epochs that will be taken first, as they were; said before a reader starts. */
    void expect(RecordedEpochs epochs) {
        recorded = epochs;
    }

    /** What one source has read ahead. */
    private static final class Feed {
        final SortedMap<String, SplitQueue> queues = new TreeMap<>();

        /** With the positions from which they are read. */
        final SortedMap<String, Long> opened = new TreeMap<>();

        final Set<String> finished = new HashSet<>();
        int readersRunning;
        int readersSilent;

        /** Whether an epoch was told that the source has ended. */
        boolean isEndTaken;

        boolean isDrained() {
            return queues.values().stream().allMatch(SplitQueue::isEmpty);
        }

        /** Those that have ended and of which epochs have taken everything. */
        List<String> drainedSplits() {
            return finished.stream()
                    .filter(split ->
                            !queues.containsKey(split) || queues.get(split).isEmpty())
                    .sorted()
                    .toList();
        }

        /** Whether a split has to wait; one that is held back only counts itself, and not for others. */
        boolean isFullFor(SplitQueue split) {
            if (split.isHeldBack) {
                return isFull(split.rows, split.bytes);
            }
            long rows = 0;
            long bytes = 0;
            for (SplitQueue queue : queues.values()) {
                if (!queue.isHeldBack) {
                    rows += queue.rows;
                    bytes += queue.bytes;
                }
            }
            return isFull(rows, bytes);
        }

        private static boolean isFull(long rows, long bytes) {
            return rows >= Limits.SOURCE_QUEUE_ROWS || bytes >= Limits.SOURCE_QUEUE_BYTES;
        }
    }

    /** What has been read ahead of one split. */
    private static final class SplitQueue {
        private final ArrayDeque<Queued> batches = new ArrayDeque<>();
        private long rows;
        private long bytes;
        private boolean isHeldBack;

        boolean isEmpty() {
            return batches.isEmpty();
        }

        void add(Queued queued) {
            batches.add(queued);
            rows += queued.batch().rowCount();
            bytes += queued.bytes();
        }

        SourceBatch remove() {
            Queued next = batches.remove();
            rows -= next.batch().rowCount();
            bytes -= next.bytes();
            return next.batch();
        }

        /** Rows by batch, of what the next epoch may take. */
        int[] rowsToTake() {
            return isHeldBack
                    ? new int[0]
                    : batches.stream()
                            .mapToInt(queued -> queued.batch().rowCount())
                            .toArray();
        }
    }

    /** A batch, and the bytes that it was counted with. */
    private record Queued(SourceBatch batch, long bytes) {}

    /** What the loop finds when it looks: everything in the order in which it is to be applied. */
    record Taken(
            List<EpochRecord.Opened> opened,
            List<TakenBatch> batches,
            List<SplitName> finishedSplits,
            List<Integer> finishedSources,
            boolean allFinished) {
        boolean isEmpty() {
            return opened.isEmpty() && batches.isEmpty() && finishedSplits.isEmpty() && finishedSources.isEmpty();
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
            Feed feed = feeds.computeIfAbsent(source, key -> new Feed());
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
            feeds.computeIfAbsent(source, key -> new Feed());
        } finally {
            lock.unlock();
        }
    }

    /** The end at which a source's readers put their batches. */
    SplitOutput output(int source) {
        return new FeedOutput(source);
    }

    private final class FeedOutput implements SplitOutput {
        private final int source;
        private final Set<String> own = new HashSet<>();
        private boolean hasAnnounced;

        FeedOutput(int source) {
            this.source = source;
        }

        @Override
        public void open(Collection<String> splits) throws InterruptedException {
            Map<String, Long> fromTheStart = new HashMap<>();
            splits.forEach(split -> fromTheStart.put(split, 0L));
            open(fromTheStart);
        }

        @Override
        public void open(Map<String, Long> positions) throws InterruptedException {
            lock.lockInterruptibly();
            try {
                Feed feed = feed(source);
                if (!hasAnnounced) {
                    hasAnnounced = true;
                    feed.readersSilent--;
                }
                own.addAll(positions.keySet());
                positions.forEach((split, position) -> {
                    if (feed.queues.putIfAbsent(split, new SplitQueue()) == null) {
                        feed.opened.put(split, position);
                    }
                });
                wake.signal();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void emit(SourceBatch batch) throws InterruptedException {
            emit(List.of(batch));
        }

        @Override
        public void emit(List<SourceBatch> batches) throws InterruptedException {
            List<Queued> read = new ArrayList<>();
            for (SourceBatch batch : batches) {
                read.add(new Queued(batch, batch.sizeBytes()));
            }
            lock.lockInterruptibly();
            try {
                Feed feed = feed(source);
                for (Queued queued : read) {
                    String split = queued.batch().split();
                    SplitQueue queue = feed.queues.get(split);
                    if (queue == null) {
                        throw new IllegalStateException("split " + split + " is not open");
                    }
                    while (feed.isFullFor(queue) && awaitedFromHere() == null) {
                        wake.signal(); // for what of this is queued already
                        room.await();
                    }
                    queue.add(queued);
                }
                wake.signal();
            } finally {
                lock.unlock();
            }
        }

        /** The split of this reader that the loop waits for: it comes only when the reader goes on. Null if there is none. */
        private @Nullable String awaitedFromHere() {
            SplitName split = awaited;
            return split != null && split.source() == source && own.contains(split.split()) ? split.split() : null;
        }

        @Override
        public long endOfBatch(String split, long from) {
            RecordedEpochs epochs = recorded;
            return epochs == null ? Long.MAX_VALUE : epochs.endAfter(new SplitName(source, split), from);
        }

        @Override
        public Set<String> heldBack() {
            lock.lock();
            try {
                Set<String> names = new HashSet<>();
                String needed = awaitedFromHere();
                feed(source).queues.forEach((split, queue) -> {
                    boolean isAhead = needed != null && !needed.equals(split) && Feed.isFull(queue.rows, queue.bytes);
                    if (queue.isHeldBack || isAhead) {
                        names.add(split);
                    }
                });
                return names;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void finish(String split) throws InterruptedException {
            lock.lockInterruptibly();
            try {
                feed(source).finished.add(split);
                wake.signal();
            } finally {
                lock.unlock();
            }
        }
    }

    private Feed feed(int source) {
        Feed feed = feeds.get(source);
        if (feed == null) {
            throw new IllegalStateException("source " + source + " is not known");
        }
        return feed;
    }

    /** A reader has returned; without having opened a split, if there was none for it. */
    void readerDone(int source, SplitOutput output) {
        lock.lock();
        try {
            Feed feed = feed(source);
            feed.readersRunning--;
            if (!((FeedOutput) output).hasAnnounced) {
                feed.readersSilent--;
            }
            wake.signal();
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
            wake.signal();
        } finally {
            lock.unlock();
        }
    }

    /** The loop shall return, even though nothing is there. */
    void stop() {
        lock.lock();
        try {
            isStopping = true;
            wake.signal();
        } finally {
            lock.unlock();
        }
    }

    boolean isStopping() {
        lock.lock();
        try {
            return isStopping;
        } finally {
            lock.unlock();
        }
    }

    /** What went wrong elsewhere; null if nothing has. */
    @Nullable
    Throwable failure() {
        lock.lock();
        try {
            return failure;
        } finally {
            lock.unlock();
        }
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

    /** Whether epochs have taken all that was read of a source. */
    boolean isDrained(int source) {
        lock.lock();
        try {
            return feed(source).isDrained();
        } finally {
            lock.unlock();
        }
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
        for (Feed feed : feeds.values()) {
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
        for (Feed feed : feeds.values()) {
            if (!feed.opened.isEmpty() || !feed.drainedSplits().isEmpty()) {
                return true;
            }
            for (SplitQueue queue : feed.queues.values()) {
                if (allAnnounced && !queue.isHeldBack && !queue.isEmpty()) {
                    return true;
                }
            }
            allDone &= feed.readersRunning == 0;
        }
        return allDone;
    }

    /** Takes what an epoch gets. */
    Taken take(int maxRows) {
        lock.lock();
        try {
            List<EpochRecord.Opened> opened = new ArrayList<>();
            for (Map.Entry<Integer, Feed> entry : feeds.entrySet()) {
                entry.getValue()
                        .opened
                        .forEach((split, position) ->
                                opened.add(new EpochRecord.Opened(new SplitName(entry.getKey(), split), position)));
                entry.getValue().opened.clear();
            }
            List<TakenBatch> batches = allHaveAnnounced() ? takeBatches(maxRows) : List.of();
            List<SplitName> finishedSplits = new ArrayList<>();
            List<Integer> finishedSources = new ArrayList<>();
            boolean allFinished = true;
            for (Map.Entry<Integer, Feed> entry : feeds.entrySet()) {
                Feed feed = entry.getValue();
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
        } finally {
            lock.unlock();
        }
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
            room.signalAll();
            lock.unlock();
        }
    }

    private boolean isThere(SplitName split) {
        SplitQueue queue = feed(split.source()).queues.get(split.split());
        return queue != null && !queue.isEmpty();
    }

    private boolean hasEnded(SplitName split) {
        Feed feed = feed(split.source());
        return feed.readersRunning == 0 || feed.finished.contains(split.split());
    }

    /** Wakes readers that wait for room, which {@link #take} has made. */
    void wakeReaders() {
        lock.lock();
        try {
            room.signalAll();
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
                    (split, queue) -> queue.isHeldBack = splits.contains(new SplitName(source, split))));
            room.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
