package io.millrace.engine.job;

import io.millrace.data.Batch;
import io.millrace.data.BatchCodec;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.run.GraphSlice;
import io.millrace.engine.run.InstanceId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Both ends of the messages that a {@link TableLink} needs: rows with their sender, and the watermarks of the sinks of each slice. */
final class LinkedInput {
    private static final int TIME_BYTES = 28;

    private final List<TableLink> links;
    private final BatchCodec codec;
    private final List<Rows> received = new ArrayList<>();

    /** By source, and by sink and sending slice. */
    private final Map<Integer, Map<List<Integer>, Watermarks.Summary>> times = new HashMap<>();

    private record Rows(int source, int sink, InstanceId sender, Batch batch) {}

    /** @param links those whose lane this task has */
    LinkedInput(List<TableLink> links, BatchCodec codec) {
        this.links = links;
        this.codec = codec;
    }

    static ByteBuffer rows(TableLink link, GraphSlice.SinkRows from, Batch batch, BatchCodec codec) {
        byte[] split = from.instance().split().getBytes(StandardCharsets.UTF_8);
        return codec.encode(5 * Integer.BYTES + split.length, link.convert(from.sink(), batch))
                .putInt(link.source())
                .putInt(from.sink().index())
                .putInt(from.instance().source())
                .putInt(from.instance().shard())
                .putInt(split.length)
                .put(split)
                .rewind();
    }

    static ByteBuffer time(TableLink link, int sink, int sliceId, Watermarks.Summary time) {
        return ByteBuffer.allocate(TIME_BYTES)
                .putInt(link.source())
                .putInt(sink)
                .putInt(sliceId)
                .putLong(time.smallest())
                .putInt(time.senders())
                .putInt(time.idle())
                .rewind();
    }

    void receiveRows(ByteBuffer in) {
        int source = in.getInt();
        int sink = in.getInt();
        int senderSource = in.getInt();
        int shard = in.getInt();
        byte[] split = new byte[in.getInt()];
        Batch batch = codec.decode(in.get(split));
        received.add(new Rows(
                source, sink, new InstanceId(senderSource, new String(split, StandardCharsets.UTF_8), shard), batch));
    }

    void receiveTime(ByteBuffer in) {
        times.computeIfAbsent(in.getInt(), first -> new HashMap<>())
                .put(List.of(in.getInt(), in.getInt()), new Watermarks.Summary(in.getLong(), in.getInt(), in.getInt()));
    }

    /** Gives a slice the rows of an epoch in the order that their topic would have, and then the watermarks. */
    void feed(GraphSlice slice, Set<Integer> endedSources) {
        received.sort(Comparator.comparingInt(Rows::sink).thenComparing(Rows::sender));
        for (TableLink link : links) {
            slice.openSplit(link.source(), link.split());
            for (Rows rows : received) {
                if (rows.source() == link.source()) {
                    slice.add(link.source(), link.split(), rows.batch());
                }
            }
            Watermarks time = new Watermarks();
            times.getOrDefault(link.source(), Map.of()).values().forEach(time::add);
            slice.advanceWatermark(
                    link.source(),
                    endedSources.contains(link.source())
                            ? Watermarks.END_OF_INPUT
                            : time.combined(Watermarks.UNKNOWN, () -> false));
        }
        received.clear();
    }
}
