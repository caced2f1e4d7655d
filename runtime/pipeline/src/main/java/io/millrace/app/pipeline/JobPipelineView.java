package io.millrace.app.pipeline;

import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphCompiler;
import io.millrace.engine.job.PipelineProgress;
import io.millrace.engine.run.NodeCounters;
import io.millrace.engine.run.SplitCounters;
import io.millrace.expression.user.FunctionClasses;
import io.millrace.plan.Plan;
import io.millrace.planner.result.PlannedScript;
import io.millrace.serve.pipeline.PipelineStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows a pipeline of a job as one that runs in this process is shown. */
public final class JobPipelineView {
    private final String name;
    private final Graph graph;
    private final GraphView view;
    private final Set<String> alertTables;

    /** @param graph that of the script */
    public JobPipelineView(String name, PlannedScript script, Graph graph, ClassLoader userClasses) {
        this.name = name;
        this.graph = graph;
        this.alertTables = ScriptGraphs.alertTables(script);
        FunctionClasses functions = ScriptGraphs.functions(script, userClasses);
        Plan plan = EarlierKeys.toRun(script, functions.classLoader());
        try (GraphCompiler compiler =
                ScriptGraphs.prepare(script, Map.of(), plan, functions, ScriptGraphs.connectors(userClasses))) {
            this.view = new GraphView(graph, compiler.plan(), script, new EventTimes(plan, script.configuration()));
        }
    }

    /**
     * @param job the status of the whole job, as its cluster reports it
     * @param problems of its sources, besides the one that the job reports
     */
    public PipelineStatus status(
            PipelineStatus job,
            @Nullable String note,
            PipelineProgress progress,
            long refusedRows,
            List<SourceProblem> problems) {
        List<NodeCounters> nodes = progress.allNodes(graph);
        Map<SplitCounters, Long> lags = new HashMap<>();
        progress.splits()
                .forEach(split -> Optional.ofNullable(split.lag()).ifPresent(lag -> lags.put(split.counters(), lag)));
        PipelineStatus status = new PipelineStatus(
                name,
                job.engine(),
                job.state(),
                note,
                job.uptimeMillis(),
                view.nodes(nodes, progress.leftOutRows()),
                view.edges(nodes),
                view.splits(
                        progress.splits().stream()
                                .map(PipelineProgress.Split::counters)
                                .toList(),
                        lags::get),
                null,
                null,
                job.epochs(),
                progress.deadLetters() + refusedRows,
                view.alerts(nodes, alertTables),
                job.isCatchingUp(),
                job.problem(),
                job.committedEpoch(),
                job.snapshot(),
                job.restarts(),
                null,
                job.isCatchingUp() || lags.values().stream().anyMatch(lag -> lag > 0),
                job.freshness(),
                null);
        return SourceProblems.addTo(status, Stream.concat(problems.stream(), Stream.ofNullable(progress.problem())));
    }
}
