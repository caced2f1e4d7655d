package io.millrace.planner;

import io.millrace.optimizer.Optimizer;
import io.millrace.optimizer.PlanPrinter;
import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.plan.Explain;
import io.millrace.plan.Plan;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.json.PlanDocument;
import io.millrace.planner.collect.CollectTableFactory;
import io.millrace.planner.logical.PlanBuilder;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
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
     *
     * @param isMaintained the tables that must equal their query as time passes
     * @param stages see {@link Optimizer#optimize}
     * @throws PlanningException for a query that cannot be planned
     */
    public static PlanDocument plan(
            TableEnvironment environment,
            StatementSet inserts,
            Predicate<ObjectIdentifier> isMaintained,
            BiConsumer<String, LogicalPlan> stages) {
        return PlanDocument.of(
                plan(environment, ((StatementSetImpl<?>) inserts).getOperations(), isMaintained, stages));
    }

    static PlanBuilder newPlan(TableEnvironment environment) {
        return new PlanBuilder(environment, new PlanningContext(environment.getConfig(), EVALUATOR));
    }

    static Plan plan(
            TableEnvironment environment,
            List<ModifyOperation> inserts,
            Predicate<ObjectIdentifier> isMaintained,
            BiConsumer<String, LogicalPlan> stages) {
        PlanBuilder plan = newPlan(environment);
        LogicalPlan written = plan.build(inserts, isMaintained);

        return Optimizer.optimize(written, plan.context(), stages);
    }

    /** The plan of a query whose rows go nowhere. */
    public static Plan planQuery(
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
