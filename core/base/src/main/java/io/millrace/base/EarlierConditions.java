package io.millrace.base;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ServiceLoader;

/** Reads the condition of a {@link RowPolicy} from before it was stored as SQL. Topics hold such policies too, so no migration can replace them all. */
public interface EarlierConditions {
    /** @throws IllegalArgumentException for an unknown operator or operand */
    String toSql(JsonNode alternatives);

    /** @throws IllegalArgumentException without the module {@code upgrade}, so that the policy counts as unreadable */
    static EarlierConditions load() {
        return ServiceLoader.load(EarlierConditions.class, EarlierConditions.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "a policy of an earlier release needs the library millrace-upgrade"));
    }
}
