package io.millrace.expression.user;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.flink.table.data.conversion.DataStructureConverter;
import org.apache.flink.table.data.conversion.DataStructureConverters;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.StructuredType;
import org.apache.flink.util.InstantiationUtil;
import org.jspecify.annotations.Nullable;

/** Flink's converters between internal data structures and the classes that a function declares. */
public final class Converters {
    /**
     * The converter of a structured type is generated code with a new name each time, which takes milliseconds to compile; copies of one
     * share their class. Kept by the structured class, so that they go when its jar does.
     */
    private static final ClassValue<Map<DataType, DataStructureConverter<Object, Object>>> PROTOTYPES =
            new ClassValue<>() {
                @Override
                protected Map<DataType, DataStructureConverter<Object, Object>> computeValue(Class<?> structured) {
                    return new ConcurrentHashMap<>();
                }
            };

    private Converters() {}

    /** A converter that is ready to use. */
    public static DataStructureConverter<Object, Object> open(DataType type, ClassLoader classLoader) {
        Class<?> structured = structuredClass(type);
        DataStructureConverter<Object, Object> converter =
                structured == null ? DataStructureConverters.getConverter(type) : copy(type, structured, classLoader);
        converter.open(classLoader);
        return converter;
    }

    /** The first structured class in a type, at any depth, for which Flink generates a converter; null if there is none. */
    private static @Nullable Class<?> structuredClass(DataType type) {
        if (type.getLogicalType() instanceof StructuredType structured
                && structured.getImplementationClass().orElse(null) == type.getConversionClass()) {
            return type.getConversionClass();
        }
        for (DataType child : type.getChildren()) {
            Class<?> nested = structuredClass(child);
            if (nested != null) {
                return nested;
            }
        }
        return null;
    }

    private static DataStructureConverter<Object, Object> copy(
            DataType type, Class<?> structured, ClassLoader classLoader) {
        var prototype = PROTOTYPES.get(structured).computeIfAbsent(type, DataStructureConverters::getConverter);
        try {
            return InstantiationUtil.clone(prototype, classLoader);
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("the converter of " + type + " cannot be copied", e);
        }
    }
}
