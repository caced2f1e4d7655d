package io.millrace.planner.logical;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.Scalars;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.optimizer.physical.TimeAttributes;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.Column.ComputedColumn;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.TimestampKind;

/** Reads a table through its connector, with its metadata, generated columns and watermark. */
public final class SourceTables {
    private SourceTables() {}

    /** Whether a table can be read and written without Flink's planner. Only Flink's dialect can declare another one. */
    static boolean isBound(ContextResolvedTable resolved) {
        ResolvedSchema schema = resolved.getResolvedSchema();
        return resolved.getResolvedTable() instanceof ResolvedCatalogTable table
                && table.getDistribution().isEmpty()
                && schema.getImmutableColumns().isEmpty()
                && schema.getColumns().stream()
                        .allMatch(column -> !(column instanceof ComputedColumn computed)
                                || computed.getExpression() instanceof BoundExpression)
                && schema.getWatermarkSpecs().stream()
                        .allMatch(watermark -> watermark.getWatermarkExpression() instanceof BoundExpression);
    }

    /** All rows of a table; empty unless it {@linkplain #isBound is bound}. */
    public static Optional<BoundOperation> read(FlinkEnvironment flink, ContextResolvedTable table) {
        if (!isBound(table)) {
            return Optional.empty();
        }
        DynamicTableSource connector = flink.source(table, table.getResolvedTable(), flink.classLoader());
        MetadataColumns metadata = MetadataColumns.read(table, connector);
        if (!metadata.keys().isEmpty()) {
            ((SupportsReadingMetadata) connector).applyReadableMetadata(metadata.keys(), DataTypes.of(metadata.row()));
        }
        if (connector instanceof ScanTableSource scanned
                && table.getResolvedSchema().getPrimaryKey().isEmpty()
                && Tables.needsKey(scanned.getChangelogMode(), flink.getConfig())) {
            String name = table.getIdentifier().getObjectName();
            throw new PlanningException(
                    PlanningException.Clause.QUERY,
                    name,
                    "The changes of table '" + name + "' are applied by key, but it has none",
                    "Declare its PRIMARY KEY.");
        }
        RowType stored = new RowType(map(
                metadata.row().getFields(),
                field -> new RowType.RowField(field.getName(), TimeAttributes.regular(field.getType()))));
        return Optional.of(new BoundOperation(
                flink,
                Tables.rowType(table.getResolvedSchema()),
                plan -> rows(
                        plan, new ScanNode.Source(plan.tables().describe(table), stored, metadata.keys(), connector))));
    }

    /** A watermark can need any column, so with one they are all computed before the readers share the rows. */
    private static Relation rows(PlanBuilder plan, ScanNode.Source source) {
        PlanningContext context = plan.context();
        CatalogTable.Definition table = source.definition();
        if (table.watermarks().isEmpty()) {
            return declared(
                    context,
                    source,
                    plan.tables()
                            .read(
                                    source,
                                    () -> scan(context, source),
                                    source.rowType().getFieldNames()));
        }
        return plan.tables()
                .read(
                        source,
                        () -> withWatermark(
                                context,
                                table,
                                plan.tables().generated(table, declared(context, source, scan(context, source)))),
                        map(table.columns(), TableColumn::name));
    }

    private static Relation scan(PlanningContext context, ScanNode.Source source) {
        List<Column> columns =
                map(source.rowType().getFields(), field -> context.column(field.getName(), field.getType()));
        return new Relation(new ScanNode(source, columns, range(columns.size())));
    }

    private static boolean isPhysical(CatalogTable.Definition table) {
        return table.columns().stream().allMatch(TableColumn.Physical.class::isInstance);
    }

    /** The table's columns, from those of its connector. */
    private static Relation declared(PlanningContext context, ScanNode.Source source, Relation given) {
        CatalogTable.Definition table = source.definition();
        if (isPhysical(table)) {
            return given;
        }
        List<TableColumn> notComputed = matching(table.columns(), column -> !(column instanceof TableColumn.Computed));
        Relation stored = project(context, given, notComputed, column -> {
            Expression value = given.columns()
                    .get(source.rowType().getFieldIndex(column.name()))
                    .reference();
            LogicalType type = TimeAttributes.regular(column.type());
            boolean isEventTime = TimeAttributes.kind(column.type()) == TimestampKind.ROWTIME;
            return column instanceof TableColumn.Physical || (isEventTime && Scalars.isSameType(value.type(), type))
                    ? value
                    : Scalars.builtIn("CAST", type, value);
        });
        return project(
                context,
                stored,
                table.columns(),
                column -> column instanceof TableColumn.Computed computed
                        ? over(stored, TimeAttributes.marked(TimestampKind.REGULAR, computed.expression()))
                        : stored.columns().get(notComputed.indexOf(column)).reference());
    }

    private static Relation project(
            PlanningContext context,
            Relation input,
            List<TableColumn> columns,
            Function<TableColumn, Expression> values) {
        return Relation.selecting(context, input.node(), map(columns, values), map(columns, TableColumn::name));
    }

    /** @param value refers to the columns by position */
    private static Expression over(Relation rows, Expression value) {
        Map<Integer, Expression> references = new HashMap<>();
        rows.columns().forEach(column -> references.put(references.size(), column.reference()));
        return Scalars.substitute(value, references);
    }

    private static Relation withWatermark(PlanningContext context, CatalogTable.Definition table, Relation given) {
        WatermarkDeclaration watermark = table.watermarks().get(0);
        int position = map(table.columns(), TableColumn::name).indexOf(watermark.rowtimeAttribute());
        Relation rows = isPhysical(table) ? given : given.withOwnColumn(context, position);
        return rows.with(
                new WatermarkNode(rows.node(), rows.columns().get(position), over(rows, watermark.expression())));
    }
}
