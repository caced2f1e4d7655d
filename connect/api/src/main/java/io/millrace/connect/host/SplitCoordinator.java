package io.millrace.connect.host;

import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.flink.api.connector.source.ReaderInfo;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.connector.source.SplitsAssignment;
import org.apache.flink.metrics.groups.SplitEnumeratorMetricGroup;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.jspecify.annotations.Nullable;

/**
 * What Flink's job manager is to an enumerator, for its one reader. Both run on the reader's thread, in turns; what either wants of the
 * other waits in a queue for its turn.
 */
final class SplitCoordinator<S extends SourceSplit> implements SplitEnumeratorContext<S> {
    static final int READER = 0;

    private final LinkedBlockingQueue<Runnable> tasks;
    private final ScheduledExecutorService calls;
    private @Nullable SourceReader<?, S> reader;
    private @Nullable SplitRows rows;

    /** @param calls runs what takes long or comes again */
    SplitCoordinator(LinkedBlockingQueue<Runnable> tasks, ScheduledExecutorService calls) {
        this.tasks = tasks;
        this.calls = calls;
    }

    void setReader(SourceReader<?, S> created, SplitRows itsRows) {
        reader = created;
        rows = itsRows;
    }

    private SourceReader<?, S> reader() {
        SourceReader<?, S> created = reader;
        if (created == null) {
            throw new IllegalStateException("there is no reader yet");
        }
        return created;
    }

    @Override
    public SplitEnumeratorMetricGroup metricGroup() {
        return UnregisteredMetricsGroup.createSplitEnumeratorMetricGroup();
    }

    @Override
    public void sendEventToSourceReader(int subtaskId, SourceEvent event) {
        tasks.add(() -> reader().handleSourceEvents(event));
    }

    @Override
    public int currentParallelism() {
        return 1;
    }

    @Override
    public Map<Integer, ReaderInfo> registeredReaders() {
        return Map.of(READER, new ReaderInfo(READER, "localhost"));
    }

    @Override
    public void assignSplits(SplitsAssignment<S> newSplitAssignments) {
        newSplitAssignments
                .assignment()
                .values()
                .forEach(splits -> tasks.add(() -> {
                    if (rows != null) {
                        rows.open(splits.stream().map(SourceSplit::splitId).toList());
                    }
                    reader().addSplits(splits);
                }));
    }

    @Override
    public void signalNoMoreSplits(int subtask) {
        tasks.add(() -> reader().notifyNoMoreSplits());
    }

    @Override
    public <T> void callAsync(Callable<T> callable, BiConsumer<T, Throwable> handler) {
        calls.execute(() -> call(callable, handler));
    }

    @Override
    public <T> void callAsync(
            Callable<T> callable, BiConsumer<T, Throwable> handler, long initialDelayMillis, long periodMillis) {
        var unused = calls.scheduleAtFixedRate(
                () -> call(callable, handler), initialDelayMillis, periodMillis, TimeUnit.MILLISECONDS);
    }

    @SuppressWarnings("NullAway") // a handler gets a result or a failure
    private <T> void call(Callable<T> callable, BiConsumer<T, Throwable> handler) {
        try {
            T result = callable.call();
            tasks.add(() -> handler.accept(result, null));
        } catch (Throwable e) {
            tasks.add(() -> handler.accept(null, e));
        }
    }

    @Override
    public void runInCoordinatorThread(Runnable runnable) {
        tasks.add(runnable);
    }
}
