package io.millrace.plan.postgres;

import io.millrace.plan.expression.FunctionIdentifier;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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
import org.apache.flink.table.types.logical.SmallIntType;
import org.apache.flink.table.types.logical.TimeType;
import org.apache.flink.table.types.logical.TimestampType;
import org.apache.flink.table.types.logical.VarBinaryType;
import org.apache.flink.table.types.logical.VarCharType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;
import org.jspecify.annotations.Nullable;

/**
 * A public static method of one of the {@code …Kernels} classes, with the type of its result. {@link KernelValues} describes the Java types
 * of its arguments.
 *
 * <p>Plans call it by its {@link #plannedName}, such as {@code pg$splitpart$text}. Stored plans contain these names, so a kernel keeps its
 * name, its parameters and its meaning.
 */
public record Kernel(Method method, LogicalType resultType) {
    private static final String PREFIX = "pg$";
    private static final Pattern NAME = Pattern.compile("pg\\$(\\w+)\\$(\\w+)");
    private static final Pattern TYPE = Pattern.compile("([a-z]+)(\\d*)(?:_(\\d+))?");
    private static final Map<String, Method> METHODS = methodsOf(
            NumberKernels.class,
            FloatKernels.class,
            TextKernels.class,
            BinaryKernels.class,
            PatternKernels.class,
            DateKernels.class,
            IntervalKernels.class,
            ConversionKernels.class,
            JsonKernels.class,
            JsonEditKernels.class,
            XmlKernels.class,
            TypeKernels.class,
            ArrayKernels.class);

    private static Map<String, Method> methodsOf(Class<?>... holders) {
        Map<String, Method> methods = new TreeMap<>();
        for (Class<?> holder : holders) {
            for (Method method : holder.getDeclaredMethods()) {
                if (Modifier.isPublic(method.getModifiers())
                        && methods.put(method.getName().toLowerCase(Locale.ROOT), method) != null) {
                    throw new IllegalStateException("Two kernels are named " + method.getName());
                }
            }
        }
        return methods;
    }

    /** All kernels, ordered by name. */
    public static List<Method> methods() {
        return List.copyOf(METHODS.values());
    }

    public static Kernel of(String name, LogicalType resultType) {
        return new Kernel(Objects.requireNonNull(METHODS.get(name.toLowerCase(Locale.ROOT)), name), resultType);
    }

    /** Empty for the name of any other function. */
    public static Optional<Kernel> parse(String plannedName) {
        Matcher parts = NAME.matcher(plannedName.toLowerCase(Locale.ROOT));
        return parts.matches() && METHODS.containsKey(parts.group(1))
                ? Optional.of(of(parts.group(1), type(parts.group(2))))
                : Optional.empty();
    }

    public static Optional<Kernel> of(FunctionIdentifier function) {
        return function instanceof FunctionIdentifier.SystemFunction system ? parse(system.name()) : Optional.empty();
    }

    /** Whether it has a value for all arguments but NULL, and never fails. False if that is not known. */
    public boolean isTotal() {
        return method.getName().equals("floatSortKey");
    }

    /** How the result moves when an argument rises: 1 if it never falls, -1 if it never rises, and 0 if that is not known. See also {@link CalendarPieces}. */
    public int direction(int argument) {
        return switch (method.getName()) {
            case "timestampValue",
                    "timestampRound",
                    "timestampDate",
                    "timestampAdd",
                    "toLocal",
                    "toInstant",
                    "dateAndTime",
                    "epochTimestamp",
                    "scaled",
                    "integerValue",
                    "numericValue",
                    "numericToInteger",
                    "numericToFloat",
                    "numericFloor",
                    "numericCeil",
                    "numericRound",
                    "floatToInteger",
                    "floatValue",
                    "floatFloor",
                    "floatCeil",
                    "floatRound",
                    "floatTrunc",
                    "numericTrunc",
                    "floatSortKey",
                    "timestampAddInterval" -> argument == 0 ? 1 : 0;
            case "dateTrunc", "dateTruncZoned", "dateBin" -> argument == 1 ? 1 : 0;
            case "dateAdd", "numericAdd" -> 1;
            case "microsBetween", "dateDifference", "numericSubtract" -> argument == 0 ? 1 : -1;
            default -> 0;
        };
    }

    /** About how many characters a call returns, for the kernels that can return far more than they get; otherwise 0. */
    public long generatedLength(@Nullable Object[] arguments) {
        if (arguments.length < 2 || !(arguments[0] instanceof String text)) {
            return 0;
        }
        return switch (method.getName()) {
            case "repeat" -> arguments[1] instanceof Number count ? count.longValue() * text.length() : 0;
            case "format" ->
                arguments[1] instanceof List<?> values
                        ? new FormatTemplate(text, Arrays.asList(values.toArray(String[]::new))).length()
                        : 0;
            case "lpad", "rpad" -> arguments[1] instanceof Number length ? length.longValue() : 0;
            case "replace" ->
                arguments[1] instanceof String from && !from.isEmpty() && arguments[2] instanceof String to
                        ? (long) (text.length() - text.replace(from, "").length()) / from.length() * to.length()
                        : 0;
            default -> 0;
        };
    }

    public String plannedName() {
        return PREFIX + method.getName().toLowerCase(Locale.ROOT) + "$" + code(resultType);
    }

    public boolean acceptsNull() {
        return method.isAnnotationPresent(AcceptsNull.class);
    }

    /** Calls the method with values in their kernel form; the result is rounded and checked for the result type. */
    public @Nullable Object evaluate(@Nullable Object[] arguments) {
        return KernelValues.fromInternal(KernelValues.toInternal(invoke(arguments), resultType), resultType);
    }

    /** Calls the method with Flink's internal data structures, and returns one. */
    public @Nullable Object call(List<LogicalType> argumentTypes, @Nullable Object[] internal) {
        @Nullable Object[] arguments = new Object[internal.length];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = KernelValues.fromInternal(internal[i], argumentTypes.get(i));
        }
        return KernelValues.toInternal(invoke(arguments), resultType);
    }

    private @Nullable Object invoke(@Nullable Object[] arguments) {
        for (Object argument : arguments) {
            if (argument == null && !acceptsNull()) {
                return null;
            }
        }
        try {
            return method.invoke(null, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        } catch (IllegalAccessException e) {
            throw new LinkageError("Kernels are public", e);
        }
    }

    private static String code(LogicalType type) {
        return switch (type.getTypeRoot()) {
            case BOOLEAN -> "bool";
            case SMALLINT -> "int2";
            case INTEGER -> "int4";
            case BIGINT -> "int8";
            case FLOAT -> "float4";
            case DOUBLE -> "float8";
            case DECIMAL -> "numeric" + LogicalTypeChecks.getPrecision(type) + "_" + LogicalTypeChecks.getScale(type);
            case VARCHAR -> {
                int length = LogicalTypeChecks.getLength(type);
                yield length == VarCharType.MAX_LENGTH ? "text" : "text" + length;
            }
            case VARBINARY -> "bytea";
            case DATE -> "date";
            case TIME_WITHOUT_TIME_ZONE -> "time" + LogicalTypeChecks.getPrecision(type);
            case TIMESTAMP_WITHOUT_TIME_ZONE -> "timestamp" + LogicalTypeChecks.getPrecision(type);
            case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> "timestamptz" + LogicalTypeChecks.getPrecision(type);
            case ARRAY -> "_" + code(type.getChildren().get(0));
            default -> throw new IllegalArgumentException("No kernel returns " + type);
        };
    }

    private static LogicalType type(String code) {
        if (code.startsWith("_")) {
            return new ArrayType(type(code.substring(1)));
        }
        Matcher parts = TYPE.matcher(code);
        String name = parts.matches() ? parts.group(1) : "";
        int size =
                name.isEmpty() || parts.group(2).isEmpty() ? VarCharType.MAX_LENGTH : Integer.parseInt(parts.group(2));
        return switch (name) {
            case "bool" -> new BooleanType();
            case "int" -> size == 2 ? new SmallIntType() : size == 4 ? new IntType() : new BigIntType();
            case "float" -> size == 4 ? new FloatType() : new DoubleType();
            case "numeric" -> new DecimalType(size, Integer.parseInt(parts.group(3)));
            case "text" -> new VarCharType(size);
            case "bytea" -> new VarBinaryType(size);
            case "date" -> new DateType();
            case "time" -> new TimeType(size);
            case "timestamp" -> new TimestampType(size);
            case "timestamptz" -> new LocalZonedTimestampType(size);
            default -> throw new IllegalArgumentException("No kernel returns " + code);
        };
    }
}
