package io.millrace.connect.host;

import io.millrace.base.Threads;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SourceRequest;
import io.millrace.dataflow.SplitOutput;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.table.data.RowData;

/** Runs a source of Flink, its enumerator and one reader in turns, on the thread that the engine gives it. */
final class HostedReader<S extends SourceSplit, C> implements SourceReader {
    /** A state is kept after so long; what came since the last one is read again after a restart. */
    private static final long STATE_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How many rows are taken before the clock is looked at. */
    private static final int ROWS_AT_ONCE = 1_024;

    private final Source<RowData, S, C> source;
    private final ColumnPicker columns;
    private final SourceRequest request;
    private final ClassLoader classLoader;
    private final ReadStates states;
    private final Map<String, Long> positions;
    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    // Run state.
    private long checkpoints;
    private long confirmed;
    private long nextStateNanos;

    /** @param positions where to go on, by split */
    HostedReader(
            Source<RowData, S, C> source,
            ColumnPicker columns,
            SourceRequest request,
            ClassLoader classLoader,
            ReadStates states,
            Map<String, Long> positions) {
        this.source = source;
        this.columns = columns;
        this.request = request;
        this.classLoader = classLoader;
        this.states = states;
        this.positions = positions;
    }

    @Override
    @SuppressWarnings("try") // an interruption while it closes ends reading, as any other
    public void run(SplitOutput output) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(classLoader);
        ScheduledExecutorService calls = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread worker = Threads.daemon("splits of " + request.table().name(), task);
            worker.setContextClassLoader(classLoader);
            return worker;
        });
        SplitCoordinator<S> coordinator = new SplitCoordinator<>(tasks, calls);
        ReadStates.State recalled = states.recalled();
        SourceStateForm<S, C> state = recalled == null ? null : SourceStateForm.read(recalled.source(), source);
        try (SplitEnumerator<S, C> enumerator = state == null
                        ? source.createEnumerator(coordinator)
                        : source.restoreEnumerator(coordinator, state.enumerator());
                org.apache.flink.api.connector.source.SourceReader<RowData, S> reader =
                        source.createReader(new ReaderContext(
                                classLoader,
                                () -> tasks.add(
                                        () -> enumerator.handleSplitRequest(SplitCoordinator.READER, "localhost")),
                                event -> tasks.add(
                                        () -> enumerator.handleSourceEvent(SplitCoordinator.READER, event))))) {
            SplitRows rows = new SplitRows(
                    output, columns, request, recalled == null ? Map.of() : recalled.positions(), positions);
            coordinator.setReader(reader, rows);
            rows.openKnown(
                    state == null
                            ? List.of()
                            : state.splits().stream().map(SourceSplit::splitId).toList());
            enumerator.start();
            if (state != null) {
                reader.addSplits(state.splits());
            }
            reader.start();
            enumerator.addReader(SplitCoordinator.READER);
            read(enumerator, reader, rows);
        } finally {
            calls.shutdownNow();
            thread.setContextClassLoader(before);
        }
    }

    private void read(
            SplitEnumerator<S, C> enumerator,
            org.apache.flink.api.connector.source.SourceReader<RowData, S> reader,
            SplitRows rows)
            throws Exception {
        keepState(enumerator, reader, rows);
        while (true) {
            runTasks();
            InputStatus status = InputStatus.MORE_AVAILABLE;
            for (int i = 0; i < ROWS_AT_ONCE && status == InputStatus.MORE_AVAILABLE && tasks.isEmpty(); i++) {
                status = reader.pollNext(rows);
                rows.throwFailure();
            }
            if (status == InputStatus.END_OF_INPUT) {
                rows.finish();
                return;
            }
            if (status == InputStatus.NOTHING_AVAILABLE) {
                rows.emitAll();
            }
            if (System.nanoTime() - nextStateNanos >= 0) {
                runTasks(); // what is on its way between the two is in neither's state
                keepState(enumerator, reader, rows);
            }
            if (status == InputStatus.NOTHING_AVAILABLE && tasks.isEmpty()) {
                var unused = reader.isAvailable().thenRun(() -> tasks.add(() -> {}));
                tasks.take().run();
            }
        }
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    private void keepState(
            SplitEnumerator<S, C> enumerator,
            org.apache.flink.api.connector.source.SourceReader<RowData, S> reader,
            SplitRows rows)
            throws Exception {
        checkpoints++;
        List<S> splits = reader.snapshotState(checkpoints);
        C ofEnumerator = enumerator.snapshotState(checkpoints);
        states.add(new ReadStates.State(
                checkpoints, rows.positions(), new SourceStateForm<>(ofEnumerator, splits).write(source)));
        nextStateNanos = System.nanoTime() + STATE_INTERVAL_NANOS;
        long safe = states.safe();
        if (safe > confirmed) {
            confirmed = safe;
            reader.notifyCheckpointComplete(safe);
            enumerator.notifyCheckpointComplete(safe);
        }
    }
}
