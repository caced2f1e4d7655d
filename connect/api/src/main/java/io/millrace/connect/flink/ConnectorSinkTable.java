package io.millrace.connect.flink;

import io.millrace.connect.Connector;
import io.millrace.dataflow.SinkRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.abilities.SupportsPartitioning;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.TypeConversions;
import org.apache.flink.types.RowKind;

/** What the validator needs to know of a table that is written. */
class ConnectorSinkTable implements DynamicTableSink {
    final TableOfConnector table;

    List<String> metadataKeys = List.of();
    RowType consumedType;

    ConnectorSinkTable(TableOfConnector table) {
        this.table = table;
        this.consumedType = table.physicalType();
    }

    static ConnectorSinkTable of(TableOfConnector table) {
        Connector connector = table.connector();
        if (connector.takesPartitions()) {
            return new WithPartitions(table);
        }
        return connector.writableMetadata(table.definition()).isEmpty()
                ? new ConnectorSinkTable(table)
                : new WithMetadata(table);
    }

    /** Which partition a row belongs to, its columns say, also those that a statement fills with one value. */
    private static final class WithPartitions extends ConnectorSinkTable implements SupportsPartitioning {
        WithPartitions(TableOfConnector table) {
            super(table);
        }

        @Override
        public void applyStaticPartition(Map<String, String> partition) {}
    }

    /** With columns that are written beside the row. */
    private static final class WithMetadata extends ConnectorSinkTable implements SupportsWritingMetadata {
        WithMetadata(TableOfConnector table) {
            super(table);
        }

        @Override
        public Map<String, DataType> listWritableMetadata() {
            Map<String, DataType> found = new LinkedHashMap<>();
            table.connector()
                    .writableMetadata(table.definition())
                    .forEach((key, type) -> found.put(key, TypeConversions.fromLogicalToDataType(type)));
            return found;
        }

        @Override
        public void applyWritableMetadata(List<String> keys, DataType type) {
            metadataKeys = new ArrayList<>(keys);
            consumedType = (RowType) type.getLogicalType();
        }
    }

    @Override
    public ChangelogMode getChangelogMode(ChangelogMode given) {
        Connector connector = table.connector();
        Set<RowKind> kinds = connector.sinkRowKinds(table.definition(), given.getContainedKinds());
        connector
                .createSink(new SinkRequest(table.definition(), consumedType, metadataKeys, kinds))
                .close(); // checks the options
        ChangelogMode.Builder mode = ChangelogMode.newBuilder();
        kinds.forEach(mode::addContainedKind);
        return mode.build();
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
        throw new UnsupportedOperationException("The engine writes " + table.name() + " through its connector");
    }

    @Override
    public DynamicTableSink copy() {
        ConnectorSinkTable copy = of(table);

        copy.metadataKeys = metadataKeys;
        copy.consumedType = consumedType;
        return copy;
    }

    @Override
    public String asSummaryString() {
        return table.connector().identifier() + " " + table.name();
    }
}
