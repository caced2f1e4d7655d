package io.millrace.planner;

import io.millrace.rewrite.FlinkOnlyException;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.ReadableConfig;

/** Which optimizer plans a script. A plan of Flink's runs only on Flink's operators. */
public enum OptimizerChoice {
    FLINK,
    MILLRACE;

    public static final ConfigOption<OptimizerChoice> OPTION = ConfigOptions.key("millrace.optimizer")
            .enumType(OptimizerChoice.class)
            .defaultValue(MILLRACE);

    /**
     * Uses Millrace's optimizer, unless the script asks for Flink's or has a construct that only Flink has.
     *
     * @param flinks gets the reason, as the object of "the native engine does not support"
     */
    static <T> T choose(ReadableConfig settings, Supplier<T> ours, Function<String, T> flinks) {
        if (settings.get(OPTION) == FLINK) {
            return flinks.apply("'" + OPTION.key() + "' = '" + FLINK + "'");
        }
        try {
            return ours.get();
        } catch (FlinkOnlyException e) {
            return flinks.apply(String.valueOf(e.getMessage()));
        }
    }

    /** As it is written in SQL. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
