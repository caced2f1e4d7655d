package io.millrace.planner.postgres.value;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Scalars.builtIn;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.type.Type;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;

/** Calls of the engine's own operators, which both dialects share. The operands have the types that the operator takes. */
public final class BuiltIns {
    private BuiltIns() {}

    public static Call call(String name, LogicalType type, List<Expression> operands) {
        String syntax = switch (name) {
            case "+", "-" ->
                operands.size() == 1 ? "PREFIX" : type.is(LogicalTypeFamily.TIMESTAMP) ? "SPECIAL" : "BINARY";
            case "||", "|", "PATTERN_CONCAT" -> "BINARY";
            case "IS FALSE" -> "POSTFIX";
            case "FINAL", "SKIP TO FIRST", "SKIP TO LAST" -> "PREFIX";
            case "LIKE", "ITEM", "ARRAY", "ROW", "PATTERN_QUANTIFIER", "PATTERN_PERMUTE" -> "SPECIAL";
            case "LOCALTIMESTAMP", "CURRENT_DATE" -> "FUNCTION_ID";
            case "COUNT" -> "FUNCTION_STAR";
            default -> null;
        };
        return syntax == null
                ? builtIn(name, type, operands)
                : new Call(new FunctionIdentifier.BuiltIn(name, 1, syntax), operands, type);
    }

    public static Value of(String name, Type type, boolean isNullable, List<Value> operands) {
        return Value.of(call(name, type.flink().copy(isNullable), map(operands, Value::expression)), type);
    }

    /** One that is NULL only if an operand is. */
    public static Value strict(String name, Type type, List<Value> operands) {
        return of(name, type, operands.stream().anyMatch(Value::isNullable), operands);
    }

    public static Value strict(String name, Type type, Value... operands) {
        return strict(name, type, List.of(operands));
    }

    /** A test that is never NULL, such as {@code IS NULL}. */
    public static Value test(String name, Value... operands) {
        return of(name, Type.BOOL, false, List.of(operands));
    }

    /** @param operands each condition and its result, then the result of {@code ELSE}; all results have one type */
    public static Value choice(Value... operands) {
        int last = operands.length - 1;
        boolean isNullable =
                IntStream.rangeClosed(0, last).anyMatch(i -> (i % 2 == 1 || i == last) && operands[i].isNullable());
        return of("CASE", operands[last].type(), isNullable, List.of(operands));
    }

    /** NULL unless the condition is true. */
    public static Value onlyIf(Value condition, Value value) {
        return choice(condition, value, Literals.of(null, value.type()));
    }

    public static Value field(Value row, int index) {
        RowType.RowField field = ((RowType) row.expression().type()).getFields().get(index);
        return Value.of(new FieldAccess(
                row.expression(),
                index,
                field.getName(),
                row.isNullable() ? field.getType().copy(true) : field.getType()));
    }
}
