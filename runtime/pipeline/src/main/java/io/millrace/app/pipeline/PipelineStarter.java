package io.millrace.app.pipeline;

import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.DeadLetters;
import io.millrace.engine.change.GraphVersion;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.engine.graph.SourceRenaming;
import io.millrace.engine.run.Alignment;
import io.millrace.engine.run.MiniBatch;
import io.millrace.engine.run.Outputs;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.StandbyReplica;
import io.millrace.engine.run.StateSettings;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.Plan;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlWarning;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.jspecify.annotations.Nullable;

/** Compiles planned scripts into graphs, and starts them. */
public final class PipelineStarter {
    private static final List<String> FLINKS_STATE =
            List.of("execution.checkpointing.", "execution.state-recovery.", "state.");

    private final Supplier<Connectors> connectors;
    private final TableTraits traits;
    private final ClassLoader userClasses;
    private final Terminal terminal;

    /**
     * @param connectors for a start
     * @param userClasses finds connectors and functions from {@code lib/}
     */
    public PipelineStarter(
            Supplier<Connectors> connectors, TableTraits traits, ClassLoader userClasses, Terminal terminal) {
        this.connectors = connectors;
        this.traits = traits;
        this.userClasses = userClasses;
        this.terminal = terminal;
    }

    /**
     * Where a version of a pipeline comes.
     *
     * @param isBeside whether another one runs, from which it takes over
     *
     * @param alignment how it agrees with the other pipelines of its project; null if it need not
     * @param transitions null if no other version precedes or follows it
     */
    public record Place(
            boolean isBeside,

            @Nullable Alignment alignment,
            @Nullable StateTransitions transitions) {
        public static final Place ALONE = new Place(false, null, null);
    }

    /** @throws MillraceException if a table has wrong options, or the plan has something that the engine does not support */
    public void check(PlannedScript script) {
        requireSupported(compiled(script), script);
    }

    private static void requireSupported(GraphCompiler compiler, PlannedScript script) {
        for (NodeCoverage each : compiler.coverage()) {
            NotNativeException refusal = each.refusal();
            if (refusal != null) {

                throw new ScriptPlaces(compiler.plan(), script).error(each.node(), refusal);
            }
        }
    }

    /** What the engine makes of every node of a script's plan. */
    public List<NodeCoverage> coverage(PlannedScript script) {
        return compiled(script).coverage();
    }

    /** The operators whose work for one change grows with their input. */
    public List<OperatorCost> costs(PlannedScript script) {
        FunctionClasses functions = functions(script);
        Plan plan = EarlierKeys.toRun(script, functions.classLoader());
        try (GraphCompiler compiler = prepare(script, plan, functions)) {
            requireSupported(compiler, script);
            Graph graph = compiler.link();
            graph.close();
            ScriptPlaces places = new ScriptPlaces(compiler.plan(), script);
            return compiler.costNotes(graph).entrySet().stream()
                    .map(each -> new OperatorCost(
                            each.getKey(), places.of(each.getKey()).orElse(null), each.getValue()))
                    .toList();
        }
    }

    /** Closed, so it only tells what the engine makes of the plan. */
    GraphCompiler compiled(PlannedScript script) {
        FunctionClasses functions = functions(script);
        Plan plan = EarlierKeys.toRun(script, functions.classLoader());
        try (GraphCompiler compiler = prepare(script, plan, functions)) {
            return compiler;
        }
    }

    /** A script compiled for comparison with another version; empty if the engine does not support it. */
    Optional<GraphVersion> version(PlannedScript script) {
        return version(script, List.of(), List.of());
    }

    /** The same as a job runs it. */
    Optional<GraphVersion> versionInJob(PlannedScript script, List<String> replaced) {
        return version(script, Map.of(), List.of(), replaced);
    }

    /** @param replaced function classes whose code the other version does not share; if there are any, no call of a function matches */
    Optional<GraphVersion> version(PlannedScript script, List<SourceRenaming> renamings, List<String> replaced) {
        return version(script, ScriptGraphs.IN_PROCESS, renamings, replaced);
    }

    private Optional<GraphVersion> version(
            PlannedScript script, Map<String, String> defaults, List<SourceRenaming> renamings, List<String> replaced) {
        FunctionClasses functions = functions(script);
        Plan plan = EarlierKeys.toRun(script, functions.classLoader());
        try (GraphCompiler compiler = ScriptGraphs.prepare(script, defaults, plan, functions, connectors.get())) {
            return compiler.coverage().stream().allMatch(NodeCoverage::isNative)
                    ? Optional.of(GraphVersion.of(
                            compiler, script.jars() + " " + new TreeMap<>(script.functions()) + replaced, renamings))
                    : Optional.empty();
        }
    }

    /**
     * Starts a pipeline.
     *
     * @param name for people and threads
     * @param deadLetters takes what could not be read or written; closed with the pipeline
     * @param states where its state outlives the process; null: nowhere
     * @param place whether another version runs, and who is told when this one fills its tables in their places
     */
    public RunningPipeline start(
            String name,
            PlannedScript newest,
            int workers,
            DeadLetters deadLetters,
            @Nullable PipelineStates states,
            Place place) {
        PlannedScript script = newest;
        if (states != null) {
            script = place.transitions() == null
                    ? states.withAnyStoredPlan(name, newest)
                    : states.withStoredPlan(name, newest);
            if (states.isOutdated(name, script, newest)) {
                terminal.say(
                        "warning: " + name + " resumes with the plan of an earlier release, which can give wrong rows."
                                + " With --begin-anew, it discards its state and is computed from the input that is left.");
            }
        }
        SqlWarning.aboutResults(newest.warnings()).forEach(warning -> terminal.say(warning.render()));

        FunctionClasses functions = functions(script);
        Plan plan = EarlierKeys.toRun(
                states == null ? script : script.withPlan(states.withStartOffsets(name, script.compiled())),
                functions.classLoader());

        try (GraphCompiler compiler = prepare(script, plan, functions)) {
            requireSupported(compiler, script);
            sayWhatIsNotNeeded(name, script);
            DeadLetters placed = InferredMisfits.guarding(new PlacedDeadLetters(deadLetters, script.files()), script);
            if (place.transitions() != null) {
                place.transitions().checkDeliveries(name, script, this::link);
            }
            Graph graph = compiler.link();
            // Last: the folder with the state is taken, and given back by the pipeline.
            PipelineSettings settings = PipelineSettings.of(workers, placed)
                    .withMiniBatch(MiniBatch.of(plan, Configuration.fromMap(script.configuration())))
                    .withAlignment(place.alignment())
                    .withState(states == null ? null : openState(name, script, graph, states, place));
            GraphView view =
                    new GraphView(graph, compiler.plan(), script, new EventTimes(plan, script.configuration()));
            return new NativeRun(name, graph, view, ScriptGraphs.alertTables(script), settings);
        }
    }

    private @Nullable StateSettings openState(
            String name, PlannedScript script, Graph graph, PipelineStates states, Place place) {
        RestartPolicy policy = RestartPolicy.of(script, traits);
        Outputs outputs = place.transitions() == null
                ? null
                : place.transitions().outputs(name, script, place.isBeside() && !policy.allowsShadow(), graph);
        if (outputs != null && !outputs.destinations().isEmpty()) {
            policy = new RestartPolicy(policy.resumes(), true, policy.allowsShadow());
        }
        StateSettings state = states.open(name, script, policy, place.isBeside());
        return state == null || outputs == null ? state : state.withOutputs(outputs);
    }

    /** The graph of a script that has passed {@link #check}. */
    Graph link(PlannedScript script) {
        return link(script, UnaryOperator.identity());
    }

    Graph link(PlannedScript script, UnaryOperator<Connectors> replacing) {
        return ScriptGraphs.link(script, ScriptGraphs.IN_PROCESS, replacing.apply(connectors.get()), userClasses);
    }

    /** The same as a job runs it: it shares no table. */
    Graph linkInJob(PlannedScript script) {
        return ScriptGraphs.link(script, Map.of(), connectors.get(), userClasses);
    }

    /** Follows the state that another process keeps in a folder. */
    StandbyReplica follow(String name, PlannedScript script, Path folder, int workers) throws IOException {
        return StandbyReplica.start(name, link(script), folder, workers);
    }

    /** Settings for how Flink keeps state have nothing to set here, but for how often. */
    private void sayWhatIsNotNeeded(String name, PlannedScript script) {
        List<String> keys = script.configuration().keySet().stream()
                .filter(key -> FLINKS_STATE.stream().anyMatch(key::startsWith)
                        && !key.equals(CheckpointingOptions.CHECKPOINTING_INTERVAL.key()))
                .sorted()
                .toList();
        if (!keys.isEmpty()) {
            terminal.say(name + ": these settings have no effect, because state is stored differently than on Flink: "
                    + String.join(", ", keys) + ".");
        }
    }

    private FunctionClasses functions(PlannedScript script) {
        return ScriptGraphs.functions(script, userClasses);
    }

    private GraphCompiler prepare(PlannedScript script, Plan plan, FunctionClasses functions) {
        return ScriptGraphs.prepare(script, ScriptGraphs.IN_PROCESS, plan, functions, connectors.get());
    }
}
