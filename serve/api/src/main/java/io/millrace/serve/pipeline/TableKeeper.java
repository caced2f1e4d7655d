package io.millrace.serve.pipeline;

import io.millrace.base.Liveness;
import io.millrace.base.Threads;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.serve.table.TableState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows a served table that is being refilled once its pipeline has caught up. */
public final class TableKeeper implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TableKeeper.class);
    private static final long LOOK_MILLIS = 100;

    private final Liveness.Watch liveness = new Liveness.Watch("ends the refills of served tables");
    private final Supplier<List<PipelineStatus>> pipelines;
    private final ServedTables tables;
    private final ScheduledExecutorService timer;

    // The timer thread's own.
    private final Map<String, QuietSources> quiet = new HashMap<>();

    public TableKeeper(Supplier<List<PipelineStatus>> pipelines, ServedTables tables) {
        this.pipelines = pipelines;
        this.tables = tables;
        this.timer = Executors.newSingleThreadScheduledExecutor(Threads.daemonFactory("millrace-serve-keeper"));
    }

    public void start() {
        var unused = timer.scheduleWithFixedDelay(
                liveness.vital(this::look), LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        liveness.close();
        timer.shutdownNow();
    }

    private void look() {
        try {
            endRefills(tables.all());
        } catch (RuntimeException e) {
            LOG.warn("Cannot maintain the served tables; trying again.", e);
        }
    }

    private void endRefills(List<ServedTable> all) {
        List<ServedTable> refilling = all.stream()
                .filter(table -> table.state().word() == TableState.Word.CATCHING_UP && !table.isHeld())
                .toList();
        if (refilling.isEmpty()) {
            quiet.clear();
            return;
        }
        Map<String, PipelineStatus> statuses = new HashMap<>();
        pipelines.get().forEach(status -> statuses.put(status.name(), status));
        for (ServedTable table : refilling) {
            TableState state = table.state();
            // Rows that come are better than none: only what was there before is worth keeping.
            if (table.counts().rows() == 0) {
                table.endRefill(state.sinceMillis());
            } else if (hasCaughtUp(statuses.get(state.pipeline()))) {
                tables.endRefill(table, state.sinceMillis());
            }
        }
    }

    private boolean hasCaughtUp(@Nullable PipelineStatus status) {
        if (status == null) {
            return false;
        } else if (status.state() == PipelineStatus.State.FINISHED) {
            return true;
        } else if (status.state() != PipelineStatus.State.RUNNING) {
            return false;
        }
        return !status.isCatchingUp()
                && (status.engine() != PipelineStatus.Engine.FLINK
                        || quiet.computeIfAbsent(status.name(), name -> new QuietSources())
                                .areQuiet(status, System.nanoTime()));
    }

    /** Flink knows the lag of some sources only: it has caught up when its sources give nothing for a moment. */
    private static final class QuietSources {

        private static final long MOMENT_NANOS = TimeUnit.SECONDS.toNanos(1);
        private static final long PATIENCE_MILLIS = TimeUnit.SECONDS.toMillis(30);

        private long rows = -1;
        private long sinceNanos;

        boolean areQuiet(PipelineStatus status, long nowNanos) {
            long now = status.nodes().stream()
                    .filter(node -> node.kind() == PipelineStatus.Kind.SOURCE)
                    .mapToLong(PipelineStatus.Node::rowsOut)
                    .sum();
            if (now != rows) {
                rows = now;
                sinceNanos = nowNanos;
            }
            boolean hasBegun = rows > 0 && nowNanos - sinceNanos >= MOMENT_NANOS;
            return hasBegun || status.uptimeMillis() >= PATIENCE_MILLIS;
        }
    }
}
