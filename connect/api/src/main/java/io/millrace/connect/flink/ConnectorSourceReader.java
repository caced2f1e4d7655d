package io.millrace.connect.flink;

import io.millrace.base.Threads;
import io.millrace.connect.flink.ConnectorSourceTable.Reading;
import io.millrace.data.Batch;
import io.millrace.data.BatchRow;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SplitOutput;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.connector.base.source.reader.synchronization.FutureCompletingBlockingQueue;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.table.data.RowData;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the readers of a connector's source, each on its thread, and hands their rows to Flink. A whole batch goes out in one call,
 * between two checkpoints, so that positions are never within one.
 */
final class ConnectorSourceReader implements SourceReader<RowData, ReadPositions> {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorSourceReader.class);

    /** Batches that wait at most. */
    private static final int QUEUED_BATCHES = 16;

    private final Reading reading;
    private final FutureCompletingBlockingQueue<Handed> queue = new FutureCompletingBlockingQueue<>(QUEUED_BATCHES);
    private final Map<String, Long> positions = new HashMap<>();
    private final List<Thread> threads = new ArrayList<>();
    private @Nullable Source source;
    private int running;
    private boolean allAssigned;

    ConnectorSourceReader(Reading reading) {
        this.reading = reading;
    }

    /** What a thread hands over: positions where reading begins, a batch, or its end. */
    private sealed interface Handed {
        record Opened(Map<String, Long> positions) implements Handed {}

        record Read(SourceBatch batch) implements Handed {}

        record Ended(@Nullable Throwable failure) implements Handed {}
    }

    @Override
    public void start() {}

    @Override
    public void addSplits(List<ReadPositions> splits) {
        for (ReadPositions split : splits) {
            positions.putAll(split.positions());
            Source opened = reading.open();
            source = opened;
            try {
                if (split.notes() != null) {
                    opened.recall(split.notes());
                }
                List<io.millrace.dataflow.SourceReader> readers = opened.createReaders(split.positions());
                running += readers.size();
                for (io.millrace.dataflow.SourceReader reader : readers) {
                    int number = threads.size();
                    Thread thread = Threads.daemon("read " + reading.table().name(), () -> run(reader, number));
                    threads.add(thread);
                }
            } catch (Exception e) {
                throw new IllegalStateException("Table " + reading.table().name() + " cannot be read", e);
            }
        }
        threads.forEach(Thread::start);
    }

    private void run(io.millrace.dataflow.SourceReader reader, int thread) {
        Throwable failure = null;
        try (reader) {
            reader.run(new Queued(thread));
        } catch (InterruptedException e) {
            return; // closed
        } catch (Throwable e) {
            failure = e;
        }
        try {
            queue.put(thread, new Handed.Ended(failure));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Queued implements SplitOutput {
        private final int thread;

        Queued(int thread) {
            this.thread = thread;
        }

        @Override
        public void open(Collection<String> splits) {}

        @Override
        public void open(Map<String, Long> begins) throws InterruptedException {
            queue.put(thread, new Handed.Opened(Map.copyOf(begins)));
        }

        @Override
        public void emit(SourceBatch batch) throws InterruptedException {
            queue.put(thread, new Handed.Read(batch));
        }

        @Override
        public void finish(String split) {}
    }

    @Override
    public InputStatus pollNext(ReaderOutput<RowData> output) throws Exception {
        Handed next = queue.poll();
        if (next instanceof Handed.Opened opened) {
            opened.positions().forEach(positions::putIfAbsent);
        } else if (next instanceof Handed.Read read) {
            emit(read.batch(), output);
        } else if (next instanceof Handed.Ended ended) {
            running--;
            if (ended.failure() != null) {
                throw new IllegalStateException(
                        "Table " + reading.table().name() + " cannot be read any further: "
                                + ended.failure().getMessage(),
                        ended.failure());
            }
        }
        if (running == 0 && allAssigned && queue.isEmpty()) {
            return InputStatus.END_OF_INPUT;
        }
        return queue.isEmpty() ? InputStatus.NOTHING_AVAILABLE : InputStatus.MORE_AVAILABLE;
    }

    private void emit(SourceBatch batch, ReaderOutput<RowData> output) {
        Batch rows = batch.rows();
        if (rows != null) {
            for (int row = 0; row < rows.size(); row++) {
                output.collect(new BatchRow(rows).at(row));
            }
        }
        for (DeadLetter letter : batch.deadLetters()) {
            LOG.warn(
                    "An event of table {} is skipped (origin={}): {}",
                    reading.table().name(),
                    letter.origin(),
                    letter.reason());
        }
        positions.put(batch.split(), batch.to());
    }

    @Override
    public CompletableFuture<Void> isAvailable() {
        return queue.getAvailabilityFuture();
    }

    @Override
    public void notifyNoMoreSplits() {
        allAssigned = true;
        queue.notifyAvailable();
    }

    @Override
    public List<ReadPositions> snapshotState(long checkpointId) {
        Source opened = source;
        return opened == null ? List.of() : List.of(new ReadPositions(positions, opened.notes(positions)));
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        if (source != null) {
            source.close();
        }
    }
}
