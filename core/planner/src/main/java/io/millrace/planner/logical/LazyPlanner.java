package io.millrace.planner.logical;

import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.table.api.ExplainDetail;
import org.apache.flink.table.api.ExplainFormat;
import org.apache.flink.table.api.PlanReference;
import org.apache.flink.table.catalog.UnresolvedIdentifier;
import org.apache.flink.table.delegation.InternalPlan;
import org.apache.flink.table.delegation.Parser;
import org.apache.flink.table.delegation.Planner;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.Operation;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Stands in for Flink's planner and its parser, and loads them at their first use. */
final class LazyPlanner implements Planner, Parser {
    private final Supplier<Planner> load;
    private @Nullable Planner planner;

    LazyPlanner(Supplier<Planner> load) {
        this.load = load;
    }

    Planner planner() {
        if (planner == null) {
            planner = load.get();
        }
        return planner;
    }

    boolean isLoaded() {
        return planner != null;
    }

    @Override
    public Parser getParser() {
        return this;
    }

    @Override
    public List<Operation> parse(String statement) {
        return planner().getParser().parse(statement);
    }

    @Override
    public UnresolvedIdentifier parseIdentifier(String identifier) {
        return planner().getParser().parseIdentifier(identifier);
    }

    @Override
    public ResolvedExpression parseSqlExpression(String sql, RowType input, @Nullable LogicalType output) {
        return planner().getParser().parseSqlExpression(sql, input, output);
    }

    @Override
    public String[] getCompletionHints(String statement, int position) {
        return planner().getParser().getCompletionHints(statement, position);
    }

    @Override
    public List<Transformation<?>> translate(List<ModifyOperation> inserts) {
        return planner().translate(inserts);
    }

    @Override
    public String explain(List<Operation> operations, ExplainFormat format, ExplainDetail... details) {
        return planner().explain(operations, format, details);
    }

    @Override
    public InternalPlan loadPlan(PlanReference reference) throws IOException {
        return planner().loadPlan(reference);
    }

    @Override
    public InternalPlan compilePlan(List<ModifyOperation> inserts) {
        return planner().compilePlan(inserts);
    }

    @Override
    public List<Transformation<?>> translatePlan(InternalPlan plan) {
        return planner().translatePlan(plan);
    }

    @Override
    public String explainPlan(InternalPlan plan, ExplainDetail... details) {
        return planner().explainPlan(plan, details);
    }
}
