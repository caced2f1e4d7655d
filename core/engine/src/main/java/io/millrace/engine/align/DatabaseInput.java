package io.millrace.engine.align;

import io.millrace.dataflow.TransactionLog;
import io.millrace.dataflow.TransactionLog.Boundary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sources of one pipeline that share a {@link TransactionLog}. Ticks and frontiers treat them as one partition whose offsets are the
 * ids of boundaries, so pipelines that read different tables of a database agree too. Guarded by the timeline.
 */
public final class DatabaseInput {
    private static final long NONE = -1;

    private final TransactionLog log;
    private final String key;
    private final Set<Integer> sources;
    private final Set<Integer> timedSources;
    private final Supplier<List<String>> caveats;

    // Run state.
    private List<SplitState> splits = List.of();
    private long taken = NONE;

    /** Earlier boundaries may lie before what has been taken, by this run or an earlier one. */
    private long earliest = NONE;

    private long proposed = NONE;
    private long newest = NONE;

    /** @param timedSources those that get the time of each boundary as their watermark */
    public DatabaseInput(
            TransactionLog log, Set<Integer> sources, Set<Integer> timedSources, Supplier<List<String>> caveats) {
        this.caveats = caveats;
        this.log = log;
        this.key = "transactions " + log.name();
        this.sources = Set.copyOf(sources);
        this.timedSources = Set.copyOf(timedSources);
    }

    /** By {@link #key}, a boundary with all that each database has committed by now; null if one does not say so in time. Called without the lock of the timeline. */
    static @Nullable Map<String, Long> sync(List<DatabaseInput> inputs, long deadlineNanos)
            throws InterruptedException {
        Map<String, CompletableFuture<Long>> syncs = new HashMap<>();
        inputs.forEach(input -> syncs.computeIfAbsent(input.key(), key -> input.log.sync()));
        try {
            Map<String, Long> boundaries = new HashMap<>();
            for (Map.Entry<String, CompletableFuture<Long>> sync : syncs.entrySet()) {
                boundaries.put(
                        sync.getKey(), sync.getValue().get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            }
            return boundaries;
        } catch (ExecutionException | TimeoutException e) {
            return null;
        } finally {
            syncs.values().forEach(sync -> sync.cancel(false));
        }
    }

    /** See {@link io.millrace.dataflow.Source#caveats}. Called without the lock of the timeline. */
    List<String> caveats() {
        return caveats.get();
    }

    String key() {
        return key;
    }

    public boolean has(int source) {
        return sources.contains(source);
    }

    /** Chooses how far the next epoch would go if the pipeline ran alone: as far as it can hold, and at least one boundary. */
    void propose(List<SplitState> all, int maxRows) {
        splits = all.stream().filter(split -> has(split.name().source())).toList();
        NavigableMap<Long, Boundary> boundaries = log.boundaries();
        if (earliest == NONE) {
            earliest = boundaries.isEmpty() ? 0 : boundaries.lastKey();
        }
        proposed = taken;
        for (Boundary boundary : boundaries.tailMap(earliest, true).values()) {
            newest = boundary.id();
            long rows = rowsUpTo(boundary);
            if (rows > maxRows && proposed != taken) {
                break;
            } else if (rows != NONE) {
                proposed = boundary.id();
            }
        }
    }

    /** {@link #NONE} if a table has no state at the boundary. */
    private long rowsUpTo(Boundary boundary) {
        long rows = 0;
        for (SplitState split : splits) {
            Long end = boundary.positions().apply(split.name().split());
            if (end == null) {
                return NONE;
            }
            rows += Math.max(0, end - split.position());
        }
        return rows;
    }

    /** Whether a cut takes all that the stream had at the last proposal. A later boundary wakes the pipeline. */
    boolean isNewest(Cut cut) {
        return newest != NONE && cut.boundaries.getOrDefault(key(), NONE) >= newest && proposed == newest;
    }

    /** The id of the proposed boundary; negative if there is none yet. */
    long proposed() {
        return proposed;
    }

    /** The id of the newest boundary that has all tables; negative if there is none. */
    long latest() {
        return log.boundaries().descendingMap().values().stream()
                .filter(boundary -> rowsUpTo(boundary) != NONE)
                .mapToLong(Boundary::id)
                .findFirst()
                .orElse(taken);
    }

    /** Has a cut take the splits up to a boundary; false, without changing the cut, if that is not possible. */
    boolean takeUpTo(long id, Cut cut) {
        if (id == taken && id != NONE) {
            stay(cut);
            return true;
        }
        Boundary boundary = usable(id);
        if (boundary == null) {
            return false;
        }
        cut.tableSources.addAll(sources);
        for (SplitState split : splits) {
            Long end = boundary.positions().apply(split.name().split());
            if (end != null) {
                cut.limit(split, end);
            }
        }
        timedSources.forEach(source -> cut.watermarks.put(source, boundary.timeMillis()));
        cut.boundaries.put(key(), id);
        cut.advances = true;
        return true;
    }

    private @Nullable Boundary usable(long id) {
        Boundary boundary = id < earliest ? null : log.boundaries().get(id);
        return boundary == null || rowsUpTo(boundary) == NONE ? null : boundary;
    }

    /** Has a cut take nothing of the splits. */
    void stay(Cut cut) {
        cut.tableSources.addAll(sources);
        cut.boundaries.put(key(), taken);
    }

    /** The pipeline has decided on this cut. */
    void begin(Cut cut) {
        taken = cut.boundaries.getOrDefault(key(), taken);
        earliest = Math.max(earliest, taken);
    }

    /** The last cut was not reached, so the pipeline is at no boundary. */
    void abandon() {
        taken = NONE;
    }

    /** A pipeline that is at no boundary agrees with no other. */
    void addTo(Map<String, Long> frontier, Cut cut) {
        frontier.put(key(), taken == NONE ? -cut.id : taken);
    }
}
