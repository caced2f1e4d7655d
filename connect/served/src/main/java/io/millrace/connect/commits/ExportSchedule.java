package io.millrace.connect.commits;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Decides when commits are exported. Most that have a consumer wait for a common tick, whose interval keeps the export's fixed cost at a twentieth of a core. It
 * reads no clock, and is used under the log's lock.
 *
 * @param <W> a pipeline's writer
 * @param <C> a commit
 */
final class ExportSchedule<W, C> {
    /** In place of an interval: the commit waits for the next tick. */
    static final long AT_TICK = -1;

    /** In place of an interval: nobody reads the topics, so the commit waits until somebody does, or until {@link #MAX_UNREAD_NANOS}. */
    static final long ON_DEMAND = -2;

    /** Then all is exported at once, so that the log's file can go. */
    static final long MAX_UNREAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    static final long MIN_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    static final long MAX_TICK_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** As often as the embedded broker syncs its own files. */
    static final long SYNC_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int TICK_COST_FACTOR = 20;
    private static final long NEVER = Long.MAX_VALUE;

    private final Map<W, Backlog<C>> backlogs = new LinkedHashMap<>();
    private long tickNanos;
    private long lastCostNanos;
    private long syncNanos = NEVER;
    private long allNanos = NEVER;

    /** The earliest time of all backlogs. */
    private long earliestNanos = NEVER;

    private boolean isAnyWaitingForTick;

    private static final class Backlog<C> {
        private final List<C> commits = new ArrayList<>();
        private long dueNanos = NEVER;
        private boolean waitsForTick;
    }

    /**
     * What is to be exported now.
     *
     * @param syncs whether the markers of all exported commits are written afterwards
     */
    record Due<W, C>(Map<W, List<C>> commits, boolean syncs, boolean isTick) {}

    /**
     * @param nowNanos here and elsewhere, since the schedule was created
     * @param intervalNanos how long the commit waits at most, {@link #AT_TICK} or {@link #ON_DEMAND}
     */
    void add(W writer, C commit, long intervalNanos, long nowNanos) {
        Backlog<C> backlog = backlogs.computeIfAbsent(writer, first -> new Backlog<>());
        backlog.commits.add(commit);
        if (intervalNanos == ON_DEMAND) {
            allNanos = Math.min(allNanos, nowNanos + MAX_UNREAD_NANOS);
        } else if (intervalNanos == AT_TICK) {
            backlog.waitsForTick = true;
            isAnyWaitingForTick = true;
        } else {
            backlog.dueNanos = Math.min(backlog.dueNanos, nowNanos + intervalNanos);
            earliestNanos = Math.min(earliestNanos, backlog.dueNanos);
        }
        syncNanos = Math.min(syncNanos, nowNanos + SYNC_NANOS);
    }

    /** Makes a writer's commits due now. */
    void expedite(W writer) {
        Backlog<C> backlog = backlogs.get(writer);
        if (backlog != null) {
            backlog.dueNanos = 0;
            earliestNanos = 0;
        }
    }

    /** Whether all commits and their markers have been taken. */
    boolean isEmpty() {
        return backlogs.isEmpty() && syncNanos == NEVER;
    }

    boolean hasCommits() {
        return !backlogs.isEmpty();
    }

    /** When {@link #take} has something; {@code Long.MAX_VALUE} if never. */
    long nextNanos() {
        return Math.min(
                Math.min(earliestNanos, syncNanos), Math.min(allNanos, isAnyWaitingForTick ? tickNanos : NEVER));
    }

    Due<W, C> take(long nowNanos, boolean isAllWanted) {
        boolean takesAll = isAllWanted || nowNanos >= allNanos;
        boolean isTick = isAnyWaitingForTick && nowNanos >= tickNanos;
        Map<W, List<C>> due = new LinkedHashMap<>();
        earliestNanos = NEVER;
        isAnyWaitingForTick = false;
        backlogs.forEach((writer, backlog) -> {
            if (takesAll || backlog.dueNanos <= nowNanos || (isTick && backlog.waitsForTick)) {
                due.put(writer, backlog.commits);
            } else {
                earliestNanos = Math.min(earliestNanos, backlog.dueNanos);
                isAnyWaitingForTick |= backlog.waitsForTick;
            }
        });
        due.keySet().forEach(backlogs::remove);
        allNanos = backlogs.isEmpty() ? NEVER : allNanos;
        boolean syncs = takesAll || isTick || nowNanos >= syncNanos;
        if (syncs) {
            syncNanos = NEVER;
        } else if (!due.isEmpty()) {
            syncNanos = Math.min(syncNanos, nowNanos + SYNC_NANOS);
        }
        return new Due<>(due, syncs, isTick);
    }

    /**
     * A tick has ended. The cheaper of the last two counts, so one slow export, such as the first, does not delay the next.
     *
     * @param costNanos the CPU time that a longer interval would have saved
     */
    void ticked(long nowNanos, long costNanos) {
        long interval = TICK_COST_FACTOR * Math.min(costNanos, lastCostNanos);
        tickNanos = nowNanos + Math.max(MIN_TICK_NANOS, Math.min(MAX_TICK_NANOS, interval));
        lastCostNanos = costNanos;
    }
}
