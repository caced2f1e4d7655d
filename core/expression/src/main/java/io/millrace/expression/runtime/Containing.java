package io.millrace.expression.runtime;

import io.millrace.data.Variants;
import java.lang.reflect.Array;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.flink.table.api.TableRuntimeException;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.types.variant.Variant;
import org.jspecify.annotations.Nullable;

/** What generated code needs for arrays, maps and variants. */
public final class Containing {
    private Containing() {}

    /** A map of keys and values in turn; a later key replaces an equal earlier one. */
    public static MapData map(@Nullable Object[] keysAndValues) {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            map.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return new GenericMapData(map);
    }

    /** A map of keys and values at the same positions; a later key replaces an equal earlier one. */
    public static MapData map(@Nullable Object[] keys, @Nullable Object[] values) {
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        for (int i = 0; i < keys.length; i++) {
            map.put(keys[i], values[i]);
        }
        return new GenericMapData(map);
    }

    /** An array of the elements, in a Java array of their class: functions of users may be handed that very array. */
    public static ArrayData array(@Nullable Object[] elements, Class<?> elementClass) {
        Object[] typed = (Object[]) Array.newInstance(elementClass, elements.length);
        System.arraycopy(elements, 0, typed, 0, elements.length);
        return new GenericArrayData(typed);
    }

    /** Whether an array has an element; fails if it has more than one. */
    public static boolean hasOne(ArrayData array) {
        if (array.size() > 1) {
            throw new TableRuntimeException("Array has more than one element.");
        }
        return array.size() == 1;
    }

    /** Whether a subquery, whose values these are, has given a row; fails if it has given more than one. */
    public static boolean isOneRow(ArrayData values) {
        if (values.size() > 1) {
            throw new TableRuntimeException("it returns more than one row, where a single value is expected");
        }
        return values.size() == 1;
    }

    /** The element of a variant at a position from 1; null beyond the end. Fails if the variant is no array. */
    public static @Nullable Variant element(Variant variant, long position) {
        if (!variant.isArray()) {
            throw new TableRuntimeException(
                    "Integer index access on variant requires an array variant, but a non-array variant was provided.");
        }
        boolean isInside = position > 0 && position <= variant.getArraySize();
        return isInside ? Variants.detached(variant.getElement((int) position - 1)) : null;
    }

    /** The field of a variant by its name; null if there is none. Fails if the variant is no object. */
    public static @Nullable Variant field(Variant variant, String name) {
        if (!variant.isObject()) {
            throw new TableRuntimeException(
                    "String key access on variant requires an object variant, but a non-object variant was provided.");
        }
        Variant field = variant.getField(name);
        return field == null ? null : Variants.detached(field);
    }
}
