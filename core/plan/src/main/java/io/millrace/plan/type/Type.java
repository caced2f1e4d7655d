package io.millrace.plan.type;

import io.millrace.plan.postgres.NumberKernels;
import io.millrace.plan.postgres.TextType;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.BigIntType;
import org.apache.flink.table.types.logical.BooleanType;
import org.apache.flink.table.types.logical.DateType;
import org.apache.flink.table.types.logical.DecimalType;
import org.apache.flink.table.types.logical.DoubleType;
import org.apache.flink.table.types.logical.FloatType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LocalZonedTimestampType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.NullType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.SmallIntType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.apache.flink.table.types.logical.utils.LogicalTypeUtils;

/**
 * A type of PostgreSQL, and its form in the logical plan. One that Flink lacks is a {@link NamedType}. Storage, the wire and DuckDB have mappings from it.
 */
public record Type(Kind kind, LogicalType logical) {
    public static final int MAX_DIGITS = 38;

    /** The digits after the point of a {@code numeric} whose scale PostgreSQL lets vary. Twenty remain before it, so any bigint fits. */
    public static final int FREE_SCALE = NumberKernels.FREE_SCALE;

    /** The comment of each field. */
    private static final String RECORD_FIELD = "of a record";

    public static final Type UNKNOWN = new Type(Kind.UNKNOWN, new NullType());
    public static final Type BOOL = of(Kind.BOOL);
    public static final Type INT4 = of(Kind.INT4);
    public static final Type INT8 = of(Kind.INT8);
    public static final Type NUMERIC = of(Kind.NUMERIC);
    /** Stored plans and tables know it by its precision, which no {@code numeric} gets. */
    public static final Type MONEY = numeric(MAX_DIGITS - 1, 2);

    public static final Type FLOAT8 = of(Kind.FLOAT8);
    public static final Type TEXT = of(Kind.TEXT);
    public static final Type DATE = of(Kind.DATE);
    public static final Type INTERVAL = of(Kind.INTERVAL);

    /** The scalar type of a name without modifiers. */
    public static Type of(Kind kind) {
        return switch (kind) {
            case BOOL -> new Type(kind, new BooleanType());
            case INT2 -> new Type(kind, new SmallIntType());
            case INT4 -> new Type(kind, new IntType());
            case INT8 -> new Type(kind, new BigIntType());
            case NUMERIC -> numeric(MAX_DIGITS, FREE_SCALE);
            case FLOAT4 -> new Type(kind, new FloatType());
            case FLOAT8 -> new Type(kind, new DoubleType());
            case DATE -> new Type(kind, new DateType());
            case TIME -> new Type(kind, new TimeType(3));
            case TIMESTAMP, TIMESTAMPTZ -> timestamp(kind, 6);
            case BYTEA -> new Type(kind, new VarBinaryType(VarBinaryType.MAX_LENGTH));
            case TEXT -> new Type(kind, VarCharType.STRING_TYPE);
            case JSON, JSONB, XML, UUID, INTERVAL, CITEXT, BPCHAR, INET, CIDR ->
                of(TextType.of(TextType.Family.valueOf(kind.name())));
            default -> throw new UnsupportedTypeException(kind.displayName);
        };
    }

    public static Type of(TextType stored) {
        if (stored.family() == TextType.Family.COLLATED) {
            return new Type(Kind.TEXT, stored.storage());
        }
        return new Type(
                Kind.valueOf(stored.family().name()), new NamedType("pg_catalog", stored.code(), stored.storage()));
    }

    public static Type numeric(int precision, int scale) {
        return new Type(Kind.NUMERIC, new DecimalType(precision, scale));
    }

    /** With as many of the digits before the point as fit. */
    public static Type withDigits(int whole, int scale) {
        Type type = numeric(Math.max(1, Math.min(MAX_DIGITS, whole + scale)), scale);
        return type.equals(MONEY) ? numeric(MAX_DIGITS, scale) : type;
    }

    public static Type timestamp(Kind kind, int precision) {
        return new Type(
                kind, kind == Kind.TIMESTAMP ? new TimestampType(precision) : new LocalZonedTimestampType(precision));
    }

    public static Type of(LogicalType given) {
        if (given instanceof NamedType named) {
            Kind kind = CatalogType.named(named.name())
                    .map(type -> type.kind)
                    .orElseGet(() -> Kind.valueOf(named.name().toUpperCase(Locale.ROOT)));
            return new Type(kind, named.copy(true));
        } else if (given instanceof ArrayType array) {
            Type element = of(array.getElementType());
            return isMatrix(array) ? element.matrix() : element.array();
        }
        LogicalType type = LogicalTypeUtils.removeTimeAttributes(given).copy(true);
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> BOOL;
            case TINYINT, SMALLINT -> new Type(Kind.INT2, type);
            case INTEGER -> INT4;
            case BIGINT -> INT8;
            case DECIMAL -> new Type(Kind.NUMERIC, type);
            case FLOAT -> of(Kind.FLOAT4);
            case DOUBLE -> FLOAT8;
            case CHAR, VARCHAR -> TextType.of(type).map(Type::of).orElseGet(() -> new Type(Kind.TEXT, type));
            case BINARY, VARBINARY -> new Type(Kind.BYTEA, type);
            case DATE -> DATE;
            case TIME_WITHOUT_TIME_ZONE -> new Type(Kind.TIME, type);
            case TIMESTAMP_WITHOUT_TIME_ZONE -> new Type(Kind.TIMESTAMP, type);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> new Type(Kind.TIMESTAMPTZ, type);

            case ROW -> new Type(Kind.STRUCT, type);
            case MAP -> new Type(Kind.MAP, type);
            default -> new Type(Kind.OTHER, type);
        };
    }

    /** That of a table's row or of {@code ROW(…)}. */
    public static Type record(List<String> names, List<Type> fields) {
        return of(new RowType(IntStream.range(0, names.size())
                .mapToObj(i -> new RowType.RowField(names.get(i), fields.get(i).flink(), RECORD_FIELD))
                .toList()));
    }

    /** Unlike a struct, a record IS NULL also if all its fields are. */
    public boolean isRecord() {
        return isRecord(logical);
    }

    public static boolean isRecord(LogicalType type) {
        return type instanceof RowType row
                && row.getFieldCount() > 0
                && row.getFields().stream()
                        .allMatch(field -> field.getDescription()
                                .filter(RECORD_FIELD::equals)
                                .isPresent());
    }

    /** The type of Flink that holds it. */
    public LogicalType flink() {
        return NamedType.erased(logical);
    }

    /** The simplest form from which {@link #of(LogicalType)} gives this type again. */
    public LogicalType ofColumn() {
        return CatalogType.of(this).isPresent() ? logical : flink();
    }

    /** Of a type that is stored as text. */
    public TextType stored() {
        return TextType.of(logical).orElseThrow();
    }

    /** A scalar type without its precision or length. */
    public Type unmodified() {
        return kind.isScalar()
                        && !kind.isNamed()
                        && !equals(MONEY)
                        && CatalogType.of(this).isEmpty()
                ? of(kind)
                : this;
    }

    /** Whether equal values can be stored as different texts, each of which has to be shown as it is. */
    public boolean hasSpellings() {
        Type scalar = scalar();
        return scalar.kind == Kind.JSONB
                || ((scalar.kind.hasSortKey() || scalar.isCollated())
                        && scalar.stored().hasSpellings());
    }

    /** Whether it is text with another collation than the default. That takes the place of a length. */
    public boolean isCollated() {
        return kind == Kind.TEXT && TextType.of(logical).isPresent();
    }

    /** Itself, or that of an array's elements. */
    public Type scalar() {
        return kind == Kind.ARRAY ? element() : this;
    }

    public Type array() {
        return new Type(Kind.ARRAY, new ArrayType(logical));
    }

    /** An array of two dimensions, with such arrays as its rows. */
    public Type matrix() {
        return new Type(Kind.OTHER, new ArrayType(logical.copy(false)));
    }

    /** No row of one is NULL, which tells it from an array of arrays that Flink's dialect has declared. */
    public static boolean isMatrix(LogicalType type) {
        return type instanceof ArrayType rows
                && rows.getElementType() instanceof ArrayType row
                && !row.isNullable()
                && of(row.getElementType()).kind().isScalar();
    }

    public Type element() {
        return of(logical.getChildren().get(0));
    }

    /** Of an exact number, a time or a timestamp. */
    public int precision() {
        return LogicalTypeChecks.getPrecision(logical);
    }

    public int scale() {
        return LogicalTypeChecks.getScale(logical);
    }

    /** The digits of an exact number before its point. */
    public int whole() {
        return precision() - scale();
    }

    public boolean convertsTo(Type other) {
        if (kind == Kind.ARRAY && other.kind == Kind.ARRAY) {
            return element().convertsTo(other.element());
        }
        return kind.convertsTo(other.kind)
                && ((kind.isScalar() && !kind.isNamed()) || kind == Kind.UNKNOWN || sql().equals(other.sql()));
    }

    /** As Flink SQL writes it. */
    public String sql() {
        return logical.asSerializableString().replace("VARCHAR(" + VarCharType.MAX_LENGTH + ")", "STRING");
    }

    /** As kernels know it. */
    public String code() {
        if (kind == Kind.ARRAY) {
            return "_" + element().code();
        } else if (!kind.isScalar()) {
            throw new UnsupportedTypeException(toString());
        }
        return equals(NUMERIC) ? "number" : kind.code();
    }

    /** Its name for messages about a value that does not fit. */
    public String withModifiers() {
        return kind == Kind.BPCHAR
                ? stored().toString()
                : kind == Kind.NUMERIC && !equals(NUMERIC) && !equals(MONEY)
                        ? "numeric(" + precision() + ", " + scale() + ")"
                        : toString();
    }

    @Override
    public String toString() {
        return kind == Kind.ARRAY
                ? element() + "[]"
                : kind == Kind.OTHER ? logical.asSummaryString() : equals(MONEY) ? "money" : kind.displayName;
    }
}
