package io.millrace.engine.run;

import io.millrace.data.Batch;
import io.millrace.data.BatchCodec;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Idleness;
import io.millrace.dataflow.SourceBatch;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Transition;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillFile;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The instances of one level of a graph that lie in a range of lanes. Slices that cover all levels and lanes compute, epoch by epoch,
 * exactly what one {@link Dataflow} does, and their state consists of the same parts.
 *
 * <p>In each epoch, a slice first {@linkplain #receive receives} all that the slices of lower levels have sent, in the order in which
 * each has sent it, and then {@linkplain #run runs}. A slice of level 0 has no shards: it runs the splits that are opened in it. Used by
 * one thread at a time.
 */
public final class GraphSlice implements AutoCloseable {
    private final Graph graph;
    private final int id;
    private final Placement placement;
    private final Dataflow dataflow;
    private final Instances instances;
    private final List<Exchange> exchanges;
    private final SliceMessages messages;
    private final SliceLog records;
    private final Log log;
    private final List<Dataflow.Input> inputs = new ArrayList<>();

    /** Those of the last epoch, until its rejected rows are taken. */
    private List<Dataflow.Input> lastInputs = List.of();

    /** Carries messages to the slice of a higher level that has a lane. */
    @FunctionalInterface
    public interface Channel {
        /**
         * @param rows how many the message has
         * @param message valid during the call, which must not move its position
         */
        void send(int level, int lane, int rows, ByteBuffer message);
    }

    /** Takes the records with which a lane's shard can be {@linkplain #replay run again}. */
    @FunctionalInterface
    public interface Log {
        /** @param record valid during the call, which must not move its position */
        void append(int lane, ByteBuffer record);
    }

    /** Reads such records. */
    @FunctionalInterface
    public interface Records {
        /** Null at the end. */
        byte @Nullable [] next() throws IOException;
    }

    /**
     * @param id differs from that of all other slices of the graph
     * @param position where the dataflow is whose state is restored
     */
    public record Setup(String name, int id, int level, Lanes lanes, DataflowPosition position) {}

    /** What one instance of a sink got in an epoch. */
    public record SinkRows(GraphNode.SinkNode sink, InstanceId instance, List<Batch> batches) {}

    /**
     * A part of the state. Every slice of a level has the same parts for that level's exchanges.
     *
     * @param runs for a part of a shard, a number that changes whenever the part does
     * @param heapBytes about how much memory its state takes
     */
    public record Part(PartName name, long runs, long heapBytes, StateOutput.Writing content) {
        public StateOutput bytes() {
            return StateOutput.of(content);
        }
    }

    /** The graph's sources and sinks are not used. */
    public GraphSlice(Graph graph, Setup setup, MemoryBudget budget, BatchCodec codec, Log log) {
        this.log = log;
        this.graph = graph.withSinks(node -> new MutedSink(node.sink()));
        this.id = setup.id();
        this.placement = new Placement(setup.level(), setup.lanes());
        this.dataflow = new Dataflow(
                setup.name(), this.graph, 1, placement, setup.position().shards());
        this.instances = dataflow.instances();
        this.exchanges = List.copyOf(instances.exchanges());
        this.messages = new SliceMessages(
                this.graph, placement, instances, dataflow.stateMemory().batches(), codec);
        this.records = new SliceLog(this.graph, placement, dataflow, messages);
        if (setup.level() > 0) {
            dataflow.keepAnswers();
        }
        dataflow.useBudget(budget);
        dataflow.keepRowsOf(
                graph.sinks().stream().map(GraphNode.SinkNode::table).collect(Collectors.toSet()));
        restore(setup.position().toPart(graph).toInput(), name -> {
            throw new IllegalStateException("this part has no files");
        });
    }

    /**
     * Takes over a part; before the first epoch.
     *
     * @param spilledFiles by name; it retains them
     */
    public void restore(StateInput part, Function<String, SpillFile> spilledFiles) {
        dataflow.parts().findFiles(spilledFiles.andThen(SpillFile::retain));
        try {
            dataflow.restore(part.readByte(), part);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs the epochs of a fill as they come, in which it must get no input from outside. They cannot be {@linkplain #replay run again}. */
    public void expect(Transition.Fill fill) {
        dataflow.follow(Transition.NONE.withFill(fill));
    }

    /** Brings the shard of a lane up to date, with what was logged since its restored parts were taken; before the first epoch. */
    public void replay(int lane, Records logged) throws IOException {
        records.replay(lane, logged);
    }

    public void openSplit(int source, String split) {
        dataflow.openSplit(source, split);
    }

    /** Gives the next epoch rows of an open split. */
    public void add(int source, String split, Batch rows) {
        var unused = instances.ofSplit(source, split);
        inputs.add(new Dataflow.Input(source, split, rows));
    }

    /** The same with the positions of their events. */
    void add(int source, SourceBatch events, Batch rows) {
        var unused = instances.ofSplit(source, events.split());
        inputs.add(new Dataflow.Input(source, events.split(), rows, events));
    }

    void openSplit(EpochRecord.Opened opened) {
        dataflow.openSplit(opened);
    }

    /** After the rows of the next epoch, the watermark of all splits of a source moves to this time. */
    public void advanceWatermark(int source, long watermarkMillis) {
        instances.of(source).forEach(split -> split.advanceWatermark(watermarkMillis));
    }

    void countUndecodable(SourceFeeds.TakenBatch taken) {
        instances.countUndecodable(taken);
    }

    public void finishSplit(int source, String split) {
        dataflow.finishSplit(source, split);
    }

    /** No slice will get another split of this source. Every slice has to be told. */
    public void finishSource(int source) {
        dataflow.finishSource(source);
    }

    /** See {@link io.millrace.dataflow.EpochClock#isLoadingTables}. */
    public void setLoadingTables(boolean isLoading) {
        dataflow.setLoadingTables(isLoading);
    }

    /** See {@link io.millrace.dataflow.EpochClock#wakesIdleSplits}. Shards are left out, since their logs do not record it. */
    public void setWakesIdleSplits(boolean wakes) {
        dataflow.setWakesIdleSplits(wakes && placement.level() == 0);
    }

    public Idleness idleness() {
        return placement.level() == 0 ? instances.idleness() : Idleness.NEVER;
    }

    /** The watermarks of the exchanges that lead to this level, by their numbers. */
    public Map<Integer, Long> exchangeWatermarks() {
        Map<Integer, Long> watermarks = new TreeMap<>();
        for (int index = 0; index < exchanges.size(); index++) {
            if (receives(exchanges.get(index))) {
                watermarks.put(index, exchanges.get(index).watermarkMillis());
            }
        }
        return watermarks;
    }

    /** Tells its senders the {@link #exchangeWatermarks} of other levels after the previous epoch, by which they recognize late rows. */
    public void followExchanges(Map<Integer, Long> watermarks) {
        watermarks.forEach((index, millis) -> {
            if (!receives(exchanges.get(index))) {
                exchanges.get(index).restoreWatermark(millis, false);
            }
        });
    }

    private boolean receives(Exchange exchange) {
        return graph.level(exchange.edge().to()) == placement.level();
    }

    /** Takes a message that was sent to one of its lanes. Its array must not change afterwards. */
    public void receive(int lane, ByteBuffer message) {
        if (SliceMessages.hasRows(message)) {
            log.append(lane, message);
        }
        messages.receive(lane, message);
    }

    /** Runs its part of an epoch. When this throws, the state is lost. */
    public List<SinkRows> run(long epoch, long processingTimeMillis, Channel channel) {
        messages.deliver();
        messages.beginEpoch(channel);
        try {
            dataflow.runLevels(epoch, processingTimeMillis, inputs, () -> {});
        } catch (MemoryFullException e) {
            List<NodeCounters> counters = dataflow.counters();
            throw MemoryShare.outgrown(counters, counters);
        }
        lastInputs = List.copyOf(inputs);
        inputs.clear();
        records.endEpoch(log);
        messages.endEpoch(id);
        dataflow.endEpoch();
        List<SinkRows> written = new ArrayList<>();
        for (GraphNode.SinkNode sink : graph.sinks()) {
            for (Instance instance : instances.of(sink.index())) {
                List<BatchStore.Held> batches = new ArrayList<>();
                OperatorOfSink operator = instance.sink();
                if (operator != null && operator.takeStaged(batches) != null) {
                    written.add(new SinkRows(sink, instance.id(), KeptRows.read(batches)));
                }
            }
        }
        return written;
    }

    /** The rows of the last epoch that could not be computed. They do not name their events; {@link SliceInput} does that. */
    public List<DeadLetter> takeDeadLetters() {
        List<DeadLetter> letters = dataflow.takeDeadLetters(lastInputs);
        lastInputs = List.of();
        return letters;
    }

    List<RejectedRow> takeRejected() {
        lastInputs = List.of();
        return dataflow.takeRejected();
    }

    /** How far event time has come at the instances of a sink that run here. */
    public Watermarks.Summary sinkTime(int sink) {
        Watermarks time = new Watermarks();
        instances.running(sink).forEach(instance -> time.add(instance.outputWatermarkMillis(), instance.isIdle()));
        return time.summary();
    }

    /** See {@link Dataflow#leftOutRows}. */
    public Map<String, Long> leftOutRows() {
        return dataflow.leftOutRows();
    }

    /** See {@link Dataflow#lostEvents}. */
    public Map<String, Long> lostEvents() {
        return dataflow.lostEvents();
    }

    /** Of the nodes that have instances here. */
    public List<NodeCounters> counters() {
        return dataflow.counters().stream()
                .filter(node -> !instances.running(node.index()).isEmpty())
                .toList();
    }

    public List<SplitCounters> splitCounters() {
        return dataflow.splitCounters();
    }

    /** Its state between two epochs. The bytes have to be taken before the next one. */
    public List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        for (Exchange exchange : exchanges) {
            if (receives(exchange)) {
                parts.add(new Part(
                        PartName.of(exchange.edge()),
                        0,
                        0,
                        out -> out.write(dataflow.parts().ofExchange(exchange).toBytes())));
            }
        }
        for (GraphNode node : graph.nodes()) {
            for (Instance instance : instances.running(node.index())) {
                parts.add(new Part(
                        new PartName(node.index(), instance.id(), 0),
                        instance.runs(),
                        instance.operator().stateBytes(),
                        dataflow.parts().writing(dataflow.epoch(), instance)));
            }
        }
        return parts;
    }

    @Override
    public void close() {
        dataflow.close();
    }
}
