package io.millrace.sql.type;

import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.Type;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The type of a column or parameter. An array has one dimension and is a {@link List} in Java; what is nested in any other way is JSON.
 *
 * @param precision of a decimal, or the length of a {@code char(n)}; 0 if it has none
 */
public record SqlType(BaseType base, boolean isArray, int precision, int scale) {
    private static final Pattern DECIMAL = Pattern.compile("DECIMAL\\((\\d+), ?(\\d+)\\).*");

    /** Of a served column, by the name that Flink has for its type. */
    public static SqlType ofFlink(String type) {
        if (type.startsWith("ARRAY<")) {
            SqlType element = ofFlink(type.substring("ARRAY<".length(), type.lastIndexOf('>')));
            return element.base == BaseType.BYTEA ? BaseType.JSON.single() : element.array();
        }
        return withDigits(
                type,
                switch (type.split("[^A-Z_]", 2)[0]) {
                    case "BOOLEAN" -> BaseType.BOOL;
                    case "TINYINT", "SMALLINT" -> BaseType.INT2;
                    case "INT", "INTEGER" -> BaseType.INT4;
                    case "BIGINT", "INTERVAL" -> BaseType.INT8;
                    case "FLOAT" -> BaseType.FLOAT4;
                    case "DOUBLE" -> BaseType.FLOAT8;
                    case "DECIMAL" -> BaseType.NUMERIC;
                    case "CHAR", "VARCHAR", "STRING" -> BaseType.TEXT;
                    case "BINARY", "VARBINARY", "BYTES" -> BaseType.BYTEA;
                    case "DATE" -> BaseType.DATE;
                    case "TIME" -> BaseType.TIME;
                    case "TIMESTAMP" -> type.contains("LOCAL") ? BaseType.TIMESTAMPTZ : BaseType.TIMESTAMP;
                    case "TIMESTAMP_LTZ" -> BaseType.TIMESTAMPTZ;
                    default -> BaseType.JSON;
                });
    }

    /** The same as clients get it. Enums, {@code citext} and opaque types are text, which is how drivers read the types that they do not know. */
    public static SqlType forClients(String type) {
        SqlType stored = ofFlink(type);
        TextType own = TextType.parseElement(type).orElse(null);
        if (own == null) {
            return stored.withoutFreeScale();
        }
        return switch (own.family()) {
            case JSON, JSONB, UUID, INTERVAL, INET, CIDR, BPCHAR ->
                new SqlType(BaseType.valueOf(own.family().name()), stored.isArray, own.length(), 0);
            default -> stored;
        };
    }

    /** Whether a decimal type stands for a {@code numeric} whose scale varies. */
    public static boolean isFreeNumeric(int precision, int scale) {
        return precision == Type.NUMERIC.precision() && scale >= Type.NUMERIC.scale();
    }

    public SqlType withoutFreeScale() {
        return isFreeNumeric(precision, scale) ? new SqlType(base, isArray, 0, 0) : this;
    }

    /** Without zeros at the end of its fraction. */
    public static BigDecimal shortest(BigDecimal number) {
        return number.setScale(Math.max(0, number.stripTrailingZeros().scale()), RoundingMode.UNNECESSARY);
    }

    /** By DuckDB's name. What PostgreSQL has no type for is text. */
    public static SqlType ofDuck(String type) {
        if (type.endsWith("]")) {
            return ofDuck(type.substring(0, type.lastIndexOf('['))).array();
        }
        String name = type.split("\\(", 2)[0];
        return withDigits(
                type,
                switch (name) {
                    case "TINYINT", "UTINYINT" -> BaseType.INT2;
                    case "USMALLINT" -> BaseType.INT4;
                    case "ENUM" -> BaseType.CHAR;
                    case "UBIGINT", "HUGEINT", "UHUGEINT" -> BaseType.NUMERIC;
                    case "TIMESTAMP_S", "TIMESTAMP_MS", "TIMESTAMP_NS" -> BaseType.TIMESTAMP;
                    case "STRUCT", "TUPLE", "MAP" -> BaseType.JSON;
                    default ->
                        Stream.of(BaseType.values())
                                .filter(base -> base.duckName.equals(name))
                                .findFirst()
                                .orElse(BaseType.TEXT);
                });
    }

    private static SqlType withDigits(String type, BaseType base) {
        Matcher digits = DECIMAL.matcher(type);
        return digits.matches()
                ? new SqlType(base, false, Integer.parseInt(digits.group(1)), Integer.parseInt(digits.group(2)))
                : base.single();
    }

    /** Null for a type that is not known here: the statement then says what the parameter is. */
    public static @Nullable SqlType ofOid(int oid) {
        for (BaseType base : BaseType.values()) {
            if (base.oid == oid || base.arrayOid == oid) {
                return new SqlType(base, base.arrayOid == oid, 0, 0);
            }
        }
        return null;
    }

    /** The type of a list of such values. */
    public SqlType array() {
        return isArray || base == BaseType.JSON ? BaseType.JSON.single() : new SqlType(base, true, precision, scale);
    }

    public SqlType withoutDigits() {
        return new SqlType(base, isArray, 0, 0);
    }

    public SqlType element() {
        return new SqlType(base, false, precision, scale);
    }

    public int oid() {
        return isArray ? base.arrayOid : base.oid;
    }

    /** Of every value; -1 if it varies. */
    public int bytes() {
        return isArray ? -1 : base.bytes;
    }

    /** Precision and scale as PostgreSQL packs them. */
    public int modifier() {
        return precision == 0 ? -1 : base == BaseType.BPCHAR ? precision + 4 : (precision << 16) + scale + 4;
    }

    public String sqlName() {
        return base.sqlName + suffix();
    }

    public String duckName() {
        return base.duckName + suffix();
    }

    private String suffix() {
        return (precision == 0 ? "" : "(" + precision + (base == BaseType.BPCHAR ? "" : "," + scale) + ")")
                + (isArray ? "[]" : "");
    }

    /** Whether it stands for a {@code numeric} without a scale, which must not round a value. */
    public boolean hasFreeScale() {
        return base == BaseType.NUMERIC && precision == 38 && scale == 18;
    }
}
