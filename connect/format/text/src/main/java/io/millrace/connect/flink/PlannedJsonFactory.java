package io.millrace.connect.flink;

import io.millrace.connect.format.json.EpochUnit;
import java.util.HashSet;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.formats.json.JsonFormatFactory;

/** Stands in for Flink's {@code json} while a script is planned, so that our options pass. Flink itself cannot run a table that has one. */
public final class PlannedJsonFactory extends JsonFormatFactory {
    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        Set<ConfigOption<?>> options = new HashSet<>(super.optionalOptions());
        options.add(EpochUnit.OPTION);
        return options;
    }
}
