package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.TRUE;
import static io.millrace.optimizer.logical.Scalars.bigint;

import io.millrace.flinksql.RecursionPart;
import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.optimizer.logical.PlanningContext;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProjectNode;
import io.millrace.optimizer.logical.RecursionNode;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.optimizer.logical.WorkingTableNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.spec.AsyncOptions;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.spec.RecursionFunction;
import io.millrace.planner.logical.Predictions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Aggregate;
import org.apache.calcite.rel.core.Correlate;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rel.core.TableScan;
import org.apache.calcite.rel.core.Uncollect;
import org.apache.calcite.rel.logical.LogicalProject;
import org.apache.calcite.rel.type.RelDataTypeField;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexUtil;
import org.apache.calcite.sql.SqlKind;
import org.apache.flink.streaming.api.datastream.AsyncDataStream;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.source.VectorSearchTableSource;
import org.apache.flink.table.functions.BuiltInFunctionDefinitions;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.functions.FunctionKind;
import org.apache.flink.table.functions.TemporalTableFunction;
import org.apache.flink.table.planner.calcite.RexModelCall;
import org.apache.flink.table.planner.functions.bridging.BridgingSqlAggFunction;
import org.apache.flink.table.planner.functions.sql.ml.SqlVectorSearchTableFunction;
import org.apache.flink.table.planner.plan.schema.TableSourceTable;
import org.apache.flink.table.planner.plan.utils.FunctionCallUtil;
import org.apache.flink.table.planner.plan.utils.VectorSearchUtil;
import org.apache.flink.table.planner.plan.utils.WindowUtil;
import org.apache.flink.table.planner.utils.ShortcutUtils;
import org.apache.flink.table.runtime.functions.table.UnnestRowsFunctionBase;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;
import org.jspecify.annotations.Nullable;

/** Converts the calls in {@code FROM}. */
final class FunctionImport {
    private final TreeImport trees;
    private final PlanningContext context;

    FunctionImport(TreeImport trees) {
        this.trees = trees;
        this.context = trees.context;
    }

    Relation unnest(Uncollect node, Relation input) {
        if (input.columns().size() != 1) {
            throw new PlanningException(
                    PlanningException.Clause.TABLE_FUNCTION,
                    "UNNEST takes one array, map or multiset",
                    "Unnest one WITH ORDINALITY, and index the others.");
        }
        Expression collection = input.columns().get(0).reference();
        LogicalNode rows = input.node();
        if (rows instanceof ProjectNode project) {
            collection = project.inline(collection);
            rows = project.input();
        }
        LogicalType element = UnnestRowsFunctionBase.getUnnestedType(collection.type(), node.withOrdinality);
        return Relation.unnest(
                context,
                rows,
                collection,
                LogicalTypeUtils.toRowType(element),
                node.getRowType().getFieldNames(),
                node.withOrdinality);
    }

    Relation call(TableFunctionScan node, @Nullable Scope outer) {
        RexCall call = (RexCall) node.getCall();
        FunctionDefinition definition = ShortcutUtils.unwrapFunctionDefinition(call);
        if (WindowUtil.isWindowTableFunctionCall(call)) {
            return trees.timeWindows.tableFunction(node, trees.visit(node.getInput(0), outer));
        } else if (BuiltInFunctionDefinitions.ML_PREDICT.equals(definition)) {
            return prediction(node, trees.visit(node.getInput(0), outer));
        } else if (definition instanceof TemporalTableFunction) {
            throw new PlanningException(
                    PlanningException.Clause.TABLE_FUNCTION,
                    "This use of a temporal table function is not supported",
                    "Join its table with FOR SYSTEM_TIME AS OF.");
        } else if (definition != null && definition.getKind() == FunctionKind.PROCESS_TABLE) {
            return new ProcessFunctionImport(trees, node)
                    .over(map(node.getInputs(), input -> trees.visit(input, outer)));
        }
        List<Column> results = trees.scalars.columns(node.getRowType().getFieldList());
        FunctionIdentifier function = trees.scalars.function(call.getOperator());
        if (definition instanceof RecursionPart working) {
            return new Relation(new WorkingTableNode(working.part().table(), results));
        }
        boolean isSearch = call.getOperator() instanceof SqlVectorSearchTableFunction;
        RowExpressions expressions = new RowExpressions(trees, node, new Relation(ValuesNode.ONE_ROW), outer, true);
        List<Expression> arguments =
                map(isSearch ? call.getOperands().subList(2, 4) : call.getOperands(), expressions::convert);
        TableFunctionNode.Target target = isSearch
                ? search(node)
                : new TableFunctionNode.Routine(
                        function, LogicalTypeUtils.toRowType(trees.scalars.type(call.getType())));
        return new Relation(
                new TableFunctionNode(JoinType.INNER, expressions.rows(), target, arguments, results, TRUE), results);
    }

    /** Flink's validator knows {@code WITH RECURSIVE} as an aggregate and a function over its value; see {@link RecursionFunction}. */
    Optional<Relation> recursion(Correlate node, @Nullable Scope outer) {
        if (!(JoinImport.belowProjections(node.getLeft()) instanceof Aggregate terms
                && terms.getAggCallList().size() == 1
                && terms.getAggCallList().get(0).getAggregation() instanceof BridgingSqlAggFunction function
                && function.getDefinition() instanceof RecursionPart union)) {
            return Optional.empty();
        }
        Relation input = trees.visit(terms.getInput(), outer);
        LogicalNode rows = new RecursionNode(
                input.node(),
                union.part().table(),
                union.part().role() == RecursionFunction.Role.ALL,
                input.at(terms.getAggCallList().get(0).getArgList()),
                trees.scalars.columns(node.getRight().getRowType().getFieldList()));
        return Optional.of(trees.select(
                rows,
                concat(List.of(bigint(0)), map(rows.columns(), Column::reference)),
                node.getRowType().getFieldNames()));
    }

    private Relation prediction(TableFunctionScan node, Relation input) {
        RexCall call = (RexCall) node.getCall();
        RexModelCall model = (RexModelCall) call.getOperands().get(1);
        List<RelDataTypeField> fields = node.getRowType().getFieldList();
        return new Predictions(trees.plan, model.getContextResolvedModel(), model.getModelProvider())
                .over(
                        input,
                        descriptor(call, 2),
                        options(call, 3),
                        trees.scalars.columns(fields.subList(input.columns().size(), fields.size())));
    }

    private TableFunctionNode.Search search(TableFunctionScan node) {
        if (!(JoinImport.belowProjections(node.getInput(0)) instanceof TableScan scan
                && isUnchanged(node.getInput(0))
                && TableImport.table(scan).tableSource() instanceof VectorSearchTableSource)) {
            throw new PlanningException(
                    PlanningException.Clause.TABLE_FUNCTION,
                    "VECTOR_SEARCH needs a table whose connector can search, without computed columns or a watermark",
                    "Name such a table directly.");
        }
        RexCall call = (RexCall) node.getCall();
        TableSourceTable table = TableImport.table(scan);
        Map<String, String> options = options(call, 4);
        List<Integer> column = descriptor(call, 1);
        return new TableFunctionNode.Search(
                trees.tables.source(table),
                column.get(0),
                options,
                VectorSearchUtil.isAsyncVectorSearch(table, options, column)
                        ? async(VectorSearchUtil.getMergedVectorSearchAsyncOptions(
                                options, trees.planner.getTableConfig(), ChangelogMode.insertOnly()))
                        : null);
    }

    private static boolean isUnchanged(RelNode node) {
        return !(node instanceof LogicalProject project)
                || (RexUtil.isIdentity(project.getProjects(), project.getInput().getRowType())
                        && isUnchanged(project.getInput()));
    }

    /** The fields of the first operand, a table, that another operand names. */
    private static List<Integer> descriptor(RexCall call, int operand) {
        List<String> names = call.getOperands().get(0).getType().getFieldNames();
        return map(
                ((RexCall) call.getOperands().get(operand)).getOperands(),
                name -> names.indexOf(RexLiteral.stringValue(name)));
    }

    private static Map<String, String> options(RexCall call, int operand) {
        return operand < call.getOperands().size()
                        && !call.getOperands().get(operand).isA(SqlKind.DEFAULT)
                ? new TreeMap<>(FunctionCallUtil.convert(
                        (RexCall) RexUtil.removeCast(call.getOperands().get(operand))))
                : Map.of();
    }

    static AsyncOptions async(FunctionCallUtil.AsyncOptions options) {
        return new AsyncOptions(
                options.asyncBufferCapacity,
                options.asyncTimeout,
                options.keyOrdered,
                options.asyncOutputMode == AsyncDataStream.OutputMode.ORDERED);
    }
}
