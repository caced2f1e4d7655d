package io.millrace.flinksql.calcite;

import static io.millrace.optimizer.logical.Lists.append;
import static io.millrace.optimizer.logical.Lists.distinct;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Lists.range;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.OrdinalsNode;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.optimizer.logical.ProcessFunctionNode;
import io.millrace.plan.RowOrdinals;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.TableArgument;
import java.util.ArrayList;
import java.util.List;
import org.apache.calcite.rel.core.TableFunctionScan;
import org.apache.calcite.rex.RexCall;
import org.apache.calcite.rex.RexLiteral;
import org.apache.calcite.rex.RexNode;
import org.apache.calcite.sql.SqlKind;
import org.apache.flink.table.api.config.OptimizerConfigOptions;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.functions.BuiltInFunctionDefinition;
import org.apache.flink.table.functions.ChangelogFunction;
import org.apache.flink.table.functions.FunctionDefinition;
import org.apache.flink.table.planner.calcite.RexTableArgCall;
import org.apache.flink.table.planner.plan.nodes.physical.stream.StreamPhysicalProcessTableFunction;
import org.apache.flink.table.planner.utils.ShortcutUtils;
import org.apache.flink.table.types.inference.StaticArgumentTrait;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** Converts one call of a process table function, and checks the rules that Flink has for these. */
final class ProcessFunctionImport {
    private final TreeImport trees;
    private final TableFunctionScan node;
    private final RexCall call;
    private final FunctionIdentifier function;
    private final List<ProcessFunctionNode.Parameter> parameters;

    ProcessFunctionImport(TreeImport trees, TableFunctionScan node) {
        this.trees = trees;
        this.node = node;
        this.call = (RexCall) node.getCall();
        this.function = trees.scalars.function(call.getOperator());
        StreamPhysicalProcessTableFunction.validateAllowSystemArgs(call);
        List<Integer> onTime = StreamPhysicalProcessTableFunction.toInputTimeColumns(call);
        this.parameters = map(StreamPhysicalProcessTableFunction.getProvidedInputArgs(call), argument -> {
            TableArgument table =
                    (TableArgument) trees.scalars.positional(call.getOperands().get(argument.i));
            List<Integer> times = append(table.orderKeys().stream().limit(1).toList(), onTime.get(table.inputIndex()));
            return new ProcessFunctionNode.Parameter(
                    table, argument.e.getTraits(), matching(times, position -> position >= 0));
        });
    }

    Relation over(List<Relation> inputs) {
        List<Column> columns = trees.scalars.columns(node.getRowType().getFieldList());
        if (function.equals(new FunctionIdentifier.InlineFunction(RowOrdinals.FUNCTION))) {
            List<Column> row = inputs.get(0).at(parameters.get(0).table().partitionKeys());
            Column ordinal = columns.get(row.size());
            return new Relation(new OrdinalsNode(inputs.get(0).node(), distinct(row), ordinal), append(row, ordinal));
        }
        int maxTables = trees.context.settings().get(OptimizerConfigOptions.TABLE_OPTIMIZER_PTF_MAX_TABLES);
        require(
                inputs.size() <= maxTables,
                "takes at most " + maxTables + " tables",
                "Raise 'table.optimizer.ptf.max-tables'.");
        List<List<Integer>> keys = new ArrayList<>();
        int next = 0;
        for (ProcessFunctionNode.Parameter parameter : parameters) {
            int size = parameter.table().partitionKeys().size();
            keys.add(range(next + size).subList(next, next + size));
            next += size;
        }
        ProcessFunctionNode.Invocation invocation = new ProcessFunctionNode.Invocation(
                (Call) trees.scalars.positional(call), uid(), parameters, this::changes, keys);
        return new Relation(new ProcessFunctionNode(
                map(inputs, Relation::node), map(inputs, Relation::columns), invocation, columns, (RowType)
                        trees.scalars.declaredType(node.getRowType())));
    }

    private @Nullable String uid() {
        RexNode given = call.getOperands().get(call.getOperands().size() - 1);
        if (!given.isA(SqlKind.DEFAULT)) {
            return RexLiteral.stringValue(given);
        }
        return hasTable(StaticArgumentTrait.SET_SEMANTIC_TABLE)
                ? call.getOperator().getName()
                : null;
    }

    private boolean hasTable(StaticArgumentTrait trait) {
        return parameters.stream().anyMatch(parameter -> parameter.traits().contains(trait));
    }

    private ChangelogMode changes(List<ChangelogMode> inputs, ChangelogMode preferred) {
        ChangelogMode output = declaredChanges(inputs, preferred);
        boolean onlyInserts = output.containsOnly(RowKind.INSERT);
        require(
                onlyInserts
                        || output.contains(RowKind.UPDATE_BEFORE)
                        || !hasTable(StaticArgumentTrait.ROW_SEMANTIC_TABLE),
                "cannot emit upserts for a table with row semantics",
                "Emit retractions, or take a table with set semantics.");
        require(
                onlyInserts || !hasTable(StaticArgumentTrait.PASS_COLUMNS_THROUGH),
                "cannot pass columns through, because it emits updates",
                "Remove PASS_COLUMNS_THROUGH.");
        require(
                StreamPhysicalProcessTableFunction.deriveOnTimeFields(call).isEmpty()
                        || append(inputs, output).stream().allMatch(mode -> mode.containsOnly(RowKind.INSERT)),
                "cannot use on_time, because it takes or emits updates",
                "Remove that argument.");
        return output;
    }

    private ChangelogMode declaredChanges(List<ChangelogMode> inputs, ChangelogMode preferred) {
        ChangelogFunction.ChangelogContext question = new ChangelogFunction.ChangelogContext() {
            @Override
            public @Nullable ChangelogMode getTableChangelogMode(int position) {
                return call.getOperands().get(position) instanceof RexTableArgCall table
                        ? inputs.get(table.getInputIndex())
                        : null;
            }

            @Override
            public ChangelogMode getRequiredChangelogMode() {
                return preferred;
            }
        };
        FunctionDefinition definition = ShortcutUtils.unwrapFunctionDefinition(call);
        if (definition instanceof BuiltInFunctionDefinition builtIn) {
            return builtIn.getChangelogModeStrategy()
                    .map(strategy -> strategy.inferChangelogMode(question))
                    .orElse(ChangelogMode.insertOnly());
        }
        return definition instanceof ChangelogFunction changing
                ? changing.getChangelogMode(question)
                : ChangelogMode.insertOnly();
    }

    private void require(boolean condition, String problem, String hint) {
        if (!condition) {
            throw new PlanningException(
                    PlanningException.Clause.TABLE_FUNCTION,
                    "Function " + function.displayName() + " " + problem,
                    hint);
        }
    }
}
