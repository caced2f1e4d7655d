package io.millrace.connect.faker;

import io.millrace.connect.TableOptions;
import io.millrace.connect.builtin.FieldGenerator;
import io.millrace.connect.builtin.RowClock;
import io.millrace.data.MillraceException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.MapType;
import org.apache.flink.table.types.logical.MultisetType;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * What makes the values of columns: {@code fields.NAME.expression} for those of one value and for the elements of arrays, and of
 * {@code NAME.key}, {@code NAME.value} or {@code NAME.FIELD} for maps and rows.
 */
final class FakeFields {
    private static final String FIELDS = "fields.";
    private static final String EXPRESSION = ".expression";

    private final TableOptions options;
    private final RowClock clock;
    private final RowFaker faker = new RowFaker();

    private FakeFields(TableOptions options, RowClock clock) {
        this.options = options;
        this.clock = clock;
    }

    /** By column that the table declares. Every expression is tried once. */
    static List<FieldGenerator> of(TableOptions options, RowClock clock) {
        RowType declared = options.table().physicalType();
        FakeFields fields = new FakeFields(options, clock);
        List<FieldGenerator> found = new ArrayList<>();
        for (RowType.RowField field : declared.getFields()) {
            found.add(fields.of(field.getName(), field.getType()));
        }
        fields.passOverOthers(declared);
        return found;
    }

    /** A column that is computed, such as {@code AS PROCTIME()}, may have an expression all the same. */
    private void passOverOthers(RowType declared) {
        for (String key : options.table().options().keySet()) {
            if (key.startsWith(FIELDS)
                    && declared.getFieldNames().stream().noneMatch(column -> key.startsWith(FIELDS + column + "."))) {
                options.withoutEffect(
                        ConfigOptions.key(key).stringType().noDefaultValue(), "no column of that name is generated");
            }
        }
    }

    private FieldGenerator of(String name, LogicalType type) {
        FieldGenerator generator = switch (type.getTypeRoot()) {
            case ARRAY -> array(name, ((ArrayType) type).getElementType());
            case MULTISET -> multiset(name, ((MultisetType) type).getElementType());
            case MAP -> map(name, (MapType) type);
            case ROW -> row(name, (RowType) type);
            default -> value(name, type);
        };
        float nullRate = options.get(
                ConfigOptions.key(FIELDS + name + ".null-rate").floatType().defaultValue(0f));
        if (!(nullRate >= 0 && nullRate <= 1)) {
            throw options.wrong(
                    "fields." + name + ".null-rate is " + nullRate, "It is a fraction of all rows, such as 0.05.");
        }
        return generator.withNulls(nullRate);
    }

    private FieldGenerator value(String name, LogicalType type) {
        String key = FIELDS + name + EXPRESSION;
        String expression = options.find(ConfigOptions.key(key).stringType().noDefaultValue())
                .orElseThrow(() -> options.wrong(
                        "option '" + key + "' is missing",
                        "Every column needs an expression, such as '#{Name.fullName}'; a constant string works too."));
        FakeText text = FakeText.of(type)
                .orElseThrow(
                        () -> options.wrong("column '" + name + "' is " + type + ", which cannot be generated", null));
        FieldGenerator generator = (position, random) -> {
            String made = faker.make(expression, clock.millis(position), random);
            try {
                return text.read(made);
            } catch (RuntimeException e) {
                throw wrong(key, "gives '" + made + "', which is not a valid " + type);
            }
        };
        try {
            generator.value(0, new SplittableRandom(0));
        } catch (MillraceException e) {
            throw e;
        } catch (RuntimeException e) {
            throw wrong(key, "cannot be evaluated: " + e.getMessage());
        }
        return generator;
    }

    private MillraceException wrong(String key, String problem) {
        return options.wrong(
                "'" + key + "' " + problem,
                "For the available expressions, see https://www.datafaker.net/documentation/providers/");
    }

    private FieldGenerator array(String name, LogicalType elementType) {
        FieldGenerator element = element(name, elementType);
        int length = length(name);
        return (position, random) -> new GenericArrayData(elements(element, length, position, random));
    }

    private FieldGenerator multiset(String name, LogicalType elementType) {
        FieldGenerator element = element(name, elementType);
        int length = length(name);
        return (position, random) -> {
            Map<@Nullable Object, Integer> counts = new LinkedHashMap<>();
            for (Object made : elements(element, length, position, random)) {
                counts.merge(made, 1, Integer::sum);
            }
            return new GenericMapData(counts);
        };
    }

    /** The elements have the options of the column itself, but for how many are null. */
    private FieldGenerator element(String name, LogicalType type) {
        return switch (type.getTypeRoot()) {
            case ROW -> row(name, (RowType) type);
            case ARRAY, MAP, MULTISET ->
                throw options.wrong(
                        "column '" + name + "' has elements of " + type + ", which cannot be generated", null);
            default -> value(name, type);
        };
    }

    private static @Nullable Object[] elements(
            FieldGenerator element, int length, long position, SplittableRandom random) {
        @Nullable Object[] elements = new @Nullable Object[length];
        for (int i = 0; i < length; i++) {
            elements[i] = element.value(position, random);
        }
        return elements;
    }

    private FieldGenerator map(String name, MapType type) {
        FieldGenerator key = of(name + ".key", type.getKeyType());
        FieldGenerator value = of(name + ".value", type.getValueType());
        int length = length(name);
        return (position, random) -> {
            Map<@Nullable Object, @Nullable Object> entries = new LinkedHashMap<>();
            for (int i = 0; i < length; i++) {
                entries.put(key.value(position, random), value.value(position, random));
            }
            return new GenericMapData(entries);
        };
    }

    private FieldGenerator row(String name, RowType type) {
        FieldGenerator[] fields = new FieldGenerator[type.getFieldCount()];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = of(name + "." + type.getFieldNames().get(i), type.getTypeAt(i));
        }
        return (position, random) -> {
            GenericRowData row = new GenericRowData(fields.length);
            for (int i = 0; i < fields.length; i++) {
                row.setField(i, fields[i].value(position, random));
            }
            return row;
        };
    }

    private int length(String name) {
        ConfigOption<Integer> option =
                ConfigOptions.key(FIELDS + name + ".length").intType().defaultValue(1);
        int length = options.get(option);
        if (length < 1) {
            throw options.wrong("'" + option.key() + "' is " + length, "It has to be at least 1.");
        }
        return length;
    }
}
