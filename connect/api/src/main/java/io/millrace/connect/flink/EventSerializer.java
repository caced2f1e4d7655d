package io.millrace.connect.flink;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.data.BatchBuilder;
import java.util.Objects;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/** Encodes rows for a connector of Flink's, by a format of ours. */
final class EventSerializer implements SerializationSchema<RowData> {
    private static final long serialVersionUID = 1L;

    private final FormatOfTable format;
    private final RowType type;

    private transient @Nullable Encoder encoder;
    private transient @Nullable BatchBuilder rows;

    EventSerializer(FormatOfTable format, RowType type) {
        this.format = format;
        this.type = type;
    }

    @Override
    public void open(InitializationContext context) {
        encoder = format.chosen().encoders(EncoderRequest.all(type)).get();
        rows = new BatchBuilder(type);
    }

    @Override
    public byte[] serialize(RowData row) {
        BatchBuilder builder = Objects.requireNonNull(rows);
        builder.append(row);
        ByteSink into = new ByteSink();
        Objects.requireNonNull(encoder).encode(builder.build(), 0, into);
        return into.toByteArray();
    }
}
