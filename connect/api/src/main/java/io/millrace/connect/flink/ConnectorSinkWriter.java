package io.millrace.connect.flink;

import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.StagedOutput;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.common.operators.ProcessingTimeService;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Collects rows for a few milliseconds and delivers them through a connector's sink, as the engine does with an epoch. */
final class ConnectorSinkWriter implements SinkWriter<RowData> {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorSinkWriter.class);

    /** How long a row waits for others. */
    private static final long LINGER_MILLIS = 10;

    private final String table;
    private final Sink sink;
    private final io.millrace.dataflow.SinkWriter writer;
    private final BatchBuilder rows;
    private final ProcessingTimeService time;
    private long deliveries;

    /** Of a sink that gathers rows, its last answer that is still to come. */
    private CompletableFuture<Void> gathered = Sink.DELIVERED;

    private boolean isTimed;

    ConnectorSinkWriter(String table, Sink sink, RowType type, ProcessingTimeService time) {
        this.table = table;
        this.sink = sink;
        this.time = time;
        this.rows = new BatchBuilder(type);
        try {
            sink.open();
        } catch (Exception e) {
            sink.close();
            throw new IllegalStateException("Table " + table + " cannot be written to: " + e.getMessage(), e);
        }
        this.writer = sink.createWriter();
    }

    @Override
    public void write(RowData row, SinkWriter.Context context) throws IOException {
        if (rows.size() == 0) {
            var unused = time.registerTimer(time.getCurrentProcessingTime() + LINGER_MILLIS, timestamp -> deliver());
        }
        rows.append(row);
        if (rows.size() >= Limits.BATCH_ROWS) {
            deliver();
        }
    }

    private void deliver() throws IOException {
        if (rows.size() == 0) {
            return;
        }
        writer.write(rows.build());
        StagedOutput staged = writer.stage();
        try {
            if (staged != null) {
                CompletableFuture<Void> delivered = sink.commit(++deliveries, List.of(staged));
                if (sink.gathers()) {
                    gathered = delivered;
                    advanceTime();
                } else {
                    delivered.get();
                }
            }
            for (DeadLetter refused : sink.takeRefused()) {
                LOG.warn(
                        "A row of table {} is refused (destination={}): {}", table, refused.origin(), refused.reason());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        } catch (Exception e) {
            throw new IOException("Table " + table + " cannot be written to: " + e.getMessage(), e);
        }
    }

    /** Until all that was gathered is delivered. */
    private void advanceTime() throws Exception {
        if (gathered.isDone()) {
            gathered.get();
            return;
        }
        long now = time.getCurrentProcessingTime();
        sink.advanceTime(Long.MIN_VALUE, now);
        if (!isTimed) {
            isTimed = true;
            var unused = time.registerTimer(now + sink.timeIntervalMillis(), timestamp -> {
                isTimed = false;
                advanceTime();
            });
        }
    }

    /** Called for a checkpoint, and at the end: what has come is delivered then. */
    @Override
    public void flush(boolean endOfInput) throws IOException {
        deliver();
        try {
            if (!gathered.isDone()) {
                sink.deliverGathered();
            }
            gathered.get();
            if (endOfInput) {
                sink.finish();
            }
        } catch (Exception e) {
            throw new IOException(e);
        }
    }

    @Override
    public void close() {
        writer.close();
        sink.close();
    }
}
