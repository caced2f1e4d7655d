package io.millrace.engine.job;

import io.millrace.data.Batch;
import io.millrace.data.BatchCodec;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.LogEnds;
import io.millrace.dataflow.MaintainedSink;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.StagedOutput;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.run.CloseSteps;
import io.millrace.engine.run.FailedEvents;
import io.millrace.engine.run.NetOutput;
import io.millrace.engine.run.TableCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Some sinks of one pipeline, under one name: those of the tail have the pipeline's, as in the server, and those of a lane or a further writer one of their own.
 * A commit has whole epochs, and the number of the last. Used by the {@link DeliveryThread}, except for {@link #close}.
 */
final class SinkWriters implements AutoCloseable {
    private static final long LOOK_MILLIS = 100;
    private static final int LOOKS_BETWEEN_REPORTS = 30;

    private final JobPipeline pipeline;
    private final int index;
    private final Graph graph;
    private final Lineage lineage;
    private final BatchCodec codec;
    private final DeadLetters deadLetters;
    private final Map<Integer, Writer> writers = new TreeMap<>();
    private final List<CompletableFuture<Void>> commits = new ArrayList<>();
    private boolean hasCaughtUp;
    private boolean hasFinished;

    private static final class Writer {
        final GraphNode.SinkNode node;
        final Sink sink;

        @Nullable
        SinkWriter encoder;

        /** The last epoch of the job that the destination has. */
        long delivered;

        long watermarkMillis = Watermarks.UNKNOWN;
        boolean tracksEnds;
        boolean remembers;

        /** Whether its next commit records the epoch, even without rows. */
        boolean standsForOthers;

        Writer(GraphNode.SinkNode node, Sink sink) {
            this.node = node;
            this.sink = sink;
        }
    }

    /** Told what a delivery has been waiting for. */
    @FunctionalInterface
    interface Waiting {
        void report(String destination) throws InterruptedException;
    }

    /** @param suffix of the name under which it writes */
    SinkWriters(JobPlan plan, int index, List<GraphNode.SinkNode> nodes, String suffix) {
        this.pipeline = plan.pipeline(index);
        this.index = index;
        this.graph = plan.graph(index);
        this.lineage = new Lineage(pipeline.name() + suffix, pipeline.lineage().id());
        this.codec = plan.newCodec();
        this.deadLetters = pipeline.deadLetters().get();
        nodes.forEach(node -> writers.put(node.index(), new Writer(node, plan.createSink(node))));
    }

    /**
     * Opens the sinks, and fences their previous writers.
     *
     * @param restoredEpoch the job's last epoch in the state that it has started from
     * @param arrived the last one that is known to be at the destinations that do not remember
     */
    void open(long restoredEpoch, long arrived) {
        join(writers.values().stream().map(writer -> writer.sink).toList());
        for (Writer writer : writers.values()) {
            if (writer.sink instanceof MaintainedSink table
                    && pipeline.tables().maintained().contains(writer.node.table())) {
                call(writer, table::create);
            }
            call(writer, writer.sink::open);
        }
        for (Writer writer : writers.values()) {
            Lineage own = lineage.ofInsert(graph.sinksOf(writer.node.table()).indexOf(writer.node) + 1);
            OptionalLong remembered = TableCalls.write(writer.node.table(), () -> writer.sink.resume(own));
            writer.remembers = remembered.isPresent();
            writer.delivered = remembered.isPresent()
                    ? remembered.getAsLong() - pipeline.position().epoch()
                    : arrived;
            requireNotAhead("table " + writer.node.table(), writer.delivered, restoredEpoch);
            writer.tracksEnds = pipeline.tables().written().containsKey(writer.node.table())
                    && TableCalls.write(writer.node.table(), writer.sink::trackEnds);
        }
    }

    /** See {@link Sink#join}. */
    static void join(List<Sink> sinks) {
        List<Sink> leaders = new ArrayList<>();
        for (Sink sink : sinks) {
            if (leaders.stream().noneMatch(sink::join)) {
                leaders.add(sink);
            }
        }
    }

    /** A job does not repeat its epochs with the same input, so an older state would lose or repeat rows. */
    static void requireNotAhead(String destination, long delivered, long restoredEpoch) {
        if (delivered == JobStatus.Point.TAKEN_BACK) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "This job has been taken back from its cluster",
                    "Delete its FlinkDeployment, or deploy the files again.",
                    null);
        } else if (delivered > restoredEpoch) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "The job has started from a state of epoch " + restoredEpoch + ", but " + destination
                            + " already has epoch " + delivered,
                    "Start it from its newest checkpoint, or rebuild it with 'millrace deploy --begin-anew'.",
                    null);
        }
    }

    /**
     * Precedes a {@link #commit} of one of several writers. The first one records every epoch in which any has rows, since a later writer of
     * the whole table asks only for its name.
     */
    void expect(int number, WriteOrder order) {
        for (Writer writer : writers.values()) {
            Map<Integer, Long> others = new TreeMap<>();
            order.rows().stream()
                    .filter(each -> each.isFor(index, writer.node.index()) && each.writer() != number)
                    .forEach(each ->
                            others.put(each.writer(), pipeline.position().epoch() + each.epoch()));
            long previous = order.earlierRows().stream()
                    .filter(each -> each.isFor(index, writer.node.index()))
                    .mapToLong(each -> pipeline.position().epoch() + each.epoch())
                    .max()
                    .orElse(-1);
            writer.sink.expectWriters(number, previous, others);
            writer.standsForOthers = number == 0 && writer.remembers && !others.isEmpty();
        }
    }

    /** Hands its sinks what they lack of some entries; {@link #await} has to follow. */
    void commit(
            List<PendingOutput.Entry> entries,
            long epoch,
            long clockMillis,
            Map<Integer, Watermarks.Summary> times,
            boolean hasEnded) {
        for (PendingOutput.Entry entry : entries) {
            if (entry.pipeline() == index
                    && entry.sink() != PendingOutput.DEAD_LETTERS
                    && !writers.containsKey(entry.sink())) {
                throw new IllegalStateException(lineage.pipeline() + " has got rows for a sink that it does not write");
            }
        }
        for (Writer writer : writers.values()) {
            write(
                    writer,
                    entries.stream()
                            .filter(entry -> entry.pipeline() == index
                                    && entry.sink() == writer.node.index()
                                    && entry.epoch() > writer.delivered)
                            .toList());
            StagedOutput staged = writer.encoder == null ? null : writer.encoder.stage();
            if (staged != null || (writer.standsForOthers && epoch > writer.delivered)) {
                commits.add(TableCalls.write(
                        writer.node.table(),
                        () -> writer.sink.commit(
                                pipeline.position().epoch() + epoch,
                                Stream.<StagedOutput>ofNullable(staged).toList())));
            }
            writer.delivered = Math.max(writer.delivered, epoch);
        }
        for (Writer writer : writers.values()) {
            Watermarks time = new Watermarks();
            time.add(times.getOrDefault(writer.node.index(), Watermarks.Summary.NONE));
            writer.watermarkMillis =
                    hasEnded ? Watermarks.END_OF_INPUT : time.combined(writer.watermarkMillis, () -> false);
            call(writer, () -> writer.sink.advanceTime(writer.watermarkMillis, clockMillis));
        }
    }

    /** The results between the epochs of a commit need not have been the query's answer, so they are left out. */
    private void write(Writer writer, List<PendingOutput.Entry> entries) {
        Stream<Batch> changes = entries.stream().map(entry -> codec.decode(entry.content()));
        GraphNode.SinkRows rows = writer.node.rows();
        if (rows.isInsertOnly()
                || entries.isEmpty()
                || entries.get(0).epoch() == entries.get(entries.size() - 1).epoch()) {
            changes.forEachOrdered(batch -> encoder(writer).write(batch));
        } else {
            boolean hasOnlyLastChanges = pipeline.tables().folded().contains(writer.node.table());
            NetOutput.fold(
                    hasOnlyLastChanges ? new GraphNode.SinkRows(rows.type(), rows.key(), false) : rows,
                    changes,
                    batch -> encoder(writer).write(batch));
        }
    }

    private static SinkWriter encoder(Writer writer) {
        SinkWriter encoder = writer.encoder == null ? writer.sink.createWriter() : writer.encoder;
        writer.encoder = encoder;
        return encoder;
    }

    /** Waits until the destinations have all that was committed. Returns, by table, how many rows they have refused. */
    Map<String, Long> await(Waiting waiting) throws Exception {
        CompletableFuture<Void> all = CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new));
        commits.clear();
        for (int looks = 1; !isDone(all); looks++) {
            if (looks % LOOKS_BETWEEN_REPORTS == 0) {
                waiting.report(writers.values().stream()
                        .map(writer -> writer.sink.waitingFor())
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse("the sinks of " + pipeline.name() + " to acknowledge rows"));
            }
        }
        Map<String, Long> refused = new TreeMap<>();
        for (Writer writer : writers.values()) {
            List<DeadLetter> letters = writer.sink.takeRefused();
            if (!letters.isEmpty()) {
                FailedEvents.check(graph, letters);
                deadLetters.accept(letters);
                refused.merge(writer.node.table(), (long) letters.size(), Long::sum);
            }
        }
        return refused;
    }

    private boolean isDone(CompletableFuture<Void> all) throws Exception {
        for (Writer writer : writers.values()) {
            if (!all.isDone() && writer.sink.gathers()) {
                call(writer, writer.sink::deliverGathered);
            }
        }
        try {
            all.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    /** Makes the pipeline's dead letters among some entries durable, unless their epoch has arrived. */
    void sendDeadLetters(List<PendingOutput.Entry> entries, long arrived) throws Exception {
        long delivered =
                writers.values().stream().mapToLong(writer -> writer.delivered).reduce(arrived, Math::max);
        for (PendingOutput.Entry entry : entries) {
            if (entry.pipeline() == index && entry.sink() == PendingOutput.DEAD_LETTERS && entry.epoch() > delivered) {
                deadLetters.accept(List.of(Message.parse(entry.content(), DeadLetter[].class)));
            }
        }
    }

    /** Follows {@link #await}: tells the sinks how far the input is, and returns, by topic, where its served tables end. */
    Map<String, JobStatus.Table> reached(TailCheckpoint checkpoint) {
        if (checkpoint.hasCaughtUp() && !hasCaughtUp) {
            hasCaughtUp = true;
            writers.values().forEach(writer -> call(writer, writer.sink::caughtUp));
        }
        if (checkpoint.hasEnded() && !hasFinished) {
            hasFinished = true;
            writers.values().forEach(writer -> call(writer, writer.sink::finish));
        }
        Map<String, JobStatus.Table> tables = new TreeMap<>();
        for (Writer writer : writers.values()) {
            LogEnds ends = writer.tracksEnds
                    ? writer.sink.endsAfter(pipeline.position().epoch() + checkpoint.epoch())
                    : null;
            if (ends != null) {
                tables.merge(
                        pipeline.tables().written().get(writer.node.table()),
                        new JobStatus.Table(ends, writer.watermarkMillis),
                        JobStatus.Table::and);
            }
        }
        return tables;
    }

    private static void call(Writer writer, DeliveryThread.Work work) {
        TableCalls.write(writer.node.table(), () -> {
            work.run();
            return true;
        });
    }

    @Override
    public void close() {
        List<Runnable> steps = new ArrayList<>();
        for (Writer writer : writers.values()) {
            Optional.ofNullable(writer.encoder).ifPresent(encoder -> steps.add(encoder::close));
            steps.add(writer.sink::close);
        }
        steps.add(deadLetters::close);
        CloseSteps.runAll(steps);
    }
}
