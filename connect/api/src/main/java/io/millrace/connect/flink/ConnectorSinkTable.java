package io.millrace.connect.flink;

import io.millrace.connect.Connector;
import io.millrace.dataflow.SinkRequest;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.SinkV2Provider;
import org.apache.flink.table.connector.sink.abilities.SupportsPartitioning;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.TypeConversions;
import org.apache.flink.types.RowKind;

/** A table that is written to. */
class ConnectorSinkTable implements DynamicTableSink {
    final TableOfConnector table;
    private Set<RowKind> kinds = Set.of(RowKind.INSERT);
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
        kinds = connector.sinkRowKinds(table.definition(), given.getContainedKinds());
        new Writing(table, consumedType, metadataKeys, kinds).create().close(); // checks the options
        ChangelogMode.Builder mode = ChangelogMode.newBuilder();
        kinds.forEach(mode::addContainedKind);
        return mode.build();
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
        return SinkV2Provider.of(new Writing(table, consumedType, metadataKeys, kinds), 1);
    }

    @Override
    public DynamicTableSink copy() {
        ConnectorSinkTable copy = of(table);
        copy.kinds = kinds;
        copy.metadataKeys = metadataKeys;
        copy.consumedType = consumedType;
        return copy;
    }

    @Override
    public String asSummaryString() {
        return table.connector().identifier() + " " + table.name();
    }

    /** What is to be written. */
    record Writing(TableOfConnector table, RowType consumedType, List<String> metadataKeys, Set<RowKind> kinds)
            implements Sink<RowData>, Serializable {
        io.millrace.dataflow.Sink create() {
            return table.connector().createSink(new SinkRequest(table.definition(), consumedType, metadataKeys, kinds));
        }

        @Override
        public SinkWriter<RowData> createWriter(WriterInitContext context) {
            return new ConnectorSinkWriter(table.name(), create(), consumedType, context.getProcessingTimeService());
        }
    }
}
