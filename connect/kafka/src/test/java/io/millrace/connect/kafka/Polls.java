package io.millrace.connect.kafka;

import io.millrace.dataflow.PolledReader;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Runs a reader as the engine does. It polls only when the reader asks for that, so a lost wake-up fails the test. */
final class Polls implements PolledReader.Output {
    private final SplitOutput output;
    private final Semaphore wakeUps = new Semaphore(0);
    final AtomicLong deferrals = new AtomicLong();
    volatile boolean hasRoom = true;
    volatile boolean isAwaited;
    volatile boolean defers;

    /** Whether the reader has nothing to do for a minute, unless it is woken. */
    volatile boolean isResting;

    Polls(SplitOutput output) {
        this.output = output;
    }

    void run(SourceReader reader) throws Exception {
        if (!(reader instanceof PolledReader polled) || !polled.canBePolled()) {
            reader.run(output);
            return;
        }
        try {
            for (long millis = polled.poll(this); millis != PolledReader.ENDED; millis = polled.poll(this)) {
                isResting = millis > 60_000;
                boolean unused = wakeUps.tryAcquire(millis, TimeUnit.MILLISECONDS);
                isResting = false;
                int unusedCount = wakeUps.drainPermits();
            }
        } finally {
            polled.endPolling();
        }
    }

    @Override
    public void wake() {
        wakeUps.release();
    }

    @Override
    public boolean hasRoom() {
        return hasRoom;
    }

    @Override
    public boolean isAwaited() {
        return isAwaited;
    }

    @Override
    public boolean isPaced() {
        return true;
    }

    @Override
    public boolean defers(long unreadEvents) {
        deferrals.addAndGet(defers ? 1 : 0);
        return defers;
    }

    @Override
    public void open(Collection<String> splits) throws InterruptedException {
        output.open(splits);
    }

    @Override
    public void open(Map<String, Long> positions) throws InterruptedException {
        output.open(positions);
    }

    @Override
    public void emit(SourceBatch batch) throws InterruptedException {
        output.emit(batch);
    }

    @Override
    public void emit(List<SourceBatch> batches) throws InterruptedException {
        for (SourceBatch batch : batches) {
            output.emit(batch);
        }
    }

    @Override
    public long endOfBatch(String split, long from) {
        return output.endOfBatch(split, from);
    }

    @Override
    public Set<String> heldBack() {
        return output.heldBack();
    }

    @Override
    public boolean wantsRowPositions() {
        return output.wantsRowPositions();
    }

    @Override
    public void lost(String split, String reason) {
        output.lost(split, reason);
    }

    @Override
    public long downtimeMillis() {
        return output.downtimeMillis();
    }

    @Override
    public void finish(String split) throws InterruptedException {
        output.finish(split);
    }
}
