package io.millrace.connect.flink;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.BatchRow;
import java.io.IOException;
import java.util.Objects;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.util.Collector;
import org.jspecify.annotations.Nullable;

/** Decodes events for a connector of Flink's, by a format of ours. */
final class EventDeserializer implements DeserializationSchema<RowData> {
    private static final long serialVersionUID = 1L;

    private final FormatOfTable format;
    private final RowType type;
    private final TypeInformation<RowData> produced;

    private transient @Nullable Decoder decoder;
    private transient @Nullable BatchBuilder rows;

    EventDeserializer(FormatOfTable format, RowType type, TypeInformation<RowData> produced) {
        this.format = format;
        this.type = type;
        this.produced = produced;
    }

    @Override
    public void open(InitializationContext context) {
        decoder = format.chosen().decoders(DecoderRequest.all(type)).get();
        rows = new BatchBuilder(type);
    }

    @Override
    public void deserialize(byte @Nullable [] message, Collector<RowData> out) throws IOException {
        if (message == null) {
            return; // without a value there is no event
        }
        BatchBuilder decoded = Objects.requireNonNull(rows);
        try {
            Objects.requireNonNull(decoder).decode(message, 0, message.length, decoded, Decoder.RowEnd.PLAIN);
        } catch (DecodeException e) {
            throw new IOException(e.getMessage(), e);
        }
        Batch batch = decoded.build();
        for (int row = 0; row < batch.size(); row++) {
            out.collect(new BatchRow(batch).at(row));
        }
    }

    @Override
    public RowData deserialize(byte[] message) {
        throw new UnsupportedOperationException("an event can have several rows");
    }

    @Override
    public boolean isEndOfStream(RowData next) {
        return false;
    }

    @Override
    public TypeInformation<RowData> getProducedType() {
        return produced;
    }
}
