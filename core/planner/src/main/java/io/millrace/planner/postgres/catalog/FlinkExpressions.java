package io.millrace.planner.postgres.catalog;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.ConversionKernels;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.value.FlinkText;
import io.millrace.planner.postgres.value.Literals;
import io.millrace.planner.postgres.value.Value;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** Prints expressions in Flink SQL, for the definitions that its catalog and its dialect use: generated columns, watermarks and functions. */
public final class FlinkExpressions {
    private static final long MILLIS_PER_DAY = 86_400_000;

    private final IntFunction<String> columns;
    private final Map<Expression, InlineCall> inlineCalls;

    /** The call of a function whose body only Flink can print. */
    public record InlineCall(InlineFunction function, List<Expression> arguments) {}

    /** @param columns gives the text of a reference */
    public FlinkExpressions(Map<Expression, InlineCall> inlineCalls, IntFunction<String> columns) {
        this.columns = columns;
        this.inlineCalls = inlineCalls;
    }

    /** The text has exactly the type of the expression, and can be the operand of any operator. */
    public String print(Expression expression) {
        InlineCall inline = inlineCalls.get(expression);
        if (inline != null) {
            return inline.function().expand(map(inline.arguments(), this::print));
        } else if (expression instanceof InputReference column) {
            return columns.apply(column.index());
        } else if (expression instanceof FieldAccess field) {
            return print(field.input()) + "." + FlinkText.quoted(field.name());
        }
        return expression instanceof Literal literal ? literal(literal) : call((Call) expression);
    }

    private String call(Call call) {
        List<String> operands = map(call.operands(), this::print);
        String list = String.join(", ", operands);
        if (!(call.function() instanceof FunctionIdentifier.BuiltIn function)) {
            return FlinkText.path(
                            call.function() instanceof FunctionIdentifier.CatalogFunction named
                                    ? named.identifier().toList()
                                    : List.of(call.function().displayName()))
                    + "(" + list + ")";
        }
        String name = function.name();
        return switch (name) {
            case "CAST" -> typed(list, call.type());
            case "ARRAY" -> typed("ARRAY[" + list + "]", call.type());
            case "GREATEST", "ROW", "LEAST" -> typed(name + "(" + list + ")", call.type());
            case "ITEM" -> "(" + operands.get(0) + ")[" + operands.get(1) + "]";
            case "CASE" ->
                IntStream.range(0, operands.size())
                        .mapToObj(i -> (i == operands.size() - 1 ? " ELSE " : i % 2 == 0 ? " WHEN " : " THEN ")
                                + operands.get(i))
                        .collect(Collectors.joining("", "(CASE", " END)"));
            default ->
                switch (function.syntax()) {
                    case "PREFIX" -> "(" + name + " " + list + ")";
                    case "POSTFIX" -> "(" + list + " " + name + ")";
                    case "FUNCTION" -> name + "(" + list + ")";
                    case "FUNCTION_ID" -> name;
                    default ->
                        call.type() instanceof DecimalType
                                ? typed(infix(name, operands), call.type())
                                : infix(name, operands);
                };
        };
    }

    /** Balanced, because Flink's parser would nest a long list too deeply. */
    private static String infix(String symbol, List<String> operands) {
        int half = operands.size() / 2;
        return half == 0
                ? operands.get(0)
                : "(" + infix(symbol, operands.subList(0, half)) + " " + symbol + " "
                        + infix(symbol, operands.subList(half, operands.size())) + ")";
    }

    private String literal(Literal literal) {
        LogicalType type = literal.type();
        Object value = KernelValues.fromInternal(literal.value(), type);
        if (value == null) {
            return typed("NULL", type);
        }
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> value.toString().toUpperCase(Locale.ROOT);
            case INTEGER -> (Integer) value < 0 ? typed(value.toString(), type) : value.toString();
            case TINYINT, SMALLINT, BIGINT -> typed(value.toString(), type);
            case DECIMAL -> decimal((BigDecimal) value, type);
            case FLOAT, DOUBLE -> {
                String digits = ConversionKernels.printValue(((Number) value).doubleValue(), "float8", "")
                        .toUpperCase(Locale.ROOT);
                yield typed(digits.contains("E") ? digits : digits + "E0", type);
            }
            case DATE -> "DATE '" + LocalDate.ofEpochDay((Integer) value) + "'";
            case TIME_WITHOUT_TIME_ZONE -> typed("TIME '" + timeOfDay((Integer) value * 1000L, 3) + "'", type);
            case TIMESTAMP_WITHOUT_TIME_ZONE -> timestamp((Long) value, LogicalTypeChecks.getPrecision(type));
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                print(Value.call(Kernel.of("timestampValue", type), Literals.of(value, Type.INT8)));
            case INTERVAL_DAY_TIME ->
                "INTERVAL '" + (Long) value / MILLIS_PER_DAY + " " + timeOfDay((Long) value % MILLIS_PER_DAY * 1000, 3)
                        + "' DAY(3) TO SECOND(3)";
            case BINARY, VARBINARY -> typed("X'" + HexFormat.of().formatHex((byte[]) value) + "'", type);
            case CHAR -> FlinkText.literal((String) value);
            default -> typed(FlinkText.literal((String) value), type);
        };
    }

    private static String typed(String sql, LogicalType type) {
        return "CAST(" + sql + " AS " + Type.of(type).sql() + ")";
    }

    /** Flink's parser takes no more digits than a bigint has. */
    private String decimal(BigDecimal value, LogicalType type) {
        BigDecimal shortest = new BigDecimal(value.stripTrailingZeros().toPlainString());
        return shortest.unscaledValue().abs().bitLength() < Long.SIZE
                ? typed(shortest.toPlainString(), type)
                : print(Value.call(Kernel.of("textToNumeric", type), Literals.text(value.toPlainString())));
    }

    private static String timestamp(long micros, int precision) {
        long day = MILLIS_PER_DAY * 1000;
        return "TIMESTAMP '" + LocalDate.ofEpochDay(Math.floorDiv(micros, day)) + " "
                + timeOfDay(Math.floorMod(micros, day), precision) + "'";
    }

    private static String timeOfDay(long micros, int precision) {
        LocalTime time = LocalTime.ofNanoOfDay(micros * 1000);
        String text = String.format(
                Locale.ROOT, "%02d:%02d:%02d.%09d", time.getHour(), time.getMinute(), time.getSecond(), time.getNano());
        return text.substring(0, "00:00:00".length() + (precision == 0 ? 0 : precision + 1));
    }
}
