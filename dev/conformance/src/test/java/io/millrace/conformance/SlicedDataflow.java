package io.millrace.conformance;

import io.millrace.data.BatchCodec;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.Dataflow;
import io.millrace.engine.run.DataflowPosition;
import io.millrace.engine.run.DataflowSnapshot;
import io.millrace.engine.run.GraphSlice;
import io.millrace.engine.run.InstanceId;
import io.millrace.engine.run.Lanes;
import io.millrace.engine.run.PartName;
import io.millrace.spill.MemoryBudget;
import io.millrace.spill.SpillFile;
import io.millrace.state.StateInput;
import io.millrace.state.StateOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.flink.types.Row;

/**
 * A graph that runs as {@link GraphSlice slices}, as on a cluster. Each level is cut into random ranges of lanes, the slices of a level run in a
 * random order, and now and then the state moves into other slices. A shard then comes from its last snapshot and the log since.
 */
final class SlicedDataflow implements AutoCloseable {
    private static final int MAX_SLICES_OF_LEVEL = 3;
    private static final int EPOCHS_BETWEEN_MOVES = 6;

    private final Graph graph;
    private final MemoryBudget budget;
    private final Random random;
    private final BatchCodec codec = new BatchCodec(SlicedDataflow.class.getClassLoader());
    private final Set<Integer> endedSources = new TreeSet<>();
    private final Map<String, Integer> laneOfSplit = new HashMap<>();
    private List<Placed> slices = new ArrayList<>();
    private final Lanes all;
    private DataflowPosition position;

    /** By level and lane. */
    private final Map<List<Integer>, Shard> shards = new LinkedHashMap<>();

    private record Shard(List<StateOutput> snapshot, List<byte[]> log) {}

    private record Placed(int level, Lanes lanes, GraphSlice slice) {}

    /** What an epoch has given: by sink, its rows in order; and the number of dead letters. */
    record Result(Map<Integer, List<Row>> rows, int deadLetters) {}

    /** Starts from the state of a dataflow of the same graph. */
    SlicedDataflow(Graph graph, DataflowSnapshot state, MemoryBudget budget, Random random) throws IOException {
        this.graph = graph;
        this.budget = budget;
        this.random = random;
        StateInput first = state.parts().get(0).toInput();
        first.readByte();
        this.position = DataflowPosition.read(first);
        this.all = Lanes.all(position.shards() << random.nextInt(2)); // another pipeline of a job may have more shards
        restore(state.parts().subList(1, state.parts().size()));
        snapshotShards();
    }

    private void restore(List<StateOutput> parts) throws IOException {
        slices = new ArrayList<>();
        for (int level = 0; level < graph.levelCount(); level++) {
            NavigableSet<Integer> starts = new TreeSet<>(List.of(0, all.total()));
            random.ints(random.nextInt(MAX_SLICES_OF_LEVEL), 1, all.total()).forEach(starts::add);
            for (int start : starts.headSet(all.total())) {
                Lanes lanes = new Lanes(start, starts.tailSet(start + 1).first() - 1, all.total());
                GraphSlice.Setup setup = new GraphSlice.Setup("sliced", slices.size(), level, lanes, position);
                GraphSlice.Log log = (lane, record) ->
                        shards.get(List.of(setup.level(), lane)).log().add(copy(record));
                slices.add(new Placed(level, lanes, new GraphSlice(graph, setup, budget, codec, log)));
            }
        }
        for (StateOutput part : parts) {
            StateInput head = part.toInput();
            PartName name = PartName.read(graph, head.readByte(), head);
            InstanceId instance = name.instance();
            for (Placed each : slices) {
                if (each.level() == name.level(graph)
                        && (instance == null || each.lanes().contains(laneOf(instance)))) {
                    each.slice().restore(part.toInput(), file -> fileOf(part, file));
                }
            }
        }
        for (Map.Entry<List<Integer>, Shard> shard : shards.entrySet()) {
            int lane = shard.getKey().get(1);
            sliceAt(shard.getKey().get(0), lane)
                    .replay(lane, new ArrayDeque<>(shard.getValue().log())::poll);
        }
        for (Placed each : slices) {
            endedSources.forEach(each.slice()::finishSource);
        }
    }

    private static byte[] copy(ByteBuffer message) {
        byte[] bytes = new byte[message.remaining()];
        message.duplicate().get(bytes);
        return bytes;
    }

    /** Of those that have none, and of half of the others. */
    private void snapshotShards() {
        Map<List<Integer>, List<GraphSlice.Part>> byShard = new LinkedHashMap<>();
        parts(true)
                .forEach(part -> byShard.computeIfAbsent(
                                List.of(
                                        part.name().level(graph),
                                        laneOf(part.name().instance())),
                                first -> new ArrayList<>())
                        .add(part));
        byShard.forEach((key, parts) -> {
            if (!shards.containsKey(key) || random.nextBoolean()) {
                Shard old = shards.put(
                        key,
                        new Shard(parts.stream().map(GraphSlice.Part::bytes).toList(), new ArrayList<>()));
                Optional.ofNullable(old).ifPresent(shard -> shard.snapshot().forEach(StateOutput::release));
            }
        });
    }

    private Stream<GraphSlice.Part> parts(boolean ofShards) {
        return slices.stream()
                .flatMap(each -> each.slice().parts().stream())
                .filter(part -> ofShards
                        == (part.name().instance() != null && part.name().level(graph) > 0));
    }

    static SpillFile fileOf(StateOutput part, String name) {
        return part.files().stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private int laneOf(InstanceId instance) {
        return instance.shard() >= 0
                ? all.ofShard(instance.shard(), position.shards())
                : laneOfSplit.computeIfAbsent(
                        instance.source() + " " + instance.split(), first -> random.nextInt(all.total()));
    }

    private GraphSlice sliceAt(int level, int lane) {
        return slices.stream()
                .filter(each -> each.level() == level && each.lanes().contains(lane))
                .findFirst()
                .orElseThrow()
                .slice();
    }

    private GraphSlice sliceOf(int source, String split) {
        return sliceAt(0, laneOf(InstanceId.ofSplit(source, split)));
    }

    void openSplit(int source, String split, boolean hasEnded) {
        sliceOf(source, split).openSplit(source, split);
        if (hasEnded) {
            sliceOf(source, split).finishSplit(source, split);
            endedSources.add(source);
            slices.forEach(each -> each.slice().finishSource(source));
        }
    }

    Result runEpoch(long epoch, long clockMillis, List<Dataflow.Input> inputs) throws IOException {
        Map<Integer, Long> watermarks = new HashMap<>();
        slices.forEach(each -> watermarks.putAll(each.slice().exchangeWatermarks()));
        inputs.forEach(
                input -> sliceOf(input.source(), input.split()).add(input.source(), input.split(), input.rows()));
        Collections.shuffle(slices, random);
        slices.sort(Comparator.comparingInt(Placed::level));
        List<GraphSlice.SinkRows> written = new ArrayList<>();
        int deadLetters = 0;
        for (Placed each : slices) {
            each.slice().followExchanges(watermarks);
            written.addAll(each.slice()
                    .run(
                            epoch,
                            clockMillis,
                            (level, lane, size, message) ->
                                    sliceAt(level, lane).receive(lane, ByteBuffer.wrap(copy(message)))));
            deadLetters += each.slice().takeDeadLetters().size();
        }
        position = position.after(epoch - position.epoch(), clockMillis);
        if (random.nextInt(EPOCHS_BETWEEN_MOVES) == 0) {
            move();
        }
        written.sort(Comparator.comparing(GraphSlice.SinkRows::instance));
        Map<Integer, List<Row>> rows = new TreeMap<>();
        for (GraphSlice.SinkRows each : written) {
            RowSink sink = (RowSink)
                    ((GraphNode.SinkNode) graph.nodes().get(each.sink().index())).sink();
            each.batches()
                    .forEach(batch -> rows.computeIfAbsent(each.sink().index(), first -> new ArrayList<>())
                            .addAll(sink.convert(batch)));
        }
        return new Result(rows, deadLetters);
    }

    private void move() throws IOException {
        snapshotShards();
        List<StateOutput> parts = parts(false).map(GraphSlice.Part::bytes).toList();
        slices.forEach(each -> each.slice().close());
        restore(Stream.concat(parts.stream(), shards.values().stream().flatMap(shard -> shard.snapshot().stream()))
                .toList());
        parts.forEach(StateOutput::release);
    }

    @Override
    public void close() {
        shards.values().forEach(shard -> shard.snapshot().forEach(StateOutput::release));
        slices.forEach(each -> each.slice().close());
    }
}
