package io.millrace.expression.function;

import static io.millrace.expression.code.Forms.toFlink;

import io.millrace.expression.code.CallSite;
import io.millrace.expression.code.Code;
import io.millrace.expression.code.Forms;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.jspecify.annotations.Nullable;

/** Casts between numbers, as Flink's cast rules write them. */
final class NumericCasts {
    private NumericCasts() {}

    /** Java term; primitive for a primitive target, DecimalData (null on overflow) for a decimal one. */
    static String term(Code code, LogicalType target) {
        String flink = toFlink(code.value(), code.type());
        boolean fromDecimal = Forms.isDecimal(code.type());
        if (target instanceof DecimalType decimal) {
            String to = ", " + decimal.getPrecision() + ", " + decimal.getScale() + ")";
            if (fromDecimal) {
                return "DecimalDataUtils.castToDecimal(" + flink + to;
            }
            String from = DecimalTerms.isApproximate(code.type()) ? "(double) " : "(long) ";
            return "DecimalDataUtils.castFrom(" + from + flink + to;
        }
        if (fromDecimal) {
            String method = DecimalTerms.isApproximate(target) ? "doubleValue" : "castToIntegral";
            return "((" + primitive(target) + ") DecimalDataUtils." + method + "(" + flink + "))";
        }
        return "((" + primitive(target) + ") (" + flink + "))";
    }

    /** The Java primitive of a type in Flink's own code, which is narrower than a column's for small integers. */
    static String primitive(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case TINYINT -> "byte";
            case SMALLINT -> "short";
            default -> Forms.javaType(type);
        };
    }

    /** A cast to an integer or FLOAT that fails for a value that does not fit; null if every value fits. */
    static @Nullable String checkedTerm(Code code, LogicalType target) {
        LogicalType source = code.type();
        if (!isInteger(target)) {
            boolean narrows = source.is(LogicalTypeRoot.DOUBLE) && target.is(LogicalTypeRoot.FLOAT);
            return narrows ? "Checked.toFloat(" + code.value() + ")" : null;
        } else if (isInteger(source)) {
            boolean narrows = source.getTypeRoot().compareTo(target.getTypeRoot()) > 0;
            return narrows ? checkedInteger(code.value(), target) : null;
        }
        return checkedInteger("Checked.toLong(" + toFlink(code.value(), source) + ")", target);
    }

    /** A term of type long as an integer of a type, which fails if it does not fit. */
    static String checkedInteger(String term, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case TINYINT -> "Checked.toByte(" + term + ")";
            case SMALLINT -> "Checked.toShort(" + term + ")";
            case INTEGER -> "Checked.toInt(" + term + ")";
            default -> term;
        };
    }

    /** A term of Flink's library, which is null after an overflow; it fails instead where overflow is an error. */
    static String checkedDecimal(CallSite site, String term, DecimalType type) {
        return site.checksOverflow()
                ? "Checked.decimal(" + term + ", " + type.getPrecision() + ", " + type.getScale() + ")"
                : term;
    }

    static boolean isInteger(LogicalType type) {
        return type.is(LogicalTypeFamily.INTEGER_NUMERIC);
    }
}
