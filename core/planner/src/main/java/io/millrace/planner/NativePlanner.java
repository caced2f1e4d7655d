package io.millrace.planner;

import io.millrace.optimizer.Optimizer;
import io.millrace.optimizer.PlanPrinter;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.plan.Explain;
import io.millrace.plan.Plan;
import io.millrace.plan.SinkMarker;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanWriter;
import io.millrace.planner.collect.CollectTableFactory;
import io.millrace.rewrite.BoundOperation;
import io.millrace.rewrite.PlanBuilder;
import io.millrace.rewrite.Rewrites;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.flink.table.api.StatementSet;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.StatementSetImpl;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.operations.CreateTableASOperation;
import org.apache.flink.table.operations.ExplainOperation;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.operations.StatementSetOperation;

/** Plans validated inserts with Millrace's {@link Optimizer}. */
public final class NativePlanner {
    private static final ConstantEvaluator EVALUATOR = ConstantEvaluator.load();

    private NativePlanner() {}

    /**
     * The plan as JSON, by the optimizer that {@link OptimizerChoice} chooses.
     *
     * @param isMaintained the tables that must equal their query as time passes
     * @param stages see {@link Optimizer#optimize}
     * @throws PlanningException for a query that cannot be planned
     */
    public static String plan(
            TableEnvironment environment,
            StatementSet inserts,
            Predicate<ObjectIdentifier> isMaintained,
            BiConsumer<String, LogicalPlan> stages) {
        return json(environment, ((StatementSetImpl<?>) inserts).getOperations(), isMaintained, stages);
    }

    static PlanBuilder newPlan(TableEnvironment environment) {
        return new PlanBuilder(environment, new PlanningContext(environment.getConfig(), EVALUATOR));
    }

    /** Only Millrace's optimizer plans PostgreSQL's dialect. */
    static String json(
            TableEnvironment environment,
            List<ModifyOperation> operations,
            Predicate<ObjectIdentifier> isMaintained,
            BiConsumer<String, LogicalPlan> stages) {
        Supplier<String> ours = () -> PlanWriter.write(plan(environment, operations, isMaintained, stages));
        boolean isBound = operations.stream().anyMatch(insert -> insert.getChild() instanceof BoundOperation);
        return isBound && environment.getConfig().get(OptimizerChoice.OPTION) == OptimizerChoice.FLINK
                ? ours.get()
                : OptimizerChoice.choose(
                        environment.getConfig(),
                        ours,
                        reason -> flinkOnly(Rewrites.of(environment).flinkPlan(environment, operations), reason));
    }

    private static String flinkOnly(String planJson, String reason) {
        CompiledPlanJson plan = CompiledPlanJson.parseExact(planJson);
        plan.nodes().stream()
                .filter(node -> !CompiledPlanJson.sinkTable(node).isMissingNode())
                .forEach(sink -> SinkMarker.FLINK_ONLY.set(sink, reason));
        return PlanNumbering.fromOne(plan.toJson());
    }

    private static Plan plan(
            TableEnvironment environment,
            List<ModifyOperation> inserts,
            Predicate<ObjectIdentifier> isMaintained,
            BiConsumer<String, LogicalPlan> stages) {
        PlanBuilder plan = newPlan(environment);
        LogicalPlan written = plan.build(inserts, isMaintained);

        return Optimizer.optimize(written, plan.context(), stages);
    }

    /** The plan of a query whose rows go nowhere. */
    static Plan planQuery(
            TableEnvironmentImpl environment,
            QueryOperation query,
            boolean isMaintained,
            BiConsumer<String, LogicalPlan> stages) {
        StatementSet shown = environment
                .createStatementSet()
                .addInsert(
                        CollectTableFactory.table(query.getResolvedSchema(), "explain"),
                        environment.createTable(query));
        return plan(environment, ((StatementSetImpl<?>) shown).getOperations(), table -> isMaintained, stages);
    }

    /** The answer to {@code EXPLAIN}. */
    static String explain(TableEnvironmentImpl environment, ExplainOperation statement) {
        return statement.getChild() instanceof BoundOperation
                ? stagesAndOperators(environment, statement)
                : OptimizerChoice.choose(
                        environment.getConfig(),
                        () -> stagesAndOperators(environment, statement),
                        reason -> String.valueOf(environment
                                .executeInternal(statement)
                                .collect()
                                .next()
                                .getField(0)));
    }

    private static String stagesAndOperators(TableEnvironmentImpl environment, ExplainOperation statement) {
        StringBuilder text = new StringBuilder();
        BiConsumer<String, LogicalPlan> stages = PlanPrinter.changedStages(text::append);
        Operation subject = statement.getChild() instanceof CreateTableASOperation create
                ? create.getChild()
                : statement.getChild();
        Plan plan;
        if (subject instanceof QueryOperation query) {

            boolean isMaintained = statement.getChild() instanceof CreateTableASOperation create
                    && !create.getCreateTableOperation()
                            .getCatalogTable()
                            .getOptions()
                            .containsKey("connector");
            plan = planQuery(environment, query, isMaintained, stages);
        } else {
            plan = plan(
                    environment,
                    subject instanceof StatementSetOperation set
                            ? set.getOperations()
                            : List.of((ModifyOperation) subject),
                    table -> false,
                    stages);
        }
        return text + "== operators ==\n" + Explain.text(plan);
    }
}
