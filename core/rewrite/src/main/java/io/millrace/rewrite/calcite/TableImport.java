package io.millrace.rewrite.calcite;

import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;
import static io.millrace.optimizer.logical.Lists.without;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Assignment;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.plan.spec.SinkAbility;
import io.millrace.plan.spec.SinkTable;
import io.millrace.plan.spec.TableColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rex.RexNode;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.planner.connectors.DynamicSinkUtils;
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
import org.apache.flink.table.types.logical.RowType;

/** Converts the tables that a script reads and writes.  */
final class TableImport {

    private final TreeImport trees;

    TableImport(TreeImport trees) {
        this.trees = trees;
    }

    static TableSourceTable table(TableScan scan) {
        TableSourceTable table = scan.getTable().unwrap(TableSourceTable.class);
        if (table == null) {
            throw new PlanningException(
                    PlanningException.Clause.QUERY,
                    "The table " + String.join(".", scan.getTable().getQualifiedName())
                            + " has a legacy connector, which is not supported",
                    "Declare it with the option 'connector' in place of 'connector.type'.");
        }
        return table;
    }

    /** @param node a scan, or the watermark over it and its computed columns */
    Relation read(RelNode node) {
        TableSourceTable table =
                table((TableScan) (node instanceof TableScan ? node : JoinImport.belowProjections(node.getInput(0))));
        return trees.plan
                .tables()
                .read(source(table), () -> stored(node), node.getRowType().getFieldNames());
    }

    /** The rows as the connector gives them, with their computed columns. */
    Relation stored(RelNode node) {
        if (node instanceof Project project) {
            return trees.project(project, stored(project.getInput()), null, true);
        } else if (node instanceof LogicalWatermarkAssigner assigner) {
            // A computed column can repeat another one, but only one of them is the event time.
            Relation input = stored(assigner.getInput());
            Column declared = input.columns().get(assigner.rowtimeFieldIndex());
            Assignment time = trees.context.assign(declared.name(), declared.reference());
            List<Assignment> fields = new ArrayList<>(Assignment.identities(input.columns()));
            fields.set(assigner.rowtimeFieldIndex(), time);
            Relation rows =
                    new Relation(new ProjectNode(input.node(), distinct(fields)), map(fields, Assignment::column));
            return rows.with(new WatermarkNode(
                    rows.node(),
                    time.column(),
                    new RowExpressions(trees, node, rows, null, true).convert(assigner.watermarkExpr())));
        }
        List<Column> columns = trees.scalars.columns(node.getRowType().getFieldList());
        return new Relation(new ScanNode(source(table((TableScan) node)), columns, range(columns.size())));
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
                trees.plan.tables().describe(table.contextResolvedTable()), rowType, metadata, connector);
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
        CatalogTable declared = trees.plan.tables().describe(sink.contextResolvedTable());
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
            List<TableColumn> columns =
                    trees.plan.tables().columns(sink.contextResolvedTable().getResolvedSchema());
            return new SinkAbility.WritingMetadata(
                    matching(
                            connector.listWritableMetadata().keySet(),
                            key -> columns.stream()
                                    .anyMatch(column -> column instanceof TableColumn.Metadata metadata
                                            && !metadata.isVirtual()
                                            && metadata.metadataKey().equals(key))),
                    consumed);
        }
        throw new PlanningException(
                PlanningException.Clause.INSERT,
                "Row-level changes to the table " + sink.contextResolvedTable() + " are not supported",
                "Write it with INSERT INTO; a table with a primary key takes updates and deletes from its query.");
    }

    Expression expression(ResolvedExpression declared) {
        RexNode value = ((RexNodeExpression) declared).getRexNode();
        Expression converted = trees.scalars.positional(value);
        return converted instanceof Call call
                ? new Call(call.function(), call.operands(), trees.scalars.declaredType(value.getType()))
                : converted;
    }
}
