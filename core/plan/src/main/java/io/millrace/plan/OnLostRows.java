package io.millrace.plan;

import java.util.Locale;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** What a pipeline does when a keyed sink has lost rows in a way that may be intended, as by {@code TRUNCATE}. */
public enum OnLostRows {
    /** It continues, and is unhealthy until one of the others is chosen. */
    REPORT,
    REFILL,
    IGNORE;

    public static final ConfigOption<OnLostRows> OPTION = ConfigOptions.key("millrace.on-lost-rows")
            .enumType(OnLostRows.class)
            .defaultValue(REPORT);

    /** As it is written in SQL. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
