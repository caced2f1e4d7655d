package io.millrace.engine.run;

import io.millrace.dataflow.EpochClock;
import io.millrace.engine.graph.Graph;
import io.millrace.spill.LengthPrefixed;
import io.millrace.state.StateOutput;
import java.io.ByteArrayInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Records what the shards of a {@link GraphSlice} get, lane by lane, and runs them again from such records. A lane's parts and its records
 * since then give its present state, in any slice that has the lane.
 *
 * <p>A record is a {@linkplain SliceMessages message} with rows, or ends an epoch. The latter has a byte 0, the clock, the time of each
 * exchange and forward sender, and the results of external calls. An epoch in which nothing runs in a lane has no record there.
 */
final class SliceLog {
    private static final byte END_OF_EPOCH = 0;

    private final Dataflow dataflow;
    private final SliceMessages messages;
    private final Collection<Exchange> exchanges;
    private final Map<Integer, Shard> byLane = new TreeMap<>();

    private static final class Shard {
        /** In the order of their nodes. */
        final List<Instance> running = new ArrayList<>();

        /** They run in other slices, and carry the time of their forward edges to this level. */
        final List<Instance> senders = new ArrayList<>();

        /** They run in other slices, and collect the rows of forward edges from this level. */
        final List<Instance> receivers = new ArrayList<>();

        long loggedRuns;

        /** Whether an instance has run since the last call. */
        boolean takeHasRun() {
            long before = loggedRuns;
            loggedRuns = 0;
            for (Instance instance : running) {
                loggedRuns += instance.runs();
            }
            return loggedRuns != before;
        }
    }

    /** The dataflow has all its shards, and no split yet. */
    SliceLog(Graph graph, Placement placement, Dataflow dataflow, SliceMessages messages) {
        this.dataflow = dataflow;
        this.messages = messages;
        Instances instances = dataflow.instances();
        this.exchanges = instances.exchanges();
        for (int node = 0; node < graph.nodes().size(); node++) {
            boolean sendsHere = graph.outputs(node).stream()
                    .anyMatch(edge -> edge.isForward() && placement.runs(graph.level(edge.to())));
            for (Instance instance : instances.of(node)) {
                Shard shard = byLane.computeIfAbsent(
                        placement.lanes().ofShard(instance.id().shard(), instances.shards()), first -> new Shard());
                if (placement.runs(graph.level(node))) {
                    shard.running.add(instance);
                } else if (sendsHere) {
                    shard.senders.add(instance);
                } else if (graph.level(node) > placement.level()) {
                    shard.receivers.add(instance);
                }
            }
        }
    }

    /** Called when an epoch has run. */
    void endEpoch(GraphSlice.Log log) {
        byLane.forEach((lane, shard) -> {
            if (shard.takeHasRun()) {
                log.append(lane, ByteBuffer.wrap(endOfEpoch(shard)));
            }
        });
    }

    private byte[] endOfEpoch(Shard shard) {
        return StateOutput.of(out -> {
                    out.writeByte(END_OF_EPOCH);
                    writeTime(shard, out);
                    for (Instance instance : shard.running) {
                        RecordedCalls calls = instance.calls();
                        if (calls != null) {
                            LengthPrefixed.write(Objects.requireNonNullElse(calls.take(), new byte[0]), out);
                        }
                    }
                })
                .toBytes();
    }

    private void writeTime(Shard shard, DataOutput out) throws IOException {
        EpochClock clock = shard.running.get(0).clock();
        out.writeLong(clock.epoch());
        out.writeLong(clock.processingTimeMillis());
        out.writeBoolean(clock.isLoadingTables());
        for (Exchange exchange : exchanges) {
            out.writeLong(exchange.watermarkMillis());
            out.writeBoolean(exchange.isIdle());
        }
        for (Instance sender : shard.senders) {
            out.writeLong(sender.outputWatermarkMillis());
            out.writeBoolean(sender.isIdle());
        }
    }

    private void readTime(Shard shard, DataInput in) throws IOException {
        dataflow.setClock(in.readLong(), in.readLong());
        dataflow.setLoadingTables(in.readBoolean());
        for (Exchange exchange : exchanges) {
            exchange.restoreWatermark(in.readLong(), in.readBoolean());
        }
        for (Instance sender : shard.senders) {
            long watermarkMillis = in.readLong();
            sender.restoreTime(watermarkMillis, watermarkMillis, in.readBoolean());
        }
    }

    /** Runs the epochs of one lane again, without output. All lanes share the clock and the exchanges, so it resets those afterwards. */
    void replay(int lane, GraphSlice.Records records) throws IOException {
        Shard shard = Objects.requireNonNull(byLane.get(lane), "only a lane with a shard has a log");
        StateOutput present = StateOutput.of(out -> writeTime(shard, out));
        exchanges.forEach(Exchange::refreshSenders);
        for (byte[] record = records.next(); record != null; record = records.next()) {
            if (record[0] == END_OF_EPOCH) {
                replayEpoch(shard, new DataInputStream(new ByteArrayInputStream(record, 1, record.length - 1)));
            } else {
                messages.receive(lane, ByteBuffer.wrap(record));
            }
        }
        readTime(shard, present.toInput());
        var unused = shard.takeHasRun();
    }

    private void replayEpoch(Shard shard, DataInput record) throws IOException {
        readTime(shard, record);
        for (Instance instance : shard.running) {
            RecordedCalls calls = instance.calls();
            if (calls != null) {
                calls.answer(LengthPrefixed.read(record));
            }
        }
        messages.deliver();
        shard.running.forEach(instance -> instance.run(OperatorTimer.start()));
        discardOutput(shard);
        dataflow.endEpoch();
    }

    private void discardOutput(Shard shard) {
        for (Instance instance : shard.running) {
            var unused = instance.takeRejected();
            Optional.ofNullable(instance.calls()).ifPresent(RecordedCalls::take);
            Optional.ofNullable(instance.sink()).ifPresent(sink -> sink.takeStaged(new ArrayList<>()));
        }
        shard.receivers.forEach(receiver -> receiver.drainInbox((batch, input) -> {}));
    }
}
