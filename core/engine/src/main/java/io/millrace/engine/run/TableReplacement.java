package io.millrace.engine.run;

import io.millrace.base.Threads;
import io.millrace.dataflow.Steps;
import io.millrace.dataflow.VersionedSink;
import io.millrace.engine.recovery.StateFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows the {@link HiddenTables} of a pipeline that has caught up. One epoch commits the differences of all of them, and makes the pipeline
 * their owner; after a crash, the owner tells whether that has happened. Used by the epoch loop's thread, unless a method says otherwise.
 */
final class TableReplacement implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TableReplacement.class);
    private static final long CLOSE_MILLIS = 2_000;

    private final LastingState state;
    private final StateFolder folder;
    private final HiddenTables hidden;
    private final Runnable wake;
    private final Consumer<Throwable> onFailure;

    /** Guarded by itself. */
    private final List<TableDifference> differences = new ArrayList<>();

    private volatile Stage stage;
    private volatile boolean hasTurn;
    private volatile boolean isClosed;
    private volatile @Nullable Thread sorting;

    private enum Stage {
        CATCHING_UP,
        SORTING,
        SORTED,
        COMMITTING,
        SHOWN
    }

    /** @param wake has the epoch loop take a step */
    TableReplacement(LastingState state, StateSettings settings, Runnable wake, Consumer<Throwable> onFailure) {
        this.state = state;
        this.folder = settings.folder();
        this.hidden = state.holds().hidden();
        this.wake = wake;
        this.onFailure = onFailure;
        this.stage = hidden.tables().isEmpty() ? Stage.SHOWN : Stage.CATCHING_UP;
        this.hasTurn = !settings.isBeside();
    }

    /** From any thread. */
    boolean isShown() {
        return stage == Stage.SHOWN;
    }

    /** Whether nothing but its turn is missing. From any thread. */
    boolean isReady() {
        return stage.compareTo(Stage.SORTED) >= 0;
    }

    /** The version that readers see has ended. From any thread. */
    void giveTurn() {
        hasTurn = true;
        wake.run();
    }

    /** Whether {@link #step} has something to do. */
    boolean isDue() {
        return hasTurn && (stage == Stage.SORTED || stage == Stage.COMMITTING);
    }

    /** Sorts the rows of both versions in the background, as of an epoch that has arrived. Only the first call counts. */
    void prepare(long epoch) {
        if (stage == Stage.CATCHING_UP) {
            stage = Stage.SORTING;
            sorting = Threads.startDaemon(folder.lineage().pipeline() + "-switch", () -> sort(epoch));
        }
    }

    private void sort(long epoch) {
        try {
            StateCalls.run(folder, () -> {
                state.journals().pause();
                synchronized (differences) {
                    for (VersionedTable table : hidden.tables()) {
                        TableDifference difference = new TableDifference(table, folder, state.journals());
                        differences.add(difference);
                        difference.sort(epoch);
                    }
                }
            });
            Steps.done("version prepared");
            stage = Stage.SORTED;
            wake.run();
        } catch (RuntimeException | Error e) {
            if (!isClosed) {
                onFailure.accept(e);
            }
        } finally {
            if (isClosed) {
                discard();
            }
        }
    }

    /**
     * To be called when all epochs up to this one have arrived.
     *
     * @return what the next epoch delivers; null once that has arrived
     */
    @Nullable
    List<Dataflow.Staged> step(long epoch) throws IOException {
        if (stage == Stage.COMMITTING) {
            show();
            return null;
        }
        List<Dataflow.Staged> staged = new ArrayList<>();
        synchronized (differences) {
            for (TableDifference difference : differences) {
                staged.add(difference.stage());
            }
        }
        discard();
        // The journals have to outlast any failure that the commit does not.
        state.journals().sync();
        state.inputs().sync();
        state.holds().releaseHidden(epoch);
        Steps.done("version written");
        stage = Stage.COMMITTING;
        return staged;
    }

    private void show() throws IOException {
        Steps.done("version taken over");
        state.journals().dropTemporary();
        state.journals().resume();
        for (VersionedTable table : hidden.tables()) {
            for (VersionedSink sink : table.sinks()) {
                TableCalls.write(table.name(), () -> {
                    sink.show();
                    return true;
                });
            }
        }
        stage = Stage.SHOWN;
    }

    private void discard() {
        synchronized (differences) {
            for (TableDifference difference : differences) {
                try {
                    difference.close();
                } catch (IOException e) {
                    LOG.debug("Temporary files of a switch remain until the next start.", e);
                }
            }
            differences.clear();
        }
    }

    /** From any thread. */
    @Override
    public void close() {
        isClosed = true;
        Thread own = sorting;
        if (own == null) {
            return;
        }
        own.interrupt();
        Threads.join(own, CLOSE_MILLIS);
        if (!own.isAlive()) {
            discard();
        }
    }
}
