package io.millrace.bench.run;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.bench.nexmark.SideInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs every query on every engine, one after the other, each in a process of its own. A machine may change its speed from
 * minute to minute; so what is done long before the others runs once more after them, and its mean counts.
 */
public final class NexmarkBench {
    /** Another run of an engine is worth its time if it takes at most this share of the longest. */
    private static final double SHORT = 0.25;

    private static final Duration TOPIC_TIMEOUT = Duration.ofSeconds(30);

    private final NexmarkSettings settings;
    private final Consumer<String> progress;

    /** Where queries find their input, and what may be written to. */
    private record Places(String bootstrapServers, Path sideInput, Path folder) {}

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
        Path sideInput = folder.resolve("side-input.csv");
        SideInput.write(sideInput);
        Places places = new Places(bootstrapServers, sideInput, folder);
        RunSize sizing = new RunSize(settings.seconds(), settings.heap());
        for (NexmarkQuery query : settings.queries()) {
            List<QueryResult> results = new ArrayList<>();
            long events = settings.events();
            if (input == EventInput.MEMORY && settings.seconds() > 0 && query.isPlannable()) {
                events = sizing.enough(runOne(query, input, BenchEngine.NATIVE, events, places));
                if (events / 4 > settings.events()) {
                    // Once more, since the JVM had not compiled all in so short a run.
                    events = sizing.enough(runOne(query, input, BenchEngine.NATIVE, events / 4, places));
                }
            }
            for (BenchEngine engine : settings.engines()) {
                results.add(runOne(query, input, engine, events, places));
            }
            double shortMillis = SHORT * longestMillis(results);
            for (int i = 0; i < results.size() - 1; i++) {
                QueryResult first = results.get(i);
                if (first.measured() != null && first.wallMillis() < shortMillis) {
                    results.set(i, first.mean(runOne(query, input, first.engine(), events, places)));
                }
            }
            listener.accept(results);
        }
    }

    private static long longestMillis(List<QueryResult> results) {
        return results.stream().mapToLong(QueryResult::wallMillis).max().orElse(0);
    }

    private QueryResult runOne(NexmarkQuery query, EventInput input, BenchEngine engine, long events, Places places)
            throws IOException, InterruptedException {
        Path output = Files.createTempDirectory(places.folder(), "output");
        Path state = places.folder().resolve("state");
        String topic = query.id() + "-" + engine.id();
        QueryRun run = new QueryRun(
                query,
                input,
                engine,
                events,
                settings.workers(),
                variables(events, places, output),
                places.folder().resolve("plans").toString(),
                output.toString(),
                settings.isExactlyOnce()
                        ? new QueryRun.Lasting(state.toString(), NativeJob.SNAPSHOT_MILLIS, topic)
                        : null);
        if (!query.isPlannable()) {
            return unplannable(run);
        }
        if (!settings.isExactlyOnce()) {
            return runOne(run, places.folder(), output);
        }
        try (Topics topics = new Topics(places.bootstrapServers(), TOPIC_TIMEOUT)) {
            topics.create(TopicSpec.of(topic).withPartitions(settings.workers()));
            QueryResult result = runOne(run, places.folder(), output);
            topics.delete(topic);
            FileTrees.delete(state);
            return result;
        }
    }

    private static QueryResult unplannable(QueryRun run) {
        return QueryResult.problem(run, "Flink's planner does not take it: OVER aggregates cannot consume updates");
    }

    private Map<String, String> variables(long events, Places places, Path output) {
        Map<String, String> variables = new HashMap<>();
        variables.put("EVENTS", String.valueOf(events));
        variables.put("EVENT_RATE", String.valueOf(settings.eventsPerSecond()));
        variables.put("SPLITS", String.valueOf(settings.workers()));
        variables.put("BOOTSTRAP_SERVERS", places.bootstrapServers());
        variables.put("TOPIC", BrokerProcess.TOPIC);
        variables.put("SIDE_INPUT", places.sideInput().toString());
        variables.put("OUTPUT", output.toString());
        return variables;
    }

    private QueryResult runOne(QueryRun run, Path folder, Path output) throws IOException, InterruptedException {
        progress.accept(
                run.query().id() + " " + run.input().id() + " " + run.engine().id() + " ...");
        try {
            return QueryProcess.start(run, settings.heap(), settings.jvmOptions(), settings.timeoutSeconds(), folder);
        } finally {
            FileTrees.delete(output);
        }
    }
}
