package io.millrace.rewrite.calcite;

import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.rewrite.OuterOrder;
import io.millrace.rewrite.Rewrites;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.ContextResolvedFunction;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.planner.delegation.PlannerBase;

/** The entry into this package from outside the planner's class loader. */
public final class PlannerAccess implements Rewrites {
    private static PlannerBase planner(TableEnvironment environment) {
        return (PlannerBase) ((TableEnvironmentImpl) environment).getPlanner();
    }

    @Override
    public void prepareValidator(TableEnvironment environment) {
        NeighborTypes.install(planner(environment));
    }

    @Override
    public Optional<String> validatedText(TableEnvironment environment, String query) {
        return ValidatedQuery.of(planner(environment), query).map(ValidatedQuery::text);
    }

    @Override
    public List<CallPlace> integerCalls(TableEnvironment environment, String query) {
        return ValidatedQuery.of(planner(environment), query)
                .map(ValidatedQuery::integerCalls)
                .orElse(List.of());
    }

    @Override
    public Optional<FunctionDefinition> function(TableEnvironment environment, String name) {
        return planner(environment)
                .functionCatalog()
                .lookupFunction(UnresolvedIdentifier.of(name))
                .map(ContextResolvedFunction::getDefinition);
    }

    @Override
    public OuterOrder outerOrder(TableEnvironment environment, Table query) {
        return OuterSort.of((TableEnvironmentImpl) environment, query);
    }

    @Override
    public String flinkPlan(TableEnvironment environment, List<ModifyOperation> inserts) {
        return PlanJson.of(planner(environment), inserts);
    }

    @Override
    public LogicalPlan logicalPlan(
            TableEnvironment environment,
            List<ModifyOperation> inserts,
            Predicate<ObjectIdentifier> isMaintained,
            PlanningContext context) {
        return TreeImport.of(planner(environment), inserts, isMaintained, context);
    }
}
