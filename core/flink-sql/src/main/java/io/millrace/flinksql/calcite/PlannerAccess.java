package io.millrace.flinksql.calcite;

import io.millrace.optimizer.logical.Place;
import io.millrace.planner.logical.BoundOperation;
import io.millrace.planner.logical.FlinkEnvironment;
import io.millrace.planner.logical.Importer;
import io.millrace.planner.logical.OuterOrder;
import io.millrace.planner.logical.PlanBuilder;
import io.millrace.planner.logical.Rewrites;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql2rel.SqlToRelConverter;
import org.apache.calcite.tools.FrameworkConfig;
import org.apache.calcite.tools.RelBuilder;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.Table;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.api.internal.TableEnvironmentImpl;
import org.apache.flink.table.delegation.Planner;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.operations.QueryOperation;
import org.apache.flink.table.planner.calcite.CalciteConfigBuilder;
import org.apache.flink.table.planner.calcite.FlinkTypeFactory;
import org.apache.flink.table.planner.delegation.PlannerBase;
import org.apache.flink.table.planner.expressions.RexNodeExpression;
import org.apache.flink.table.planner.operations.PlannerQueryOperation;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** The entry into this package from outside the planner's class loader. */
public final class PlannerAccess implements Rewrites {
    private static PlannerBase planner(TableEnvironment environment) {
        return (PlannerBase) ((TableEnvironmentImpl) environment).getPlanner();
    }

    @Override
    public void prepareValidator(Planner planner) {
        PlannerBase base = (PlannerBase) planner;
        FrameworkConfig defaults = base.plannerContext().createFrameworkConfig();
        // The converter would drop a DISTINCT or GROUP BY on columns that Flink's metadata calls unique. That metadata
        // is wrong for grouping sets, so the decision is left to our own key derivation.
        SqlToRelConverter.Config converter = defaults.getSqlToRelConverterConfig()
                .addRelBuilderConfigTransform(builder -> builder.withAggregateUnique(true)
                        .withBloat(mergesProjections(base) ? RelBuilder.Config.DEFAULT.bloat() : -1));
        base.getTableConfig()
                .setPlannerConfig(new CalciteConfigBuilder()
                        .replaceSqlOperatorTable(new NeighborTypes(defaults.getOperatorTable()))
                        .replaceSqlToRelConverterConfig(converter)
                        .build());
    }

    /** Read for each statement, since a script can set it. */
    private static boolean mergesProjections(PlannerBase planner) {
        return planner.getTableConfig().get(OptimizerConfigOptions.TABLE_OPTIMIZER_SQL2REL_PROJECT_MERGE_ENABLED);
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
    public OuterOrder outerOrder(TableEnvironment environment, Table query) {
        return OuterSort.of((TableEnvironmentImpl) environment, query);
    }

    @Override
    public Importer importer(TableEnvironment environment, PlanBuilder plan) {
        return new TreeImport(planner(environment), plan, part -> Optional.empty());
    }

    @Override
    public ResolvedExpression generated(TableEnvironment environment, String sql, RowType input, LogicalType type) {
        PlannerBase planner = planner(environment);
        RexNodeExpression parsed = (RexNodeExpression) planner.getParser().parseSqlExpression(sql, input, null);
        RelDataType wanted = planner.getTypeFactory().createFieldTypeFromLogicalType(type);
        RexNode value = parsed.getRexNode();
        return value.getType().equals(wanted) || FlinkTypeFactory.isTimeIndicatorType(wanted)
                ? parsed
                : new RexNodeExpression(
                        planner.plannerContext().getCluster().getRexBuilder().makeAbstractCast(wanted, value, false),
                        DataTypes.of(type),
                        sql,
                        sql);
    }

    @Override
    public QueryOperation leaf(TableEnvironment environment, BoundOperation query) {
        return new PlannerQueryOperation(
                new BoundLeaf(planner(environment).plannerContext().getCluster(), query), query::asSummaryString);
    }

    @Override
    public Optional<BoundOperation> withPlaces(
            FlinkEnvironment environment, String query, Function<TextRange, Place> places) {
        return ValidatedQuery.of(planner(environment), query).map(valid -> {
            PlacingConverter converter = new PlacingConverter(valid.validator(), places);
            RelNode tree = converter.convert(valid.tree());
            return new BoundOperation(
                    environment,
                    FlinkTypeFactory.toLogicalRowType(tree.getRowType()),
                    plan -> new TreeImport(planner(environment), plan, converter::place).visit(tree, null));
        });
    }
}
