package io.millrace.app.flink;

import io.millrace.base.Causes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.functions.util.ListCollector;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.metrics.Counter;
import org.apache.flink.table.data.RowData;
import org.apache.flink.util.Collector;
import org.jspecify.annotations.Nullable;

/** Decodes events as another decoder does, and makes dead letters of those that it cannot decode. */
final class DeadLetterDeserializer implements DeserializationSchema<RowData> {
    private static final long serialVersionUID = 1L;

    private final DeserializationSchema<RowData> decoder;
    private final String run;
    private transient @Nullable Counter counter;

    DeadLetterDeserializer(DeserializationSchema<RowData> decoder, String run) {
        this.decoder = decoder;
        this.run = run;
    }

    @Override
    public void open(InitializationContext context) throws Exception {
        decoder.open(context);
        // A cluster tells it to whoever asks.
        counter = context.getMetricGroup().counter("deadLetters");
    }

    @Override
    public @Nullable RowData deserialize(byte[] part) throws IOException {
        return decoder.deserialize(part);
    }

    /** The collector runs the operators that are chained to the source. Their failures are no fault of the event, and must fail the job. */
    @Override
    public void deserialize(byte[] part, Collector<RowData> out) throws IOException {
        decode(part).forEach(out::collect);
    }

    /** Empty for an event that has become a dead letter. */
    private List<RowData> decode(byte[] part) throws IOException {
        List<RowData> rows = new ArrayList<>(2);
        try {
            decoder.deserialize(part, new ListCollector<>(rows));
            return rows;
        } catch (IOException | RuntimeException e) {
            FlinkLetters letters = FlinkLetters.ofRun(run);
            if (letters == null) {
                throw e;
            }
            letters.accept(part, "The event cannot be decoded: " + reason(e));
            if (counter != null) {
                counter.inc();
            }
            return List.of();
        }
    }

    /** The first line of the innermost message: those around it repeat the event. */
    private static String reason(Throwable failure) {
        Throwable root = Causes.root(failure);
        String message = root.getMessage();
        return message == null
                ? root.getClass().getSimpleName()
                : message.lines().findFirst().orElse("");
    }

    @Override
    public boolean isEndOfStream(RowData row) {
        return decoder.isEndOfStream(row);
    }

    @Override
    public TypeInformation<RowData> getProducedType() {
        return decoder.getProducedType();
    }
}
