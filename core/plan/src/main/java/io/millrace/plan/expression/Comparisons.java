package io.millrace.plan.expression;

import java.util.Map;

/** The comparison operators, by their names in a plan. */
public final class Comparisons {
    /** The operator that means the same with its operands exchanged. */
    public static final Map<String, String> MIRRORED =
            Map.of("=", "=", "<>", "<>", "<", ">", "<=", ">=", ">", "<", ">=", "<=");

    private Comparisons() {}
}
