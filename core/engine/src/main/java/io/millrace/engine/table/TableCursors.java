package io.millrace.engine.table;

import io.millrace.data.Batch;
import io.millrace.dataflow.ChangedInputException;
import io.millrace.dataflow.InitialRead;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.TableLog;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Transition;
import io.millrace.operators.delta.TableChangesOperator;
import io.millrace.spill.SpillFolder;
import io.millrace.table.TableCursor;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The cursors of a dataflow in the shared tables that it reads. They stay attached until it is closed, also when its sources are replaced. */
public final class TableCursors implements AutoCloseable {
    private static final long LOOK_MILLIS = 10;

    private final SortedMap<Integer, Input> bySource = new TreeMap<>();
    private final Map<Integer, TableCursor> byScan = new HashMap<>();
    private Path directory = SpillFolder.temporaryDirectory();

    private static final class Input {
        private final TableCursor cursor;
        private volatile @Nullable TableFollower follower;

        Input(TableCursor cursor) {
            this.cursor = cursor;
        }
    }

    public TableCursors(Graph graph) {
        for (GraphNode node : graph.nodes()) {
            TableChangesOperator.Factory table = Graph.cursorOf(node);
            if (table != null) {
                TableCursor cursor = new TableCursor(table.type(), table.needed());
                bySource.put(node.inputs().get(0).from(), new Input(cursor));
                byScan.put(table.scan(), cursor);
            }
        }
    }

    /** Where a table that it is the first to read keeps its pages. */
    public void storeIn(Path newDirectory) {
        directory = newDirectory;
    }

    /** The indexes of the sources whose tables are shared. */
    public Set<Integer> sources() {
        return bySource.keySet();
    }

    /** @param scan the id of a plan node */
    public TableCursor ofScan(int scan) {
        return Objects.requireNonNull(byScan.get(scan), "a shared table");
    }

    /**
     * Has a source read its shared table, if it has one. Called after the state is restored, and before the source's readers are created.
     *
     * @param skips the events that the user has chosen to leave out
     * @param withoutSkipped drops them from a batch
     */
    public void share(
            GraphNode.SourceNode node,
            List<Transition.Skip> skips,
            Function<SourceBatch, List<SourceBatch>> withoutSkipped) {
        Input input = bySource.get(node.index());
        if (input == null) {
            return;
        }
        node.source().share(new TableLog.Reading() {
            private volatile @Nullable TableReader reader;

            @Override
            public SourceReader start(TableLog log, Map<String, Long> positions) {
                if (!input.cursor.belongsTo(log.logId())
                        || positions.getOrDefault(log.split(), 0L) != input.cursor.position()) {
                    throw new ChangedInputException(
                            "table " + node.table() + " has another log than the one that was read");
                }
                List<Transition.Skip> own = skips.stream()
                        .filter(skip -> skip.split().equals(log.split()))
                        .toList();
                TableFollower follower =
                        attach(input, new TableFollower.Request(node.table(), log, own, withoutSkipped, directory));
                TableReader started = new TableReader(node.table(), input.cursor, follower);
                reader = started;
                return started;
            }

            @Override
            public InitialRead initialRead() {
                TableReader own = reader;
                return own != null && own.hasReachedInitialEnd() ? InitialRead.COMPLETE : InitialRead.INCOMPLETE;
            }

            @Override
            public Map<String, Long> lag() {
                TableReader own = reader;
                return own == null ? Map.of() : own.lag();
            }

            @Override
            public @Nullable String waitingFor() {
                TableFollower follower = input.follower;
                return follower == null ? null : follower.waitingFor();
            }
        });
    }

    private synchronized TableFollower attach(Input input, TableFollower.Request request) {
        TableFollower known = input.follower;
        if (known != null && known.failure() == null) {
            return known;
        }
        release(input);
        TableFollower follower = TableFollower.attach(input.cursor, request);
        input.follower = follower;
        return follower;
    }

    /** Whether all tables have the rows that the state was computed from. Until then no epoch may run. */
    public boolean areReady() {
        for (Input input : bySource.values()) {
            if (!input.cursor.isVerified()) {
                return false;
            }
        }
        return true;
    }

    /** Hands over the rows at the cursor of a source whose readers have been created, and then releases its table. No epoch may run. */
    public void readRows(GraphNode.SourceNode node, Consumer<Batch> receiver) throws InterruptedException {
        Input input = Objects.requireNonNull(bySource.get(node.index()));
        TableFollower follower = Objects.requireNonNull(input.follower);
        while (follower.end() < input.cursor.requiredEnd() && !follower.hasCaughtUp() && follower.failure() == null) {
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        }
        Throwable failure = follower.failure();
        if (failure != null) {
            throw failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
        } else if (follower.end() < input.cursor.requiredEnd() || !input.cursor.verify()) {
            throw new ChangedInputException(
                    "the log of table " + node.table() + " no longer has the rows that were read");
        }
        input.cursor.readRows(receiver);
        release(input);
    }

    public void beginEpoch() {
        for (Input input : bySource.values()) {
            input.cursor.beginEpoch();
        }
    }

    /** The epoch takes a batch of a source. */
    public void advance(int source, SourceBatch batch) {
        Input input = bySource.get(source);
        if (input != null) {
            input.cursor.advanceTo(batch.to());
        }
    }

    private static void release(Input input) {
        TableFollower follower = input.follower;
        input.follower = null;
        input.cursor.detach();
        if (follower != null) {
            follower.release();
        }
    }

    @Override
    public synchronized void close() {
        bySource.values().forEach(TableCursors::release);
    }
}
