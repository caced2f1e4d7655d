package io.millrace.expression.function;

import io.millrace.data.PhysicalType;
import io.millrace.expression.code.CallSite;
import io.millrace.expression.code.Code;
import io.millrace.expression.code.Forms;
import io.millrace.expression.runtime.Convert;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import java.util.List;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/**
 * Arithmetic and comparison of decimals on their unscaled longs. Only where the result is exact and cannot leave 18
 * digits by the types alone; everything else goes through Flink's library.
 */
final class DecimalTerms {
    private DecimalTerms() {}

    /** A decimal or integer as an unscaled long with its digits. */
    private record Unscaled(String term, int precision, int scale) {
        /** The same value at a larger scale. */
        String at(int newScale) {
            return newScale == scale ? term : term + " * " + Convert.powerOfTen(newScale - scale) + "L";
        }

        int integerDigits() {
            return precision - scale;
        }
    }

    private static @Nullable Unscaled unscaled(Code code) {
        LogicalType type = code.type();
        if (type instanceof DecimalType decimal && code.form() == PhysicalType.LONG) {
            return new Unscaled(code.value(), decimal.getPrecision(), decimal.getScale());
        }
        return switch (type.getTypeRoot()) {
            case TINYINT -> new Unscaled("(long) " + code.value(), 3, 0);
            case SMALLINT -> new Unscaled("(long) " + code.value(), 5, 0);
            case INTEGER -> new Unscaled("(long) " + code.value(), 10, 0);
            default -> null;
        };
    }

    static @Nullable String compare(String operator, Code left, Code right) {
        Unscaled a = unscaled(left);
        Unscaled b = unscaled(right);
        if (a == null || b == null) {
            return null;
        }
        int scale = Math.max(a.scale, b.scale);
        boolean fits =
                Math.max(a.integerDigits(), b.integerDigits()) + scale <= PhysicalType.MAX_LONG_DECIMAL_PRECISION;
        return fits ? a.at(scale) + " " + operator + " " + b.at(scale) : null;
    }

    /** Sum, difference or product, if the result type has room for every result; null otherwise. */
    static @Nullable String arithmetic(String operator, DecimalType result, Code left, Code right) {
        Unscaled a = unscaled(left);
        Unscaled b = unscaled(right);
        if (a == null || b == null || result.getPrecision() > PhysicalType.MAX_LONG_DECIMAL_PRECISION) {
            return null;
        }
        int integerDigits = result.getPrecision() - result.getScale();
        switch (operator) {
            case "*" -> {
                boolean fits =
                        result.getScale() == a.scale + b.scale && a.precision + b.precision <= result.getPrecision();
                return fits ? a.term + " * " + b.term : null;
            }
            case "+", "-" -> {
                int scale = Math.max(a.scale, b.scale);
                boolean fits = result.getScale() == scale
                        && Math.max(a.integerDigits(), b.integerDigits()) + 1 <= integerDigits;
                return fits ? a.at(scale) + " " + operator + " " + b.at(scale) : null;
            }
            default -> {
                return null;
            }
        }
    }

    /** A product that is exact, though it may not fit a long: as Flink's decimal. Null where it could have to be rounded. */
    static @Nullable String product(DecimalType result, Code left, Code right) {
        Unscaled a = unscaledOrLong(left);
        Unscaled b = unscaledOrLong(right);
        boolean isExact = a != null
                && b != null
                && result.getPrecision() > PhysicalType.MAX_LONG_DECIMAL_PRECISION
                && result.getScale() == a.scale + b.scale;
        return isExact ? "Convert.product(" + a.term + ", " + b.term + ", $p, $c)" : null;
    }

    /**
     * Compares a product that may not fit a long with a number that does, without making a decimal of it.
     *
     * @return null if the operands are something else
     */
    static @Nullable Code compareProduct(CallSite site, String operator) {
        int product = isProduct(site.operand(0)) ? 0 : 1;
        if (!site.fastPaths() || !isProduct(site.operand(product))) {
            return null;
        }
        Call call = (Call) site.operand(product);
        Code left = site.generator().generate(call.operands().get(0));
        Code right = site.generator().generate(call.operands().get(1));
        Code other = site.code(1 - product);
        Unscaled a = clampedProduct((DecimalType) call.type(), left, right);
        Unscaled b = unscaled(other);
        if (a == null
                || b == null
                || b.scale > a.scale
                || b.integerDigits() + a.scale > PhysicalType.MAX_LONG_DECIMAL_PRECISION) {
            return null;
        }
        String number = b.at(a.scale);
        String term = product == 0 ? a.term + " " + operator + " " + number : number + " " + operator + " " + a.term;
        String isNull = Code.anyNull(List.of(left, right, other));
        return site.generator().localOf(site.type(), isNull.contains(" ") ? "(" + isNull + ")" : isNull, term);
    }

    /** A product of any size as a long that compares as it does with numbers of 18 digits; null if it could be rounded. */
    private static @Nullable Unscaled clampedProduct(DecimalType result, Code left, Code right) {
        Unscaled a = unscaledOrLong(left);
        Unscaled b = unscaledOrLong(right);
        boolean isExact = a != null
                && b != null
                && result.getScale() == a.scale + b.scale
                && result.getPrecision() >= a.precision + b.precision;
        return isExact
                ? new Unscaled(
                        "Convert.clampedProduct(" + a.term + ", " + b.term + ")",
                        result.getPrecision(),
                        result.getScale())
                : null;
    }

    private static boolean isProduct(Expression expression) {
        return expression instanceof Call call && call.calls("*") && Forms.isDecimal(call.type());
    }

    private static @Nullable Unscaled unscaledOrLong(Code code) {
        return code.type().is(LogicalTypeRoot.BIGINT) ? new Unscaled(code.value(), 19, 0) : unscaled(code);
    }

    /** A number cast to a decimal that holds every value of its type; null if the target does not. */
    static @Nullable String widen(Code code, DecimalType target) {
        Unscaled from = unscaled(code);
        boolean fits = from != null
                && target.getPrecision() <= PhysicalType.MAX_LONG_DECIMAL_PRECISION
                && from.scale <= target.getScale()
                && from.integerDigits() <= target.getPrecision() - target.getScale();
        return fits ? from.at(target.getScale()) : null;
    }

    static boolean isApproximate(LogicalType type) {
        return type.is(LogicalTypeRoot.FLOAT) || type.is(LogicalTypeRoot.DOUBLE);
    }
}
