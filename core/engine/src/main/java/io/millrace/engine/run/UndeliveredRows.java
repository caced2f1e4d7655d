package io.millrace.engine.run;

import io.millrace.engine.epoch.SplitName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the source rows of epochs that run or wait for their sinks. They are part of the lag. Thread-safe. */
final class UndeliveredRows {
    private final Queue<List<Taken>> epochs = new ConcurrentLinkedQueue<>();
    private final AtomicLong arrivals = new AtomicLong();

    private record Taken(int source, String split, int rows, long from) {}

    /** @return to be run when the epoch has arrived; epochs arrive in order */
    Runnable add(List<SourceFeeds.TakenBatch> batches) {
        List<Taken> taken = new ArrayList<>(batches.size());
        for (SourceFeeds.TakenBatch each : batches) {
            taken.add(new Taken(
                    each.source(),
                    each.batch().split(),
                    each.batch().rowCount(),
                    each.batch().from()));
        }
        epochs.add(taken);
        return () -> {
            epochs.remove();
            arrivals.incrementAndGet();
        };
    }

    long arrivals() {
        return arrivals.get();
    }

    long of(SplitName split) {
        return epochs.isEmpty()
                ? 0
                : epochs.stream()
                        .flatMap(List::stream)
                        .filter(taken -> taken.source() == split.source()
                                && taken.split().equals(split.split()))
                        .mapToLong(Taken::rows)
                        .sum();
    }

    /** By split, the position of the first batch with such rows. */
    Map<SplitName, Long> starts() {
        Map<SplitName, Long> starts = new HashMap<>();
        epochs.stream()
                .flatMap(List::stream)
                .filter(taken -> taken.rows() > 0)
                .forEach(taken -> starts.putIfAbsent(new SplitName(taken.source(), taken.split()), taken.from()));
        return starts;
    }
}
