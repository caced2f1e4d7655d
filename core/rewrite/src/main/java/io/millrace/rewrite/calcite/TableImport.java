package io.millrace.rewrite.calcite;

import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.without;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.SharedNode;
import io.millrace.optimizer.logical.UpsertNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SinkAbility;
import io.millrace.plan.spec.SinkTable;
import io.millrace.plan.spec.TableColumn;
import io.millrace.plan.spec.WatermarkDeclaration;
import io.millrace.rewrite.FlinkOnlyException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rex.RexNode;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.catalog.Column.ComputedColumn;
import org.apache.flink.table.catalog.Column.MetadataColumn;
import org.apache.flink.table.catalog.ContextResolvedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.ResolvedSchema;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.expressions.DefaultSqlFactory;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.planner.connectors.DynamicSinkUtils;
import org.apache.flink.table.planner.connectors.DynamicSourceUtils;
import org.apache.flink.table.planner.expressions.RexNodeExpression;
import org.apache.flink.table.planner.plan.abilities.sink.BucketingSpec;
import org.apache.flink.table.planner.plan.abilities.sink.OverwriteSpec;
import org.apache.flink.table.planner.plan.abilities.sink.SinkAbilitySpec;
import org.apache.flink.table.planner.plan.abilities.sink.TargetColumnWritingSpec;
import org.apache.flink.table.planner.plan.abilities.sink.WritingMetadataSpec;
import org.apache.flink.table.planner.plan.abilities.source.ReadingMetadataSpec;
import org.apache.flink.table.planner.plan.nodes.calcite.LogicalSink;
import org.apache.flink.table.planner.plan.nodes.calcite.LogicalWatermarkAssigner;
import org.apache.flink.table.planner.plan.schema.TableSourceTable;
import org.apache.flink.table.planner.utils.JavaScalaConversionUtil;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/** Converts the tables that a script reads and writes. All reads of one table share a definition, so that it is read and normalized once. */
final class TableImport {
    private record Shared(SharedNode.Definition definition, List<Column> fields) {}

    private final TreeImport trees;
    private final Map<CatalogTable, Shared> shared = new HashMap<>();

    TableImport(TreeImport trees) {
        this.trees = trees;
    }

    static TableSourceTable table(TableScan scan) {
        TableSourceTable table = scan.getTable().unwrap(TableSourceTable.class);
        if (table == null) {
            throw new FlinkOnlyException("the legacy connector of table "
                    + String.join(".", scan.getTable().getQualifiedName()));
        }
        return table;
    }

    /** @param node a scan, or the watermark over it and its computed columns */
    Imported read(RelNode node) {
        TableSourceTable table =
                table((TableScan) (node instanceof TableScan ? node : JoinImport.belowProjections(node.getInput(0))));
        ScanNode.Source source = source(table);
        if (!(table.tableSource() instanceof ScanTableSource)) {
            throw new PlanningException(
                    PlanningException.Clause.QUERY,
                    "Table '" + source.table().displayName() + "' can only be looked up",
                    "Join it with FOR SYSTEM_TIME AS OF a processing time.");
        }
        if (!shared.containsKey(source.table())
                || !trees.context.settings().get(OptimizerConfigOptions.TABLE_OPTIMIZER_REUSE_SOURCE_ENABLED)) {
            Imported rows = stored(node);
            ResolvedSchema schema = table.contextResolvedTable().getResolvedSchema();
            boolean upserts = DynamicSourceUtils.changelogNormalizeEnabled(
                    false, schema, table.tableSource(), trees.planner.getTableConfig());
            List<Column> key = rows.at(
                    map(source.definition().primaryKey(), node.getRowType().getFieldNames()::indexOf));
            shared.put(
                    source.table(),
                    new Shared(
                            new SharedNode.Definition(
                                    upserts
                                            ? new UpsertNode(
                                                    rows.node(),
                                                    key,
                                                    !DynamicSourceUtils.isUpsertSource(schema, table.tableSource()))
                                            : rows.node()),
                            rows.columns()));
        }
        Shared known = requireNonNull(shared.get(source.table()));
        return new Imported(new SharedNode(known.definition, trees.context.copies(known.fields), known.fields));
    }

    /** The rows as the connector gives them, with their computed columns. */
    Imported stored(RelNode node) {
        if (node instanceof Project project) {
            return trees.project(project, stored(project.getInput()), null, true);
        } else if (node instanceof LogicalWatermarkAssigner assigner) {
            // A computed column can repeat another one, but only one of them is the event time.
            Imported input = stored(assigner.getInput());
            Column declared = input.columns().get(assigner.rowtimeFieldIndex());
            Assignment time = trees.context.assign(declared.name(), declared.reference());
            List<Assignment> fields = new ArrayList<>(Assignment.identities(input.columns()));
            fields.set(assigner.rowtimeFieldIndex(), time);
            Imported rows =
                    new Imported(new ProjectNode(input.node(), distinct(fields)), map(fields, Assignment::column));
            return rows.with(new WatermarkNode(
                    rows.node(),
                    time.column(),
                    new RowExpressions(trees, node, rows, null, true).convert(assigner.watermarkExpr())));
        }
        List<Column> columns = trees.scalars.columns(node.getRowType().getFieldList());
        return new Imported(new ScanNode(source(table((TableScan) node)), columns, range(columns.size())));
    }

    ScanNode.Source source(TableSourceTable table) {
        DynamicTableSource connector = table.tableSource();
        List<String> metadata = Stream.of(table.abilitySpecs())
                .flatMap(spec ->
                        spec instanceof ReadingMetadataSpec reading ? reading.getMetadataKeys().stream() : Stream.of())
                .toList();

        RowType rowType = new RowType(map(
                table.getRowType().getFieldList(),
                field -> new RowType.RowField(field.getName(), trees.scalars.type(field.getType()))));
        return new ScanNode.Source(
                catalogTable(table.contextResolvedTable()),
                rowType,
                metadata,
                connector,
                table.contextResolvedTable().getCatalog().orElse(null));
    }

    @SuppressWarnings("deprecation") // Nothing else has the column list of the INSERT.
    InsertNode.Target target(LogicalSink sink, boolean isMaintained) {
        ResolvedCatalogTable table = sink.contextResolvedTable().getResolvedTable();
        RowType consumed = DynamicSinkUtils.createConsumedType(table.getResolvedSchema(), sink.tableSink());
        List<List<Integer>> written = sink.targetColumns() == null
                ? List.of()
                : map(
                        List.of(sink.targetColumns()),
                        path -> IntStream.of(path).boxed().toList());
        List<SinkAbility> abilities =
                new ArrayList<>(map(List.of(sink.abilitySpecs()), spec -> ability(spec, sink, consumed, written)));
        Map<String, String> partition = new TreeMap<>(JavaScalaConversionUtil.toJava(sink.staticPartitions()));
        if (!partition.isEmpty()) {
            abilities.add(new SinkAbility.Partitioning(partition));
        }
        CatalogTable declared = catalogTable(sink.contextResolvedTable());
        List<String> shuffled = Boolean.parseBoolean(table.getOptions().get("sink.shuffle-by-partition.enable"))
                ? without(table.getPartitionKeys(), partition.keySet())
                : List.of();
        return new InsertNode.Target(
                new SinkTable(declared, abilities, written),
                consumed.getFieldNames(),
                map(requireNonNull(declared.definition()).primaryKey(), consumed::getFieldIndex),
                map(shuffled, consumed::getFieldIndex),
                sink.tableSink()::getChangelogMode,
                sink.conflictStrategy() == null
                        ? null
                        : sink.conflictStrategy().getBehavior().name(),
                isMaintained);
    }

    private SinkAbility ability(SinkAbilitySpec spec, LogicalSink sink, RowType consumed, List<List<Integer>> written) {
        if (spec instanceof OverwriteSpec) {
            return new SinkAbility.Overwrite(true);
        } else if (spec instanceof BucketingSpec) {
            return new SinkAbility.Bucketing();
        } else if (spec instanceof TargetColumnWritingSpec) {
            return new SinkAbility.TargetColumnWriting(written);
        } else if (spec instanceof WritingMetadataSpec
                && sink.tableSink() instanceof SupportsWritingMetadata connector) {
            List<TableColumn> columns = columns(sink.contextResolvedTable().getResolvedSchema());
            return new SinkAbility.WritingMetadata(
                    matching(connector.listWritableMetadata().keySet(), key -> columns.stream()
                            .anyMatch(column -> column instanceof TableColumn.Metadata metadata
                                    && !metadata.isVirtual()
                                    && metadata.metadataKey().equals(key))),
                    consumed);
        }
        throw new FlinkOnlyException("row-level changes to table " + sink.contextResolvedTable());
    }

    private CatalogTable catalogTable(ContextResolvedTable resolved) {
        ResolvedCatalogTable table = resolved.getResolvedTable();
        ResolvedSchema schema = table.getResolvedSchema();
        return new CatalogTable(
                resolved.isAnonymous() ? null : resolved.getIdentifier(),
                new CatalogTable.Definition(
                        columns(schema),
                        map(
                                schema.getWatermarkSpecs(),
                                each -> new WatermarkDeclaration(
                                        each.getRowtimeAttribute(),
                                        expression(each.getWatermarkExpression()),
                                        text(each.getWatermarkExpression()))),
                        schema.getPrimaryKey().map(key -> key.getColumns()).orElse(List.of()),
                        map(schema.getIndexes(), index -> new CatalogTable.Index(index.getName(), index.getColumns())),
                        table.getPartitionKeys(),
                        table.getDistribution()
                                .map(each -> new CatalogTable.Bucketing(
                                        each.getKind().name(),
                                        each.getBucketCount().orElse(null),
                                        each.getBucketKeys()))
                                .orElse(null),
                        new TreeMap<>(table.getOptions()),
                        Objects.toString(table.getComment(), "")));
    }

    List<TableColumn> columns(ResolvedSchema schema) {
        return map(schema.getColumns(), column -> {
            LogicalType type = column.getDataType().getLogicalType();
            if (column instanceof ComputedColumn computed) {
                Expression value = expression(computed.getExpression());
                return new TableColumn.Computed(column.getName(), value.type(), value, text(computed.getExpression()));
            }
            return column instanceof MetadataColumn metadata
                    ? new TableColumn.Metadata(
                            column.getName(),
                            type,
                            metadata.getMetadataKey().orElse(column.getName()),
                            metadata.isVirtual())
                    : new TableColumn.Physical(column.getName(), type);
        });
    }

    private Expression expression(ResolvedExpression declared) {
        RexNode value = ((RexNodeExpression) declared).getRexNode();
        Expression converted = trees.scalars.positional(value);
        return converted instanceof Call call
                ? new Call(call.function(), call.operands(), trees.scalars.declaredType(value.getType()))
                : converted;
    }

    private static String text(ResolvedExpression declared) {
        return declared.asSerializableString(DefaultSqlFactory.INSTANCE);
    }
}
