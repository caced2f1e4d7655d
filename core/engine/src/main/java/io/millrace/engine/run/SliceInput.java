package io.millrace.engine.run;

import io.millrace.base.Pacer;
import io.millrace.data.Batch;
import io.millrace.data.ErrorCode;
import io.millrace.data.Limits;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceReader;
import io.millrace.engine.align.Cut;
import io.millrace.engine.align.SplitState;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.Transition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the splits of a {@link GraphSlice} of level 0, and keeps their positions. Used by one thread, except for {@link #commit}. */
public final class SliceInput implements AutoCloseable {
    private static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Graph graph;
    private final Set<Integer> sources;
    private final SourceFeeds feeds = new SourceFeeds();
    private final SourceReaders readers;
    private final FrontierTracker positions = new FrontierTracker();
    private final CatchUp catchUp;
    private final Set<Integer> ended = new TreeSet<>();
    private SourceFeeds.Taken taken = SourceFeeds.Taken.NOTHING;
    /** By source and split; null until it is needed. */
    private @Nullable InputProbe<Map<Integer, Map<String, Long>>> probe;

    private long completeMillis = Long.MIN_VALUE;
    private long probedNanos = System.nanoTime() - PROBE_NANOS;

    /**
     * @param from where the sources were, by index; one that is missing starts as its table says
     *
     * @param downtimeMillis see {@link SplitOutput#downtimeMillis}
     * @param onChange called, under a lock, when a reader has handed something over
     */
    public record Setup(
            String name,
            Map<Integer, Frontier> from,
            List<Transition.Skip> skips,

            long downtimeMillis,
            Runnable onChange) {}

    /** In place of a source that is read elsewhere. */
    private static final class Absent implements Source {
        @Override
        public List<SourceReader> createReaders(Map<String, Long> positions) {
            return List.of();
        }

        @Override
        public void close() {}
    }

    /** @param own by index, the sources to read; they are closed with this */
    public SliceInput(Graph template, Map<Integer, Source> own, Setup setup) {
        this.graph = template.withSources(node -> own.getOrDefault(node.index(), new Absent()));
        this.sources = new TreeSet<>(own.keySet());
        this.readers = new SourceReaders(graph, feeds, new SourcePacing(Pacer.OF_PROCESS, Limits.EPOCH_ROWS));
        this.catchUp = new CatchUp(graph, feeds, System.currentTimeMillis());
        try {
            start(setup);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void start(Setup setup) {
        feeds.onChange(setup.onChange());
        feeds.skip(setup.skips());
        feeds.watchLosses((split, reason) -> failAtLoss(reason), setup.downtimeMillis());
        feeds.keepRowPositions();
        positions.restore(setup.from());
        setup.from().forEach((source, at) -> {
            node(source).source().recall(at.notes(), at.positions().keySet());
            Set<String> replaced = TableCalls.read(
                    node(source).table(), () -> node(source).source().replaced(at.lastEvents()));
            if (!replaced.isEmpty()) {
                failAtLoss("the log of " + String.join(", ", new TreeSet<>(replaced))
                        + " was truncated, and has other events now");
            }
        });
        readers.create(source -> positions.start(source, List.of()));
        readers.start(setup.name());
    }

    private static void failAtLoss(String reason) {
        throw new MillraceException(
                ErrorCode.DATA,
                "The job cannot continue, because " + reason,
                "Take it back with 'millrace deploy --to here', where you can accept the loss, or rebuild it with --begin-anew.",
                null);
    }

    private GraphNode.SourceNode node(int source) {
        return (GraphNode.SourceNode) graph.nodes().get(source);
    }

    private @Nullable String logId(SplitName split) {
        return node(split.source()).source().logId(split.split());
    }

    /** What has been read ahead; null until every reader has opened its splits. Throws what a reader has failed with. */
    public @Nullable List<SplitState> ahead() {
        Throwable failure = feeds.failure();
        if (failure != null) {
            throw failure instanceof MillraceException known
                    ? known
                    : new MillraceException(ErrorCode.IO, "Reading failed: " + failure.getMessage(), null, failure);
        }
        CutInput.Ahead ahead = feeds.ahead(Limits.EPOCH_ROWS, this::logId);
        return ahead == null ? null : ahead.splits();
    }

    /** Epochs take nothing of these splits and sources, unless a cut requires it. */
    public void holdBack(Set<SplitName> splits, Set<Integer> wholeSources) {
        Set<SplitName> held = new HashSet<>(splits);
        wholeSources.forEach(
                source -> feeds.positions(source).keySet().forEach(split -> held.add(new SplitName(source, split))));
        feeds.holdBack(held);
    }

    /** How far an attempt to take a cut has come. */
    public enum Outcome {
        /** Nothing was taken, because the readers have yet to reach the cut. */
        WAITING,
        /** Some of it was taken; the rest does not fit into memory. */
        PARTIAL,
        COMPLETE
    }

    /** Takes the input of the next epoch, unless it has to wait for it. */
    public Outcome take(Cut cut) {
        SourceFeeds.Toward step = feeds.takeToward(cut, Limits.EPOCH_ROWS, Limits.EPOCH_ROWS, this::logId);
        if (step == null) {
            return Outcome.WAITING;
        }
        taken = step.taken();
        if (!step.isComplete()) {
            feeds.abandonCut();
        }
        return step.isComplete() ? Outcome.COMPLETE : Outcome.PARTIAL;
    }

    /** In place of waiting any longer: takes what is there of a cut. */
    public void takeAvailable(Cut cut) {
        List<CutInput.Queue> known = Objects.requireNonNullElse(feeds.queues(), List.<CutInput.Queue>of()).stream()
                .filter(queue -> cut.limits().containsKey(queue.split())
                        || !cut.tableSources().contains(queue.split().source()))
                .toList();
        taken = feeds.takeWithin(cut.limits(), Limits.EPOCH_ROWS, known);
        feeds.abandonCut();
    }

    /** Gives a slice what was taken, and returns the most rows of any source. */
    public long feed(GraphSlice slice) {
        for (EpochRecord.Opened opened : taken.opened()) {
            if (!positions.has(opened.split())) {
                slice.openSplit(opened);
            }
        }
        Map<Integer, Long> rows = new HashMap<>();
        for (SourceFeeds.TakenBatch each : taken.batches()) {
            slice.countUndecodable(each);
            Batch batch = each.batch().rows();
            if (batch != null) {
                slice.add(each.source(), each.batch(), batch);
                rows.merge(each.source(), (long) batch.size(), Long::sum);
            }
        }
        taken.finishedSplits().forEach(split -> slice.finishSplit(split.source(), split.split()));
        noteTaken();
        return rows.values().stream().reduce(0L, Math::max);
    }

    /** In place of {@link #feed}: drops what was taken, and says whether it had any event. */
    public boolean discard() {
        noteTaken();
        return taken.batches().stream().anyMatch(each -> each.batch().hasEvents());
    }

    private void noteTaken() {
        positions.took(new EpochRecord(0, 0, taken.opened(), taken.ranges(), List.of(), List.of(), List.of()));
        ended.addAll(taken.finishedSources());
        catchUp.look(taken, 0, System.currentTimeMillis(), false);
        if (!taken.finishedSplits().isEmpty()) {
            feeds.dropEnded();
        }
        feeds.wakeReaders();
    }

    /** The events of the epoch that has just run in a slice that could not be decoded or computed. */
    public List<DeadLetter> takeDeadLetters(GraphSlice slice) {
        List<DeadLetter> letters = new ArrayList<>();
        taken.batches().forEach(each -> letters.addAll(each.batch().deadLetters()));
        List<RejectedRow> rejected = slice.takeRejected();
        if (!rejected.isEmpty()) {
            letters.addAll(new RejectedRows(graph).letters(rejected, taken.batches()));
        }
        taken = SourceFeeds.Taken.NOTHING;
        return letters;
    }

    /** The sources of which more may come here. */
    public Set<Integer> openSources() {
        return sources.stream().filter(source -> !ended.contains(source)).collect(Collectors.toSet());
    }

    /** The sources of which epochs have yet to take all that was there at the start. */
    public Set<Integer> unreadSources() {
        long now = System.currentTimeMillis();
        return sources.stream().filter(source -> !catchUp.hasRead(source, now)).collect(Collectors.toSet());
    }

    /**
     * The time up to which epochs are known to have taken all events of some sources. Called after each epoch, which keeps it close to the present.
     *
     * @param some always the same
     */
    public long completeMillis(Set<Integer> some) {
        if (probe == null) {
            probe = new InputProbe<>("input", InstantSource.system(), timeout -> latest(some), () -> {});
        }
        InputProbe.Answer<Map<Integer, Map<String, Long>>> answer = probe.answer();
        if (answer != null
                && some.stream()
                        .allMatch(source -> hasTaken(source, answer.ends().getOrDefault(source, Map.of())))) {
            completeMillis = answer.atMillis();
            probe.end();
        }
        if (!probe.isOpen() && System.nanoTime() - probedNanos >= PROBE_NANOS) {
            probedNanos = System.nanoTime();
            probe.start();
        }
        return completeMillis;
    }

    private Map<Integer, Map<String, Long>> latest(Set<Integer> some) {
        return some.stream()
                .collect(Collectors.toMap(
                        source -> source, source -> TableCalls.read(node(source).table(), source(source)::latest)));
    }

    /** Splits that another task reads do not count. */
    private boolean hasTaken(int source, Map<String, Long> ends) {
        return catchUp.hasRead(source, System.currentTimeMillis())
                && source(source).waitingFor() == null
                && feeds.positions(source).entrySet().stream()
                        .allMatch(split -> split.getValue() >= ends.getOrDefault(split.getKey(), 0L));
    }

    /** How far epochs have taken each source, by index. */
    public Map<Integer, Frontier> frontiers() {
        Map<Integer, Frontier> frontiers = new TreeMap<>();
        for (int source : sources) {
            positions.forget(source, node(source).source()::hasForgotten);
            frontiers.put(source, positions.frontier(source, node(source).source()::notes));
        }
        return frontiers;
    }

    /** One of its sources, for questions about it. */
    public Source source(int index) {
        return node(index).source();
    }

    /** Events that no epoch has taken yet, by split, as far as that is known. */
    public Map<String, Long> lag(int source) {
        Map<String, Long> lag = new HashMap<>(source(source).lag());
        source(source).blockedEvents().forEach((split, events) -> lag.merge(split, events, Long::sum));
        feeds.queuedRows(source).forEach((split, rows) -> lag.computeIfPresent(split, (same, unread) -> unread + rows));
        return lag;
    }

    /** A checkpoint with these {@link #frontiers} is complete. */
    public void commit(Map<Integer, Frontier> frontiers) {
        frontiers.forEach((source, at) -> TableCalls.read(node(source).table(), () -> {
            source(source).commit(at.positions());
            return true;
        }));
    }

    @Override
    public void close() {
        if (probe != null) {
            probe.close();
        }
        readers.stop();
        CloseSteps.runAll(readers.all().stream()
                .<Runnable>map(reading -> reading.reader()::close)
                .toList());
    }
}
