package io.millrace.rewrite;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputColumns;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SinkTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.flink.table.api.InsertConflictStrategy;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.catalog.WatermarkSpec;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.module.Module;
import org.apache.flink.table.operations.ModifyOperation;
import org.apache.flink.table.operations.SinkModifyOperation;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Reads and writes tables that have only stored columns, without Flink's planner. That planner handles all others, since it knows how generated
 * columns, metadata and partitions reach a connector, and it reports the tables that do not fit theirs.
 */
public final class PlainTables {
    private PlainTables() {}

    /** @param factory that of a module, which would take precedence over the option {@code connector} */
    private static boolean isPlain(ContextResolvedTable resolved, Optional<?> factory) {
        ResolvedSchema schema = resolved.getResolvedSchema();
        return resolved.getResolvedTable() instanceof ResolvedCatalogTable table
                && table.getOptions().containsKey(FactoryUtil.CONNECTOR.key())
                && factory.isEmpty()
                && resolved.getCatalog().flatMap(Catalog::getFactory).isEmpty()
                && !table.isPartitioned()
                && table.getDistribution().isEmpty()
                && schema.getImmutableColumns().isEmpty()
                && schema.getColumns().stream().allMatch(column -> column.isPhysical())
                && schema.getWatermarkSpecs().stream()
                        .allMatch(watermark -> watermark.getWatermarkExpression() instanceof BoundExpression);
    }

    /** All rows of a table; empty unless it is plain. */
    public static Optional<BoundOperation> read(FlinkEnvironment flink, ContextResolvedTable table) {
        if (!isPlain(table, flink.modules().getFactory(Module::getTableSourceFactory))) {
            return Optional.empty();
        }
        ResolvedSchema schema = table.getResolvedSchema();
        DynamicTableSource connector = FactoryUtil.createDynamicTableSource(
                null,
                table.getIdentifier(),
                table.getResolvedTable(),
                Map.of(),
                flink.getConfig(),
                flink.classLoader(),
                table.isTemporary());
        if (connector instanceof ScanTableSource scanned
                && schema.getPrimaryKey().isEmpty()
                && Tables.needsKey(scanned.getChangelogMode(), flink.getConfig())) {
            return Optional.empty();
        }
        RowType type = Tables.rowType(schema);
        RowType stored = new RowType(map(
                type.getFields(),
                field -> new RowType.RowField(field.getName(), TimeAttributes.regular(field.getType()))));
        return Optional.of(new BoundOperation(flink, type, plan -> {
            ScanNode.Source source = new ScanNode.Source(plan.tables().describe(table), stored, List.of(), connector);
            return plan.tables()
                    .read(source, () -> scan(plan.context(), source, schema.getWatermarkSpecs()), type.getFieldNames());
        }));
    }

    private static Relation scan(PlanningContext context, ScanNode.Source source, List<WatermarkSpec> watermarks) {
        List<Column> columns =
                map(source.rowType().getFields(), field -> context.column(field.getName(), field.getType()));
        LogicalNode rows = new ScanNode(source, columns, range(columns.size()));
        for (WatermarkSpec watermark : watermarks) {
            Expression value = ((BoundExpression) watermark.getWatermarkExpression()).value();
            rows = new WatermarkNode(
                    rows,
                    columns.get(source.rowType().getFieldIndex(watermark.getRowtimeAttribute())),
                    InputColumns.moved(value, position -> columns.get(position).id()));
        }
        return new Relation(rows);
    }

    /** Empty unless a bound query fills all columns of a plain table, with their types. */
    static Optional<LogicalNode> write(
            PlanBuilder plan, ModifyOperation operation, Predicate<ObjectIdentifier> isMaintained) {
        if (!(operation instanceof SinkModifyOperation insert
                && insert.getChild() instanceof BoundOperation query
                && insert.getTargetColumns() == null)) {
            return Optional.empty();
        }
        FlinkEnvironment flink = query.flink;
        ContextResolvedTable table = insert.getContextResolvedTable();
        RowType type = Tables.rowType(table.getResolvedSchema());
        if (!isPlain(table, flink.modules().getFactory(Module::getTableSinkFactory))
                || !valueTypes(type).equals(valueTypes(query.type()))) {
            return Optional.empty();
        }
        DynamicTableSink connector = FactoryUtil.createDynamicTableSink(
                null,
                table.getIdentifier(),
                table.getResolvedTable(),
                Map.of(),
                flink.getConfig(),
                flink.classLoader(),
                table.isTemporary());
        CatalogTable declared = plan.tables().describe(table);
        InsertConflictStrategy onConflict = insert.getConflictStrategy().orElse(null);
        Relation rows = query.rows(plan);
        return Optional.of(new InsertNode(
                rows.node(),
                rows.columns(),
                new InsertNode.Target(
                        new SinkTable(declared, List.of(), List.of()),
                        type.getFieldNames(),
                        map(requireNonNull(declared.definition()).primaryKey(), type::getFieldIndex),
                        List.of(),
                        connector::getChangelogMode,
                        onConflict == null ? null : onConflict.getBehavior().name(),
                        isMaintained.test(table.getIdentifier()))));
    }

    private static List<LogicalType> valueTypes(RowType row) {
        return map(row.getChildren(), type -> TimeAttributes.regular(type).copy(true));
    }
}
