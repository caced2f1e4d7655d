package io.millrace.connect.jdbc;

import io.millrace.data.Batch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The sinks of a pipeline that write to one database. It collects their rows of an epoch and hands them to one {@link EpochWriter}. */
final class SinkGroup implements AutoCloseable {
    private final List<JdbcSink> sinks = new ArrayList<>();
    private volatile @Nullable EpochWriter writer;
    private boolean isClosed;

    /** The epoch for which more sinks may have rows. */
    private EpochWriter.@Nullable Epoch open;

    void add(JdbcSink sink) {
        sinks.add(sink);
    }

    boolean isAlone() {
        return sinks.size() == 1;
    }

    /** Takes a table's rows of an epoch; completes when the epoch is committed. */
    CompletableFuture<Void> stage(long epoch, SinkTable table, List<Batch> batches) {
        EpochWriter.Epoch staged = open;
        if (staged == null) {
            Map<SinkTable, List<Batch>> rows = new LinkedHashMap<>();
            staged = new EpochWriter.Epoch(epoch, rows, new CompletableFuture<>());
            open = staged;
        }
        staged.batches().put(table, batches);
        if (sinks.size() == 1) {
            endEpoch();
        }
        return staged.committed();
    }

    /** All sinks have staged their rows of the epoch. */
    synchronized void endEpoch() {
        EpochWriter.Epoch staged = open;
        open = null;
        if (staged == null) {
            return;
        }
        if (isClosed) {
            staged.committed().completeExceptionally(new InterruptedException("the sink was closed"));
            return;
        }
        EpochWriter begun = writer;
        if (begun == null) {
            begun = new EpochWriter(sinks.stream().map(JdbcSink::table).toList());
            writer = begun;
        }
        begun.add(staged);
    }

    @Nullable
    String waitingFor() {
        EpochWriter begun = writer;
        return begun == null ? null : begun.waitingFor();
    }

    void finish() throws InterruptedException {
        EpochWriter begun = writer;
        if (begun != null) {
            begun.finish();
        }
    }

    @Override
    public synchronized void close() {
        EpochWriter begun = writer;
        if (!isClosed && begun != null) {
            begun.close();
        }
        isClosed = true;
    }
}
