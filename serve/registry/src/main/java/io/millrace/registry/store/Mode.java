package io.millrace.registry.store;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What may be done to subjects. */
public enum Mode {
    READWRITE,
    READONLY,
    /** As {@code READONLY}, and whatever the subjects say. */
    READONLY_OVERRIDE,
    /** Schemas come with their ids from another registry, and are not compared. */
    IMPORT;

    /** The mode of this name, in any case; null if there is none. */
    public static @Nullable Mode named(@Nullable String name) {
        for (Mode mode : values()) {
            if (name != null && mode.name().equals(name.toUpperCase(Locale.ROOT))) {
                return mode;
            }
        }
        return null;
    }

    public boolean isReadOnly() {
        return this == READONLY || this == READONLY_OVERRIDE;
    }
}
