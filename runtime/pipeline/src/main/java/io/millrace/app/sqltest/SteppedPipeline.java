package io.millrace.app.sqltest;

import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.Dataflow;
import io.millrace.engine.run.DataflowSnapshot;
import io.millrace.engine.run.NodeCounters;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.types.RowKind;

/** One pipeline in one run of a test: a dataflow that is driven epoch by epoch. Each source has one split. */
final class SteppedPipeline implements AutoCloseable {
    private static final String SPLIT = "test";

    private final CompiledPipeline pipeline;
    private final Map<InputTable.Scan, Source> sources = new LinkedHashMap<>();
    private final List<Dataflow.Input> constants = new ArrayList<>();
    private final Map<String, Long> sinkWatermarks = new HashMap<>();
    private Dataflow dataflow;
    private long epoch;
    private long lateRowsBeforeRestart;
    private boolean hasInput = true;

    /** A source node, and the rows that wait for the next epoch. */
    private record Source(int node, BatchBuilder rows) {}

    /** What an epoch has produced. */
    record Result(List<Written> written, List<DeadLetter> deadLetters) {}

    record Written(TableSchema table, List<GenericRowData> changes, long clockMillis) {}

    SteppedPipeline(CompiledPipeline pipeline) {
        this.pipeline = pipeline;
        pipeline.inputs().forEach(InputTable::clear);
        this.dataflow = newDataflow();
    }

    private Dataflow newDataflow() {
        return new Dataflow(pipeline.tables().name(), pipeline.graph(), 1);
    }

    void open() throws Exception {
        for (GraphNode.SourceNode node : pipeline.graph().sources()) {
            if (node.source() instanceof InputTable.Scan scan) {
                sources.put(
                        scan,
                        new Source(node.index(), new BatchBuilder(scan.request().producedType())));
                dataflow.openSplit(node.index(), SPLIT);
            } else {
                for (SourceReader reader : node.source().createReaders(Map.of())) {
                    reader.run(new ConstantRows(node.index()));
                }
                dataflow.finishSource(node.index());
            }
        }
    }

    CompiledPipeline compiled() {
        return pipeline;
    }

    /** Gives a change to all scans and lookups of a table. */
    void add(InputTable table, GenericRowData change) {
        table.store(change);
        for (InputTable.Scan scan : table.scans()) {
            if (change.getRowKind() != RowKind.UPDATE_BEFORE || scan.takesUpdateBefore()) {
                scan.append(change, source(scan).rows());
                hasInput = true;
            }
        }
    }

    void add(InputTable.Scan scan, Batch decoded) {
        for (int row = 0; row < decoded.size(); row++) {
            source(scan).rows().append(decoded, row, decoded.rowKind(row));
        }
        hasInput = true;
    }

    void advanceWatermark(InputTable table, long millis) {
        table.scans().forEach(scan -> dataflow.advanceWatermark(source(scan).node(), SPLIT, millis));
        hasInput = true;
    }

    private Source source(InputTable.Scan scan) {
        return Objects.requireNonNull(sources.get(scan));
    }

    /** The processing time at which the next epoch is due; {@code Long.MAX_VALUE} if none is. */
    long dueMillis() {
        return hasInput ? Long.MIN_VALUE : dataflow.nextTimerMillis();
    }

    Result runEpoch(long clockMillis) {
        List<Dataflow.Input> inputs = new ArrayList<>(constants);
        constants.clear();
        for (Source source : sources.values()) {
            if (!source.rows().isEmpty()) {
                inputs.add(
                        new Dataflow.Input(source.node(), SPLIT, source.rows().build()));
            }
        }
        hasInput = false;
        List<Written> written = new ArrayList<>();
        for (Dataflow.Staged staged : dataflow.runEpoch(++epoch, clockMillis, inputs)) {
            OutputTable table = (OutputTable) staged.sink().sink();
            written.add(new Written(table.schema(), table.changes(staged.outputs()), clockMillis));
        }
        sinkWatermarks.clear();
        for (Dataflow.SinkTime time : dataflow.sinkTimes()) {
            String location = ((OutputTable) time.sink().sink()).schema().location();
            sinkWatermarks.merge(location, time.watermarkMillis(), Math::min);
        }
        return new Result(written, dataflow.takeDeadLetters(inputs));
    }

    /** How far event time has come in the rows that it has written to a location; the end if it writes none there. */
    long watermarkMillis(String location) {
        boolean writes = pipeline.tables().writes().stream()
                .anyMatch(table -> table.location().equals(location));
        return sinkWatermarks.getOrDefault(location, writes ? Watermarks.UNKNOWN : Watermarks.END_OF_INPUT);
    }

    /** The rows that were dropped as late. */
    long lateRows() {
        return lateRowsBeforeRestart
                + dataflow.counters().stream().mapToLong(NodeCounters::lateRows).sum();
    }

    /** Serializes the state and restores it into new operators. */
    void restart() {
        lateRowsBeforeRestart = lateRows();
        DataflowSnapshot snapshot = dataflow.snapshot();
        Dataflow before = dataflow;
        dataflow = newDataflow();
        before.close();
        dataflow.restore(snapshot);
    }

    @Override
    public void close() {
        dataflow.close();
    }

    /** Takes the rows of a VALUES clause for the first epoch. */
    private final class ConstantRows implements SplitOutput {
        private final int node;

        ConstantRows(int node) {
            this.node = node;
        }

        @Override
        public void open(Collection<String> splits) {
            splits.forEach(split -> dataflow.openSplit(node, split));
        }

        @Override
        public void emit(SourceBatch batch) {
            constants.add(new Dataflow.Input(node, batch.split(), Objects.requireNonNull(batch.rows())));
        }

        @Override
        public void finish(String split) {
            dataflow.finishSplit(node, split);
        }
    }
}
