package io.millrace.app.flink;

import io.millrace.engine.factory.HostedTable;
import io.millrace.optimizer.logical.Effects;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.plan.Calc;
import io.millrace.plan.MiniBatchAssigner;
import io.millrace.plan.Plan;
import io.millrace.plan.PlanNode;
import io.millrace.plan.TableSourceScan;
import io.millrace.plan.expression.ConstantEvaluator;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SourceTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.connector.source.abilities.SupportsPartitionPushDown;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.VarCharType;

/** Tells Flink's connectors which partitions a filter can accept. They are listed when the job starts, so a cached plan misses none. */
final class PartitionPruning {
    private static final ConstantEvaluator EVALUATOR = ConstantEvaluator.load();

    private final RowType columns;
    private final CatalogTable.Definition table;
    private final PlanningContext constants;

    private PartitionPruning(RowType columns, CatalogTable.Definition table, ReadableConfig settings) {
        this.columns = columns;
        this.table = table;
        this.constants = new PlanningContext(settings, EVALUATOR);
    }

    /** @param json the same plan, which is edited */
    static void apply(Plan plan, CompiledPlanJson json, ReadableConfig settings, ClassLoader classLoader) {
        for (PlanNode node : plan.nodes()) {
            if (!(node instanceof TableSourceScan scan && plan.isFinal())) {
                continue;
            }
            CatalogTable.Definition table = scan.source().table().definition();
            List<Expression> filters = filters(plan, scan);
            if (table == null || table.partitionKeys().isEmpty() || filters.contains(Scalars.TRUE)) {
                continue;
            }
            PartitionPruning pruning = new PartitionPruning(scan.outputType(), table, settings);
            List<Map<String, String>> all = partitions(scan, settings, classLoader);
            List<Map<String, String>> kept = all.stream()
                    .filter(partition -> filters.stream().anyMatch(filter -> pruning.canMatch(filter, partition)))
                    .toList();
            if (kept.size() < all.size()) {
                json.node(scan.id())
                        .withArray("/scanTableSource/abilities")
                        .insertObject(0)
                        .put("type", "PartitionPushDown")
                        .putPOJO("partitions", kept);
            }
        }
    }

    /** The condition of each reader. */
    private static List<Expression> filters(Plan plan, PlanNode node) {
        return plan.readers(node).stream()
                .map(edge -> plan.node(edge.target()))
                .flatMap(reader -> reader instanceof MiniBatchAssigner
                        ? filters(plan, reader).stream()
                        : Stream.of(
                                reader instanceof Calc calc
                                        ? Objects.requireNonNullElse(calc.condition(), Scalars.TRUE)
                                        : Scalars.TRUE))
                .toList();
    }

    private static List<Map<String, String>> partitions(
            TableSourceScan scan, ReadableConfig settings, ClassLoader classLoader) {
        try {
            return HostedTable.create(new SourceTable(scan.source().table(), List.of()), settings, classLoader)
                                    .source()
                            instanceof SupportsPartitionPushDown partitioned
                    ? partitioned.listPartitions().orElse(List.of())
                    : List.of();
        } catch (RuntimeException e) { // Only the cluster may reach this table. The filter still applies.
            return List.of();
        }
    }

    private boolean canMatch(Expression filter, Map<String, String> partition) {
        String nullName = table.options().getOrDefault("partition.default-name", "__DEFAULT_PARTITION__");
        Map<Integer, Expression> values = new HashMap<>();
        partition.forEach((name, text) -> {
            int column = columns.getFieldIndex(name);
            if (column >= 0) {
                Literal value = new Literal(
                        text == null || text.equals(nullName) ? null : StringData.fromString(text),
                        VarCharType.STRING_TYPE);
                values.put(column, Scalars.cast(value, columns.getTypeAt(column)));
            }
        });
        return Scalars.conjuncts(filter).stream()
                .filter(test -> Scalars.readsOnly(test, values.keySet())
                        && constants.effects().isImmutable(test)
                        && !Effects.callsUserCode(test))
                .flatMap(test -> constants.evaluate(Scalars.substitute(test, values)).stream())
                .allMatch(result -> Boolean.TRUE.equals(result.value()));
    }
}
