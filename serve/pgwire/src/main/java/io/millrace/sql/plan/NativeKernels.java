package io.millrace.sql.plan;

import static io.millrace.optimizer.logical.Scalars.operand;

import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.DateKernels;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelValues;
import io.millrace.planner.postgres.lexer.Token;
import java.math.BigDecimal;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/** The kernels that DuckDB computes exactly, and that reports call for many rows. Each spares a call to Java. */
final class NativeKernels {
    private static final Set<Object> UNITS =
            Set.of("second", "minute", "hour", "day", "week", "month", "quarter", "year");
    private static final Set<Object> FIELDS =
            Set.of("minute", "hour", "day", "dow", "isodow", "doy", "week", "month", "quarter", "year");

    private final ScalarPrinter printer;
    private final KernelCalls kernels;
    private final Call call;

    NativeKernels(ScalarPrinter printer, KernelCalls kernels, Call call) {
        this.printer = printer;
        this.kernels = kernels;
        this.call = call;
    }

    /** Empty if Java has to compute it. */
    Optional<String> print(Kernel kernel) {
        String sql = switch (kernel.method().getName()) {
            case "textValue", "floatValue", "integerValue" -> sql(0);
            case "timestampValue" ->
                operand(call, 0).type().is(LogicalTypeFamily.TIMESTAMP) ? finite(0, DateKernels.NO_NUMBER) : null;
            case "toLocal", "toInstant" -> literal(1).equals("UTC") ? sql(0) : null;
            case "scaled" ->
                literal(1) instanceof Integer scale
                        ? sql(0) + " * " + BigDecimal.ONE.movePointLeft(scale).toPlainString()
                        : null;
            case "microsBetween", "dateDifference" ->
                finite(0, DateKernels.NO_DIFFERENCE) + " - " + finite(1, DateKernels.NO_DIFFERENCE);
            case "dateAndTime" ->
                sql(0) + " * 86400000000"
                        + (literal(1).equals(0)
                                ? ""
                                : " + " + ifInfinite(0, "0 * " + sql(1), sql(1)) + " * 1000::BIGINT");
            case "timestampDate" -> "make_timestamp(" + sql(0) + ")::DATE - DATE '1970-01-01'";
            case "dateTrunc" ->
                UNITS.contains(literal(0))
                        ? ifInfinite(1, sql(1), "epoch_us(date_trunc(" + sql(0) + ", make_timestamp(" + sql(1) + ")))")
                        : null;
            case "timestampField" ->
                FIELDS.contains(literal(0))
                        ? ifInfinite(
                                1,
                                literal(0).equals("year") ? error(DateKernels.NO_NUMBER) : "NULL",
                                "date_part(" + sql(0) + ", make_timestamp(" + sql(1) + "))")
                        : null;
            case "cardinality" -> "len(" + sql(0) + ")";
            case "integerAbs", "floatAbs", "numericAbs" -> "abs(" + sql(0) + ")";
            case "floatFloor", "numericFloor" -> "floor(" + sql(0) + ")";
            case "floatCeil", "numericCeil" -> "ceil(" + sql(0) + ")";
            case "startsWith" -> "starts_with(" + sql(0) + ", " + sql(1) + ")";
            case "quantified" -> membership();
            default -> null;
        };
        return Optional.ofNullable(sql).map(found -> Representation.cast(found, call.type()));
    }

    /** A search in a long array, such as a parameter, by a hash table. */
    private @Nullable String membership() {
        boolean isAll = literal(2).equals(true);
        Expression array = operand(call, 3);
        if (!literal(1).equals(isAll ? "<>" : "=")
                || !KernelCalls.isConstant(array)
                || !(kernels.constant(array) instanceof List<?> elements)
                || elements.isEmpty()) {
            return null;
        }
        return sql(0) + (isAll ? " NOT" : "") + " IN (SELECT unnest(" + Representation.literal(elements, array.type())
                + "))";
    }

    private String finite(int position, String message) {
        return ifInfinite(position, error(message), sql(position));
    }

    private String ifInfinite(int position, String infinite, String finite) {
        return Representation.ifInfinite(sql(position), operand(call, position).type(), infinite, finite);
    }

    private static String error(String message) {
        return "error(" + Token.literal(message) + ")";
    }

    private String sql(int position) {
        return printer.print(operand(call, position));
    }

    /** The empty text unless the operand is a literal with a value. */
    private Object literal(int position) {
        return operand(call, position) instanceof Literal literal
                ? Objects.requireNonNullElse(KernelValues.fromInternal(literal.value(), literal.type()), "")
                : "";
    }
}
