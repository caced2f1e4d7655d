package io.millrace.connect.flink;

import io.millrace.connect.file.FileConnector;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.factories.DynamicTableSourceFactory;

/** Files under Flink; see {@link FileSourceTable}. */
public final class FileTableFactory implements DynamicTableSourceFactory {
    /** Stands in plans, and in no table of users: they write {@code filesystem}. */
    public static final String IDENTIFIER = "millrace-files";

    @Override
    public String factoryIdentifier() {
        return IDENTIFIER;
    }

    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return Set.of();
    }

    @Override
    public DynamicTableSource createDynamicTableSource(Context context) {
        return new FileSourceTable(
                new TableOfConnector(FileConnector.class, ConnectorTableFactory.definition(context)));
    }
}
