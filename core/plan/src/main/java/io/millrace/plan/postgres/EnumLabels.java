package io.millrace.plan.postgres;

import java.util.List;
import java.util.stream.Collectors;

/** An enum with its labels, as the type name that kernels take: the word {@code enum}, and each label as a JSON string on a line of its own. */
public final class EnumLabels {
    private static final String PREFIX = "enum\n";

    private EnumLabels() {}

    public static String code(List<String> labels) {
        return labels.stream().map(JsonValue::quote).collect(Collectors.joining("\n", PREFIX, ""));
    }

    static boolean isCode(String type) {
        return type.startsWith(PREFIX);
    }

    /** Whether a constant of a plan names an enum or an array of one. */
    public static boolean isCodeOrArray(String constant) {
        return isCode(constant) || constant.startsWith("_" + PREFIX);
    }

    /** A number that ascends with the labels. */
    static int rank(String label, String code) {
        int offset = code.indexOf('\n' + JsonValue.quote(label));
        if (offset < 0) {
            throw new IllegalArgumentException("invalid input value for enum: '" + label + "' is not one of "
                    + TextKernels.left(code.substring(PREFIX.length()).replace("\n", ", "), 200));
        }
        return offset;
    }
}
