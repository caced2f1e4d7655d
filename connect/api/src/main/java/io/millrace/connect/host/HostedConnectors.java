package io.millrace.connect.host;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NotNativeException;
import io.millrace.dataflow.Connectors;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkRequest;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.TableDefinition;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.FlinkVersion;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableException;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.SinkV2Provider;
import org.apache.flink.table.connector.sink.abilities.SupportsWritingMetadata;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.connector.source.ScanTableSource;
import org.apache.flink.table.connector.source.SourceProvider;
import org.apache.flink.table.connector.source.abilities.SupportsReadingMetadata;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.runtime.connector.sink.SinkRuntimeProviderContext;
import org.apache.flink.table.runtime.connector.source.ScanRuntimeProviderContext;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.TypeConversions;
import org.apache.flink.types.RowKind;

/**
 * Tables of any connector that a class loader has as a factory of Flink, if it reads by a {@code Source} and writes by a {@code Sink}, as
 * those of today do. One that needs a job of Flink around it  is refused.
 */
public final class HostedConnectors implements Connectors {
    private static final String NEEDS_JOB =
            "Its connector only works in a Flink job. Use one with the interfaces Source and Sink, or a plugin of Kafka Connect with 'connector' = 'kafka-connect'.";

    private final ClassLoader classLoader;

    /** @param classLoader sees Flink and the jars with connectors */
    public HostedConnectors(ClassLoader classLoader) {
        this.classLoader = classLoader;
    }

    @Override
    public Source createSource(SourceRequest request) {
        TableDefinition table = request.table();
        ScanTableSource scan = scan(table);
        if (!request.metadataKeys().isEmpty()) {
            if (!(scan instanceof SupportsReadingMetadata reading)) {
                throw new NotNativeException("metadata of table " + table.name());
            }
            reading.applyReadableMetadata(
                    request.metadataKeys(),
                    withMetadata(table.physicalType(), request.producedType(), request.physicalColumnCount()));
        }
        ScanTableSource.ScanRuntimeProvider provider =
                make(table, "read", () -> scan.getScanRuntimeProvider(ScanRuntimeProviderContext.INSTANCE));
        if (!(provider instanceof SourceProvider sources)) {
            throw new NotNativeException(
                    "reading by " + provider.getClass().getSimpleName() + " from table " + table.name(), NEEDS_JOB);
        }
        return HostedSource.of(sources.createSource(), ColumnPicker.of(request), request, classLoader);
    }

    private ScanTableSource scan(TableDefinition table) {
        DynamicTableSource source = make(
                table,
                "read",
                () -> FactoryUtil.createDynamicTableSource(
                        null,
                        TableContext.identifier(table),
                        TableContext.resolved(table),
                        Map.of(),
                        new Configuration(),
                        classLoader,
                        true));
        if (!(source instanceof ScanTableSource scan)) {
            throw new NotNativeException("reading all of table " + table.name());
        }
        return scan;
    }

    @Override
    public Set<RowKind> sourceRowKinds(TableDefinition table) {
        return scan(table).getChangelogMode().getContainedKinds();
    }

    @Override
    public Sink createSink(SinkRequest request) {
        TableDefinition table = request.table();
        if (request.overwrite() || !table.partitionKeys().isEmpty()) {
            throw new NotNativeException(
                    "partitions and INSERT OVERWRITE of table " + table.name(),
                    "Use INSERT INTO, and leave out PARTITIONED BY.");
        }
        DynamicTableSink sink = make(
                table,
                "written",
                () -> FactoryUtil.createDynamicTableSink(
                        null,
                        TableContext.identifier(table),
                        TableContext.resolved(table),
                        Map.of(),
                        new Configuration(),
                        classLoader,
                        true));
        if (!request.metadataKeys().isEmpty()) {
            if (!(sink instanceof SupportsWritingMetadata writing)) {
                throw new NotNativeException("metadata of table " + table.name());
            }
            writing.applyWritableMetadata(
                    request.metadataKeys(), TypeConversions.fromLogicalToDataType(request.consumedType()));
        }
        ChangelogMode.Builder kinds = ChangelogMode.newBuilder();
        request.rowKinds().forEach(kinds::addContainedKind);
        sink.getChangelogMode(kinds.build()); // some prepare themselves here
        DynamicTableSink.SinkRuntimeProvider provider =
                make(table, "written", () -> sink.getSinkRuntimeProvider(new SinkRuntimeProviderContext(false)));
        if (!(provider instanceof SinkV2Provider sinks)) {
            throw new NotNativeException(
                    "writing by " + provider.getClass().getSimpleName() + " to table " + table.name(), NEEDS_JOB);
        }
        return new HostedSink<>(table.name(), sinks.createSink(), request.consumedType(), classLoader);
    }

    /** All columns that the table has, then those of metadata. */
    private static DataType withMetadata(RowType physical, RowType produced, int physicalCount) {
        List<RowType.RowField> fields = new java.util.ArrayList<>(physical.getFields());
        fields.addAll(produced.getFields().subList(physicalCount, produced.getFieldCount()));
        return TypeConversions.fromLogicalToDataType(new RowType(false, fields));
    }

    private static <T> T make(TableDefinition table, String use, Supplier<T> factory) {
        try {
            return factory.get();
        } catch (ValidationException | TableException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new MillraceException(
                            ErrorCode.OPTION, "the table cannot be " + use + ": " + cause.getMessage(), null, e)
                    .with("table", table.name());
        } catch (LinkageError e) {
            throw new MillraceException(
                            ErrorCode.OPTION,
                            "the table cannot be " + use + ": its connector was built for a Flink version other than "
                                    + FlinkVersion.current() + ", or lacks a jar: " + e,
                            "Put a release of the connector into lib/ that is for this version of Flink.",
                            e)
                    .with("table", table.name())
                    .with("connector", table.options().get("connector"));
        }
    }
}
