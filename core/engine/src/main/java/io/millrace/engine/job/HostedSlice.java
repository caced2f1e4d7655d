package io.millrace.engine.job;

import io.millrace.base.Json;
import io.millrace.data.BatchCodec;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Source;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.run.CloseSteps;
import io.millrace.engine.run.GraphSlice;
import io.millrace.engine.run.SliceInput;
import io.millrace.engine.run.SplitAlignment;
import io.millrace.engine.run.SplitCounters;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The slice of one pipeline in one task of a stage, with its input, its output and its state. */
final class HostedSlice implements AutoCloseable {
    private final Stage.Context context;
    private final JobPlan plan;
    private final int pipeline;
    private final GraphSlice slice;
    private final SliceState state;
    private final LaneFrontiers storedFrontiers;
    private final SliceOutput output;
    private final LinkedInput linked;
    private final LinkBacklog backlog;
    private final boolean reportsSplits;
    private final Map<Integer, Long> reportedWatermarks = new HashMap<>();
    private final Set<Integer> ownSources = new TreeSet<>();

    /** By checkpoint that is not known to be complete. */
    private final NavigableMap<Long, Map<Integer, Frontier>> uncommitted = new TreeMap<>();

    private Map<Integer, Frontier> frontiers = Map.of();

    /** Null except in stage 0. */
    private @Nullable SliceInput input;

    /** @param start the first round, which says where the restored state is */
    HostedSlice(Stage.Context context, int pipeline, Tick start) throws IOException {
        this.context = context;
        this.plan = context.plan();
        this.pipeline = pipeline;
        int level = plan.levelIn(pipeline, context.stage());
        BatchCodec codec = context.codec();
        JobPipeline own = plan.pipeline(pipeline);
        GraphSlice.Setup setup = new GraphSlice.Setup(
                own.name(),
                context.sliceId(),
                level,
                context.lanes(),
                own.position().after(start.epoch(), start.clockMillis()));
        this.state = new SliceState(pipeline, context.blobs(), instance -> plan.laneOf(pipeline, instance));
        this.storedFrontiers = new LaneFrontiers(plan, pipeline, context.blobs());
        this.slice = new GraphSlice(plan.graph(pipeline), setup, context.budget(), codec, state);
        this.output = new SliceOutput(context, pipeline);
        this.reportsSplits = level == 0 && new SplitAlignment(plan.graph(pipeline)).isAsked();
        List<TableLink> links = plan.links().stream()
                .filter(link -> link.reader() == pipeline
                        && plan.stageOf(pipeline, 0) == context.stage()
                        && context.lanes().contains(plan.laneOfSource(pipeline, link.source())))
                .toList();
        this.linked = new LinkedInput(links, codec);
        this.backlog = new LinkBacklog(plan, pipeline, links, storedFrontiers);
    }

    /** Restores the state, and starts to read. */
    void open(Tick start, Runnable onInput) throws IOException {
        state.restore(slice);
        JobPipeline own = plan.pipeline(pipeline);
        Optional.ofNullable(own.fill())
                .ifPresent(fill -> slice.expect(fill.after(own.position().epoch())));
        if (context.stage() != 0) {
            return;
        }
        Map<Integer, Source> sources = new TreeMap<>();
        Map<Integer, Frontier> from = new TreeMap<>();
        for (GraphNode.SourceNode node : plan.externalSources(pipeline)) {
            int index = node.index();
            if (plan.isDivided(pipeline, index) || context.lanes().contains(plan.laneOfSource(pipeline, index))) {
                Source source = plan.createSource(node);
                sources.put(index, source);
                if (plan.isDivided(pipeline, index)) {
                    source.restrictTo(split -> context.lanes().contains(plan.laneOfSplit(pipeline, index, split)));
                }
                Optional.ofNullable(storedFrontiers.frontierOf(index)).ifPresent(frontier -> from.put(index, frontier));
                if (own.tables().read().containsKey(node.table())) { // a source that was linked has had only one split
                    from.getOrDefault(index, Frontier.UNREAD)
                            .positions()
                            .keySet()
                            .forEach(split -> slice.openSplit(index, split));
                }
            }
        }
        ownSources.addAll(sources.keySet());
        long downtimeMillis = from.isEmpty() ? 0 : Math.max(1, System.currentTimeMillis() - start.clockMillis());
        input = new SliceInput(
                plan.graph(pipeline),
                sources,
                new SliceInput.Setup(own.name(), from, own.skips(), downtimeMillis, onInput));
    }

    /** In place of {@link #open}: turns the restored state into snapshots without logs. */
    void prepareExport() throws IOException {
        state.restore(slice);
        state.settle(slice);
    }

    int pipeline() {
        return pipeline;
    }

    boolean isCandidate() {
        return plan.pipeline(pipeline).isCandidate();
    }

    /** Whether an epoch belongs to the fill of its state, and takes no input. */
    boolean isFilling(Tick tick) {
        Migration.Fill fill = plan.pipeline(pipeline).fill();
        return fill != null && tick.epoch() <= fill.epochs();
    }

    /** See {@link SliceInput#completeMillis}; Long.MAX_VALUE if no result waits for that. */
    long completeMillis() {
        if (input == null || isCandidate() || !plan.followsClock()) {
            return Long.MAX_VALUE;
        }
        Set<Integer> ungated = new TreeSet<>(ownSources);
        plan.gatedSources(pipeline).forEach(source -> ungated.remove(source.index()));
        return ungated.isEmpty() ? Long.MAX_VALUE : input.completeMillis(ungated);
    }

    GraphSlice slice() {
        return slice;
    }

    @Nullable
    SliceInput input() {
        return input;
    }

    void receive(int lane, Message message) {
        switch (message.type()) {
            case SLICE -> slice.receive(lane, message.body());
            case LINK_ROWS -> linked.receiveRows(message.body());
            case LINK_TIME -> linked.receiveTime(message.body());
            default -> throw new IllegalStateException("a slice takes no message of type " + message.type());
        }
    }

    /** Takes what any round says. */
    void follow(Tick tick) {
        Tick.ForPipeline own = tick.of(pipeline);
        own.endedSources().forEach(slice::finishSource);
        slice.setLoadingTables(own.isLoadingTables());
        slice.setWakesIdleSplits(own.wakesIdleSplits());
        slice.followExchanges(own.exchangeWatermarks());
        if (input != null) {
            input.holdBack(own.heldSplits(), own.heldSources());
        }
    }

    /** Runs an epoch, whose rows from outside it has been given. */
    void run(Tick tick) throws InterruptedException {
        boolean readsBacklog = tick.backlogOf() == pipeline && !backlog.isEmpty();
        if (readsBacklog) {
            backlog.feed(slice);
        }
        linked.feed(slice, tick.of(pipeline).endedSources());
        long begunNanos = System.nanoTime();
        List<GraphSlice.SinkRows> written = slice.run(
                plan.pipeline(pipeline).position().epoch() + tick.epoch(),
                tick.clockMillis(),
                (level, lane, rows, body) -> context.frames()
                        .send(
                                lane,
                                new Message(Message.Type.SLICE, plan.stageOf(pipeline, level), pipeline, rows, body)));
        state.addWork(System.nanoTime() - begunNanos);
        if (isFilling(tick)) {
            state.requireSnapshots();
        }
        output.sendDeadLetters(tick.epoch(), readsBacklog ? backlog.endEpoch(slice) : takeDeadLetters());
        written.forEach(rows -> output.send(tick.epoch(), rows));
        output.endEpoch(tick.epoch(), slice);
    }

    private List<DeadLetter> takeDeadLetters() {
        return input == null ? slice.takeDeadLetters() : input.takeDeadLetters(slice);
    }

    Report.OfPipeline report(Tick tick) {
        Map<Integer, Long> moved = new HashMap<>();
        if (context.lanes().contains(0)) {
            slice.exchangeWatermarks().forEach((exchange, millis) -> {
                if (millis
                        != reportedWatermarks
                                .getOrDefault(exchange, Watermarks.UNKNOWN)
                                .longValue()) {
                    moved.put(exchange, millis);
                }
            });
            reportedWatermarks.putAll(moved);
        }
        if (input == null) {
            return new Report.OfPipeline(
                    Set.of(),
                    Set.of(),
                    moved,
                    reportsSplits ? slice.splitCounters() : List.of(),
                    slice.idleness(),
                    !backlog.isEmpty());
        }
        Set<Integer> unread = tick.kind() == Tick.Kind.RUN ? input.unreadSources() : ownSources;
        return new Report.OfPipeline(
                input.openSources(),
                unread,
                moved,
                reportsSplits ? slice.splitCounters() : List.of(),
                slice.idleness(),
                false);
    }

    /** Sends the tail its part of a checkpoint. */
    void beforeCheckpoint() {
        output.flush();
        frontiers = input == null ? Map.of() : input.frontiers();
        byte[] json = Json.bytes(progress());
        context.sendToTail(
                Message.Type.PROGRESS,
                pipeline,
                0,
                ByteBuffer.allocate(Integer.BYTES + json.length)
                        .putInt(context.sliceId())
                        .put(json)
                        .rewind());
    }

    private PipelineProgress progress() {
        Map<Integer, Watermarks.Summary> times = new TreeMap<>();
        plan.graph(pipeline).sinks().forEach(sink -> times.put(sink.index(), slice.sinkTime(sink.index())));
        SliceInput own = input;
        List<Source> sources =
                own == null ? List.of() : ownSources.stream().map(own::source).toList();
        return new PipelineProgress(
                slice.counters(),
                splits(),
                slice.leftOutRows(),
                slice.lostEvents(),
                times,
                output.deadLetters(),
                sources.stream()
                        .map(Source::waitingFor)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null),
                sources.stream()
                        .map(Source::problem)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null));
    }

    private List<PipelineProgress.Split> splits() {
        SliceInput own = input;
        Map<Integer, Map<String, Long>> lags = new HashMap<>();
        List<PipelineProgress.Split> splits = new ArrayList<>();
        for (SplitCounters split : slice.splitCounters()) {
            splits.add(
                    own == null
                            ? new PipelineProgress.Split(split, null, 0, 0L)
                            : new PipelineProgress.Split(
                                    split,
                                    own.source(split.source()).logId(split.split()),
                                    frontiers
                                            .getOrDefault(split.source(), Frontier.UNREAD)
                                            .positions()
                                            .getOrDefault(split.split(), 0L),
                                    lags.computeIfAbsent(split.source(), own::lag)
                                            .get(split.split())));
        }
        return splits;
    }

    void checkpoint(long id) {
        state.save(slice);
        storedFrontiers.save(frontiers);
        backlog.save();
        uncommitted.put(id, frontiers);
    }

    void checkpointCompleted(long id) {
        Map.Entry<Long, Map<Integer, Frontier>> newest = uncommitted.floorEntry(id);
        if (newest != null && input != null) {
            input.commit(newest.getValue());
        }
        uncommitted.headMap(id, true).clear();
    }

    @Override
    public void close() {
        CloseSteps.runAll(
                input == null
                        ? List.of(backlog::close, slice::close, output::close)
                        : List.of(input::close, slice::close, output::close));
    }
}
