package io.millrace.app.flink;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Causes;
import io.millrace.flink.job.PlanFunctions;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.Sink;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.planner.errors.PlannerErrors;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.NodePlaces;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.PlanReference;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.delegation.InternalPlan;
import org.apache.flink.table.delegation.Planner;

/**
 * Finds the nodes that Flink plans but refuses when it starts a job, by having it make their operators. Nothing runs, and no connector is
 * asked: empty tables stand in for sources and lookups, and sinks are left out.
 */
final class FlinkTranslation {
    private static final Pattern NEEDS_CONNECTOR =
            Pattern.compile(".*(table-source-scan|lookup-join|delta-join|ml-predict|vector-search).*");

    private final PlannedScript script;
    private final Plan plan;
    private final Planner planner;

    private FlinkTranslation(PlannedScript script, Plan plan, ClassLoader classLoader) {
        this.script = script;
        this.plan = plan;
        TableEnvironment environment = TableEnvironment.create(EnvironmentSettings.newInstance()
                .inStreamingMode()
                .withConfiguration(Configuration.fromMap(script.configuration()))
                .withClassLoader(classLoader)
                .build());
        PlanFunctions.register(script.functions(), environment, classLoader);
        this.planner = ((TableEnvironmentImpl) environment).getPlanner();
    }

    /** The first such node, as a sentence without a full stop. Empty also if that cannot be told here, for lack of a class. */
    static Optional<String> refusal(PlannedScript script, Plan plan) {
        ClassLoader classLoader = script.classLoader(Thread.currentThread().getContextClassLoader());
        FlinkTranslation translation;
        try {
            translation = new FlinkTranslation(script, plan, classLoader);
        } catch (RuntimeException | LinkageError e) {
            return Optional.empty();
        }
        List<PlanNode> nodes =
                plan.nodes().stream().filter(node -> !(node instanceof Sink)).toList();
        return translation.failure(nodes).isEmpty() ? Optional.empty() : translation.firstRefusal(nodes);
    }

    private Optional<String> firstRefusal(List<PlanNode> nodes) {
        for (PlanNode node : nodes) {
            Optional<Throwable> failure = failure(plan.upstream(node));
            if (failure.isPresent()) {
                String reason = String.valueOf(failure.get().getMessage())
                        .lines()
                        .findFirst()
                        .orElse("")
                        .replaceAll("\\.$", "");
                boolean isShown = failure.get().getMessage() != null && !PlannerErrors.isInternal(reason);
                return Optional.of("Flink refuses " + NodePlaces.name(node) + " of this form"
                        + (isShown ? " (" + reason + ")" : ""));
            }
        }
        return Optional.empty();
    }

    private Optional<Throwable> failure(List<PlanNode> nodes) {
        InternalPlan loaded;
        try {
            loaded = planner.loadPlan(PlanReference.fromJsonString(planOf(nodes)));
        } catch (IOException | RuntimeException | LinkageError e) {
            return Optional.empty();
        }
        try {
            planner.translatePlan(loaded);
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) {
            return Optional.of(Causes.root(e))
                    .filter(root -> !(root instanceof ClassNotFoundException || root instanceof LinkageError));
        } catch (LinkageError e) {
            return Optional.empty();
        }
    }

    private String planOf(List<PlanNode> nodes) {
        CompiledPlanJson json = CompiledPlanJson.parseExact(script.planJson());
        json.retain(nodes.stream().map(PlanNode::id).collect(Collectors.toSet()));
        for (ObjectNode node : json.nodes()) {
            if (NEEDS_CONNECTOR.matcher(CompiledPlanJson.type(node)).matches()) {
                json.replaceByEmptyTable(node);
            }
        }
        return json.toJson();
    }
}
