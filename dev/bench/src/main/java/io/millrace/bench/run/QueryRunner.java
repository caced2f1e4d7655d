package io.millrace.bench.run;

import io.millrace.backbone.TopicSpec;
import io.millrace.backbone.Topics;
import io.millrace.base.FileTrees;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import io.millrace.bench.nexmark.SideInput;
import io.millrace.planner.result.PlannedScript;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Runs queries over one input, one at a time and each in a process of its own, and removes what they leave behind. */
final class QueryRunner {
    private static final Duration TOPIC_TIMEOUT = Duration.ofSeconds(30);

    private final NexmarkSettings settings;
    private final EventInput input;
    private final String bootstrapServers;
    private final int partitions;
    private final Path folder;
    private final Path sideInput;
    private final Path output;
    private final Path state;
    private final EngineProcesses processes;
    private final Consumer<String> progress;

    /** A part of a run, which may need topics of its own. */
    @FunctionalInterface
    private interface Step<T> {
        T run() throws IOException, InterruptedException;
    }

    /**
     * @param bootstrapServers of a {@link FilledBroker}; empty for events from memory
     * @param partitions of the input, and of the topics that results go to
     * @param folder may be written to
     */
    QueryRunner(
            NexmarkSettings settings,
            EventInput input,
            String bootstrapServers,
            int partitions,
            Path folder,
            Consumer<String> progress)
            throws IOException {
        this.settings = settings;
        this.input = input;
        this.bootstrapServers = bootstrapServers;
        this.partitions = partitions;
        this.folder = folder;
        this.sideInput = folder.resolve("side-input.csv");
        this.output = folder.resolve("output");
        this.state = folder.resolve("state");
        this.processes = new EngineProcesses(
                settings.heap(), settings.jvmOptions(), settings.isTuned(), settings.timeoutSeconds(), folder);
        this.progress = progress;
        SideInput.write(sideInput);
    }

    QueryResult run(NexmarkQuery query, BenchEngine engine, long events, int workers)
            throws IOException, InterruptedException {
        QueryRun run = describe(query, engine, events, workers, BrokerProcess.TOPIC);
        if (!query.isPlannable()) {
            return QueryResult.problem(run, "Flink's planner does not take it: OVER aggregates cannot consume updates");
        }
        progress.accept(query.id() + " " + input.id() + " " + engine.id() + " ...");
        // Here, so that the measured process finds the plan in the cache.
        List<Path> classPath = engine.isFlink() ? List.of() : prepare(engine, QueryProcess.plan(run));
        return withOutput(run, () -> processes.run(run, classPath));
    }

    /** Runs a query as a deployed job over an empty topic; see {@link IdleProcess}. */
    IdleResult idle(NexmarkQuery query, int tasks, long seconds) throws IOException, InterruptedException {
        String topic = query.id() + "-empty-" + tasks;
        QueryRun run = describe(query, BenchEngine.DEPLOYED, 0, tasks, topic);
        progress.accept(query.id() + " without events ...");
        List<Path> classPath =
                prepare(run.engine(), QueryProcess.plan(run, query.unboundedScript(run.topic(), run.variables())));
        Step<IdleResult> measure = () -> processes.run(
                IdleProcess.class,
                run.engine(),
                classPath,
                new IdleProcess.Run(bootstrapServers, tasks, seconds),
                IdleResult.class,
                IdleResult::problem);
        return withTopic(topic, () -> withOutput(run, measure));
    }

    private QueryRun describe(NexmarkQuery query, BenchEngine engine, long events, int workers, String inputTopic) {
        Map<String, String> variables = new HashMap<>();
        variables.put("EVENTS", String.valueOf(events));
        variables.put("EVENT_RATE", String.valueOf(settings.eventsPerSecond()));
        variables.put("SPLITS", String.valueOf(partitions));
        variables.put("BOOTSTRAP_SERVERS", bootstrapServers);
        variables.put("TOPIC", inputTopic);
        variables.put("SIDE_INPUT", sideInput.toString());
        variables.put("OUTPUT", output.toString());
        return new QueryRun(
                query,
                input,
                engine,
                events,
                workers,
                variables,
                folder.resolve("plans").toString(),
                output.toString(),
                settings.isExactlyOnce()
                        ? new QueryRun.Lasting(
                                state.toString(), NativeJob.SNAPSHOT_MILLIS, query.id() + "-" + engine.id())
                        : null);
    }

    /** Returns what the engine's process needs on its class path besides that of this one. */
    private List<Path> prepare(BenchEngine engine, PlannedScript planned) throws IOException, InterruptedException {
        if (engine != BenchEngine.DEPLOYED) {
            return List.of();
        }
        Path job = folder.resolve("job");
        DeployedJob.describe(planned, bootstrapServers, job);
        return List.of(job);
    }

    private <T> T withOutput(QueryRun run, Step<T> step) throws IOException, InterruptedException {
        Files.createDirectory(output);
        try {
            String topic = run.topic();
            return topic == null ? step.run() : withTopic(topic, step);
        } finally {
            FileTrees.delete(output);
            FileTrees.delete(state);
        }
    }

    private <T> T withTopic(String topic, Step<T> step) throws IOException, InterruptedException {
        try (Topics topics = new Topics(bootstrapServers, TOPIC_TIMEOUT)) {
            topics.create(TopicSpec.of(topic).withPartitions(partitions));
            T result = step.run();
            topics.delete(topic);
            return result;
        }
    }
}
