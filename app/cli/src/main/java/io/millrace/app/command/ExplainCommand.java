package io.millrace.app.command;

import io.millrace.app.pipeline.OperatorCost;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.sql.ProjectScripts;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.optimizer.PlanPrinter;
import io.millrace.plan.Explain;
import io.millrace.plan.Plan;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import io.millrace.planner.SqlSession;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.server.project.FolderClaim;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code millrace explain}: the plan, and for every node which engine runs it and what state it keeps. */
@Command(
        name = "explain",
        description = "Show the plan of SQL files, and for every node: native or Flink, and what state it keeps.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ExplainCommand implements Callable<Integer> {
    @Mixin
    private ScriptOptions script = new ScriptOptions();

    @Option(names = "--stages", description = "Also show the logical plan after each pass that changes it.")
    private boolean showsStages;

    @Override
    public Integer call() {
        String broker = FolderClaim.broker(Path.of(""));
        Map<String, String> places =
                Map.of(LogOptions.VARIABLE, broker, LogOptions.REGISTRY_VARIABLE, FolderClaim.registry(Path.of("")));
        try (PipelineRuntime runtime = PipelineRuntime.create(broker, new Terminal())) {
            Script read = script.read(places);
            boolean hasQueries =
                    read.statements().stream().anyMatch(statement -> statement.kind() == StatementKind.QUERY);
            for (PlannedScript planned : hasQueries || showsStages
                    ? plans(read, session(runtime, places))
                    : List.of(StandaloneScript.planAsServed(read, runtime::plan))) {
                if (showsStages
                        && CompiledPlanJson.parse(planned.planJson()).nodes().stream()
                                .anyMatch(SinkMarker.FLINK_ONLY::isOn)) {
                    throw new MillraceException(
                            ErrorCode.USAGE,
                            "--stages shows the passes of Millrace's optimizer, but Flink's plans this SQL",
                            "Without --stages, the plan says why.",
                            null);
                }
                explain(planned, runtime);
            }
        }
        return 0;
    }

    private SqlSession session(PipelineRuntime runtime, Map<String, String> places) {
        SqlSession session = runtime.session();
        new ProjectScripts(Path.of(""), script.variables(places)).introduce(session, runtime);
        if (showsStages) {
            session.observeStages(PlanPrinter.changedStages(System.out::print));
        }
        return session;
    }

    /** A plan for each query, and one for all inserts before it. */
    private static List<PlannedScript> plans(Script script, SqlSession session) {
        List<PlannedScript> plans = new ArrayList<>();
        List<SqlStatement> inserts = new ArrayList<>();
        for (SqlStatement statement : script.statements()) {
            if (statement.kind() == StatementKind.QUERY) {
                if (!inserts.isEmpty()) {
                    plans.add(session.planInserts(inserts));
                    inserts.clear();
                }
                plans.add(session.planQuery(statement, true).script());
            } else if (statement.kind().fillsTables()) {
                inserts.add(statement);
            } else if (!statement.kind().givesRows()) {
                session.execute(statement);
            }
        }
        if (!inserts.isEmpty()) {
            plans.add(session.planInserts(inserts));
        }
        return plans;
    }

    static void explain(PlannedScript planned, PipelineRuntime runtime) {
        Map<Integer, NodeCoverage> byNode = new HashMap<>();
        List<NodeCoverage> coverage = runtime.coverage(planned);
        coverage.forEach(node -> byNode.put(node.node().id(), node));
        Plan plan = new Plan(
                PlanReader.read(planned.planJson()).flinkVersion(),
                coverage.stream().map(NodeCoverage::node).toList());
        List<OperatorCost> costs = runtime.costs(planned);
        Set<Integer> growing = costs.stream().map(OperatorCost::planNodeId).collect(Collectors.toSet());
        System.out.println(Explain.text(
                plan,
                node -> annotation(byNode.get(node.id()))
                        + (growing.contains(node.id()) ? "; its work for one change grows with its input" : "")));
        System.out.println(verdict(coverage));
        planned.warnings().forEach(warning -> System.out.println(warning.render()));
        costs.forEach(cost -> System.out.println(cost.render()));
    }

    private static String annotation(NodeCoverage coverage) {
        if (!coverage.isNative()) {
            return "Flink: " + coverage.reason();
        }
        return coverage.state().isEmpty() ? "native" : "native, keeps " + coverage.state();
    }

    private static String verdict(List<NodeCoverage> coverage) {
        long missing = coverage.stream().filter(node -> !node.isNative()).count();

        return missing == 0
                ? "The native engine runs this plan."
                : "Flink runs this plan, in this process: the native engine does not support " + missing + " of its "
                        + coverage.size() + " nodes.";
    }
}
