package io.millrace.plan;

import java.util.Map;

/** Marks a table whose types nobody has chosen. Its formats round no value to fit them. No plan has the mark, and no user sets it. */
public final class InferredTable {
    /** An option of the table: the name of the SQL file that declares it, or empty for a file that a statement names. */
    public static final String KEY = "millrace.inferred";

    private InferredTable() {}

    public static boolean is(Map<String, String> options) {
        return options.containsKey(KEY);
    }
}
