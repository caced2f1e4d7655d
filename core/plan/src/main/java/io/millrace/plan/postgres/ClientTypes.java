package io.millrace.plan.postgres;

import java.util.Locale;
import java.util.Map;

/** How clients get {@code json}, {@code jsonb} and {@code uuid}. Projects that are older than these types have clients that expect strings. */
public enum ClientTypes {
    TEXT,
    POSTGRES;

    /** Its name among the variables of a script. */
    private static final String KEY = "millrace.client-types";

    public static ClientTypes of(Map<String, String> variables) {
        return POSTGRES.toString().equals(variables.get(KEY)) ? POSTGRES : TEXT;
    }

    /** What the variables of such a project include. */
    public Map<String, String> asVariables() {
        return this == TEXT ? Map.of() : Map.of(KEY, toString());
    }

    /** As it is written in settings. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
