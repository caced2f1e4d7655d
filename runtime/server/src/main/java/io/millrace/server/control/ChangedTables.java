package io.millrace.server.control;

import io.millrace.app.pipeline.FollowedTables;
import io.millrace.app.pipeline.TableTraits;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.supervisor.Supervisor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Restarts the pipelines whose {@linkplain FollowedTables followed tables} may have changed. Only a source knows what it has read, so it decides at
 * its start whether its state is still right. For the control thread; the tables are read on another one.
 */
final class ChangedTables implements AutoCloseable {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The pause after reading is at least so many times as long as that took. */
    private static final int IDLE_FACTOR = 100;

    private final ExecutorService reader = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("millrace-table-digests").daemon().factory());

    /** By pipeline. */
    private final Map<String, Watch> watches = new HashMap<>();

    private static final class Watch {
        final PlannedScript script;
        final List<PlannedTable> tables;
        volatile long dueNanos = System.nanoTime() + INTERVAL_NANOS;

        /** What the tables had before the last restart; empty before the first. */
        List<String> digests = List.of();

        @Nullable
        Future<List<String>> reading;

        Watch(PlannedScript script, TableTraits traits) {
            this.script = script;
            this.tables = FollowedTables.of(script, traits);
        }
    }

    void look(Map<String, Supervisor> supervisors, TableTraits traits) {
        watches.keySet().retainAll(supervisors.keySet());
        supervisors.forEach((name, supervisor) -> {
            PlannedScript script = supervisor.runningScript();
            if (script == null) {
                return;
            }
            Watch watch = watches.compute(
                    name,
                    (same, old) -> old != null && old.script.compiled().equals(script.compiled())
                            ? old
                            : new Watch(script, traits));
            if (!watch.tables.isEmpty() && hasResults(supervisor) && mayHaveChanged(watch, traits)) {
                var unused = supervisor.restart();
            }
        });
    }

    private static boolean hasResults(Supervisor supervisor) {
        PipelineStatus.State state = supervisor.status().state();
        return (state == PipelineStatus.State.RUNNING || state == PipelineStatus.State.FINISHED)
                && !supervisor.isChanging();
    }

    /** A table that cannot be read counts as changed, so that its source reports the reason. */
    private boolean mayHaveChanged(Watch watch, TableTraits traits) {
        Future<List<String>> reading = watch.reading;
        if (reading == null && System.nanoTime() - watch.dueNanos >= 0) {
            watch.reading = reader.submit(() -> read(watch, traits));
        }
        if (reading == null || !reading.isDone()) {
            return false;
        }
        watch.reading = null;
        List<String> before = watch.digests;
        watch.digests = reading.state() == Future.State.SUCCESS ? reading.resultNow() : List.of();
        return before.isEmpty() || !before.equals(watch.digests);
    }

    private static List<String> read(Watch watch, TableTraits traits) throws InterruptedException {
        long startNanos = System.nanoTime();
        try {
            List<String> digests = new ArrayList<>();
            for (PlannedTable table : watch.tables) {
                digests.add(traits.digest(table));
            }
            return digests;
        } finally {
            long endNanos = System.nanoTime();
            watch.dueNanos = endNanos + Math.max(INTERVAL_NANOS, IDLE_FACTOR * (endNanos - startNanos));
        }
    }

    @Override
    public void close() {
        reader.shutdownNow();
    }
}
