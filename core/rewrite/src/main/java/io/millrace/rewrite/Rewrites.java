package io.millrace.rewrite;

import io.millrace.optimizer.logical.LogicalPlan;
import io.millrace.optimizer.logical.PlanningContext;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.operations.ModifyOperation;

/** All that needs the classes of Flink's planner, which only the package {@code calcite} can see. */
public interface Rewrites {
    /** A call in the text of a query. Lines and columns are counted from 1. */
    record CallPlace(String function, int line, int column) {}

    static Rewrites of(TableEnvironment environment) {
        return RewriteLoader.load(
                ((TableEnvironmentImpl) environment).getPlanner().getClass().getClassLoader());
    }

    /** Corrects the types that the validator derives. Call it once for each environment. */
    void prepareValidator(TableEnvironment environment);

    /** The text that Flink would store for a view, with every name qualified; empty if the query is invalid. It makes no relational tree. */
    Optional<String> validatedText(TableEnvironment environment, String query);

    /** The calls with one argument that take or give an integer; none if the query is invalid. */
    List<CallPlace> integerCalls(TableEnvironment environment, String query);

    Optional<FunctionDefinition> function(TableEnvironment environment, String name);

    OuterOrder outerOrder(TableEnvironment environment, Table query);

    /** The compiled plan of Flink's own, unmodified optimizer. */
    String flinkPlan(TableEnvironment environment, List<ModifyOperation> inserts);

    /**
     * @param isMaintained the tables that must equal their query as time passes
     * @throws FlinkOnlyException for a construct that has no logical node
     */
    LogicalPlan logicalPlan(
            TableEnvironment environment,
            List<ModifyOperation> inserts,
            Predicate<ObjectIdentifier> isMaintained,
            PlanningContext context);
}
