package io.millrace.sql.type;

import io.millrace.plan.type.CatalogType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.UUID;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Type} on the wire. An array has one dimension and is a {@link List} in Java; what is nested in any other way is JSON.
 *
 * @param precision of a decimal, or the length of a {@code char(n)}; 0 if it has none
 */
public record SqlType(BaseType base, boolean isArray, int precision, int scale) {

    /** As a served table holds it, where the types that Flink lacks are text. */
    public static SqlType stored(Type type) {
        return switch (type.kind()) {
            case BOOL, INT2, INT4, INT8, FLOAT4, FLOAT8, DATE, TIME, TIMESTAMP, TIMESTAMPTZ, BYTEA ->
                BaseType.valueOf(type.kind().name()).single();
            case NUMERIC -> new SqlType(BaseType.NUMERIC, false, type.precision(), type.scale());
            case ARRAY ->
                type.element().kind() == Kind.BYTEA
                        ? BaseType.JSON.single()
                        : stored(type.element()).array();
            case STRUCT, MAP, OTHER ->
                (type.logical().is(LogicalTypeFamily.INTERVAL) ? BaseType.INT8 : BaseType.JSON).single();
            default -> BaseType.TEXT.single();
        };
    }

    /** As clients get it. Enums, {@code citext} and opaque types are text, which is how drivers read the types that they do not know. */
    public static SqlType of(Type type) {
        Type scalar = type.scalar();
        CatalogType own = CatalogType.of(type).orElse(null);
        if (own == CatalogType.INT2VECTOR) {
            return (type.kind() == Kind.ARRAY ? BaseType.INT2VECTOR : BaseType.INT2).single();
        } else if (own != null && own.isShownAsName() && type.kind() != Kind.ARRAY) {
            return BaseType.TEXT.single();
        } else if (own != null) {
            return new SqlType(own == CatalogType.CHAR ? BaseType.CHAR : BaseType.OID, type.kind() == Kind.ARRAY, 0, 0);
        }
        return switch (scalar.kind()) {
            case JSON, JSONB, UUID, INTERVAL, INET, CIDR, BPCHAR ->
                new SqlType(
                        BaseType.valueOf(scalar.kind().name()),
                        type.kind() == Kind.ARRAY,
                        scalar.stored().length(),
                        0);
            default -> stored(type).withoutFreeScale();
        };
    }

    /** The type of a parameter that a client has declared so. */
    public Type type() {
        Type element = Type.of(
                switch (base) {
                    case VARCHAR, NAME, CHAR, INT2VECTOR -> Kind.TEXT;
                    case OID -> Kind.INT8;
                    default -> Kind.valueOf(base.name());
                });
        return isArray ? element.array() : element;
    }

    /** Whether a decimal type stands for a {@code numeric} whose scale varies. */
    public static boolean isFreeNumeric(int precision, int scale) {
        return precision == Type.NUMERIC.precision() && scale >= Type.NUMERIC.scale();
    }

    private SqlType withoutFreeScale() {
        return isFreeNumeric(precision, scale) ? new SqlType(base, isArray, 0, 0) : this;
    }

    /** Without zeros at the end of its fraction. */
    public static BigDecimal shortest(BigDecimal number) {
        return number.setScale(Math.max(0, number.stripTrailingZeros().scale()), RoundingMode.UNNECESSARY);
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

    private String suffix() {
        return (precision == 0 ? "" : "(" + precision + (base == BaseType.BPCHAR ? "" : "," + scale) + ")")
                + (isArray ? "[]" : "");
    }

    /** Whether it stands for a {@code numeric} without a scale, which must not round a value. */
    public boolean hasFreeScale() {
        return base == BaseType.NUMERIC && precision == 38 && scale == 18;
    }
}
