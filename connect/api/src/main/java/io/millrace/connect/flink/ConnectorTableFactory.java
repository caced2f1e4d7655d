package io.millrace.connect.flink;

import io.millrace.base.PublicApi;
import io.millrace.connect.Connector;
import io.millrace.connect.OptionalLibraries;
import io.millrace.data.Secrets;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.catalog.UniqueConstraint;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.DynamicTableSourceFactory;
import org.apache.flink.table.types.logical.RowType;

/**
 * Makes a {@link Connector} known to Flink: its validator asks for the kinds of rows and the metadata.
 * Flink finds factories by their class, so each connector has a subclass, which is one
 * constructor long, and a line for it in {@code META-INF/services/org.apache.flink.table.factories.Factory}.
 */
@PublicApi
public abstract class ConnectorTableFactory implements DynamicTableSourceFactory, DynamicTableSinkFactory {
    private final Class<? extends Connector> type;
    private final Connector connector;

    /** With a connector that can be made from its class alone, as it is on the machines of a cluster. */
    protected <C extends Connector> ConnectorTableFactory(Class<C> type, Supplier<C> create) {
        this.type = type;
        this.connector = create.get();
    }

    @Override
    public String factoryIdentifier() {
        return connector.identifier();
    }

    /** None: the connector checks its options itself, when a table is made. */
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
        TableOfConnector table = new TableOfConnector(type, checked(context));
        boolean isLookedUp = ConnectorLookups.areThere(table);
        if (isLookedUp && connector.isOnlyLookedUp()) {
            return new ConnectorLookups(table);
        }
        return ConnectorSourceTable.create(table, isLookedUp);
    }

    @Override
    public DynamicTableSink createDynamicTableSink(Context context) {
        return ConnectorSinkTable.of(new TableOfConnector(type, checked(context)));
    }

    private TableDefinition checked(Context context) {
        TableDefinition table = definition(context);
        OptionalLibraries.ofThisProcess().check(connector.identifier(), table.name());
        return table;
    }

    /** What the table is, in our words. */
    protected static TableDefinition definition(Context context) {
        ResolvedCatalogTable table = context.getCatalogTable();
        List<String> key = table.getResolvedSchema()
                .getPrimaryKey()
                .map(UniqueConstraint::getColumns)
                .orElse(List.of());
        return new TableDefinition(
                context.getObjectIdentifier().asSerializableString(),
                context.getObjectIdentifier().getObjectName(),
                (RowType) context.getPhysicalRowDataType().getLogicalType(),
                key,
                table.getPartitionKeys(),
                Secrets.resolve(table.getOptions()));
    }
}
