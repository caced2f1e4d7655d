package io.millrace.connect.testkit;

import io.millrace.connect.Connector;
import io.millrace.connect.ConnectorRegistry;
import io.millrace.connect.kafka.KafkaConnector;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.Source;
import io.millrace.engine.NativePipeline;
import io.millrace.engine.delivery.DeliveredFolder;
import io.millrace.engine.delivery.Destination;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.StateFolder;
import io.millrace.engine.run.Outputs;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StateSettings;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.OnLostRows;
import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.testkit.Await;
import io.millrace.testkit.Changelog;
import io.millrace.testkit.MemoryConnectors;
import io.millrace.testkit.MemorySink;
import io.millrace.testkit.TestRow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;

/** SQL that runs on the engine, with the connectors on the class path of a test. */
public final class SqlRun {
    /** Rows of an epoch at most: few, so that there are many. */
    private static final int EPOCH_ROWS = 500;

    private final PlannedScript planned;
    private final List<DeadLetter> letters = Collections.synchronizedList(new ArrayList<>());
    private List<Destination> keyed = List.of();
    private List<Sink> sinks = List.of();
    private List<Source> sources = List.of();

    public SqlRun(String sql) {
        this(sql, null);
    }

    SqlRun(String sql, @Nullable Path planCache) {
        planned = Planner.plan(
                Script.of("test.sql", sql), PlannerOptions.defaults().withCacheDirectory(planCache));
    }

    /** Gives a sink the journal that a table with a key has in a project. */
    SqlRun withJournal(String table, List<String> key) {
        keyed = List.of(new Destination(table, Destination.Kind.KEYED, Map.of(), key));
        return this;
    }

    /** Runs SQL to its end. */
    public static SqlRun toEnd(String sql) throws Exception {
        SqlRun run = new SqlRun(sql);
        try (NativePipeline pipeline = run.start(null)) {
            pipeline.await();
        }
        return run;
    }

    /** Runs until a materialized view, which is kept in memory and has its key in the first column, has exactly these rows. */
    public void runUntil(String view, TestRow... expected) throws Exception {
        runUntil(view, () -> true, expected);
    }

    /** @param step is called while the pipeline runs, until it returns true */
    void runUntil(String view, Callable<Boolean> step, TestRow... expected) throws Exception {
        List<MemorySink> created = new ArrayList<>();
        MemoryConnectors views = new MemoryConnectors().sink(view, request -> {
            MemorySink sink = new MemorySink(request.consumedType());
            created.add(sink);
            return sink;
        });
        try (NativePipeline pipeline = start(null, views)) {
            await(pipeline, "the step before " + view + " is read", step);
            await(
                    pipeline,
                    view + " has " + List.of(expected),
                    () -> Set.copyOf(Changelog.upsertTable(created.get(0).rows(), 0))
                            .equals(Set.of(expected)));
        }
    }

    private static void await(NativePipeline pipeline, String what, Callable<Boolean> condition) throws Exception {
        Await.until(what, () -> {
            if (pipeline.state() == NativePipeline.State.FAILED) {
                pipeline.await(); // throws the reason
            }
            return condition.call();
        });
    }

    /** @param state where the pipeline keeps its state; null if it does not */
    public NativePipeline start(@Nullable Path state) throws IOException {
        return start(state, null);
    }

    NativePipeline start(@Nullable Path state, @Nullable MemoryConnectors others) throws IOException {
        PipelineSettings settings = new PipelineSettings(2, EPOCH_ROWS, letters::addAll, InstantSource.system());
        if (state != null) {
            StateSettings kept = new StateSettings(StateFolder.open(state, "test"), 20);
            settings = settings.withState(
                    keyed.isEmpty()
                            ? kept
                            : kept.withOutputs(new Outputs(
                                    keyed,
                                    new DeliveredFolder(state.resolve("delivered")),
                                    null,
                                    () -> {},
                                    Configuration.fromMap(planned.configuration())
                                            .get(OnLostRows.OPTION))));
        }
        FunctionClasses functions = new FunctionClasses(SqlRun.class.getClassLoader(), planned.functions());
        try (GraphCompiler compiler = GraphCompiler.prepare(
                planned.compiled().plan(),
                connectors(others),
                Configuration.fromMap(Map.copyOf(planned.configuration())),
                functions)) {
            Graph graph = compiler.link();
            sources = graph.sources().stream().map(GraphNode.SourceNode::source).toList();
            sinks = graph.sinks().stream().map(GraphNode.SinkNode::sink).toList();
            return NativePipeline.start("test", graph, settings);
        }
    }

    static ConnectorRegistry connectors(@Nullable MemoryConnectors others) {
        return new ConnectorRegistry(
                Stream.concat(
                                ServiceLoader.load(Connector.class).stream().map(ServiceLoader.Provider::get),
                                Stream.of(KafkaConnector.ofEvents(), KafkaConnector.ofUpserts()))
                        .toList(),
                others);
    }

    /** Whether a sink of the last pipeline that was started is waiting to retry a write. */
    public boolean isSinkWaiting() {
        return sinks.stream().anyMatch(sink -> sink.waitingFor() != null);
    }

    /** Whether a source of the last pipeline that was started reports that its rows may be wrong. */
    boolean hasSourceProblem() {
        return sources.stream()
                .anyMatch(source -> source.waitingFor() == null
                        && Optional.ofNullable(source.problem())
                                .filter(problem -> !problem.isStarting())
                                .isPresent());
    }

    /** Rows that were put aside. */
    public List<DeadLetter> letters() {
        return letters;
    }

    /** The end of a CREATE TABLE. */
    public static String with(Map<String, String> options) {
        return options.entrySet().stream()
                .map(option -> "'" + option.getKey() + "' = '" + option.getValue() + "'")
                .collect(Collectors.joining(", ", " WITH (", ");"));
    }
}
