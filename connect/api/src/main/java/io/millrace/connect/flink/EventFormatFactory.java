package io.millrace.connect.flink;

import io.millrace.connect.registry.RegistryOptions;
import io.millrace.data.Secrets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.format.DecodingFormat;
import org.apache.flink.table.connector.format.EncodingFormat;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DeserializationFormatFactory;
import org.apache.flink.table.factories.DynamicTableFactory;
import org.apache.flink.table.factories.SerializationFormatFactory;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Makes a format of events known to Flink, which has none of that name: its validator asks for it, and a connector of Flink's reads
 * and writes through it. Flink finds factories by their class, so each format has a subclass, which is one constructor
 * long, and a line for it in {@code META-INF/services/org.apache.flink.table.factories.Factory}.
 */
public abstract class EventFormatFactory implements DeserializationFormatFactory, SerializationFormatFactory {
    private static final String OPTION = "format";

    private final String identifier;
    private final Set<ConfigOption<?>> options;

    /** @param options all that the format reads: Flink refuses others */
    protected EventFormatFactory(String identifier, Set<ConfigOption<?>> options) {
        this.identifier = identifier;
        this.options = Set.copyOf(options);
    }

    @Override
    public String factoryIdentifier() {
        return identifier;
    }

    /** None: the format checks its options itself. */
    @Override
    public Set<ConfigOption<?>> requiredOptions() {
        return Set.of();
    }

    @Override
    public Set<ConfigOption<?>> optionalOptions() {
        return options;
    }

    @Override
    public DecodingFormat<DeserializationSchema<RowData>> createDecodingFormat(
            DynamicTableFactory.Context context, ReadableConfig options) {
        FormatOfTable format = places(context, options).get(0);
        return new DecodingFormat<>() {
            @Override
            public DeserializationSchema<RowData> createRuntimeDecoder(
                    DynamicTableSource.Context source, DataType produced) {
                return new EventDeserializer(
                        format, (RowType) produced.getLogicalType(), source.createTypeInformation(produced));
            }

            @Override
            public ChangelogMode getChangelogMode() {
                return mode(format.chosen().decodedRowKinds());
            }
        };
    }

    @Override
    public EncodingFormat<SerializationSchema<RowData>> createEncodingFormat(
            DynamicTableFactory.Context context, ReadableConfig options) {
        List<FormatOfTable> places = places(context, options);
        return new EncodingFormat<>() {
            @Override
            public SerializationSchema<RowData> createRuntimeEncoder(DynamicTableSink.Context sink, DataType consumed) {
                if (places.size() > 1) {
                    throw places.get(0)
                            .options()
                            .wrong(
                                    "it is not clear which of the formats 'key.format' and 'value.format' is meant",
                                    "Give each its own '" + identifier + "." + RegistryOptions.SUBJECT.key() + "'.");
                }
                return new EventSerializer(places.get(0), (RowType) consumed.getLogicalType());
            }

            @Override
            public ChangelogMode getChangelogMode() {
                return mode(places.get(0).chosen().encodedRowKinds());
            }
        };
    }

    private static ChangelogMode mode(Set<org.apache.flink.types.RowKind> kinds) {
        ChangelogMode.Builder mode = ChangelogMode.newBuilder();
        kinds.forEach(mode::addContainedKind);
        return mode.build();
    }

    /**
     * Where in the table the format is named. Flink does not tell whether it means the one of keys or that of values, only its options;
     * two with the same ones cannot be told apart.
     */
    private List<FormatOfTable> places(DynamicTableFactory.Context context, ReadableConfig options) {
        Map<String, String> given = ((Configuration) options).toMap();
        Map<String, String> all = Secrets.resolve(context.getCatalogTable().getOptions());
        return Stream.of("", "value.", "key.")
                .filter(part -> identifier.equals(all.get(part + OPTION)))
                .map(part -> FormatOfTable.of(ConnectorTableFactory.definition(context), part + OPTION))
                .filter(format -> given.equals(format.chosen().given()))
                .toList();
    }
}
