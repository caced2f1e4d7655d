package io.millrace.server.decision;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a transition would cost.
 *
 * @param loss why a table would include fewer events than before; null if none would
 * @param others one clause for each other kind of harm
 */
public record Harms(@Nullable String loss, List<String> others) {
    public static final Harms NONE = new Harms(null, List.of());

    public static Harms of(@Nullable String loss, Collection<String> repeatedLogs) {
        return new Harms(loss, List.of()).and(repeatedLogs, "%s would get earlier rows a second time");
    }

    /** The same with a clause about some tables, if there are any. */
    public Harms and(Collection<String> tables, String format) {
        List<String> all = new ArrayList<>(others);
        if (!tables.isEmpty()) {
            all.add(format.replace("%s", String.join(", ", tables)));
        }
        return new Harms(loss, all);
    }

    public boolean isEmpty() {
        return loss == null && others.isEmpty();
    }

    public String describe() {
        List<String> clauses = new ArrayList<>(others);
        if (loss != null) {
            clauses.add(0, "rows would be lost, because " + loss);
        }
        return String.join(", and ", clauses);
    }
}
