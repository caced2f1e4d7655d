package io.millrace.connect.kafka;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.data.Batch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes one part of events, the key or the value. Belongs to one writer. */
final class PartEncoder {
    private final Encoder encoder;

    /** The column whose null is no bytes at all; -1 if the format has bytes for null. */
    private final int absentIfNull;

    private final ByteSink scratch = new ByteSink();

    private PartEncoder(Encoder encoder, int absentIfNull) {
        this.encoder = encoder;
        this.absentIfNull = absentIfNull;
    }

    static Supplier<PartEncoder> supplier(Formats.Chosen format, EncoderRequest request) {
        Supplier<Encoder> encoders = format.encoders(request);
        int absentIfNull = format.identifier().equals("raw") ? request.columns().get(0) : -1;
        return () -> new PartEncoder(encoders.get(), absentIfNull);
    }

    byte @Nullable [] encode(Batch batch, int row) {
        if (absentIfNull >= 0 && batch.column(absentIfNull).isNull(row)) {
            return null;
        }
        scratch.clear();
        encoder.encode(batch, row, scratch);
        return scratch.toByteArray();
    }
}
