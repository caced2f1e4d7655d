package io.millrace.plan;

import java.util.Locale;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** What happens with an event that cannot be read, computed or written for what it is. */
public enum OnError {
    /** It is put aside with its reason, and the others go on. */
    DEAD_LETTER,
    /** The pipeline fails, and nothing behind the event is delivered. */
    FAIL;

    public static final ConfigOption<OnError> OPTION =
            ConfigOptions.key("millrace.on-error").enumType(OnError.class).defaultValue(DEAD_LETTER);

    /** As it is written in SQL: {@code dead-letter}, {@code fail}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
