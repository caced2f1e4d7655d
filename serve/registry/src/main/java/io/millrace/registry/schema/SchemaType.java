package io.millrace.registry.schema;

import org.jspecify.annotations.Nullable;

/** The languages in which schemas are written. */
public enum SchemaType {
    JSON,
    PROTOBUF,
    AVRO;

    /** The type that a client names, or means by saying nothing; null if there is none of that name. */
    public static @Nullable SchemaType named(@Nullable String name) {
        if (name == null || name.isEmpty()) {
            return AVRO;
        }
        for (SchemaType type : values()) {
            if (type.name().equals(name)) {
                return type;
            }
        }
        return null;
    }
}
