package io.millrace.registry.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Which schemas a new one of a subject has to get on with, and how. */
public enum CompatibilityLevel {
    /** With none. */
    NONE(false, false, false),
    /** It reads what was written with the newest one. */
    BACKWARD(true, false, false),
    /** It reads what was written with any. */
    BACKWARD_TRANSITIVE(true, false, true),
    /** The newest one reads what is written with it. */
    FORWARD(false, true, false),
    /** All read what is written with it. */
    FORWARD_TRANSITIVE(false, true, true),
    /** Both, with the newest one. */
    FULL(true, true, false),
    /** Both, with all. */
    FULL_TRANSITIVE(true, true, true);

    private final boolean readsOld;
    private final boolean isReadByOld;
    private final boolean isTransitive;

    CompatibilityLevel(boolean readsOld, boolean isReadByOld, boolean isTransitive) {
        this.readsOld = readsOld;
        this.isReadByOld = isReadByOld;
        this.isTransitive = isTransitive;
    }

    /** The level of this name, in any case; null if there is none. */
    public static @Nullable CompatibilityLevel named(@Nullable String name) {
        for (CompatibilityLevel level : values()) {
            if (name != null && level.name().equals(name.toUpperCase(Locale.ROOT))) {
                return level;
            }
        }
        return null;
    }

    /** A schema that was there before, read only if it matters. */
    public record Earlier(int version, SchemaType type, Supplier<ParsedSchema> schema) {}

    /**
     * What speaks against a new schema, a sentence each; nothing if it may follow the earlier ones.
     *
     * @param earlier from the oldest to the newest
     */
    public List<String> obstacles(SchemaType type, ParsedSchema next, List<Earlier> earlier) {
        List<String> obstacles = new ArrayList<>();
        if (this == NONE || earlier.isEmpty()) {
            return obstacles;
        }
        List<Earlier> compared = isTransitive ? earlier : earlier.subList(earlier.size() - 1, earlier.size());
        for (int i = compared.size() - 1; i >= 0 && obstacles.isEmpty(); i--) {
            Earlier old = compared.get(i);
            if (old.type() != type) {
                obstacles.add("Version " + old.version() + " is written in " + old.type() + ", the new schema in "
                        + type + ".");
                break;
            }
            if (readsOld) {
                next.obstaclesToReading(old.schema().get())
                        .forEach(each -> obstacles.add(
                                "The new schema cannot read data of version " + old.version() + ". " + each));
            }
            if (isReadByOld) {
                old.schema()
                        .get()
                        .obstaclesToReading(next)
                        .forEach(each -> obstacles.add(
                                "Version " + old.version() + " cannot read data of the new schema. " + each));
            }
        }
        return obstacles;
    }
}
