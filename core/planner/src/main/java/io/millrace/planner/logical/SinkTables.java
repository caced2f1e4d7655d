package io.millrace.planner.logical;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.without;
import static io.millrace.optimizer.logical.Lists.zip;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SinkAbility;
import io.millrace.plan.spec.SinkTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.InsertConflictStrategy;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.abilities.SupportsPartitioning;
import org.apache.flink.table.connector.sink.abilities.SupportsTargetColumnWriting;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.module.Module;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.SinkModifyOperation;
import org.apache.flink.table.types.inference.TypeTransformations;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.apache.flink.table.types.utils.DataTypeUtils;
import org.jspecify.annotations.Nullable;

/** Writes a table through its connector. */
public final class SinkTables {
    private SinkTables() {}

    /**
     * What an {@code INSERT} says besides its table and its query.
     *
     * @param columns the path of each column that it lists
     */
    public record Clauses(
            List<List<Integer>> columns,
            Map<String, String> partition,
            boolean overwrites,
            @Nullable InsertConflictStrategy onConflict) {
        public Clauses(
                int @Nullable [][] columns,
                Map<String, String> partition,
                boolean overwrites,
                @Nullable InsertConflictStrategy onConflict) {
            this(
                    columns == null
                            ? List.<List<Integer>>of()
                            : map(
                                    List.of(columns),
                                    path -> IntStream.of(path).boxed().toList()),
                    partition,
                    overwrites,
                    onConflict);
        }
    }

    /** Empty if the query or the table needs Flink's planner. */
    static Optional<LogicalNode> write(
            PlanBuilder plan, ModifyOperation operation, Predicate<ObjectIdentifier> isMaintained) {
        if (!(operation instanceof SinkModifyOperation insert
                && insert.getChild() instanceof BoundOperation query
                && SourceTables.isBound(insert.getContextResolvedTable()))) {
            return Optional.empty();
        }
        ContextResolvedTable table = insert.getContextResolvedTable();
        DynamicTableSink connector = connector(query.flink, table);
        MetadataColumns metadata = MetadataColumns.written(table, connector);
        if (!metadata.keys().isEmpty()) {
            ((SupportsWritingMetadata) connector).applyWritableMetadata(metadata.keys(), DataTypes.of(metadata.row()));
        }
        if (insert.getTargetColumns() != null && connector instanceof SupportsTargetColumnWriting partial) {
            partial.applyTargetColumns(insert.getTargetColumns());
        }
        Clauses clauses = new Clauses(
                insert.getTargetColumns(),
                Map.of(),
                false,
                insert.getConflictStrategy().orElse(null));
        InsertNode.Target target = target(plan, table, connector, clauses, isMaintained.test(table.getIdentifier()));
        Relation rows = fitted(plan.context(), query.rows(plan), table, metadata);
        return Optional.of(new InsertNode(rows.node(), rows.columns(), target));
    }

    private static DynamicTableSink connector(FlinkEnvironment flink, ContextResolvedTable table) {
        ResolvedCatalogTable declared = table.getResolvedTable();
        DynamicTableSink connector = FactoryUtil.createDynamicTableSink(
                flink.factory(table.getCatalog(), DynamicTableSinkFactory.class, Module::getTableSinkFactory),
                table.getIdentifier(),
                declared,
                Map.of(),
                flink.getConfig(),
                flink.classLoader(),
                table.isTemporary());
        if (declared.isPartitioned() && !(connector instanceof SupportsPartitioning)) {
            throw new PlanningException(
                    PlanningException.Clause.INSERT,
                    "The connector of table '" + table.getIdentifier().getObjectName() + "' has no partitions",
                    "Remove PARTITIONED BY.");
        }
        return connector;
    }

    /** The rows in the order and with the types that the connector takes. */
    private static Relation fitted(
            PlanningContext context, Relation rows, ContextResolvedTable table, MetadataColumns metadata) {
        RowType declared =
                (RowType) table.getResolvedSchema().toSinkRowDataType().getLogicalType();
        List<Expression> given = map(rows.columns(), Column::reference);
        if (given.size() != declared.getFieldCount()
                || zip(given, declared.getChildren(), SinkTables::fits).contains(false)) {
            throw new PlanningException(
                    PlanningException.Clause.INSERT,
                    "The query does not fit table '" + table.getIdentifier().getObjectName() + "'",
                    "The query returns " + map(given, value -> value.type().asSummaryString()) + "; the table expects "
                            + map(declared.getChildren(), LogicalType::asSummaryString) + ".");
        }
        List<Expression> assigned = zip(given, declared.getChildren(), SinkTables::assigned);
        int physical = metadata.row().getFieldCount() - metadata.keys().size();
        List<Expression> values =
                zip(range(metadata.row().getFieldCount()), metadata.row().getFields(), (position, field) -> {
                    Expression value = assigned.get(declared.getFieldIndex(field.getName()));
                    return position < physical ? value : Scalars.builtIn("CAST", field.getType(), value);
                });
        return values.equals(given)
                ? rows
                : Relation.selecting(
                        context,
                        rows.node(),
                        values,
                        concat(metadata.row().getFieldNames().subList(0, physical), metadata.keys()));
    }

    private static boolean fits(Expression value, LogicalType column) {
        return hasType(value, column) || LogicalTypeCasts.supportsImplicitCast(value.type(), nullable(column));
    }

    private static Expression assigned(Expression value, LogicalType column) {
        return hasType(value, column) || LogicalTypeCasts.supportsAvoidingCast(value.type(), nullable(column))
                ? value
                : Scalars.cast(value, nullable(column));
    }

    private static boolean hasType(Expression value, LogicalType column) {
        return Scalars.isSameType(value.type(), TimeAttributes.regular(column));
    }

    /** NULL is refused when a row is written, not when it is planned. */
    private static LogicalType nullable(LogicalType column) {
        return DataTypeUtils.transform(DataTypes.of(TimeAttributes.regular(column)), TypeTransformations.toNullable())
                .getLogicalType();
    }

    /** For both dialects. */
    public static InsertNode.Target target(
            PlanBuilder plan,
            ContextResolvedTable resolved,
            DynamicTableSink connector,
            Clauses clauses,
            boolean isMaintained) {
        ResolvedCatalogTable table = resolved.getResolvedTable();
        MetadataColumns consumed = MetadataColumns.written(resolved, connector);
        List<SinkAbility> abilities = new ArrayList<>();
        table.getDistribution().ifPresent(buckets -> abilities.add(new SinkAbility.Bucketing()));
        if (clauses.overwrites()) {
            abilities.add(new SinkAbility.Overwrite(true));
        }
        if (!consumed.keys().isEmpty()) {
            abilities.add(new SinkAbility.WritingMetadata(consumed.keys(), consumed.row()));
        }
        if (!clauses.columns().isEmpty() && connector instanceof SupportsTargetColumnWriting) {
            abilities.add(new SinkAbility.TargetColumnWriting(clauses.columns()));
        }
        if (!clauses.partition().isEmpty()) {
            abilities.add(new SinkAbility.Partitioning(new TreeMap<>(clauses.partition())));
        }
        CatalogTable declared = plan.tables().describe(resolved);
        List<String> shuffled = Boolean.parseBoolean(table.getOptions().get("sink.shuffle-by-partition.enable"))
                ? without(table.getPartitionKeys(), clauses.partition().keySet())
                : List.of();
        InsertConflictStrategy onConflict = clauses.onConflict();
        return new InsertNode.Target(
                new SinkTable(declared, abilities, clauses.columns()),
                consumed.row().getFieldNames(),
                map(requireNonNull(declared.definition()).primaryKey(), consumed.row()::getFieldIndex),
                map(shuffled, consumed.row()::getFieldIndex),
                connector::getChangelogMode,
                onConflict == null ? null : onConflict.getBehavior().name(),
                isMaintained);
    }
}
