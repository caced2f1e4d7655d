package io.millrace.app.command;

import io.millrace.app.pipeline.OperatorCost;
import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.app.pipeline.Terminal;
import io.millrace.app.sql.ProjectScripts;
import io.millrace.engine.graph.NodeCoverage;
import io.millrace.optimizer.PlanPrinter;
import io.millrace.plan.Explain;
import io.millrace.plan.Plan;
import io.millrace.planner.SqlSession;
import io.millrace.planner.catalog.StandaloneScript;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import io.millrace.server.project.FolderClaim;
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

/** {@code millrace explain}: the plan, and the state that each node keeps. */
@Command(
        name = "explain",
        description = "Show the plan of SQL files, and the state that each node keeps.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class ExplainCommand implements Callable<Integer> {
    @Mixin
    private ScriptOptions script = new ScriptOptions();

    @Option(names = "--stages", description = "Also show the logical plan after each pass that changes it.")
    private boolean showsStages;

    @Override
    public Integer call() {
        String broker = FolderClaim.broker(script.folder());
        Map<String, String> places = Map.of(
                LogOptions.VARIABLE, broker, LogOptions.REGISTRY_VARIABLE, FolderClaim.registry(script.folder()));
        try (PipelineRuntime runtime = PipelineRuntime.create(broker, new Terminal())) {
            Script read = script.read(places);
            boolean hasQueries =
                    read.statements().stream().anyMatch(statement -> statement.kind() == StatementKind.QUERY);
            for (PlannedScript planned : hasQueries || showsStages
                    ? plans(read, session(runtime, places))
                    : List.of(StandaloneScript.planAsServed(read, runtime::plan))) {
                explain(planned, runtime);
            }
        }
        return 0;
    }

    private SqlSession session(PipelineRuntime runtime, Map<String, String> places) {
        SqlSession session = runtime.session();
        Map<String, String> variables = script.variables(places);
        new ProjectScripts(script.folder(), variables).introduce(session, runtime, variables);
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

    private static String annotation(String state, boolean isGrowing) {
        List<String> notes = new ArrayList<>();
        if (!state.isEmpty()) {
            notes.add("keeps " + state);
        }
        if (isGrowing) {
            notes.add("its work for one change grows with its input");
        }
        return String.join("; ", notes);
    }

    static void explain(PlannedScript planned, PipelineRuntime runtime) {
        Map<Integer, NodeCoverage> byNode = new HashMap<>();
        List<NodeCoverage> coverage = runtime.coverage(planned);
        coverage.forEach(node -> byNode.put(node.node().id(), node));
        Plan plan = new Plan(
                planned.compiled().plan().flinkVersion(),
                coverage.stream().map(NodeCoverage::node).toList());
        List<OperatorCost> costs = runtime.costs(planned);
        Set<Integer> growing = costs.stream().map(OperatorCost::planNodeId).collect(Collectors.toSet());
        System.out.println(Explain.text(
                plan, node -> annotation(byNode.get(node.id()).state(), growing.contains(node.id()))));

        planned.warnings().forEach(warning -> System.out.println(warning.render()));
        costs.forEach(cost -> System.out.println(cost.render()));
    }
}
