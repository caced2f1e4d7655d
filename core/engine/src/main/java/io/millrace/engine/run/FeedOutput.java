package io.millrace.engine.run;

import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.epoch.SplitName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Where one reader puts its batches into {@link SourceFeeds}. */
class FeedOutput implements SplitOutput {
    private final SourceFeeds feeds;
    private final int source;
    private final Set<String> own = new HashSet<>();
    private final DeferredWakeUp backlog = new DeferredWakeUp(System::nanoTime);
    private boolean hasAnnounced;

    FeedOutput(SourceFeeds feeds, int source) {
        this.feeds = feeds;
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
        feeds.lock.lockInterruptibly();
        try {
            SourceFeed feed = feeds.feed(source);
            if (!hasAnnounced) {
                hasAnnounced = true;
                feed.readersSilent--;
            }
            own.addAll(positions.keySet());
            positions.forEach((split, position) -> {
                if (feed.queues.putIfAbsent(split, new SplitQueue(position, feed.memory)) == null) {
                    feed.opened.put(split, position);
                }
            });
            feeds.signalLocked();
        } finally {
            feeds.lock.unlock();
        }
    }

    @Override
    public void emit(SourceBatch batch) throws InterruptedException {
        emit(List.of(batch));
    }

    @Override
    public void emit(List<SourceBatch> batches) throws InterruptedException {
        add(batches, false);
    }

    @Override
    public void emitWithMoreToCome(List<SourceBatch> batches) throws InterruptedException {
        add(batches, true);
    }

    private void add(List<SourceBatch> batches, boolean isMoreToCome) throws InterruptedException {
        List<SplitQueue.Queued> read = new ArrayList<>();
        for (SourceBatch batch : batches) {
            for (SourceBatch part : SkippedEvents.without(feeds.skips, batch)) {
                read.add(SplitQueue.Queued.of(part, System.nanoTime()));
            }
        }
        feeds.lock.lockInterruptibly();
        try {
            SourceFeed feed = feeds.feed(source);
            for (SplitQueue.Queued queued : read) {
                String split = queued.batch().split();
                SplitQueue queue = feed.queues.get(split);
                if (queue == null) {
                    throw new IllegalStateException("split " + split + " is not open");
                }
                while (waitsForRoom() && feed.isFullFor(split, queue) && !isAwaitedMissing()) {
                    feeds.signalLocked(); // for what of this is queued already
                    feeds.room.await();
                }
                queue.add(queued);
            }
            if (!backlog.defers(batches, isMoreToCome && feeds.awaited == null && !feed.isAwaited())) {
                feeds.signalLocked();
            }
        } finally {
            feeds.lock.unlock();
        }
    }

    boolean waitsForRoom() {
        return true;
    }

    /** For a reader that does not wait for room: whether it may read on. Under the lock. */
    final boolean isWithinBounds() {
        SourceFeed feed = feeds.feed(source);
        boolean isFull = feed.isAnyShort() ? own.stream().anyMatch(feed::overflows) : feed.isFull();
        if (!isFull || isAwaitedMissing()) {
            return true;
        }
        if (backlog.end()) {
            feeds.signalLocked();
        }
        return false;
    }

    /** Whether an epoch that is under way waits for this source. Under the lock. */
    final boolean isWanted() {
        return awaitedFromHere() != null || feeds.feed(source).isAnyShort();
    }

    final boolean hasAnnounced() {
        return hasAnnounced;
    }

    /** The split of this reader that the loop waits for: it comes only when the reader goes on. Null if there is none. */
    private @Nullable String awaitedFromHere() {
        SplitName split = feeds.awaited;
        return split != null && split.source() == source && own.contains(split.split()) ? split.split() : null;
    }

    /** The loop may look much later than the batch arrives, and the usual bounds apply meanwhile. Under the lock. */
    private boolean isAwaitedMissing() {
        String split = awaitedFromHere();
        SplitQueue queue = split == null ? null : feeds.feed(source).queues.get(split);
        return split != null && (queue == null || queue.isEmpty());
    }

    @Override
    public long endOfBatch(String split, long from) {
        RecordedEpochs epochs = feeds.recorded;
        return epochs == null ? Long.MAX_VALUE : epochs.endAfter(new SplitName(source, split), from);
    }

    @Override
    public void lost(String split, String reason) {
        feeds.onLoss.accept(new SplitName(source, split), reason);
    }

    @Override
    public long downtimeMillis() {
        return feeds.downtimeMillis;
    }

    @Override
    public boolean wantsRowPositions() {
        return feeds.keepsRowPositions;
    }

    @Override
    public Set<String> heldBack() {
        feeds.lock.lock();
        try {
            Set<String> names = new HashSet<>();
            String needed = awaitedFromHere();
            SourceFeed feed = feeds.feed(source);
            boolean isAnyShort = feed.isAnyShort();
            feed.queues.forEach((split, queue) -> {
                boolean isAhead = (isAnyShort || (needed != null && !needed.equals(split))) && feed.isFull(queue);
                if ((queue.isHeldBack() || isAhead) && !feed.isShort(split)) {
                    names.add(split);
                }
            });
            return names;
        } finally {
            feeds.lock.unlock();
        }
    }

    @Override
    public void finish(String split) throws InterruptedException {
        feeds.lock.lockInterruptibly();
        try {
            own.remove(split);
            feeds.feed(source).finished.add(split);
            feeds.feed(source).ended.add(split);
            feeds.signalLocked();
        } finally {
            feeds.lock.unlock();
        }
    }
}
