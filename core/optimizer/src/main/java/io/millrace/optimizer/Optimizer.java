package io.millrace.optimizer;

import io.millrace.optimizer.clock.ClockInlining;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.pass.ArrayUsePushdown;
import io.millrace.optimizer.pass.ColumnPruning;
import io.millrace.optimizer.pass.Decorrelation;
import io.millrace.optimizer.pass.FilterPushdown;
import io.millrace.optimizer.pass.JoinKeys;
import io.millrace.optimizer.pass.JoinOrdering;
import io.millrace.optimizer.pass.JsonFieldPushdown;
import io.millrace.optimizer.pass.SetOperations;
import io.millrace.optimizer.pass.SharedResults;
import io.millrace.optimizer.pass.Simplification;
import io.millrace.optimizer.pass.TopNRecognition;
import io.millrace.optimizer.pass.TypeErasure;
import io.millrace.optimizer.pass.WindowAggregates;
import io.millrace.optimizer.physical.Lowering;
import io.millrace.plan.Plan;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** The passes, in their order. Each keeps the rows of every insert; what one cannot handle is a {@link PlanningException}. */
public final class Optimizer {
    private static final String AS_WRITTEN = "as written";

    private record Pass(String name, UnaryOperator<LogicalPlan> rewrite) {}

    private Optimizer() {}

    private static List<Pass> passes(PlanningContext context, boolean isRead) {
        Pass inline = new Pass("inline results with one reader", SharedResults::inlineUnshared);
        Pass simplify = eachTree("simplify and fold constants", new Simplification(context)::apply);
        Pass prune = new Pass("prune columns", ColumnPruning::apply);
        return List.of(
                eachTree("erase named types", TypeErasure::apply),
                inline,
                new Pass("move the clock to its comparisons", plan -> ClockInlining.apply(plan, context)),
                simplify,
                eachTree("reduce set operations", new SetOperations(context)::apply),
                eachTree("attach time windows to aggregates", WindowAggregates::apply),
                eachTree("push filters down", new FilterPushdown(context, true)::apply),
                eachTree("recognize top-N", TopNRecognition::apply),
                eachTree("decorrelate", new Decorrelation(context, isRead)::apply),
                eachTree("push filters into new joins", new FilterPushdown(context, false)::apply),
                new Pass("filter shared tables", plan -> SharedResults.filterUpsertTables(plan, context)),
                simplify,
                eachTree("order joins", new JoinOrdering(context)::apply),
                eachTree("compute join keys", new JoinKeys(context)::apply),
                prune,
                simplify,
                eachTree(
                        "extract JSON fields before joins",
                        isRead ? UnaryOperator.identity() : new JsonFieldPushdown(context)::apply),
                new Pass(
                        "tell scans how arrays are used", isRead ? UnaryOperator.identity() : ArrayUsePushdown::apply));
    }

    private static Pass eachTree(String name, UnaryOperator<LogicalNode> rewrite) {
        return new Pass(name, plan -> plan.mapTrees(rewrite));
    }

    /**
     * Runs all passes, and then chooses the operators. With assertions enabled, {@link PlanChecker} checks each stage.
     *
     * @param stages gets the plan as given and after each pass, with a name
     */
    public static Plan optimize(LogicalPlan given, PlanningContext context, BiConsumer<String, LogicalPlan> stages) {
        return Lowering.plan(rewrite(given, passes(context, false), stages), context);
    }

    /** Runs the passes for a query that another executor runs once. Its columns keep their ids. */
    public static LogicalNode forRead(LogicalNode query, PlanningContext context) {
        return rewrite(new LogicalPlan(List.of(query)), passes(context, true), (name, plan) -> {})
                .roots()
                .get(0);
    }

    private static LogicalPlan rewrite(LogicalPlan given, List<Pass> passes, BiConsumer<String, LogicalPlan> stages) {
        LogicalPlan plan = given;
        assert isValid(AS_WRITTEN, plan, true);
        stages.accept(AS_WRITTEN, plan);
        for (Pass pass : passes) {
            plan = pass.rewrite.apply(plan);
            assert isValid(pass.name, plan, false);
            stages.accept(pass.name, plan);
        }
        return plan;
    }

    private static boolean isValid(String stage, LogicalPlan plan, boolean allowsNamedTypes) {
        List<String> violations = PlanChecker.violations(plan, allowsNamedTypes);
        if (!violations.isEmpty()) {
            throw new AssertionError(stage + ": " + violations + "\n" + PlanPrinter.print(plan));
        }
        return true;
    }
}
