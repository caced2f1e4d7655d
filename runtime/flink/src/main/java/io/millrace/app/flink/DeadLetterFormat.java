package io.millrace.app.flink;

import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.format.DecodingFormat;
import org.apache.flink.table.connector.source.DynamicTableSource;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.DataType;

/** A format whose decoders are {@link DeadLetterDeserializer}s around those of another. */
final class DeadLetterFormat implements DecodingFormat<DeserializationSchema<RowData>> {
    private final DecodingFormat<DeserializationSchema<RowData>> format;
    private final String run;

    DeadLetterFormat(DecodingFormat<DeserializationSchema<RowData>> format, String run) {
        this.format = format;
        this.run = run;
    }

    @Override
    public DeserializationSchema<RowData> createRuntimeDecoder(DynamicTableSource.Context context, DataType dataType) {
        return new DeadLetterDeserializer(format.createRuntimeDecoder(context, dataType), run);
    }

    @Override
    public Map<String, DataType> listReadableMetadata() {
        return format.listReadableMetadata();
    }

    @Override
    public void applyReadableMetadata(List<String> metadataKeys) {
        format.applyReadableMetadata(metadataKeys);
    }

    @Override
    public ChangelogMode getChangelogMode() {
        return format.getChangelogMode();
    }
}
