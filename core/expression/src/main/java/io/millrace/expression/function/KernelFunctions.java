package io.millrace.expression.function;

import io.millrace.data.PhysicalType;
import io.millrace.expression.code.CallSite;
import io.millrace.expression.code.Code;
import io.millrace.expression.code.Forms;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.postgres.Kernel;
import io.millrace.plan.postgres.KernelValues;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** The functions of PostgreSQL's dialect. The generated loop calls a {@link Kernel} directly, unless that takes arrays or NULL. */
final class KernelFunctions {
    private static final String VALUES = KernelValues.class.getName();
    private static final Set<Class<?>> DIRECT = Set.of(String.class, BigDecimal.class, byte[].class);

    /** These work on the bytes of ASCII text, without making a string. */
    private static final Set<String> BYTEWISE = Set.of("upper", "lower");

    private KernelFunctions() {}

    static Code generate(CallSite site, Kernel kernel) {
        Method method = kernel.method();
        if (site.fastPaths() && BYTEWISE.contains(method.getName())) {
            return site.strict("StringKernels." + method.getName() + "ByCharacter($0, $r)");
        }
        Code json = site.fastPaths() ? JsonKernelFunctions.generate(site, kernel) : null;
        if (json != null) {
            return json;
        }
        boolean isDirect = !kernel.acceptsNull()
                && Stream.concat(
                                Stream.of(method.getReturnType()).filter(type -> !isBoxed(type, site)),
                                Stream.of(method.getParameterTypes()))
                        .allMatch(type -> type.isPrimitive() || DIRECT.contains(type));
        return isDirect && site.fastPaths() ? direct(site, method) : boxed(site, kernel);
    }

    /** Whether a number that can be NULL is returned as Flink holds it. */
    private static boolean isBoxed(Class<?> returned, CallSite site) {
        return (returned == Long.class && site.type().is(LogicalTypeRoot.BIGINT))
                || (returned == Integer.class && site.type().is(LogicalTypeRoot.TIME_WITHOUT_TIME_ZONE));
    }

    private static Code boxed(CallSite site, Kernel kernel) {
        List<LogicalType> types =
                site.call().operands().stream().map(Expression::type).toList();
        String arguments =
                IntStream.range(0, site.size()).mapToObj(i -> "$o" + i).collect(Collectors.joining(", "));
        String term = site.generator().constant(kernel, Kernel.class.getName()) + ".call("
                + site.generator().constant(types, List.class.getName()) + ", new Object[] {" + arguments + "})";
        return kernel.acceptsNull() ? site.nullable(term) : site.strictFlink(term);
    }

    private static Code direct(CallSite site, Method method) {
        String call = IntStream.range(0, site.size())
                .mapToObj(i -> argument(site, i))
                .collect(Collectors.joining(
                        ", ", method.getDeclaringClass().getName() + "." + method.getName() + "(", ")"));
        LogicalType type = site.type();
        if (Forms.isString(type)) {
            return site.strictString(call);
        } else if (Forms.isDecimal(type)) {
            return site.strictFlink(VALUES + ".decimal(" + call + ", $p, $c)");
        } else if (Forms.isBinary(type) || isBoxed(method.getReturnType(), site)) {
            return site.strictFlink(call);
        } else if (Forms.isTimestamp(type)) {
            return site.strict(
                    PhysicalType.of(type) == PhysicalType.LONG
                            ? "Math.floorDiv(" + call + ", 1000L)"
                            : VALUES + ".timestamp(" + call + ")");
        }
        return site.strict(
                NumericCasts.isInteger(type)
                        ? NumericCasts.checkedInteger("(long) " + call, type)
                        : "(" + Forms.javaType(type) + ") " + call);
    }

    static String argument(CallSite site, int index) {
        LogicalType type = site.type(index);
        if (Forms.isString(type)) {
            String constant = site.constantString(index);
            return constant == null ? "$s" + index : site.generator().constant(constant, "String");
        } else if (Forms.isDecimal(type)) {
            return PhysicalType.of(type) == PhysicalType.LONG
                    ? "java.math.BigDecimal.valueOf((long) $" + index + ", " + LogicalTypeChecks.getScale(type) + ")"
                    : "$" + index + ".toBigDecimal()";
        } else if (Forms.isTimestamp(type)) {
            return PhysicalType.of(type) == PhysicalType.LONG
                    ? "$" + index + " * 1000L"
                    : VALUES + ".micros($" + index + ")";
        }
        return "$f" + index;
    }
}
