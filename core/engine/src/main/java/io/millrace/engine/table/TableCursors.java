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
import io.millrace.table.PartitionCursors;
import io.millrace.table.TableCursor;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cursors of a dataflow in the shared tables that it reads. They stay attached until it is closed, also when its sources are replaced. */
public final class TableCursors implements AutoCloseable {

    private final SortedMap<Integer, Input> bySource = new TreeMap<>();
    private final Map<Integer, PartitionCursors> byScan = new HashMap<>();
    private Path directory = SpillFolder.temporaryDirectory();

    private static final class Input {
        private final PartitionCursors cursors;
        private volatile @Nullable TableFollower follower;

        Input(PartitionCursors cursors) {
            this.cursors = cursors;
        }
    }

    public TableCursors(Graph graph) {
        for (GraphNode node : graph.nodes()) {
            TableChangesOperator.Factory table = Graph.cursorOf(node);
            if (table != null) {
                PartitionCursors cursors = new PartitionCursors(table.type(), table.needed());
                bySource.put(node.inputs().get(0).from(), new Input(cursors));
                byScan.put(table.scan(), cursors);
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
    public PartitionCursors ofScan(int scan) {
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
            private volatile List<TableReader> readers = List.of();

            @Override
            public List<SourceReader> start(TableLog log, Map<String, Long> positions) {
                requireSameLog(node.table(), input.cursors, log, positions);
                List<Transition.Skip> own = skips.stream()
                        .filter(skip -> log.logIds().containsKey(skip.split()))
                        .toList();
                TableFollower follower =
                        attach(input, new TableFollower.Request(node.table(), log, own, withoutSkipped, directory));
                readers = log.logIds().keySet().stream()
                        .map(split -> new TableReader(node.table(), split, input.cursors.of(split), follower))
                        .toList();
                return List.copyOf(readers);
            }

            @Override
            public InitialRead initialRead() {
                List<TableReader> own = readers;
                return !own.isEmpty() && own.stream().allMatch(TableReader::hasReachedInitialEnd)
                        ? InitialRead.COMPLETE
                        : InitialRead.INCOMPLETE;
            }

            @Override
            public Map<String, Long> lag() {
                return readers.stream().collect(Collectors.toMap(TableReader::split, TableReader::lag));
            }

            @Override
            public @Nullable String waitingFor() {
                TableFollower follower = input.follower;
                return follower == null ? null : follower.waitingFor();
            }
        });
    }

    private static void requireSameLog(
            String table, PartitionCursors cursors, TableLog log, Map<String, Long> positions) {
        for (String split : Stream.concat(cursors.splits().stream(), positions.keySet().stream())
                .toList()) {
            String logId = log.logIds().get(split);
            TableCursor cursor = cursors.of(split);
            if (logId == null || !cursor.belongsTo(logId) || positions.getOrDefault(split, 0L) != cursor.position()) {
                throw new ChangedInputException("table " + table + " has another log than the one that was read");
            }
        }
    }

    private synchronized TableFollower attach(Input input, TableFollower.Request request) {
        TableFollower known = input.follower;
        if (known != null && known.failure() == null) {
            return known;
        }
        release(input);
        TableFollower follower = TableFollower.attach(input.cursors, request);
        input.follower = follower;
        return follower;
    }

    /** Whether all tables have the rows that the state was computed from. Until then no epoch may run. */
    public boolean areReady() {
        for (Input input : bySource.values()) {
            if (input.follower == null) {
                return false;
            }
            for (TableCursor cursor : input.cursors.all()) {
                if (!cursor.isVerified()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Hands over the rows at the cursors of a source whose readers have been created, by split, and then releases its table. No epoch may run. */
    public void readRows(GraphNode.SourceNode node, BiConsumer<String, Batch> receiver) throws InterruptedException {
        Input input = Objects.requireNonNull(bySource.get(node.index()));
        TableFollower follower = Objects.requireNonNull(input.follower);
        for (String split : input.cursors.splits()) {
            TableCursor cursor = input.cursors.of(split);
            if (!follower.awaitEnd(split, cursor.requiredEnd()) || !cursor.verify()) {
                throw new ChangedInputException(
                        "the log of table " + node.table() + " no longer has the rows that were read");
            }
            cursor.readRows(rows -> receiver.accept(split, rows));
        }
        release(input);
    }

    public void beginEpoch() {
        for (Input input : bySource.values()) {
            input.cursors.all().forEach(TableCursor::beginEpoch);
        }
    }

    /** The epoch takes a batch of a source. */
    public void advance(int source, SourceBatch batch) {
        Input input = bySource.get(source);
        if (input != null) {
            input.cursors.of(batch.split()).advanceTo(batch.to());
        }
    }

    private static void release(Input input) {
        TableFollower follower = input.follower;
        input.follower = null;
        input.cursors.all().forEach(TableCursor::detach);
        if (follower != null) {
            follower.release();
        }
    }

    @Override
    public synchronized void close() {
        bySource.values().forEach(TableCursors::release);
    }
}
