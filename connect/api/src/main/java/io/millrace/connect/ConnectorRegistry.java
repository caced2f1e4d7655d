package io.millrace.connect;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.Lookups;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/** The connectors of a process, by the option {@code connector} of a table. */
public final class ConnectorRegistry implements Connectors {
    private final Map<String, Connector> connectors = new TreeMap<>();
    private final @Nullable Connectors others;

    public ConnectorRegistry(List<? extends Connector> connectors) {
        this(connectors, null);
    }

    /** @param others asked for the tables of connectors that are not among these */
    public ConnectorRegistry(List<? extends Connector> connectors, @Nullable Connectors others) {
        this.others = others;
        for (Connector connector : connectors) {
            Connector other = this.connectors.put(connector.identifier(), connector);
            if (other != null) {
                throw new IllegalArgumentException("two connectors are called " + connector.identifier());
            }
        }
    }

    /** Millrace's own connectors, and those of users. */
    public Collection<Connector> all() {
        return List.copyOf(connectors.values());
    }

    @Override
    public Source createSource(SourceRequest request) {
        Connector connector = find(request.table());
        return connector == null ? others(request.table()).createSource(request) : connector.createSource(request);
    }

    @Override
    public Sink createSink(SinkRequest request) {
        if (request.overwrite()) {
            throw new NotNativeException(
                    "INSERT OVERWRITE of table " + request.table().name(),
                    "Use INSERT INTO; a table with a primary key replaces rows by that key.");
        }
        Connector connector = find(request.table());
        return connector == null ? others(request.table()).createSink(request) : connector.createSink(request);
    }

    @Override
    public @Nullable Lookups createLookups(LookupRequest request) {
        Connector connector = find(request.table());
        return connector == null ? null : connector.createLookups(request);
    }

    @Override
    public boolean discardsRows(TableDefinition table) {
        Connector connector = find(table);
        return connector != null && connector.discardsRows();
    }

    @Override
    public boolean isBounded(TableDefinition table) {
        Connector connector = find(table);
        return connector == null ? others(table).isBounded(table) : connector.isBounded(table);
    }

    @Override
    public Set<RowKind> sourceRowKinds(TableDefinition table) {
        Connector connector = find(table);
        return connector == null ? others(table).sourceRowKinds(table) : connector.sourceRowKinds(table);
    }

    /** The connector with this identifier; null if it is not among these. */
    public @Nullable Connector find(String identifier) {
        return connectors.get(identifier);
    }

    private @Nullable Connector find(TableDefinition table) {
        String identifier = table.options().get(FactoryUtil.CONNECTOR.key());
        if (identifier == null) {
            throw new MillraceException(
                            ErrorCode.OPTION,
                            "table has no option 'connector'",
                            "Add it to the table's WITH clause; native connectors are "
                                    + String.join(", ", connectors.keySet()) + ".",
                            null)
                    .with("table", table.name());
        }
        OptionalLibraries.ofThisProcess().check(identifier, table.name());
        return connectors.get(identifier);
    }

    private Connectors others(TableDefinition table) {
        if (others == null) {
            throw new NotNativeException(
                    "connector '" + table.options().get(FactoryUtil.CONNECTOR.key()) + "' of table " + table.name());
        }
        return others;
    }
}
