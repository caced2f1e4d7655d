package io.millrace.planner.faults;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.matching;
import static io.millrace.optimizer.logical.Scalars.children;
import static io.millrace.optimizer.logical.Scalars.conjuncts;
import static io.millrace.optimizer.logical.Scalars.operand;
import static io.millrace.optimizer.logical.Scalars.operator;

import io.millrace.optimizer.logical.FilterNode;
import io.millrace.optimizer.logical.LogicalNode;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * Finds the constants that Flink folded to another value than the engine computes: numbers that overflow, and times with a UTC offset. Flink
 * also takes a column for a constant if a filter compares it with one.
 */
final class ConstantFaults {
    private static final Pattern WITH_OFFSET = Pattern.compile("\\d:\\d\\d(\\.\\d+)? ?(Z|[+-]\\d\\d(:?\\d\\d)?)$");

    private final List<LogicalNode> nodes;

    /** By column: a number or a string. */
    private final Map<Integer, Object> constants = new HashMap<>();

    private boolean isFound;

    /** @param nodes each after its inputs */
    ConstantFaults(List<LogicalNode> nodes) {
        this.nodes = nodes;
    }

    boolean exist() {
        for (LogicalNode node : nodes) {
            if (node instanceof FilterNode filter) {
                for (Expression test : matching(
                        conjuncts(filter.condition()), each -> operator(each).equals("="))) {
                    for (int side = 0; side < 2; side++) {
                        if (operand(test, side) instanceof InputReference column) {
                            note(column.index(), operand(test, 1 - side));
                        }
                    }
                }
            }
            FormerFaults.assignments(node).forEach(each -> note(each.column().id(), each.value()));
            node.expressions().forEach(this::value);
        }
        return isFound;
    }

    private void note(int column, Expression expression) {
        Object value = value(expression);
        if (value != null) {
            constants.put(column, value);
        }
    }

    private @Nullable Object value(Expression expression) {
        boolean isExact = expression.type().is(LogicalTypeFamily.EXACT_NUMERIC);
        if (expression instanceof InputReference column) {
            return constants.get(column.index());
        } else if (expression instanceof Literal literal && literal.value() != null) {
            return isExact
                    ? new BigDecimal(literal.value().toString())
                    : literal.value().toString();
        }
        List<Object> operands = children(expression).stream()
                .flatMap(child -> Stream.ofNullable(value(child)))
                .toList();
        if (operands.isEmpty() || operands.size() < children(expression).size()) {
            return null;
        }
        if (operands.get(0) instanceof String text) {
            isFound |= operator(expression).equals("TRY_CAST")
                    && expression.type().is(LogicalTypeFamily.TIMESTAMP)
                    && WITH_OFFSET.matcher(text).find();
            return operator(expression).equals("CAST") && expression.type().is(LogicalTypeFamily.CHARACTER_STRING)
                    ? text
                    : null;
        }
        BigDecimal result = isExact && operands.stream().allMatch(BigDecimal.class::isInstance)
                ? apply(operator(expression), map(operands, BigDecimal.class::cast))
                : null;
        if (result != null && !fits(result, expression.type())) {
            isFound = true;
            return null;
        }
        return result == null
                ? null
                : result.setScale(LogicalTypeChecks.getScale(expression.type()), RoundingMode.DOWN);
    }

    private static @Nullable BigDecimal apply(String function, List<BigDecimal> operands) {
        BigDecimal first = operands.get(0);
        return switch (function) {
            case "CAST", "TRY_CAST" -> first;
            case "ABS" -> first.abs();
            case "+" -> operands.size() == 1 ? first : first.add(operands.get(1));
            case "-" -> operands.size() == 1 ? first.negate() : first.subtract(operands.get(1));
            case "*" -> first.multiply(operands.get(1));
            default -> null;
        };
    }

    private static boolean fits(BigDecimal value, LogicalType type) {
        if (type instanceof DecimalType decimal) {
            return value.abs().compareTo(BigDecimal.TEN.pow(decimal.getPrecision() - decimal.getScale())) < 0;
        }
        int bits = switch (type.getTypeRoot()) {
            case TINYINT -> Byte.SIZE;
            case SMALLINT -> Short.SIZE;
            case INTEGER -> Integer.SIZE;
            default -> Long.SIZE;
        };
        return value.toBigInteger().bitLength() < bits;
    }
}
