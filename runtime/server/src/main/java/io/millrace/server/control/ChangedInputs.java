package io.millrace.server.control;

import io.millrace.app.pipeline.TopicColumns;
import io.millrace.connect.file.FileListing;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.server.supervisor.Supervisor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the pipelines whose input has changed although their SQL has not: a data file that they have read to its end, or the columns of a topic that
 * were inferred. For the control thread; files are listed on another one, since they may be in a bucket.
 */
final class ChangedInputs implements AutoCloseable {
    /** A change counts when two listings in a row agree, so this is also how long a file has to be left alone. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Listing takes at most this share of the time. */
    private static final int IDLE_FACTOR = 100;

    private final ExecutorService lister = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().name("millrace-data-files").daemon().factory());

    /** By pipeline. */
    private final Map<String, Watch> watches = new HashMap<>();

    /** @param isData false if only its columns have changed */
    record Change(String pipeline, boolean isData) {}

    private static final class Watch {
        long savedMillis;
        String columns = "";

        /** What the pipeline has read, and what the last listing found. */
        @Nullable
        FileListing read;

        @Nullable
        FileListing last;

        @Nullable
        CompletableFuture<FileListing> listing;

        volatile long dueNanos = System.nanoTime();
    }

    /** Called before a pipeline gets a version that may read other files. */
    void saving(String pipeline) {
        watches.computeIfAbsent(pipeline, first -> new Watch()).savedMillis = System.currentTimeMillis();
    }

    /** Whether some pipeline has data files. */
    boolean isListing() {
        return watches.values().stream().anyMatch(watch -> watch.listing != null || watch.last != null);
    }

    List<Change> look(Map<String, Supervisor> supervisors) {
        watches.keySet().retainAll(supervisors.keySet());
        List<Change> changes = new ArrayList<>();
        watches.forEach((name, watch) -> {
            Supervisor supervisor = supervisors.get(name);
            PlannedScript script = supervisor == null ? null : supervisor.script();
            if (script == null) {
                return;
            }
            String columns = TopicColumns.keptSince(script);
            if (!columns.isEmpty() && !columns.equals(watch.columns)) {
                changes.add(new Change(name, false));
            } else if (haveFilesChanged(script, watch)) {
                changes.add(new Change(name, true));
            }
            watch.columns = columns;
        });
        return changes;
    }

    /** A sink outside Millrace would get all rows again, so only views follow their files. */
    private boolean haveFilesChanged(PlannedScript script, Watch watch) {
        CompletableFuture<FileListing> listing = watch.listing;
        if (listing == null && System.nanoTime() - watch.dueNanos >= 0) {
            List<Map<String, String>> tables = script.sources().stream()
                    .map(PlannedTable::options)
                    .filter(FileListing::isReadOnce)
                    .toList();
            watch.dueNanos = System.nanoTime() + INTERVAL_NANOS;
            if (!tables.isEmpty() && script.sinks().stream().allMatch(PlannedTable::isServed)) {
                watch.listing = CompletableFuture.supplyAsync(() -> list(tables, watch), lister);
            }
        }
        if (listing == null || !listing.isDone()) {
            return false;
        }
        watch.listing = null;
        FileListing now = listing.isCompletedExceptionally() ? null : listing.join();
        boolean hasSettled = now != null && now.equals(watch.last);
        watch.last = now;
        if (now == null) {
            return false;
        }
        FileListing read = watch.read == null || !watch.read.paths().equals(now.paths()) ? null : watch.read;
        if (read == null && now.newestMillis() < watch.savedMillis) {
            watch.read = now;
        } else if (hasSettled && !now.equals(read)) {
            watch.read = now;
            return true;
        }
        return false;
    }

    private static FileListing list(List<Map<String, String>> tables, Watch watch) {
        long startNanos = System.nanoTime();
        try {
            return FileListing.of(tables);
        } finally {
            long endNanos = System.nanoTime();
            watch.dueNanos = endNanos + Math.max(INTERVAL_NANOS, IDLE_FACTOR * (endNanos - startNanos));
        }
    }

    @Override
    public void close() {
        lister.shutdownNow();
    }
}
