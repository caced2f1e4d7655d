package io.millrace.plan;

import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/** What a pipeline promises, such as {@code p99 below 200 ms}. It changes no result; whoever serves the pipeline reads it. */
public final class ObjectiveOption {
    public static final ConfigOption<String> OPTION =
            ConfigOptions.key("millrace.objective").stringType().noDefaultValue();

    private ObjectiveOption() {}
}
