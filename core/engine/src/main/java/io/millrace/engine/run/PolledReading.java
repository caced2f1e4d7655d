package io.millrace.engine.run;

import io.millrace.base.Job;
import io.millrace.base.Scheduler;
import io.millrace.dataflow.PolledReader;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs a {@link PolledReader} as a job, which is woken by the reader's source, by room in the queues, and by its turn in a round. */
final class PolledReading extends FeedOutput implements PolledReader.Output {
    private final SourceFeeds feeds;
    private final int source;
    private final PolledReader reader;
    private final SourcePacing pacing;
    private final AtomicBoolean hasTurn = new AtomicBoolean();
    private volatile @Nullable Job job;
    private volatile boolean isStopped;
    private volatile boolean isDeferring;
    private long deferNanos;

    /** Whether the last poll left something unread for lack of room. Guarded by the lock of the feeds. */
    private boolean needsRoom;

    PolledReading(SourceFeeds feeds, int source, PolledReader reader, SourcePacing pacing) {
        super(feeds, source);
        this.feeds = feeds;
        this.source = source;
        this.reader = reader;
        this.pacing = pacing;
    }

    void start(String name, Consumer<Throwable> onFailure) {
        job = Scheduler.EPOCHS
                .add(name, () -> step(onFailure), pacing::chargeCpu)
                .withBacklogIf(pacing::isBehind);
        wake();
    }

    private long step(Consumer<Throwable> onFailure) {
        try {
            deferNanos = Scheduler.NEVER;
            long millis = isStopped ? PolledReader.ENDED : reader.poll(this);
            isDeferring = deferNanos != Scheduler.NEVER;
            if (millis != PolledReader.ENDED) {
                return Math.min(Math.min(Scheduler.afterMillis(millis), deferNanos), Scheduler.whenIdle());
            } else if (!isStopped) {
                feeds.readerDone(source, this);
            }
        } catch (Throwable e) {
            onFailure.accept(e);
        }
        Job own = job;
        if (own != null) {
            own.close();
        }
        reader.endPolling();
        return Scheduler.NEVER;
    }

    /** Has the reader release what it holds, without waiting for that. */
    void stop() {
        Job own = job;
        if (own != null && !isStopped) {
            isStopped = true;
            own.interrupt();
            own.wakeInParallel();
        }
    }

    @Override
    public void wake() {
        Job own = job;
        if (own != null) {
            own.wake();
        }
    }

    @Override
    boolean waitsForRoom() {
        return false;
    }

    @Override
    public boolean hasRoom() {
        return feeds.locked(() -> {
            boolean hasRoom = isWithinBounds();
            needsRoom |= !hasRoom;
            return hasRoom;
        });
    }

    @Override
    public Set<String> heldBack() {
        return feeds.locked(() -> {
            Set<String> splits = super.heldBack();
            needsRoom |= !splits.isEmpty();
            return splits;
        });
    }

    /** The loop has taken batches, or wants other ones. Under the lock of the feeds. */
    void onRoom() {
        Job own = job;
        if (own != null && needsRoom) {
            needsRoom = false;
            own.wakeInParallel(); // it reads ahead while the epoch runs
        } else if (isWanted()) {
            wake();
        }
    }

    @Override
    public boolean isAwaited() {
        return feeds.isHurried() || feeds.locked(this::isWanted);
    }

    @Override
    public boolean isPaced() {
        return pacing.appliesTo(source, 0);
    }

    @Override
    public boolean defers(long unreadEvents) {
        if (hasTurn.getAndSet(false) || !pacing.appliesTo(source, unreadEvents) || isAwaited()) {
            return false;
        }
        long waitNanos = pacing.waitNanos(this);
        if (waitNanos > 0) {
            deferNanos = waitNanos;
        }
        return waitNanos > 0;
    }

    /** Another source of the pipeline is being read, and the events of this one, which came earlier, must not fall behind. */
    void shareTurn() {
        if (isDeferring) {
            hasTurn.set(true);
            wake();
        }
    }
}
