package io.millrace.registry.store;

import io.millrace.registry.schema.CompatibilityLevel;
import org.jspecify.annotations.Nullable;

/**
 * How new schemas are taken, for one subject, a context or all.
 *
 * @param level null where nobody has said it
 * @param normalize whether schemas are normalized that clients send as they are; null where nobody has said it
 */
public record Settings(
        @Nullable CompatibilityLevel level, @Nullable Boolean normalize) {
    static final Settings DEFAULT = new Settings(CompatibilityLevel.BACKWARD, false);

    /** With what others say where this says nothing. */
    public Settings or(Settings others) {
        return new Settings(level == null ? others.level : level, normalize == null ? others.normalize : normalize);
    }
}
