package io.millrace.app.pipeline;

import io.millrace.connect.TableOptions;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Encoder;
import io.millrace.connect.format.EncoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.data.Batch;
import io.millrace.dataflow.TableDefinition;
import io.millrace.kafka.ServedFormat;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.types.logical.RowType;

/** Writes some columns of rows as JSON, as a served table stores them. Used by one thread. */
final class JsonRows {
    private final Encoder encoder;
    private final ByteSink bytes = new ByteSink();

    JsonRows(RowType type, List<String> columns) {
        List<Integer> indexes = columns.stream().map(type::getFieldIndex).toList();
        RowType written =
                new RowType(indexes.stream().map(type.getFields()::get).toList());
        this.encoder = Formats.findOr(options(written), FactoryUtil.FORMAT, "json")
                .encoders(new EncoderRequest(written, indexes))
                .get();
    }

    byte[] of(Batch batch, int row) {
        bytes.clear();
        encoder.encode(batch, row, bytes);
        return bytes.toByteArray();
    }

    static Decoder decoder(RowType type) {
        return Formats.findOr(options(type), FactoryUtil.FORMAT, "json")
                .decoders(DecoderRequest.all(type))
                .get();
    }

    private static TableOptions options(RowType type) {
        Map<String, String> options = new HashMap<>();
        ServedFormat.JSON_OPTIONS.forEach((option, value) -> options.put("json." + option, value));
        return new TableOptions(new TableDefinition("", "", type, List.of(), List.of(), options));
    }
}
