package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.range;
import static java.util.Objects.requireNonNull;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.InsertNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ScanNode;
import io.millrace.optimizer.logical.WatermarkNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.spec.CatalogTable;
import io.millrace.planner.logical.SinkTables;
import java.util.List;
import java.util.stream.Stream;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Project;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rex.RexNode;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.planner.expressions.RexNodeExpression;
import org.apache.flink.table.planner.plan.abilities.sink.OverwriteSpec;
import org.apache.flink.table.planner.plan.abilities.sink.RowLevelDeleteSpec;
import org.apache.flink.table.planner.plan.abilities.sink.RowLevelUpdateSpec;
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
            CatalogTable.Definition table = trees.plan
                    .tables()
                    .describe(table((TableScan) JoinImport.belowProjections(assigner.getInput()))
                            .contextResolvedTable())
                    .definition();
            Relation rows = trees.plan
                    .tables()
                    .generated(requireNonNull(table), stored(assigner.getInput()))
                    .withOwnColumn(trees.context, assigner.rowtimeFieldIndex());
            return rows.with(new WatermarkNode(
                    rows.node(),
                    rows.columns().get(assigner.rowtimeFieldIndex()),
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
        if (Stream.of(sink.abilitySpecs())
                .anyMatch(spec -> spec instanceof RowLevelDeleteSpec || spec instanceof RowLevelUpdateSpec)) {
            throw new PlanningException(
                    PlanningException.Clause.INSERT,
                    "Row-level changes to the table " + sink.contextResolvedTable() + " are not supported",
                    "Write it with INSERT INTO; a table with a primary key takes updates and deletes from its query.");
        }
        return SinkTables.target(
                trees.plan,
                sink.contextResolvedTable(),
                sink.tableSink(),
                new SinkTables.Clauses(
                        sink.targetColumns(),
                        JavaScalaConversionUtil.toJava(sink.staticPartitions()),
                        Stream.of(sink.abilitySpecs()).anyMatch(OverwriteSpec.class::isInstance),
                        sink.conflictStrategy()),
                isMaintained);
    }

    Expression expression(ResolvedExpression declared) {
        RexNode value = ((RexNodeExpression) declared).getRexNode();
        Expression converted = trees.scalars.positional(value);
        return converted instanceof Call call
                ? new Call(call.function(), call.operands(), trees.scalars.declaredType(value.getType()))
                : converted;
    }
}
