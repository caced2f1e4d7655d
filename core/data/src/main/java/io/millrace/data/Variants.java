package io.millrace.data;

import org.apache.flink.types.variant.BinaryVariant;
import org.apache.flink.types.variant.Variant;

/** Values of VARIANT that are parts of others. */
public final class Variants {
    private Variants() {}

    /**
     * A value with bytes of its own. An element or a field is a view of the whole document: it keeps all of that in memory,
     * and its {@code equals} and {@code hashCode} depend on where in it the value lies.
     */
    public static Variant detached(Variant value) {
        return value instanceof BinaryVariant binary && binary.getPos() != 0
                ? new BinaryVariant(binary.getValue(), binary.getMetadata())
                : value;
    }

    /** Whether two values are equal, wherever in a document each of them lies. */
    public static boolean areEqual(Object left, Object right) {
        return detached((Variant) left).equals(detached((Variant) right));
    }

    /** A hash that is the same for values that are equal by {@link #areEqual}. */
    public static int hash(Object value) {
        return detached((Variant) value).hashCode();
    }
}
