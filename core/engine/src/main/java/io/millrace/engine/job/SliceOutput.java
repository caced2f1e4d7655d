package io.millrace.engine.job;

import io.millrace.data.Batch;
import io.millrace.data.BatchCodec;
import io.millrace.dataflow.DeadLetter;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.FailedEvents;
import io.millrace.engine.run.GraphSlice;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Routes the rows of one slice's sinks to downstream pipelines, and to the task that delivers them. */
final class SliceOutput implements AutoCloseable {
    /** The changes of one table may take this fraction of the budget before they are sent on. */
    private static final int FOLDED_DIVISOR = 32;

    private static final long MIN_FOLDED_BYTES = 1 << 20;

    private final Stage.Context context;
    private final JobPlan plan;
    private final int pipeline;
    private final BatchCodec codec;
    private final List<TableLink> links;
    private final WriterLayout writers;
    private final Map<Integer, LastChanges> folded = new TreeMap<>();
    private final Map<Integer, Watermarks.Summary> sentTimes = new HashMap<>();
    private final Map<Integer, DiscardingSink> discarding = new TreeMap<>();
    private long deadLetters;

    SliceOutput(Stage.Context context, int pipeline) {
        this.context = context;
        this.plan = context.plan();
        this.pipeline = pipeline;
        this.codec = context.codec();
        this.writers = WriterLayout.of(plan, pipeline);
        this.links =
                plan.links().stream().filter(link -> link.writer() == pipeline).toList();
        long maxBytes = Math.max(MIN_FOLDED_BYTES, context.budget().limitBytes() / FOLDED_DIVISOR);
        for (GraphNode.SinkNode sink : plan.graph(pipeline).sinks()) {
            if (plan.pipeline(pipeline).tables().folded().contains(sink.table())) {
                folded.put(sink.index(), new LastChanges(sink.rows(), maxBytes));
            }
        }
    }

    void send(long epoch, GraphSlice.SinkRows rows) {
        int sink = rows.sink().index();
        int lane = plan.laneOf(pipeline, rows.instance());
        LastChanges changes = folded.get(sink);
        boolean isDivided = plan.isSinkDivided(pipeline, sink);
        for (Batch batch : rows.batches()) {
            for (TableLink link : links) {
                if (link.columnsBySink().containsKey(sink)) {
                    sendToReader(
                            link, Message.Type.LINK_ROWS, batch.size(), LinkedInput.rows(link, rows, batch, codec));
                }
            }
            if (plan.discardsRows(pipeline, sink)) {
                discarding
                        .computeIfAbsent(sink, first -> new DiscardingSink(plan, pipeline, sink))
                        .write(batch);
            } else if (isDivided) {
                context.deliveries().add(lane, PendingOutput.rows(pipeline, sink, epoch, batch, codec));
            } else if (changes == null) {
                sendToWriters(sink, lane, epoch, batch);
            } else if (!changes.add(epoch, batch)) {
                flush(sink, changes);
            }
        }
    }

    void endEpoch(long epoch, GraphSlice slice) {
        discarding.values().forEach(sink -> sink.commit(epoch));
        sendTimes(slice);
    }

    /** Tells the readers of its tables how far event time has come. */
    private void sendTimes(GraphSlice slice) {
        Map<Integer, Watermarks.Summary> times = new HashMap<>();
        for (TableLink link : links) {
            for (int sink : link.columnsBySink().keySet()) {
                Watermarks.Summary time = times.computeIfAbsent(sink, slice::sinkTime);
                if (!time.equals(sentTimes.getOrDefault(sink, Watermarks.Summary.NONE))) {
                    sendToReader(
                            link, Message.Type.LINK_TIME, 0, LinkedInput.time(link, sink, context.sliceId(), time));
                }
            }
        }
        sentTimes.putAll(times);
    }

    void sendDeadLetters(long epoch, List<DeadLetter> letters) {
        FailedEvents.check(plan.graph(pipeline), letters);
        if (!letters.isEmpty()) {
            deadLetters += letters.size();
            context.sendToTail(
                    Message.Type.OUTPUT, pipeline, letters.size(), PendingOutput.deadLetters(pipeline, epoch, letters));
        }
    }

    long deadLetters() {
        return deadLetters;
    }

    /** Sends on what it has kept back. */
    void flush() {
        folded.forEach(this::flush);
    }

    private void flush(int sink, LastChanges changes) {
        changes.take().forEach(change -> sendToWriters(sink, context.lanes().first(), change.epoch(), change.batch()));
    }

    private void sendToReader(TableLink link, Message.Type type, int rows, ByteBuffer body) {
        context.frames()
                .send(
                        plan.laneOfSource(link.reader(), link.source()),
                        new Message(type, plan.stageOf(link.reader(), 0), link.reader(), rows, body));
    }

    /** Rows without a key go to the writer of their lane. */
    private void sendToWriters(int sink, int lane, long epoch, Batch batch) {
        GraphNode.SinkRows rows =
                ((GraphNode.SinkNode) plan.graph(pipeline).nodes().get(sink)).rows();
        if (writers.writers() == 1) {
            context.sendToTail(
                    Message.Type.OUTPUT,
                    pipeline,
                    batch.size(),
                    PendingOutput.rows(pipeline, sink, epoch, batch, codec));
        } else if (rows.key().isEmpty()
                && !plan.pipeline(pipeline).tables().keyed().contains(tableOf(sink))) {
            sendToWriter(writers.writerOf(lane), sink, epoch, batch);
        } else {
            writers.divide(batch, rows, (part, writer) -> sendToWriter(writer, sink, epoch, part));
        }
    }

    private String tableOf(int sink) {
        return ((GraphNode.SinkNode) plan.graph(pipeline).nodes().get(sink)).table();
    }

    private void sendToWriter(int writer, int sink, long epoch, Batch batch) {
        ByteBuffer entry = PendingOutput.rows(pipeline, sink, epoch, batch, codec);
        context.frames()
                .send(
                        writers.laneOf(writer),
                        new Message(Message.Type.OUTPUT, plan.stageCount(), pipeline, batch.size(), entry));
    }

    @Override
    public void close() {
        discarding.values().forEach(DiscardingSink::close);
    }
}
