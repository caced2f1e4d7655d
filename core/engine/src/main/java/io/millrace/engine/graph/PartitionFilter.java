package io.millrace.engine.graph;

import io.millrace.data.Batch;
import io.millrace.dataflow.SourceRequest;
import io.millrace.expression.Compiled;
import io.millrace.expression.CompiledFilter;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.Calc;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.changelog.ClockConditions;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.SearchRanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What the filters behind a scan say about the columns of {@code PARTITIONED BY}, so that its source can skip whole partitions. */
final class PartitionFilter {
    /** These cannot fail, and give the same result at any time. */
    private static final Set<String> OPERATORS =
            Set.of("AND", "OR", "NOT", "=", "<>", "<", "<=", ">", ">=", "SEARCH", "IS NULL", "IS NOT NULL", "LIKE");

    private final Plan plan;
    private final SourceRequest request;

    private PartitionFilter(Plan plan, SourceRequest request) {
        this.plan = plan;
        this.request = request;
    }

    /** For {@link io.millrace.dataflow.Source#prunePartitions}; empty if every partition may be needed. */
    static Optional<Predicate<Batch>> of(
            Plan plan, TableSourceScan scan, ScanPlan planned, ExpressionCompiler compiler) {
        SourceRequest request = planned.request();
        if (request.table().partitionKeys().isEmpty()
                || request.producedType().getFieldCount() != scan.outputType().getFieldCount()) {
            return Optional.empty();
        }
        Expression condition = new PartitionFilter(plan, request).ofReaders(scan);
        if (condition == null) {
            return Optional.empty();
        }
        Compiled<CompiledFilter> compiled = compiler.compileFilter(request.producedType(), condition);
        return Optional.of(row -> {
            try (CompiledFilter filter = compiled.newInstance()) {
                return filter.select(row, new int[1], EvaluationContext.of(0, EvaluationContext.NO_WATERMARK)) > 0;
            }
        });
    }

    /** Null if one of them takes all partitions. */
    private @Nullable Expression ofReaders(PlanNode node) {
        List<Expression> alternatives = new ArrayList<>();
        for (var edge : plan.readers(node)) {
            PlanNode reader = plan.node(edge.target());
            Expression condition = reader instanceof MiniBatchAssigner
                    ? ofReaders(reader)
                    : reader instanceof Calc calc
                            ? ScanFilter.and(ClockConditions.conjuncts(calc.condition()).stream()
                                    .filter(this::isAboutPartition)
                                    .toList())
                            : null;
            if (condition == null) {
                return null;
            }
            alternatives.add(condition);
        }
        return ScanFilter.or(alternatives);
    }

    private boolean isAboutPartition(Expression part) {
        if (part instanceof InputReference column) {
            return column.index() < request.physicalColumnCount()
                    && request.table()
                            .partitionKeys()
                            .contains(request.paths().get(column.index()).get(0));
        } else if (part instanceof Call call) {
            return OPERATORS.stream().anyMatch(call::calls)
                    && call.operands().stream().allMatch(this::isAboutPartition);
        }
        return part instanceof Literal || part instanceof SearchRanges;
    }
}
