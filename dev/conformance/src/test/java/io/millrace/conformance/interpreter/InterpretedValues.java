package io.millrace.conformance.interpreter;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.cast;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.isComparison;
import static io.millrace.optimizer.logical.Scalars.mapChildren;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Values;
import io.millrace.expression.CompiledCalc;
import io.millrace.expression.EvaluationContext;
import io.millrace.expression.ExpressionCompiler;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.Symbol;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Evaluates expressions one call at a time. The engine computes each function; the order of evaluation is defined here. */
final class InterpretedValues {
    private static final ExpressionCompiler COMPILER =
            new ExpressionCompiler(new Configuration(), InterpretedValues.class.getClassLoader());
    private static final Map<Expression, CompiledCalc> CALLS = new HashMap<>();

    private InterpretedValues() {}

    static boolean holds(Expression condition, Map<Integer, Object> row) {
        return conjuncts(condition).stream().allMatch(part -> Boolean.TRUE.equals(evaluate(part, row)));
    }

    static List<Object> evaluate(List<Expression> expressions, Map<Integer, Object> row) {
        return map(expressions, expression -> evaluate(expression, row));
    }

    static @Nullable Object evaluate(Expression expression, Map<Integer, Object> row) {
        if (expression instanceof Literal literal) {
            return literal.value();
        } else if (expression instanceof InputReference reference) {
            Object value = row.get(reference.index());
            if (value == null
                    && !(row.containsKey(reference.index()) && reference.type().isNullable())) {
                throw new AssertionError("The column " + reference + " is missing, or NULL against its type");
            }
            return value;
        }
        List<Expression> operands = children(expression);
        return switch (operator(expression)) {
            case "AND" -> connective(false, operands, row);
            case "OR" -> connective(true, operands, row);
            case "PROCTIME" -> TimestampData.fromEpochMillis(0);
            case "CASE" -> {
                int branch = 0;
                while (branch + 1 < operands.size() && !holds(operands.get(branch), row)) {
                    branch += 2;
                }
                yield evaluate(cast(operands.get(Math.min(branch + 1, operands.size() - 1)), expression.type()), row);
            }
            default -> call(expression, row);
        };
    }

    private static @Nullable Object connective(Object decisive, List<Expression> operands, Map<Integer, Object> row) {
        boolean isUnknown = false;
        for (Expression operand : operands) {
            Object value = evaluate(operand, row);
            if (decisive.equals(value)) {
                return value;
            }
            isUnknown |= value == null;
        }
        return isUnknown ? null : decisive.equals(false);
    }

    private static @Nullable Object call(Expression call, Map<Integer, Object> row) {
        List<Expression> arguments = new ArrayList<>();
        Expression shape = mapChildren(call, operand -> {
            if (operand instanceof Symbol || (operand instanceof Literal && !isComparison(call))) {
                return operand;
            }
            arguments.add(operand);
            return new InputReference(arguments.size() - 1, operand.type());
        });
        RowType type = RowType.of(map(arguments, Expression::type).toArray(LogicalType[]::new));
        BatchBuilder input = new BatchBuilder(type);
        input.append(GenericRowData.of(evaluate(arguments, row).toArray()));
        Batch result = CALLS.computeIfAbsent(
                        shape,
                        key -> COMPILER.compileCalc(type, List.of(shape), null).newInstance())
                .apply(input.build(), EvaluationContext.of(0, EvaluationContext.NO_WATERMARK));
        Object value = Values.get(result.column(0), call.type(), 0);
        return value instanceof StringData text ? StringData.fromString(text.toString()) : value;
    }

    static String text(List<Object> values) {
        return map(
                        values,
                        value -> value instanceof GenericArrayData array ? Arrays.asList(array.toObjectArray()) : value)
                .toString();
    }

    /** Some value of a type that depends on a text. */
    static @Nullable Object digest(String text, LogicalType type) {
        int number = Math.floorMod(text.hashCode(), 7);
        return switch (type.getTypeRoot()) {
            case ARRAY ->
                new GenericArrayData(
                        new Object[] {digest(text, type.getChildren().get(0))});
            case TIMESTAMP_WITHOUT_TIME_ZONE -> TimestampData.fromEpochMillis(1000L * number);
            default -> evaluate(cast(new InputReference(0, new IntType(false)), type), Map.of(0, number));
        };
    }
}
