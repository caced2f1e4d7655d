package io.millrace.plan;

import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ConfigurationUtils;
import org.jspecify.annotations.NullMarked;

/**
 * How a plan uses the array columns of a table of PostgreSQL. There, an array can start at any subscript, and here it starts at 1. A source that
 * knows the use gives an array for which that use has the same result. In a column that is not listed, such a value is an error.
 *
 * @param highestSubscripts by column that is read only by constant subscripts; {@link #ELEMENTS} if its bounds do not matter
 */
@NullMarked
public record ArrayUses(Map<String, Integer> highestSubscripts) {
    public static final int ELEMENTS = 0;

    /** An option that the optimizer adds to a scan. It is in the plan, so state is not kept for another use. */
    public static final String KEY = "millrace.array-uses";

    private static final ConfigOption<Map<String, String>> OPTION =
            ConfigOptions.key(KEY).mapType().defaultValue(Map.of());

    public static ArrayUses of(Map<String, String> options) {
        Map<String, Integer> uses = new TreeMap<>();
        Configuration.fromMap(options).get(OPTION).forEach((column, use) -> uses.put(column, Integer.valueOf(use)));
        return new ArrayUses(uses);
    }

    public Map<String, String> asOptions() {
        Map<String, String> uses = new TreeMap<>();
        highestSubscripts.forEach((column, use) -> uses.put(column, use.toString()));
        return uses.isEmpty() ? Map.of() : Map.of(KEY, ConfigurationUtils.convertValue(uses, String.class));
    }
}
