package io.millrace.connect.flink;

import io.millrace.connect.registry.RegistryOptions;
import java.util.HashSet;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;

/** Makes {@code json-confluent} known to Flink's validator and connectors. */
public final class JsonConfluentFactory extends EventFormatFactory {
    public JsonConfluentFactory() {
        super("json-confluent", options());
    }

    private static Set<ConfigOption<?>> options() {
        Set<ConfigOption<?>> options = new HashSet<>(new PlannedJsonFactory().optionalOptions());
        options.addAll(RegistryOptions.all());
        return options;
    }
}
