package io.millrace.plan.json;

import static java.util.Objects.requireNonNull;

import io.millrace.plan.PlanException;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.CorrelationVariable;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.FieldAccess;
import io.millrace.plan.expression.FunctionIdentifier;
import io.millrace.plan.expression.InputReference;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.expression.PatternReference;
import io.millrace.plan.expression.SearchRanges;
import io.millrace.plan.expression.Symbol;
import io.millrace.plan.expression.TableArgument;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Base64;
import java.util.Locale;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/** The inverse of {@link ExpressionReader} and {@link LiteralReader}. */
public final class ExpressionWriter {
    /** Calcite takes only this form: with seconds, and without trailing zeros. */
    private static final DateTimeFormatter TIMESTAMP = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE)
            .appendLiteral(' ')
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .toFormatter(Locale.ROOT);

    private ExpressionWriter() {}

    /** Whether a constant is the same after it has been written and read. NaN, negative zero and invalid UTF-8 are not, and Flink reads only the years 1 to 9999. */
    public static boolean canWrite(Literal literal) {
        Object value = literal.value();
        if (value == null) {
            return true;
        }
        String text = text(value, literal.type());
        try {
            return text != null
                    && !(literal.type().is(LogicalTypeFamily.DATETIME) && text.matches("([+-]|0000).*"))
                    && LiteralReader.parse(text, literal.type()).equals(literal);
        } catch (PlanException e) {
            return false;
        }
    }

    static Members write(Expression expression) {
        return expression instanceof FieldAccess access
                ? Members.ofKind("FIELD_ACCESS").put("name", access.name()).put("expr", access.input())
                : untyped(expression).put("type", expression.type());
    }

    private static Members untyped(Expression expression) {
        if (expression instanceof InputReference it) {
            return Members.ofKind("INPUT_REF").put("inputIndex", it.index());
        } else if (expression instanceof Literal it) {
            return value(Members.ofKind("LITERAL"), it);
        } else if (expression instanceof Symbol it) {
            return Members.ofKind("LITERAL").put("symbol", it.kind()).put("value", it.value());
        } else if (expression instanceof SearchRanges it) {
            return Members.ofKind("LITERAL")
                    .put(
                            "sarg",
                            new Members()
                                    .put(
                                            "ranges",
                                            it.ranges(),
                                            range -> new Members()
                                                    .put("lower", bound(range.lower()))
                                                    .put("upper", bound(range.upper())))
                                    .put("nullAs", it.nullAs()));
        } else if (expression instanceof Call it) {
            return function(Members.ofKind("CALL"), it.function()).put("operands", it.operands());
        } else if (expression instanceof CorrelationVariable it) {
            return Members.ofKind("CORREL_VARIABLE").put("correl", it.name());
        } else if (expression instanceof PatternReference it) {
            return Members.ofKind("PATTERN_INPUT_REF").put("alpha", it.alpha()).put("inputIndex", it.index());
        }
        TableArgument it = (TableArgument) expression;
        return Members.ofKind("TABLE_ARG_CALL")
                .put("inputIndex", it.inputIndex())
                .put("partitionKeys", it.partitionKeys())
                .put("orderKeys", it.orderKeys())
                .put("orderDirections", it.orderDirections());
    }

    static Members function(Members json, FunctionIdentifier function) {
        if (function instanceof FunctionIdentifier.BuiltIn it) {
            json.put("syntax", it.syntax());
            // In Calcite, this operator has no name.
            return it.name().equals("PATTERN_CONCAT")
                    ? json.put("sqlKind", it.name())
                    : json.put("internalName", "$" + it.name() + "$" + it.version());
        } else if (function instanceof FunctionIdentifier.CatalogFunction it) {
            return json.put("catalogName", it.identifier()).put("class", it.className());
        } else if (function instanceof FunctionIdentifier.Python it) {
            return json.put("pythonName", it.name());
        }
        return json.put(
                function instanceof FunctionIdentifier.SystemFunction ? "systemName" : "class", function.displayName());
    }

    private static @Nullable Members bound(SearchRanges.@Nullable Bound bound) {
        return bound == null
                ? null
                : value(new Members(), bound.value()).put("boundType", bound.isClosed() ? "CLOSED" : "OPEN");
    }

    private static Members value(Members json, Literal literal) {
        Object value = literal.value();
        return value == null
                ? json.putNull("value")
                : json.put(
                        "value",
                        value instanceof Boolean
                                ? value
                                : requireNonNull(text(value, literal.type()), "text of a literal"));
    }

    private static @Nullable String text(Object value, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN,
                    TINYINT,
                    SMALLINT,
                    INTEGER,
                    BIGINT,
                    FLOAT,
                    DOUBLE,
                    DECIMAL,
                    CHAR,
                    VARCHAR,
                    INTERVAL_YEAR_MONTH,
                    INTERVAL_DAY_TIME -> value.toString();
            case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
                TIMESTAMP.format(((TimestampData) value).toLocalDateTime());
            case BINARY, VARBINARY -> Base64.getEncoder().encodeToString((byte[]) value);
            case DATE -> LocalDate.ofEpochDay((Integer) value).toString();
            case TIME_WITHOUT_TIME_ZONE ->
                LocalTime.MIDNIGHT.plus(Duration.ofMillis((Integer) value)).format(DateTimeFormatter.ISO_LOCAL_TIME);
            default -> null;
        };
    }
}
