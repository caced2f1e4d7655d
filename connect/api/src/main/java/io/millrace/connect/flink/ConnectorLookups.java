package io.millrace.connect.flink;

import io.millrace.connect.Connector;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.LookupTableSource;
import org.apache.flink.table.connector.source.lookup.LookupFunctionProvider;
import org.apache.flink.table.connector.source.lookup.PartialCachingLookupProvider;
import org.jspecify.annotations.Nullable;

/** A table in which rows are only looked up. Its function serves the joins that the engine cannot give to the connector in batches. */
class ConnectorLookups implements LookupTableSource {
    private final TableOfConnector table;

    ConnectorLookups(TableOfConnector table) {
        this.table = table;
    }

    /** Whether the connector of a table looks rows up; checks the options. */
    static boolean areThere(TableOfConnector table) {
        return lookups(table, new int[] {0}) != null;
    }

    static @Nullable Lookups lookups(TableOfConnector table, int[] keyColumns) {
        Connector connector = table.connector();
        List<Integer> keys = Arrays.stream(keyColumns).boxed().toList();
        return connector.createLookups(new LookupRequest(table.definition(), table.physicalType(), keys));
    }

    @Override
    public LookupRuntimeProvider getLookupRuntimeProvider(LookupContext context) {
        return provider(table, context);
    }

    static LookupRuntimeProvider provider(TableOfConnector table, LookupContext context) {
        int[] keyColumns =
                Arrays.stream(context.getKeys()).mapToInt(path -> path[0]).toArray();
        Lookups lookups = Objects.requireNonNull(lookups(table, keyColumns));
        ConnectorLookupFunction function = new ConnectorLookupFunction(table, keyColumns);
        return lookups.cache() == null
                ? LookupFunctionProvider.of(function)
                : PartialCachingLookupProvider.of(function, lookups.cache());
    }

    @Override
    public DynamicTableSource copy() {
        return new ConnectorLookups(table);
    }

    @Override
    public String asSummaryString() {
        return table.connector().identifier() + " " + table.name();
    }
}
