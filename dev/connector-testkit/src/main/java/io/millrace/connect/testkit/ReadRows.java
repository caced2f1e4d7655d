package io.millrace.connect.testkit;

import io.millrace.data.ExternalValues;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/** Reads a source from its beginning, with a thread for each reader; the rows so far. */
public final class ReadRows implements AutoCloseable, SplitOutput {
    private final Source source;
    private final RowType type;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Row> rows = new ArrayList<>();
    private @Nullable Exception failure;

    public ReadRows(Source source, RowType type) throws Exception {
        this.source = source;
        this.type = type;
        for (SourceReader reader : source.createReaders(Map.of())) {
            Thread thread = new Thread(() -> read(reader));
            thread.start();
            threads.add(thread);
        }
    }

    private void read(SourceReader reader) {
        try {
            reader.run(this);
        } catch (InterruptedException e) {
            // The test has read enough.
        } catch (Exception e) {
            fail(e);
        }
    }

    private synchronized void fail(Exception e) {
        failure = e;
    }

    /** Throws what has ended a reader. */
    public synchronized List<Row> rows() throws Exception {
        if (failure != null) {
            throw failure;
        }
        return List.copyOf(rows);
    }

    @Override
    public void open(Collection<String> splits) {}

    @Override
    public synchronized void emit(SourceBatch batch) {
        for (int i = 0; i < batch.rowCount(); i++) {
            rows.add(ExternalValues.row(batch.rows(), i, type));
        }
    }

    @Override
    public void finish(String split) {}

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        source.close();
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
