package io.millrace.connect.kafka;

import io.millrace.data.Batch;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Encodes the rows of a served table as events, and keeps their columns with them for the {@link TransactedTable}, if they are not too many. */
final class ColumnKeepingWriter implements SinkWriter {
    private static final long MAX_KEPT_BYTES = StagedEvents.MAX_MEMORY_BYTES / 4;

    private final SinkWriter events;
    private List<Batch> kept = new ArrayList<>();
    private long rows;
    private long bytes;

    ColumnKeepingWriter(SinkWriter events) {
        this.events = events;
    }

    @Override
    public void write(Batch batch) {
        write(batch, row -> {});
    }

    @Override
    public void write(Batch batch, IntConsumer refused) {
        events.write(batch, refused);
        rows += batch.size();
        bytes += batch.sizeBytes();
        if (bytes > MAX_KEPT_BYTES) {
            kept.clear();
        } else if (batch.size() > 0) {
            kept.add(batch);
        }
    }

    @Override
    public @Nullable StagedOutput stage() {
        StagedEvents staged = (StagedEvents) events.stage();
        if (staged != null && bytes <= MAX_KEPT_BYTES && staged.refused().isEmpty() && staged.eventCount() == rows) {
            staged.setColumns(kept);
        }
        kept = new ArrayList<>();
        rows = 0;
        bytes = 0;
        return staged;
    }

    @Override
    public void close() {
        events.close();
    }
}
