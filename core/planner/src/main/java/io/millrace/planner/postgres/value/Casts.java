package io.millrace.planner.postgres.value;

import static io.millrace.planner.postgres.value.Value.kernel;

import io.millrace.plan.expression.InputReference;
import io.millrace.plan.postgres.ConversionKernels;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.TextType;
import io.millrace.plan.type.CatalogType;
import io.millrace.plan.type.Kind;
import io.millrace.plan.type.Type;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.TypeName;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/** Conversions between types, in a session's time zone. */
public final class Casts {
    /** Flink converts a decimal of at most so many digits to the nearest double. */
    private static final int DOUBLE_DIGITS = 15;

    private static final int REAL_DIGITS = 6;
    private static final int MONEY_DIGITS = 19;
    private static final Type STORED_OID = Type.of(TextType.opaque("oid"));
    private static final Map<String, Integer> DAYS_FROM_TODAY = Map.of("yesterday", -1, "today", 0, "tomorrow", 1);

    private final Value zone;
    private final boolean isZoneFixed;

    private final UserTypes types;

    private final Collations collations;
    private final NumericScales scales;
    private final boolean isRead;
    private final Map<Integer, Type> parameterTypes = new HashMap<>();
    private @Nullable Supplier<Value> clock;
    private boolean isDescribed;

    public Casts(ZoneId zone, UserTypes types) {
        this(zone, types, new NumericScales(), true);
    }

    /** @param isRead whether the statement reads stored values once, and so gives them the texts that its client sees for them */
    public Casts(ZoneId zone, UserTypes types, NumericScales scales, boolean isRead) {
        this.scales = scales;
        this.isRead = isRead;

        this.types = types;
        this.collations = new Collations(this, types.collations());
        this.isZoneFixed = zone.getRules().isFixedOffset();
        int minutes = zone.getRules().getOffset(Instant.EPOCH).getTotalSeconds() / 60;
        // Kernels read an offset as POSIX does, with the opposite sign.
        String fixed = minutes == 0
                ? "UTC"
                : String.format(
                        Locale.ROOT,
                        "%s%d:%02d",
                        minutes > 0 ? "-" : "+",
                        Math.abs(minutes) / 60,
                        Math.abs(minutes) % 60);
        this.zone = Literals.text(isZoneFixed ? fixed : zone.getId());
    }

    /** Gives the literals {@code 'now'}, {@code 'today'}, {@code 'tomorrow'} and {@code 'yesterday'} their time. Without one, they are invalid. */
    public void useClock(Supplier<Value> now) {
        clock = now;
    }

    /** Says that a NULL may stand for a parameter whose value is not known yet. */
    public void markDescribed() {
        isDescribed = true;
    }

    /** As {@link Value#kernel}, for a kernel that may refuse a NULL. In a described statement, such a call fails only when it runs. */
    Value kernelRefusingNull(String name, Type type, Value... arguments) {
        try {
            return kernel(name, type, arguments);
        } catch (IllegalArgumentException e) {
            if (isDescribed && Stream.of(arguments).anyMatch(Value::hasNull)) {
                return Value.of(Value.call(Kernel.of(name, type.flink()), arguments), type);
            }
            throw e;
        }
    }

    /** The zone as kernels take it for a type: empty unless that depends on it. */
    public Value zoneFor(Type type) {
        return type.kind() == Kind.ARRAY
                ? zoneFor(type.element())
                : type.kind() == Kind.TIMESTAMPTZ ? zone : Literals.text("");
    }

    UserTypes types() {
        return types;
    }

    public Collations collations() {
        return collations;
    }

    public NumericScales scales() {
        return scales;
    }

    boolean isRead() {
        return isRead;
    }

    public Type type(TypeName name) {
        if (isRead && name.name().equals("array")) {
            Type element = type(name.parts().get(0));
            return CatalogType.of(element).isPresent() ? element.array() : types.resolve(name);
        }
        return CatalogType.named(name.name())
                .filter(any -> isRead)
                .map(CatalogType::type)
                .orElseGet(() -> types.resolve(name));
    }

    /** The type of the result of a cast. Unlike a column's type, it can restrict an interval. */
    public Type resultType(TypeName name) {
        if (name.scalar().isRestrictedInterval()) {
            return name.name().equals("array") ? Type.INTERVAL.array() : Type.INTERVAL;
        }
        return type(name);
    }

    /** The name of a type for the kernels that read or order its values. */
    public Value code(Type type) {
        return Literals.text(types.code(type));
    }

    /** By position, the type that each parameter without one was first converted to. */
    public Map<Integer, Type> parameterTypes() {
        return parameterTypes;
    }

    private void noteParameter(Value value, Type type) {
        if (value.origin() == Value.Origin.PARAMETER && value.parts().get(0).value() instanceof Integer position) {
            parameterTypes.putIfAbsent(
                    position,
                    type.kind() == Kind.ARRAY ? type.element().unmodified().array() : type.unmodified());
        }
    }

    Value zone() {
        return zone;
    }

    /** Whether each day of a type has 24 hours. */
    public boolean hasEqualDays(Type type) {
        return isZoneFixed || type.kind() != Kind.TIMESTAMPTZ;
    }

    /** A literal that nothing gives a type is text. */
    public Value resolved(Value value) {
        return value.kind() == Kind.UNKNOWN ? to(value, Kind.TEXT) : value;
    }

    public Value implicit(Value value, Kind kind) {
        if (!value.kind().convertsTo(kind)) {
            throw new Invalid(
                            "A value of type " + kind.displayName + " is expected, but this is of type " + value.type(),
                            "Add a cast.")
                    .lacking(Refusal.Missing.CAST);
        }
        return to(value, kind);
    }

    public static boolean isAssignable(Type from, Type to) {
        return from.convertsTo(to)
                || to.convertsTo(from)
                || to.kind().isString()
                || (from.kind().isJson() && to.kind().isJson())
                || storesObjectId(from, to);
    }

    /** An {@code oid} is a number in a client's statement, and text in a column. */
    private static boolean storesObjectId(Type from, Type to) {
        return CatalogType.of(from).isPresent()
                && from.scalar().kind() == Kind.INT8
                && (from.kind() == Kind.ARRAY) == (to.kind() == Kind.ARRAY)
                && to.scalar().equals(STORED_OID);
    }

    /** Clients get a struct or a map as JSON, so a read can use it as that. Any other value stays. */
    Value asClientsGetIt(Value value) {
        boolean isNested = value.kind() == Kind.MAP
                || (value.kind() == Kind.STRUCT && !value.type().isRecord());
        return isRead && isNested ? kernel("textValue", Type.of(Kind.JSON), value.castTo(Type.TEXT)) : value;
    }

    /** For a column of that type. */
    public Value assigned(Value value, Type type) {
        Kind from = value.kind();
        Kind to = type.kind();
        if (!isAssignable(value.type(), type)) {
            throw new Invalid(
                    "A value of type " + type + " is expected, but this is of type " + value.type(), "Add a cast.");
        }
        if (storesObjectId(value.type(), type)) {
            return exactly(printed(exactly(value, to == Kind.ARRAY ? Type.INT8.array() : Type.INT8)), type);
        } else if (to == Kind.BPCHAR && !type.equals(value.type())) {
            return padded(to(value, type), type, false);
        } else if (to == Kind.TEXT && !type.equals(Type.TEXT) && !type.isCollated() && !type.equals(value.type())) {
            return kernel(
                            "fitted",
                            Type.TEXT,
                            to(value, to),
                            Literals.integer(LogicalTypeChecks.getLength(type.flink())))
                    .castTo(type);
        } else if (type.equals(Type.NUMERIC)
                && (from == Kind.UNKNOWN || (from == Kind.NUMERIC && value.isConstant()))) {
            return kernel("numericUnrounded", type, to(value, type));
        } else if (type.equals(Type.NUMERIC)
                && from == Kind.NUMERIC
                && value.type().scale() > Type.FREE_SCALE
                && value.expression() instanceof InputReference) {
            return kernel(
                    "numericUnrounded", type, value); // a parameter or a stored value, unlike a quotient, is exact
        }
        return exactly(value, type);
    }

    public Value explicit(Value value, TypeName name) {
        if (name.scalar().isRestrictedInterval()) {
            return TimeOperators.restricted(this, value, name);
        }
        Type type = type(name);
        TypeName base = types.withoutDomains(name);
        TypeName scalar =
                type.kind() == Kind.ARRAY ? types.withoutDomains(base.parts().get(0)) : base;
        if (type.scalar().isCollated()) { // a domain
            return exactly(value, type);
        }
        if (CatalogType.of(type).isPresent() || CatalogType.of(value.type()).isPresent()) {
            return exactly(value.kind() == Kind.OPAQUE ? printed(value) : value, type);
        }
        if (value.type().equals(Type.MONEY) && type.equals(Type.NUMERIC)) {
            return kernel("numericValue", Type.numeric(MONEY_DIGITS, 2), value);
        } else if (scalar.modifiers().isEmpty() && !scalar.name().equals("money")) {
            return Collations.derived(to(value, type), List.of(value));
        } else if (type.kind() == Kind.TIME
                && scalar.modifiers().get(0) == type.precision()
                && value.kind().isTimestamp()) {
            return to(exactly(value, Type.timestamp(value.kind(), type.precision())), type);
        }
        Value result = exactly(value, type);
        return Collations.derived(
                type.scalar().kind() == Kind.NUMERIC ? scales.scaled(result) : result, List.of(value));
    }

    public Value to(Value value, Kind kind) {
        return value.kind() == kind ? value : to(value, Type.of(kind));
    }

    /** To the kind of a type, with the precision that keeps the value. */
    public Value to(Value value, Type type) {
        noteParameter(value, type);
        if (value.isNull()) {
            return Literals.of(
                    null,
                    type.kind() == Kind.NUMERIC
                            ? Type.numeric(1, 0)
                            : type.kind().isTimestamp() ? Type.timestamp(type.kind(), 3) : type);
        } else if (Matrices.isMatrix(value)
                && type.kind() == Kind.ARRAY
                && value.type().element().convertsTo(type)
                && type.convertsTo(value.type().element())) {
            return value; // in PostgreSQL, the dimensions are no part of a type
        } else if (value.kind() == Kind.ARRAY && type.kind() == Kind.ARRAY) {
            if (value.type().element().kind() == type.element().kind()
                    && (!type.element().kind().isNamed() || value.type().equals(type))) {
                return value;
            }
            return value.origin() == Value.Origin.ELEMENTS
                    ? array(value.parts().stream()
                            .map(element -> to(element, type.element()))
                            .toList())
                    : converted(value, type);
        } else if (value.kind() == type.kind() && value.type().convertsTo(type)) {
            return value;
        } else if ((type.kind().isJson() || type.kind() == Kind.TEXT)
                && !asClientsGetIt(value).equals(value)) {
            return to(asClientsGetIt(value), type);
        } else if (value.kind() == Kind.UNKNOWN || value.kind() == Kind.TEXT) {
            return parsed(value.kind() == Kind.UNKNOWN ? asText(value) : value, type);
        } else if (type.kind().isString() || value.kind().isString()) {
            return parsed(text(value), type);
        } else if (value.kind().isNumber() && type.kind().isNumber()) {
            return number(value, type);
        }
        return other(value, type);
    }

    /** A cast to text, which for some types differs from their output. */
    private Value text(Value value) {
        return switch (value.kind()) {
            case BOOL -> kernel("toJson", Type.TEXT, value, Literals.text("bool"), Literals.text(""));
            case BPCHAR -> kernel("rtrim", Type.TEXT, value, Literals.text(" "));
            case INET -> kernel("inetText", Type.TEXT, value);
            case ARRAY ->
                CatalogValues.isVector(value)
                        ? kernel(
                                "arrayToString",
                                Type.TEXT,
                                value,
                                Literals.text(" "),
                                Literals.of(null, Type.TEXT),
                                Literals.text("int2"),
                                Literals.text(""))
                        : printed(value);
            default -> printed(value);
        };
    }

    private static Value padded(Value value, Type type, boolean isExplicit) {
        int length = type.stored().length();
        return length == 0
                ? kernel("textValue", type, value)
                : kernel("paddedChar", type, value, Literals.integer(length), Literals.bool(isExplicit));
    }

    private static Value asText(Value literal) {
        return literal.isConstant()
                ? Literals.of(literal.value(), Type.TEXT)
                : Value.of(literal.expression(), Type.TEXT);
    }

    /** To a type with its precision. */
    public Value exactly(Value given, Type type) {
        noteParameter(given, type);
        if (given.type().equals(type) || given.isNull()) {
            return given.isNull() ? Literals.of(null, type) : given;
        } else if (type.scalar().isCollated()) {
            return Collations.retyped(
                    to(given, type.kind() == Kind.ARRAY ? Type.TEXT.array() : Type.TEXT), type.scalar());
        } else if (given.kind() == Kind.ARRAY && type.kind() == Kind.ARRAY) {
            return given.origin() == Value.Origin.ELEMENTS
                    ? array(given.parts().stream()
                            .map(element -> exactly(element, type.element()))
                            .toList())
                    : converted(given, type);
        }
        boolean isText = given.kind() == Kind.UNKNOWN || given.kind() == Kind.TEXT;
        if (type.equals(Type.MONEY) && isText) {
            return kernel("textToMoney", type, resolved(given));
        } else if (given.origin() == Value.Origin.NUMERIC_TEXT
                && type.kind() == Kind.NUMERIC
                && type.scale() < Type.FREE_SCALE) {
            return exactly(given.parts().get(0), type);
        }
        // Directly, since the way through a numeric of free scale would round twice, and lose large values.
        if (type.kind() == Kind.NUMERIC && (isText || given.kind().isFloat())) {
            return isText
                    ? kernel("textToNumeric", type, resolved(given))
                    : kernel("floatToNumeric", type, given, digitsOf(given));
        }
        Value value = to(given, type);
        return value.type().equals(type) ? value : fitted(value, type);
    }

    private Value fitted(Value value, Type type) {
        if (type.kind() == Kind.NUMERIC) {
            boolean widens = type.scale() >= value.type().scale()
                    && type.whole() >= value.type().whole();
            return widens && !value.isConstant() ? value.castTo(type) : kernel("numericValue", type, value);
        } else if (type.kind() == Kind.BPCHAR) {
            return padded(value, type, true);
        } else if (type.kind().isTimestamp()
                && (value.isConstant() || type.precision() < value.type().precision())) {
            return kernel("timestampRound", type, value, Literals.integer(type.precision()));
        } else if (type.kind() == Kind.TEXT && !type.equals(Type.TEXT)) {
            Value cut = kernel("left", Type.TEXT, value, Literals.integer(LogicalTypeChecks.getLength(type.flink())));
            return cut.isConstant() ? Literals.of(cut.value(), type) : cut.castTo(type);
        }
        return value.isConstant() ? Literals.of(value.value(), type) : value.castTo(type);
    }

    private Value converted(Value array, Type type) {
        Type from = array.type().element();
        Type to = type.element();
        boolean isOfCatalog =
                CatalogType.of(from).isPresent() || CatalogType.of(to).isPresent();
        if (from.kind() == to.kind()
                && (to.kind() == Kind.NUMERIC
                        || (isOfCatalog && to.kind().isInteger())
                        || to.equals(Type.TEXT)
                        || to.equals(Type.of(Kind.BPCHAR))
                        || (to.kind().isTimestamp() && to.precision() >= from.precision()))) {
            return kernel("arrayValue", type, array);
        }
        if (from.kind() == Kind.BPCHAR && to.equals(Type.TEXT)) {
            return kernel("sortKeys", type, array, code(from)); // without the padding
        }
        boolean keepsText = to.equals(Type.TEXT)
                ? from.kind() != Kind.BOOL && from.kind() != Kind.INET
                : from.kind().isExact()
                        ? to.kind().isNumber()
                                && (from.kind().isInteger() || !to.kind().isInteger())
                        : from.kind() == Kind.TEXT && to.kind() != Kind.TEXT;
        if (!keepsText) {
            throw noCast(array, type);
        }
        return parsed(printed(array), type);
    }

    /** An array of values, in their common type. */
    public Value array(List<Value> values) {
        List<Value> elements = unified(values);
        Type type = elements.get(0).type().array();
        if (type.element().kind() == Kind.ARRAY) {
            return Matrices.of(this, elements);
        } else if (Matrices.isMatrix(elements.get(0))) {
            throw Invalid.unsupported("An array of more than two dimensions", null);
        }
        Value array = elements.stream().allMatch(Value::isConstant)
                        && type.element().kind().isScalar()
                ? Literals.of(elements.stream().map(Value::value).toList(), type)
                : BuiltIns.of("ARRAY", type, false, elements);
        return array.from(Value.Origin.ELEMENTS, elements);
    }

    private Value parsed(Value text, Type type) {
        Kind kind = type.kind();
        String word = text.value() instanceof String given && (kind.isDateOrTimestamp() || kind == Kind.TIME)
                ? given.strip().toLowerCase(Locale.ROOT)
                : "";
        if (clock != null && word.equals("now")) {
            return to(clock.get(), kind);
        } else if (clock != null && kind != Kind.TIME && DAYS_FROM_TODAY.containsKey(word)) {
            return to(
                    kernel(
                            "dateAdd",
                            Type.DATE,
                            to(clock.get(), Kind.DATE),
                            Literals.of((long) DAYS_FROM_TODAY.get(word), Type.INT8)),
                    kind);
        } else if (kind == Kind.TEXT) {
            return text;
        } else if (type.equals(Type.MONEY)) {
            return kernel("textToMoney", type, text);
        } else if (kind == Kind.NUMERIC && text.value() instanceof String digits) {
            return Literals.numeric(ConversionKernels.textToNumeric(digits));
        } else if (kind == Kind.NUMERIC) {
            return kernel("textToUnrounded", Type.NUMERIC, text).from(Value.Origin.NUMERIC_TEXT, List.of(text));
        } else if (kind.isInteger() || kind == Kind.BOOL) {
            return CatalogValues.lookUp(text, type)
                    .orElseGet(
                            () -> kernel(kind == Kind.BOOL ? "textToBoolean" : "textToInteger", Type.of(kind), text));
        } else if (kind.isFloat()) {
            return kernel("textToFloat", type, text, Literals.bool(kind == Kind.FLOAT4));
        }
        Value value = kind == Kind.TIME
                ? kernel("textToTime", Type.of(kind), text)
                : kernel("parseValue", type.unmodified(), text, code(type), zoneFor(type));
        if (kind == Kind.ARRAY
                && type.element().kind() == Kind.BPCHAR
                && type.element().stored().length() > 0) {
            return kernel(
                    "paddedChars",
                    type,
                    value,
                    Literals.integer(type.element().stored().length()));
        }
        if (kind.isTimestamp() && value.value() instanceof Long micros && micros % 1000 == 0) {
            return Literals.of(micros, Type.timestamp(kind, 3));
        }
        return kind.isJson() && !value.isConstant() ? value.from(Value.Origin.JSON_TEXT, List.of(text)) : value;
    }

    /** The text that psql shows. */
    Value printed(Value given) {
        Value value = inZone(CatalogValues.shown(resolved(given)));
        if (Matrices.isMatrix(value)) {
            return Matrices.text(this, value, false);
        }
        Value exact = value.type().scalar().kind() == Kind.NUMERIC ? numericText(value) : null;
        if (exact != null) {
            return exact;
        }
        requireText(value);
        boolean isSameInFlink = value.kind().isInteger()
                || (value.type().logical().is(LogicalTypeFamily.CHARACTER_STRING) && value.kind() != Kind.JSONB);
        if (isSameInFlink && !value.isConstant()) {
            return value.type().equals(Type.TEXT) ? value : value.castTo(Type.TEXT);
        }
        return kernel("printValue", Type.TEXT, value, Literals.text(value.type().code()), zoneFor(value.type()));
    }

    /** A value whose text is the same exactly for equal values. */
    public Value withOneText(Value given) {
        Kind kind = given.type().scalar().kind();
        Value value = given.type().hasSpellings() || kind.isFloat() ? groupable(given) : given;
        return scales.varies(value) || value.type().scalar().equals(Type.MONEY)
                ? kernel(
                        "printValue",
                        Type.TEXT,
                        value,
                        Literals.text(value.type().code()),
                        Literals.text(""))
                : value;
    }

    /** PostgreSQL's text of a numeric or of an array of them; null if that cannot be known. */
    @Nullable
    Value numericText(Value number) {
        if (number.type().scalar().equals(Type.MONEY)) {
            requireText(number);
        }
        return scales.text(number);
    }

    /** Refuses a view that would print a value in another way than PostgreSQL. */
    public void requireText(Value value) {
        if (!isRead && value.type().scalar().equals(Type.MONEY)) {
            throw Money.asText();
        } else if (!isRead && scales.varies(value)) {
            throw Invalid.unsupported(
                    "Converting a numeric to text where its scale differs from row to row, as in 19.9 and 19.90,",
                    "Give it one scale with round(x, 2), or drop its trailing zeros with trim_scale(x).");
        }
    }

    /** A range of instants is stored in UTC. Any other value stays. */
    public Value inZone(Value value) {
        if (!BuiltInTypes.hasInstants(value.type().scalar()) || "UTC".equals(zone.value())) {
            return value;
        }
        return kernel(value.kind() == Kind.ARRAY ? "rangesInZone" : "rangeInZone", value.type(), value, zone);
    }

    private Value number(Value value, Type type) {
        Kind from = value.kind();
        Kind to = type.kind();
        if (to.isInteger()) {
            boolean widens = from.convertsTo(to) && !value.isConstant();
            return widens
                    ? value.castTo(type)
                    : kernel(
                            from.isInteger() ? "integerValue" : from.isFloat() ? "floatToInteger" : "numericToInteger",
                            Type.of(to),
                            value);
        } else if (to == Kind.NUMERIC && from.isInteger()) {
            return value.value() instanceof Number number
                    ? Literals.numeric(BigDecimal.valueOf(number.longValue()))
                    : value.castTo(Type.numeric(Type.of(from).precision(), 0));
        } else if (to == Kind.NUMERIC) {
            return kernel("floatToNumeric", Type.NUMERIC, value, digitsOf(value));
        } else if (from == Kind.NUMERIC) {
            boolean isExact = to == Kind.FLOAT8 && value.type().precision() <= DOUBLE_DIGITS && !value.isConstant();
            return isExact
                    ? value.castTo(type)
                    : kernel(to == Kind.FLOAT8 ? "numericToFloat" : "numericToReal", type, value);
        } else if (from == Kind.FLOAT8) {
            return kernel("floatToReal", type, value);
        }

        return value.isConstant() || from == Kind.FLOAT4 ? kernel("floatValue", type, value) : value.castTo(type);
    }

    private static Value digitsOf(Value floating) {
        return Literals.integer(floating.kind() == Kind.FLOAT4 ? REAL_DIGITS : DOUBLE_DIGITS);
    }

    private Value other(Value value, Type type) {
        Kind from = value.kind();
        Kind to = type.kind();
        if (from == Kind.TIMESTAMPTZ && (to.isDateOrTimestamp() || to == Kind.TIME)) {
            return to(inZone(value, zone), to);
        } else if (from == Kind.TIMESTAMP && (to == Kind.DATE || to == Kind.TIME)) {
            if (to == Kind.TIME && value.type().precision() > type.precision()) {
                return kernel("exactTime", Type.of(to), value).from(Value.Origin.TIME_OF_DAY, List.of(value));
            }
            return kernel(to == Kind.DATE ? "timestampDate" : "timestampTime", Type.of(to), value);
        } else if (from == Kind.TIMESTAMP && to == Kind.TIMESTAMPTZ) {
            return inZone(value, zone);
        } else if (from == Kind.DATE && to.isTimestamp()) {
            return to(kernel("dateAndTime", Type.timestamp(Kind.TIMESTAMP, 3), value, Literals.integer(0)), to);
        } else if (from == Kind.INT4 && to == Kind.BOOL) {
            return BuiltIns.strict("<>", type, value, Literals.integer(0));
        } else if (from == Kind.BOOL && to == Kind.INT4) {
            return value.castTo(type);
        } else if (from == Kind.CIDR && to == Kind.INET) {
            return parsed(printed(value), type);
        } else if (from == Kind.INET && to == Kind.CIDR) {
            return kernel("inetNetwork", type, value);
        } else if (from == Kind.TIME && to == Kind.INTERVAL) {
            return parsed(printed(value), type);
        } else if (from.isJson() && to.isJson()) {
            return kernel("canonicalJson", type, value);
        } else if (from == Kind.JSONB && (to.isNumber() || to == Kind.BOOL)) {
            Value text = kernel("jsonScalar", Type.TEXT, value, Literals.text(to == Kind.BOOL ? "boolean" : "number"));
            return to(to.isInteger() ? to(text, Kind.NUMERIC) : text, to);
        }
        throw noCast(value, type);
    }

    /** {@code AT TIME ZONE}. */
    Value inZone(Value timestamp, Value name) {
        boolean isInstant = timestamp.kind() == Kind.TIMESTAMPTZ;
        Type type = Type.timestamp(
                isInstant ? Kind.TIMESTAMP : Kind.TIMESTAMPTZ,
                Math.min(6, timestamp.type().precision()));
        return Value.checkedKernel(isInstant ? "toLocal" : "toInstant", type, 0, timestamp, name);
    }

    private static Invalid noCast(Value value, Type type) {
        return Invalid.unsupported("A cast from " + value.type() + " to " + type, null);
    }

    /** The values in the one type that PostgreSQL chooses for the branches of a CASE or a UNION. */
    public List<Value> unified(List<Value> values) {
        List<Value> results = inCommonType(values);
        IntStream.range(0, values.size()).forEach(i -> scales.widened(values.get(i), results.get(i)));
        return results;
    }

    /** As {@link #unified}, for values that are only compared. */
    List<Value> inCommonType(List<Value> values) {
        List<Value> converted = ofOneKind(values);
        Type type = Collations.common(
                converted.stream().map(Value::type).reduce(Casts::wider).orElseThrow(), values);
        return converted.stream().map(value -> exactly(value, type)).toList();
    }

    /** As {@link #unified}, but each keeps its precision. */
    public List<Value> ofOneKind(List<Value> values) {
        Type common = Type.UNKNOWN;
        for (Value value : values) {
            // Of text and char(n), the first one wins.
            if (value.type().equals(Type.MONEY) && common.kind() == Kind.NUMERIC) {
                common = Type.MONEY;
            } else if (!value.type().convertsTo(common)
                    && !(common.kind() == Kind.BPCHAR && value.kind() == Kind.TEXT)) {
                if (!common.convertsTo(value.type())) {
                    throw new Invalid(
                            "The types " + common + " and " + value.type() + " cannot be matched", "Cast one of them.");
                }
                common = value.type();
            }
        }
        Type type = common.kind() == Kind.UNKNOWN ? Type.TEXT : common.unmodified();
        return values.stream().map(value -> to(value, type)).toList();
    }

    /** Of two types of one kind. */
    static Type wider(Type left, Type right) {
        if (left.equals(right)) {
            return left;
        } else if ((left.equals(Type.MONEY) || right.equals(Type.MONEY))
                && Math.max(left.scale(), right.scale()) == 2) {
            return Type.MONEY;
        }
        return switch (left.kind()) {
            case NUMERIC ->
                Type.withDigits(Math.max(left.whole(), right.whole()), Math.max(left.scale(), right.scale()));
            case TIMESTAMP, TIMESTAMPTZ -> left.precision() > right.precision() ? left : right;
            case ARRAY -> wider(left.element(), right.element()).array();
            default -> Type.of(left.kind());
        };
    }

    /** A value that Flink orders as PostgreSQL orders this one. */
    public Value sortable(Value given) {
        Value value = resolved(given);
        if (value.kind() == Kind.ARRAY
                && (Operators.isPlain(value.type().element().kind())
                        || value.type().element().kind().hasSortKey())) {
            return kernel(
                    "arraySortKey",
                    collations.keyType(),
                    collations.keys(List.of(value), true).apply(value));
        }
        if (!value.kind().isScalar()
                || value.kind().isJson()
                || value.kind() == Kind.XML
                || value.kind() == Kind.OPAQUE) {
            throw Invalid.unsupported(
                    "Ordering by a value of type " + value.type(),
                    value.kind().isJson() ? "Extract it as text with ->>, and cast that." : null);
        }
        return value.kind() == Kind.INTERVAL
                ? TimeOperators.length(value)
                : collations.keys(List.of(value), true).apply(value);
    }

    /** Whether the values of a type have another order than their stored texts. */
    public boolean hasSortKey(Type type) {
        return type.kind().hasSortKey() || collations.isLinguistic(type);
    }

    /** A value, or the elements of an array, as texts with their order if they {@linkplain Kind#hasSortKey need that}. It ignores collations. */
    public Value sortKey(Value value) {
        boolean isArray = value.kind() == Kind.ARRAY;
        Type scalar = isArray ? value.type().element() : value.type();
        Type key = collations.keyType();
        return scalar.kind().hasSortKey()
                ? kernel(isArray ? "sortKeys" : "sortKey", isArray ? key.array() : key, value, code(scalar))
                : value;
    }

    /** Applies a function that picks one of several values by their order, such as {@code min}. */
    public Value picked(List<Value> values, Function<List<Value>, Value> pick) {
        Type type = values.get(0).type();
        return hasSortKey(type)
                ? kernel(
                        "withoutSortKey",
                        type,
                        pick.apply(values.stream()
                                .map(value ->
                                        kernel("withSortKey", collations.keyType(), value, collations.orderCode(type)))
                                .toList()))
                : pick.apply(values);
    }

    /** A key that is the same exactly for equal values. Unlike {@link #groupable}, it is not meant to be shown. */
    public Value identity(Value value) {
        if (!value.kind().hasSortKey() || !value.type().hasSpellings()) {
            return groupable(value);
        }
        return value.kind().isString() ? sortKey(value) : sortable(value);
    }

    /** The one value of its type that stands for all that equal this one. */
    public Value groupable(Value given) {
        Value value = resolved(given);
        Type scalar = value.type().scalar();
        if (value.kind() == Kind.JSON) {
            throw new Invalid(
                    "Values of type json cannot be compared", "Cast them to jsonb, or extract text with ->>.");
        } else if (value.kind() == Kind.XML || scalar.kind() == Kind.OPAQUE) {
            throw new Invalid("Values of type " + value.type() + " cannot be compared", "Cast them to text.");
        } else if (!scalar.hasSpellings() && !scalar.kind().isFloat()) {
            return value;
        }
        if (value.kind().isFloat()) { // -0 plus 0 is 0
            return BuiltIns.strict("+", scalar, value, to(Literals.integer(0), scalar));
        }
        return kernel(
                value.kind() == Kind.ARRAY ? "normalValues" : "normalValue",
                value.type(),
                value,
                collations.equalityCode(scalar));
    }
}
