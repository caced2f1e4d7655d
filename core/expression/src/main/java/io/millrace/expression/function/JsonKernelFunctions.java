package io.millrace.expression.function;

import io.millrace.expression.code.CallSite;
import io.millrace.expression.code.Code;
import io.millrace.expression.code.CodeGenerator;
import io.millrace.expression.code.Forms;
import io.millrace.expression.runtime.JsonSlices;
import io.millrace.expression.runtime.Slice;
import io.millrace.plan.expression.Call;
import io.millrace.plan.expression.Expression;
import io.millrace.plan.expression.Literal;
import io.millrace.plan.postgres.JsonKernels;
import io.millrace.plan.postgres.Kernel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/** Generates the common calls of {@link JsonKernels} so that they work on bytes, without strings or a parsed tree. */
final class JsonKernelFunctions {
    private static final String SLICES = JsonSlices.class.getName();

    private JsonKernelFunctions() {}

    /** Null if the call has no such form. */
    static @Nullable Code generate(CallSite site, Kernel kernel) {
        return switch (kernel.method().getName()) {
            case "canonicalJson" -> canonical(site);
            case "jsonMember" -> member(site);
            case "toJson" -> toJson(site);
            case "jsonArrayOf" ->
                "jsonb".equals(site.constantString(1)) ? site.strict(SLICES + ".array($0, $r)") : null;
            default -> null;
        };
    }

    private static @Nullable Code toJson(CallSite site) {
        LogicalType type = site.type(0);
        return switch (String.valueOf(site.constantString(1))) {
            case "text", "uuid" -> Forms.isString(type) ? site.strict(SLICES + ".quote($0, $r)") : null;
            case "jsonb" -> site.strict(SLICES + ".canonical($0, $r)");
            case "int2", "int4", "int8" ->
                NumericCasts.isInteger(type) ? site.strictString("Long.toString((long) $0)") : null;
            case "numeric" ->
                Forms.isDecimal(type)
                        ? site.strictString(KernelFunctions.argument(site, 0) + ".toPlainString()")
                        : null;
            default -> null;
        };
    }

    private static Code member(CallSite site) {
        CodeGenerator generator = site.generator();
        return site.guardedNullable(site.codes(), result -> {
            String found = generator.local("Slice", site.expand(SLICES + ".member($0, $1, $2, $3, $r)"));
            generator.line(result.isNull() + " = " + found + " == null;");
            generator.line(result.value() + " = " + found + " == null ? Slice.EMPTY : " + found + ";");
        });
    }

    /** {@code jsonb_build_object} with constant keys writes its members in their final order. */
    private static Code canonical(CallSite site) {
        Map<String, Expression> members = constantMembers(site.operand(0));
        if (members.isEmpty()) {
            return site.strict(SLICES + ".canonical($0, $r)");
        }
        CodeGenerator generator = site.generator();
        Map<String, Code> values = new TreeMap<>(JsonKernels.KEY_ORDER);
        members.forEach((key, value) -> values.put(key, generator.generate(value)));
        String text = generator.local("Slice", generator.register() + ".setBuffer(0)");
        String separator = "{";
        for (Map.Entry<String, Code> member : values.entrySet()) {
            Slice label = Slice.of(separator + JsonKernels.toJson(member.getKey(), "text", "") + ": ");
            Code value = member.getValue();
            generator.line(text + ".append(" + generator.constant(label, "Slice") + ").append((" + value.isNull()
                    + ") ? " + SLICES + ".NULL : " + value.value() + ");");
            separator = ", ";
        }
        generator.line(text + ".append(" + generator.constant(Slice.of("}"), "Slice") + ");");
        return generator.localOf(
                site.type(), Code.NEVER, SLICES + ".canonical(" + text + ", " + generator.register() + ")");
    }

    /** The JSON text of each value by its key. Empty unless the expression builds an object with different constant keys. */
    private static Map<String, Expression> constantMembers(Expression json) {
        Map<String, Expression> members = new LinkedHashMap<>();
        if (json instanceof Call object
                && calls(object, "jsonObject")
                && object.operands().get(0) instanceof Call array
                && array.calls("ARRAY")) {
            for (Expression element : array.operands()) {
                if (!(element instanceof Call pair
                                && calls(pair, "jsonPair")
                                && pair.operands().get(0) instanceof Literal literal
                                && literal.value() instanceof StringData key)
                        || members.put(key.toString(), pair.operands().get(1)) != null) {
                    return Map.of();
                }
            }
        }
        return members;
    }

    private static boolean calls(Call call, String kernel) {
        return Kernel.of(call.function())
                .filter(found -> found.method().getName().equals(kernel))
                .isPresent();
    }
}
