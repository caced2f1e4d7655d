package io.millrace.connect.flink;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.Formats;
import io.millrace.dataflow.TableDefinition;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.table.types.logical.RowType;

/**
 * A format that a table names, in a form that goes to the machines of a cluster.
 *
 * @param option the one that names it: {@code format}, {@code key.format} or {@code value.format}
 */
record FormatOfTable(
        String option,
        String tableIdentifier,
        String tableName,
        RowType type,
        List<String> primaryKey,
        Map<String, String> tableOptions)
        implements Serializable {
    static FormatOfTable of(TableDefinition table, String option) {
        return new FormatOfTable(
                option, table.identifier(), table.name(), table.physicalType(), table.primaryKey(), table.options());
    }

    TableOptions options() {
        return new TableOptions(
                new TableDefinition(tableIdentifier, tableName, type, primaryKey, List.of(), tableOptions));
    }

    /** The format, as all connectors choose it. */
    Formats.Chosen chosen() {
        ConfigOption<String> named = ConfigOptions.key(option).stringType().noDefaultValue();
        return Formats.find(options(), named).orElseThrow();
    }
}
