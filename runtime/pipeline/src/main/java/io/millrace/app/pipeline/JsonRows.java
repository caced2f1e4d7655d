package io.millrace.app.pipeline;

import io.millrace.connect.commits.TableLayout;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.data.Batch;
import java.util.List;
import org.apache.flink.table.types.logical.RowType;

/** Writes some columns of rows as JSON, as a served table stores them. Used by one thread. */
final class JsonRows {
    private final Encoder encoder;
    private final ByteSink bytes = new ByteSink();

    JsonRows(RowType type, List<String> columns) {
        List<Integer> indexes = columns.stream().map(type::getFieldIndex).toList();
        RowType written =
                new RowType(indexes.stream().map(type.getFields()::get).toList());
        this.encoder = TableLayout.json(written)
                .encoders(new EncoderRequest(written, indexes))
                .get();
    }

    byte[] of(Batch batch, int row) {
        bytes.clear();
        encoder.encode(batch, row, bytes);
        return bytes.toByteArray();
    }

    static Decoder decoder(RowType type) {
        return TableLayout.json(type).decoders(DecoderRequest.all(type)).get();
    }
}
