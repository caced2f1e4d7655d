package io.millrace.connect.host;

import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** A timer that does not fire. */
final class NeverDue extends FutureTask<Void> implements ScheduledFuture<Void> {
    static final NeverDue INSTANCE = new NeverDue();

    private NeverDue() {
        super(() -> {}, null);
    }

    @Override
    public long getDelay(TimeUnit unit) {
        return Long.MAX_VALUE;
    }

    @Override
    public int compareTo(Delayed other) {
        return other == this ? 0 : 1;
    }
}
