package io.millrace.connect.host;

import io.millrace.data.Batch;
import io.millrace.data.BatchRow;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedBatches;
import io.millrace.dataflow.StagedOutput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * A sink of Flink. An epoch is to it what a checkpoint is there: its rows are written, flushed and, if the sink works so, committed. After
 * a crash the rows that were on their way are written again.
 *
 * @param <T> what its writer hands to its committer
 */
final class HostedSink<T> implements Sink {
    /** How often what a sink wants to try later is tried. */
    private static final int ATTEMPTS = 10;

    private static final long RETRY_MILLIS = 500;

    private final String table;
    private final org.apache.flink.api.connector.sink2.Sink<RowData> sink;
    private final RowType type;
    private final ClassLoader classLoader;

    // Run state.
    private org.apache.flink.api.connector.sink2.@Nullable SinkWriter<RowData> writer;
    private @Nullable Committer<T> committer;

    HostedSink(
            String table,
            org.apache.flink.api.connector.sink2.Sink<RowData> sink,
            RowType type,
            ClassLoader classLoader) {
        this.table = table;
        this.sink = sink;
        this.type = type;
        this.classLoader = classLoader;
    }

    @Override
    @SuppressWarnings("unchecked") // what is handed over goes from its writer to its committer
    public void open() throws Exception {
        HostedSinkContext context = new HostedSinkContext(table, type, classLoader);
        withUserClasses(() -> {
            writer = sink.createWriter(context);
            if (sink instanceof SupportsCommitter<?> committing) {
                committer = (Committer<T>) committing.createCommitter(context.forCommitter());
            }
            return null;
        });
    }

    @Override
    public SinkWriter createWriter() {
        return StagedBatches.writer();
    }

    @Override
    public CompletableFuture<Void> commit(long epoch, List<StagedOutput> staged) throws Exception {
        org.apache.flink.api.connector.sink2.SinkWriter<RowData> opened = writer;
        if (opened == null) {
            throw new IllegalStateException("the sink is not open");
        }
        withUserClasses(() -> {
            for (Batch batch : StagedBatches.of(staged)) {
                for (int row = 0; row < batch.size(); row++) {
                    opened.write(new BatchRow(batch).at(row), RowContext.INSTANCE);
                }
            }
            finishEpoch(opened, false);
            return null;
        });
        return DELIVERED;
    }

    @Override
    public void finish() throws Exception {
        org.apache.flink.api.connector.sink2.SinkWriter<RowData> opened = writer;
        if (opened != null) {
            withUserClasses(() -> {
                finishEpoch(opened, true);
                return null;
            });
        }
    }

    @SuppressWarnings("unchecked")
    private void finishEpoch(org.apache.flink.api.connector.sink2.SinkWriter<RowData> opened, boolean isEnd)
            throws Exception {
        opened.flush(isEnd);
        Committer<T> its = committer;
        if (its != null && opened instanceof CommittingSinkWriter<?, ?> committing) {
            commit(its, (Collection<T>) committing.prepareCommit());
        }
    }

    private void commit(Committer<T> its, Collection<T> prepared) throws Exception {
        List<CommitRequest<T>> requests = new ArrayList<>();
        prepared.forEach(part -> requests.add(new CommitRequest<>(part)));
        for (int attempt = 1; !requests.isEmpty(); attempt++) {
            requests.forEach(CommitRequest::begin);
            its.commit(List.copyOf(requests));
            for (CommitRequest<T> request : requests) {
                Throwable failure = request.failure();
                if (failure != null) {
                    throw new MillraceException(
                                    ErrorCode.IO, "rows cannot be committed: " + failure.getMessage(), null, failure)
                            .with("table", table);
                }
            }
            requests.removeIf(CommitRequest::isDone);
            if (!requests.isEmpty()) {
                if (attempt == ATTEMPTS) {
                    throw new MillraceException(
                                    ErrorCode.UNAVAILABLE,
                                    "rows cannot be committed: the sink has postponed the commit " + ATTEMPTS
                                            + " times",
                                    null,
                                    null)
                            .with("table", table);
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
        }
    }

    private void withUserClasses(java.util.concurrent.Callable<@Nullable Void> action) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(classLoader);
        try {
            action.call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    @SuppressWarnings("try") // an interruption while it closes is told as what it is: rows may be missing
    public void close() {
        try (Committer<T> itsCommitter = committer;
                org.apache.flink.api.connector.sink2.SinkWriter<RowData> itsWriter = writer) {
            committer = null;
            writer = null;
        } catch (Exception e) {
            throw new MillraceException(ErrorCode.IO, "the sink cannot be closed: " + e.getMessage(), null, e)
                    .with("table", table);
        }
    }

    /** Sinks of tables get no time with a row. */
    private enum RowContext implements org.apache.flink.api.connector.sink2.SinkWriter.Context {
        INSTANCE;

        @Override
        public long currentWatermark() {
            return Long.MIN_VALUE;
        }

        @Override
        public @Nullable Long timestamp() {
            return null;
        }
    }
}
