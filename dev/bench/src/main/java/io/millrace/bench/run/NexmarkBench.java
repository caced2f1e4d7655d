package io.millrace.bench.run;

import io.millrace.base.FileTrees;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs every query on every engine, one after the other, each in a process of its own. A machine may change its speed from
 * minute to minute; so what is done long before the others runs once more after them, and its mean counts.
 */
public final class NexmarkBench {
    /** Another run of an engine is worth its time if it takes at most this share of the longest. */
    private static final double SHORT = 0.25;

    private final NexmarkSettings settings;
    private final Consumer<String> progress;

    /** @param progress told what is going on, a line at a time */
    public NexmarkBench(NexmarkSettings settings, Consumer<String> progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /**
     * Runs all.
     *
     * @param listener gets the results of one query over one input, of all engines, as soon as they are there
     */
    public void run(Consumer<List<QueryResult>> listener) throws IOException, InterruptedException {
        Path folder = Files.createTempDirectory("millrace-bench");
        try {
            for (EventInput input : settings.inputs()) {
                if (input == EventInput.KAFKA) {
                    progress.accept(String.format("Filling a topic with %,d events ...", settings.events()));
                    try (FilledBroker broker =
                            FilledBroker.start(settings.events(), settings.eventsPerSecond(), settings.workers())) {
                        progress.accept(String.format(
                                "%,d events of %d bytes are in %d partitions.",
                                settings.events(),
                                broker.bytes() / Math.max(1, settings.events()),
                                settings.workers()));
                        runQueries(input, broker.bootstrapServers(), folder, listener);
                    }
                } else {
                    runQueries(input, "", folder, listener);
                }
            }
        } finally {
            FileTrees.delete(folder);
        }
    }

    private void runQueries(
            EventInput input, String bootstrapServers, Path folder, Consumer<List<QueryResult>> listener)
            throws IOException, InterruptedException {
        QueryRunner runner = new QueryRunner(settings, input, bootstrapServers, settings.workers(), folder, progress);
        RunSize sizing = new RunSize(settings.seconds(), settings.heap());
        for (NexmarkQuery query : settings.queries()) {
            List<QueryResult> results = new ArrayList<>();
            long events = settings.events();
            if (input == EventInput.MEMORY && settings.seconds() > 0 && query.isPlannable()) {
                events = sizing.enough(runner.run(query, BenchEngine.NATIVE, events, settings.workers()));
                if (events / 4 > settings.events()) {
                    // Once more, since the JVM had not compiled all in so short a run.
                    events = sizing.enough(runner.run(query, BenchEngine.NATIVE, events / 4, settings.workers()));
                }
            }
            for (BenchEngine engine : settings.engines()) {
                results.add(runner.run(query, engine, events, settings.workers()));
            }
            double shortMillis = SHORT * longestMillis(results);
            for (int i = 0; i < results.size() - 1; i++) {
                QueryResult first = results.get(i);
                if (first.measured() != null && first.wallMillis() < shortMillis) {
                    results.set(i, first.mean(runner.run(query, first.engine(), events, settings.workers())));
                }
            }
            listener.accept(results);
        }
    }

    private static long longestMillis(List<QueryResult> results) {
        return results.stream().mapToLong(QueryResult::wallMillis).max().orElse(0);
    }
}
