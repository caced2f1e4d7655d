package io.millrace.sql.type;

import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.ZoneOffset;
import java.util.Set;

/** Which types PostgreSQL compares and assigns without a cast. */
public final class TypeRules {

    private TypeRules() {}

    /** Nested values are not judged: PostgreSQL has other types for them. */
    public static boolean areComparable(SqlType one, SqlType other) {
        return one.base() == BaseType.JSON
                || other.base() == BaseType.JSON
                || (one.isArray() == other.isArray() && category(one.base()) == category(other.base()));
    }

    private static BaseType category(BaseType type) {
        return switch (type) {
            case INT2, INT4, INT8, OID, FLOAT4, FLOAT8 -> BaseType.NUMERIC;
            case DATE, TIMESTAMPTZ -> BaseType.TIMESTAMP;
            default -> type.isText() ? BaseType.TEXT : type;
        };
    }

    /** Fails unless a column takes a value of this type. */
    public static void requireAssignable(SqlType value, ResultColumn column, int offset) {
        SqlType target = column.type();
        boolean converts = target.base().isText()
                || (target.base() == BaseType.TIME
                        && Set.of(BaseType.TIMESTAMP, BaseType.TIMESTAMPTZ, BaseType.INTERVAL)
                                .contains(value.base()));
        boolean fits = converts
                ? !target.isArray() || value.isArray()
                : target.base() == BaseType.JSON || (value.base() != BaseType.JSON && areComparable(value, target));
        if (!fits) {
            throw new SqlFailure(
                    SqlState.TYPE_MISMATCH,
                    "column \"" + column.name() + "\" is of type " + name(target) + " but expression is of type "
                            + name(value),
                    "Cast the expression, as in (expression)::" + name(target) + ".",
                    offset);
        }
    }

    /** Fails unless a string without a type spells a value of this one, where DuckDB would round it instead. */
    public static void requireLiteral(String literal, SqlType type, int offset) {
        try {
            if (type.base().isWholeNumber()) {
                TextValues.read(literal, type, ZoneOffset.UTC);
            }
        } catch (SqlFailure e) {
            throw new SqlFailure(e.state(), String.valueOf(e.getMessage()), e.hint(), offset);
        }
    }

    /** The name of a type without its digits. */
    public static String name(SqlType type) {
        return new SqlType(type.base(), type.isArray(), 0, 0).sqlName();
    }
}
