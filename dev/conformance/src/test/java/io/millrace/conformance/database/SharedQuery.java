package io.millrace.conformance.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.conformance.RowSink;
import io.millrace.data.Batch;
import io.millrace.dataflow.SourceBatch;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.Dataflow;
import io.millrace.engine.run.DataflowSnapshot;
import io.millrace.operators.delta.TableChangesOperator;
import io.millrace.table.SharedTable;
import io.millrace.table.TableChange;
import io.millrace.table.TableCursor;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.Row;
import org.jspecify.annotations.Nullable;

/** A query over shared tables. Their logs are complete from the start, so every search has to pass over later versions. They have up to three partitions. */
final class SharedQuery {
    private static final int MAX_PARTITIONS = 3;

    private final Graph graph;
    private final RowSink sink;

    SharedQuery(Graph graph, RowSink sink) {
        this.graph = graph;
        this.sink = sink;
    }

    /** Whether it has rows that are in its text, which {@link #run} does not provide. */
    boolean hasValues() {
        return !graph.sources().stream().allMatch(node -> node.source() instanceof NativeQuery.Scan);
    }

    /** The names of its nodes. */
    List<String> nodes() {
        return graph.nodes().stream().map(GraphNode::name).toList();
    }

    /**
     * What the sink gets in epochs of random sizes.
     *
     * @param restarts whether the state is restored after each epoch, over tables that lack the versions which were replaced before it
     */
    List<Row> run(List<TableData> data, long seed, boolean restarts, Path folder) throws Exception {
        Random random = new Random(seed);
        int largestEpoch = 1
                + random.nextInt(1
                        + data.stream()
                                .mapToInt(table -> table.changes().size())
                                .max()
                                .orElse(0));
        int[] positions = new int[data.size()];
        int before = sink.rows().size();
        int partitions = 1 + (int) (seed % MAX_PARTITIONS);
        Run run = new Run(data, partitions, positions, null, folder);
        try {
            for (long epoch = 1;
                    epoch <= 2
                            || IntStream.range(0, data.size())
                                    .anyMatch(i ->
                                            positions[i] < data.get(i).changes().size());
                    epoch++) {
                int[] from = positions.clone();
                Arrays.setAll(
                        positions,
                        i -> Math.min(data.get(i).changes().size(), from[i] + random.nextInt(largestEpoch + 1)));
                run.epoch(epoch, from, positions);
                if (restarts) {
                    DataflowSnapshot state = run.dataflow.snapshot();
                    run.close();
                    run = new Run(data, partitions, positions, state, folder);
                }
            }
        } finally {
            run.close();
        }
        return List.copyOf(sink.rows().subList(before, sink.rows().size()));
    }

    private final class Run implements AutoCloseable {
        private final List<TableData> data;
        private final int partitions;
        private final Dataflow dataflow = new Dataflow("shared", graph, 2);
        private final List<SharedTable> tables = new ArrayList<>();

        Run(List<TableData> data, int partitions, int[] positions, @Nullable DataflowSnapshot state, Path folder) {
            this.data = data;
            this.partitions = partitions;
            if (state != null) {
                dataflow.restore(state);
            }
            for (GraphNode.SourceNode node : graph.sources()) {
                for (int partition = 0; partition < partitionsOf(node); partition++) {
                    dataflow.openSplit(node.index(), split(partition));
                    if (isShared(node)) {
                        TableCursor cursor = cursor(node, partition);
                        assertThat(cursor.tryAttach(load(node, partition, positions[indexOf(node)], folder), "log"))
                                .isTrue();
                        assertThat(cursor.verify()).isTrue();
                    }
                }
            }
        }

        private static String split(int partition) {
            return "split-" + partition;
        }

        private boolean isShared(GraphNode.SourceNode node) {
            return dataflow.tables().sources().contains(node.index());
        }

        private int partitionsOf(GraphNode.SourceNode node) {
            return isShared(node) ? partitions : 1;
        }

        private TableCursor cursor(GraphNode.SourceNode node, int partition) {
            return dataflow.tables().ofScan(node.planNodeId()).of(split(partition));
        }

        private int indexOf(GraphNode.SourceNode node) {
            return data.stream().map(TableData::table).toList().indexOf(((NativeQuery.Scan) node.source()).table());
        }

        private SharedTable load(GraphNode.SourceNode node, int partition, int compactedTo, Path folder) {
            TableData log = data.get(indexOf(node));
            int keySize = log.table().keySize();
            RowType type = ((TableChangesOperator.Factory)
                            ((GraphNode.OperatorNode) graph.nodes().get(node.index() + 1)).factory())
                    .type();
            int[] key = log.table().fields().stream()
                    .limit(keySize)
                    .mapToInt(field -> type.getFieldIndex(field.name()))
                    .toArray();
            int own = tables.size();
            SharedTable table = new SharedTable(type, key, folder, () -> {
                while (tables.get(own).maintain()) {}
            });
            tables.add(table);
            Map<List<?>, Integer> newest = new HashMap<>();
            IntStream.range(0, compactedTo)
                    .forEach(i -> newest.put(log.changes().get(i).values().subList(0, keySize), i));
            Set<Integer> current = Set.copyOf(newest.values());
            long[] offsets = IntStream.range(0, log.changes().size())
                    .filter(i -> Math.floorMod(
                                    log.changes()
                                            .get(i)
                                            .values()
                                            .subList(0, keySize)
                                            .toString()
                                            .hashCode(),
                                    partitions)
                            == partition)
                    .filter(i -> i >= compactedTo
                            || (current.contains(i) && log.changes().get(i).isAddition()))
                    .asLongStream()
                    .toArray();
            Batch rows = ((NativeQuery.Scan) node.source())
                    .batch(LongStream.of(offsets)
                            .mapToObj(i -> log.changes().get((int) i))
                            .toList());
            table.append(new TableChange(rows, offsets, offsets, TableChange.Defect.NONE, null));
            table.advanceTo(log.changes().size());
            return table;
        }

        void epoch(long epoch, int[] from, int[] to) throws Exception {
            List<Dataflow.Input> inputs = new ArrayList<>();
            dataflow.tables().beginEpoch();
            for (GraphNode.SourceNode node : graph.sources()) {
                int table = indexOf(node);
                for (int partition = 0; partition < partitionsOf(node); partition++) {
                    Batch rows = isShared(node)
                            ? cursor(node, partition)
                                    .read(from[table], to[table], false)
                                    .rows()
                            : ((NativeQuery.Scan) node.source())
                                    .batch(data.get(table).changes().subList(from[table], to[table]));
                    if (rows != null && rows.size() > 0) {
                        inputs.add(new Dataflow.Input(node.index(), split(partition), rows));
                    }
                    dataflow.tables()
                            .advance(
                                    node.index(),
                                    new SourceBatch(split(partition), from[table], to[table], null, List.of(), 0, 0));
                }
            }
            // A total over no rows is due by the clock.
            for (Dataflow.Staged staged : dataflow.runEpoch(epoch, epoch * TimeUnit.HOURS.toMillis(1), inputs)) {
                staged.sink().sink().commit(epoch, staged.outputs()).get();
            }
        }

        @Override
        public void close() {
            dataflow.close();
            tables.forEach(SharedTable::close);
        }
    }
}
