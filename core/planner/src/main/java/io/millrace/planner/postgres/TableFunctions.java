package io.millrace.planner.postgres;

import static io.millrace.optimizer.logical.Lists.concat;
import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.TRUE;

import io.millrace.optimizer.build.Relation;
import io.millrace.optimizer.logical.Column;
import io.millrace.optimizer.logical.TableFunctionNode;
import io.millrace.optimizer.logical.ValuesNode;
import io.millrace.plan.expression.Call;
import io.millrace.plan.spec.JoinType;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.catalog.Catalog;
import io.millrace.planner.postgres.syntax.Expr;
import io.millrace.planner.postgres.syntax.Source;
import io.millrace.planner.postgres.value.Invalid;
import io.millrace.planner.postgres.value.Value;
import java.util.List;
import java.util.Set;
import org.apache.flink.table.functions.FunctionKind;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeCasts;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/** Calls of models and of table functions in Java. */
final class TableFunctions {
    /** What Flink calls the column of a function whose result is not a row. */
    private static final Set<String> UNNAMED = Set.of("EXPR$0", "f0");

    private TableFunctions() {}

    static Block prediction(Binding binding, Source.Prediction call, Block input) {
        List<String> path = Binding.flinkPath(call.model().parts());
        String name = String.join(".", path);
        Catalog.Model model = binding.catalog
                .model(path)
                .orElseThrow(() -> call.model()
                        .at()
                        .error(
                                "Model '" + name + "' does not exist",
                                Binding.hintFor(name, binding.catalog.modelNames())));
        if (call.features().size() != model.inputs().getFieldCount()) {
            throw call.model()
                    .at()
                    .error(
                            "DESCRIPTOR must name one column for each input of model '" + name + "'",
                            "Its inputs are: "
                                    + String.join(", ", model.inputs().getFieldNames()) + ".");
        }
        for (int i = 0; i < call.features().size(); i++) {
            Value feature = input.column(call.features().get(i));
            LogicalType wanted = model.inputs().getTypeAt(i);
            if (!LogicalTypeCasts.supportsImplicitCast(feature.declaredType(), wanted)) {
                throw call.features()
                        .get(i)
                        .at()
                        .error(
                                "This column does not fit input '"
                                        + model.inputs().getFieldNames().get(i) + "' of model '" + name + "'",
                                "The model takes " + Type.of(wanted) + (wanted.isNullable() ? "" : " NOT NULL")
                                        + ". Cast the column in a subquery.");
            }
        }
        Relation rows = model.predict(
                input.project(binding.context),
                map(call.features(), feature -> input.values().indexOf(input.column(feature))),
                call.options());
        return new Block(
                rows.node(),
                concat(
                        input.reading(binding, rows).columns(),
                        Field.of(rows.columns()
                                .subList(input.columns().size(), rows.columns().size()))));
    }

    static boolean isInJava(Binding binding, String function) {
        return binding.javaFunction(function)
                .map(Catalog.JavaFunction::kind)
                .filter(kind -> kind == FunctionKind.TABLE || kind == FunctionKind.ASYNC_TABLE)
                .isPresent();
    }

    /** @param name that of the table, and of a single column that the function does not name */
    static Block inJava(Binding binding, Source.Function source, String name, ExpressionBinder expressions) {
        Expr.Call call = source.call();
        if (source.hasOrdinality()) {
            throw Invalid.unsupported(
                    "WITH ORDINALITY for a function in Java or Python", "Return the position as a column.");
        } else if (!call.modifiers().equals(Expr.Modifiers.NONE)) {
            throw new Invalid(call.name() + " is not an aggregate function", null);
        }
        Rows input = new Rows(binding, ValuesNode.ONE_ROW);
        Call resolved = binding.javaCall(call.name(), map(expressions.bind(call.arguments()), input::resolve));
        RowType type = LogicalTypeUtils.toRowType(resolved.type());
        List<Column> results = map(
                type.getFields(),
                field -> binding.context.column(
                        type.getFieldCount() == 1 && UNNAMED.contains(field.getName()) ? name : field.getName(),
                        field.getType()));
        return new Block(
                new TableFunctionNode(
                        JoinType.INNER,
                        input.node(),
                        new TableFunctionNode.Routine(resolved.function(), type),
                        resolved.operands(),
                        results,
                        TRUE),
                Field.of(results));
    }
}
