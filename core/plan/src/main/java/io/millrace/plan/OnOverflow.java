package io.millrace.plan;

import java.util.Locale;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** What happens when the result of arithmetic, a cast or a sum does not fit its type. */
public enum OnOverflow {
    /** The row fails, as for a division by zero. */
    ERROR,
    /** As in Flink: an integer wraps around, and a decimal becomes NULL. */
    WRAP;

    public static final ConfigOption<OnOverflow> OPTION =
            ConfigOptions.key("millrace.on-overflow").enumType(OnOverflow.class).defaultValue(ERROR);

    /** As it is written in SQL. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
