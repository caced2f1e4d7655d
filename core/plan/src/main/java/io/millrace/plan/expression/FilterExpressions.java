package io.millrace.plan.expression;

import io.millrace.plan.expression.FunctionIdentifier.BuiltIn;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Period;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.flink.table.connector.source.abilities.SupportsFilterPushDown;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.expressions.CallExpression;
import org.apache.flink.table.expressions.FieldReferenceExpression;
import org.apache.flink.table.expressions.ResolvedExpression;
import org.apache.flink.table.expressions.ValueLiteralExpression;
import org.apache.flink.table.functions.BuiltInFunctionDefinition;
import org.apache.flink.table.functions.BuiltInFunctionDefinitions;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.TypeConversions;
import org.jspecify.annotations.Nullable;

/** Predicates of a plan as the expressions that connectors take, {@code SupportsFilterPushDown}. */
public final class FilterExpressions {
    /** What connectors know to push down; a predicate with anything else stays with us. */
    private static final Map<String, BuiltInFunctionDefinition> FUNCTIONS = Map.ofEntries(
            Map.entry("=", BuiltInFunctionDefinitions.EQUALS),
            Map.entry("<>", BuiltInFunctionDefinitions.NOT_EQUALS),
            Map.entry("<", BuiltInFunctionDefinitions.LESS_THAN),
            Map.entry("<=", BuiltInFunctionDefinitions.LESS_THAN_OR_EQUAL),
            Map.entry(">", BuiltInFunctionDefinitions.GREATER_THAN),
            Map.entry(">=", BuiltInFunctionDefinitions.GREATER_THAN_OR_EQUAL),
            Map.entry("AND", BuiltInFunctionDefinitions.AND),
            Map.entry("OR", BuiltInFunctionDefinitions.OR),
            Map.entry("NOT", BuiltInFunctionDefinitions.NOT),
            Map.entry("IS NULL", BuiltInFunctionDefinitions.IS_NULL),
            Map.entry("IS NOT NULL", BuiltInFunctionDefinitions.IS_NOT_NULL),
            Map.entry("IS TRUE", BuiltInFunctionDefinitions.IS_TRUE),
            Map.entry("IS FALSE", BuiltInFunctionDefinitions.IS_FALSE),
            Map.entry("LIKE", BuiltInFunctionDefinitions.LIKE),
            Map.entry("UPPER", BuiltInFunctionDefinitions.UPPER),
            Map.entry("LOWER", BuiltInFunctionDefinitions.LOWER));

    private final RowType type;

    /** @param type of the rows that predicates are about */
    public FilterExpressions(RowType type) {
        this.type = type;
    }

    /** Those of the predicates that have a counterpart. */
    public static List<ResolvedExpression> convertible(List<Expression> predicates, RowType type) {
        FilterExpressions expressions = new FilterExpressions(type);
        List<ResolvedExpression> converted = new ArrayList<>();
        for (Expression predicate : predicates) {
            ResolvedExpression of = expressions.of(predicate);
            if (of != null) {
                converted.add(of);
            }
        }
        return converted;
    }

    /** Offers predicates to a source, and returns those that it accepts. */
    public List<Expression> offer(List<Expression> predicates, SupportsFilterPushDown source) {
        List<ResolvedExpression> accepted =
                source.applyFilters(convertible(predicates, type)).getAcceptedFilters();
        return predicates.stream()
                .filter(predicate -> Optional.ofNullable(of(predicate))
                        .filter(accepted::contains)
                        .isPresent())
                .toList();
    }

    /** The predicate for a connector; null if it has a part without a counterpart. */
    public @Nullable ResolvedExpression of(Expression expression) {
        DataType dataType = TypeConversions.fromLogicalToDataType(expression.type());
        if (expression instanceof InputReference reference) {
            return new FieldReferenceExpression(
                    type.getFieldNames().get(reference.index()), dataType, 0, reference.index());
        } else if (expression instanceof Literal literal) {
            return literal(literal, dataType);
        } else if (expression instanceof Call call && call.function() instanceof BuiltIn builtIn) {
            BuiltInFunctionDefinition function = FUNCTIONS.get(builtIn.name());
            return function == null ? null : call(call, function, dataType);
        }
        return null;
    }

    private static ResolvedExpression literal(Literal literal, DataType dataType) {
        Object value = literal.value();
        if (value == null) {
            return new ValueLiteralExpression(null, dataType.nullable());
        }
        Object external = switch (literal.type().getTypeRoot()) {
            case CHAR, VARCHAR -> value.toString();
            case DECIMAL -> ((DecimalData) value).toBigDecimal();
            case DATE -> LocalDate.ofEpochDay((Integer) value);
            case TIME_WITHOUT_TIME_ZONE -> LocalTime.MIDNIGHT.plus(Duration.ofMillis((Integer) value));
            case TIMESTAMP_WITHOUT_TIME_ZONE -> ((TimestampData) value).toLocalDateTime();
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> ((TimestampData) value).toInstant();
            case INTERVAL_YEAR_MONTH -> Period.ofMonths((Integer) value);
            case INTERVAL_DAY_TIME -> Duration.ofMillis((Long) value);
            default -> value;
        };
        return new ValueLiteralExpression(external, dataType.notNull());
    }

    private @Nullable ResolvedExpression call(Call call, BuiltInFunctionDefinition function, DataType dataType) {
        List<ResolvedExpression> operands = new ArrayList<>();
        for (Expression operand : call.operands()) {
            ResolvedExpression converted = of(operand);
            if (converted == null) {
                return null;
            }
            operands.add(converted);
        }
        boolean isChain = function == BuiltInFunctionDefinitions.AND || function == BuiltInFunctionDefinitions.OR;
        if (!isChain) {
            return CallExpression.permanent(function, operands, dataType);
        }
        // The plan chains any number of conditions, connectors expect two at a time.
        ResolvedExpression chain = operands.get(0);
        for (int i = 1; i < operands.size(); i++) {
            chain = CallExpression.permanent(function, List.of(chain, operands.get(i)), dataType);
        }
        return chain;
    }
}
