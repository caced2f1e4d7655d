package io.millrace.engine.run;

import io.millrace.base.Threads;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Lineage;
import io.millrace.dataflow.Source;
import io.millrace.dataflow.SourceReader;
import io.millrace.dataflow.SplitOutput;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import io.millrace.engine.recovery.FollowedFolder;
import io.millrace.engine.recovery.Frontier;
import io.millrace.engine.recovery.SnapshotExtent;
import io.millrace.engine.recovery.Transition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the state of a pipeline that runs in another process: restores its newest snapshot, then runs each of its epochs again once
 * that has arrived at its destinations. It writes nothing, anywhere.
 *
 * <p>Between two epochs its state is as good as a snapshot, and a pipeline that starts with it ({@link StateSettings#withReplica})
 * checks it like one. So it may stop at any epoch: where a source cannot be read twice, it <em>rests</em> until there is a newer
 * snapshot, and its owner then makes another replica.
 */
public final class StandbyReplica implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyReplica.class);
    private static final long LOOK_MILLIS = 10;
    /** A snapshot is restored again only after so many times what the last one took. */
    private static final int MIN_REST = 10;

    private final String name;
    private final Graph graph;
    private final FollowedFolder folder;
    private final Dataflow dataflow;
    /** Rows that a sink gathers are lost with the other process, though their epochs count as arrived. */
    private final boolean gathers;

    private final SourceFeeds feeds = new SourceFeeds();
    private final RecordedEpochs ends = new RecordedEpochs();
    private final Thread thread;

    // The thread's own, until it has ended.
    private final Queue<EpochRecord> pending = new ArrayDeque<>();
    private final FrontierTracker positions = new FrontierTracker();
    private final Map<Integer, Long> delivered = new TreeMap<>();
    private final Set<Integer> reading = new TreeSet<>();
    private final List<Thread> readers = new ArrayList<>();
    /** Null while the dataflow is of no use: before it is restored, and when an epoch has failed. */
    private @Nullable SnapshotExtent snapshot;

    private volatile long nextEpoch;
    private volatile long restedNanos = System.nanoTime();
    private volatile boolean hasCaughtUp;
    private volatile @Nullable String rest;
    private boolean isOver;

    /** A dataflow that is its taker's to close. */
    record Handed(Dataflow dataflow, SnapshotExtent reached) {}

    private StandbyReplica(String name, Graph graph, FollowedFolder folder, int workers) {
        this.name = name;
        this.graph = graph.withSinks(node -> new MutedSink(node.sink()));
        this.folder = folder;
        this.gathers = graph.sinks().stream().anyMatch(node -> node.sink().gathers());
        this.dataflow = new Dataflow(name, this.graph, workers);
        this.thread = Threads.daemon(name + "-follow", this::run);
    }

    /**
     * Begins to follow, and returns at once.
     *
     * @param graph of the plan that the state belongs to; this closes its sources and sinks
     */
    public static StandbyReplica start(String name, Graph graph, Path stateFolder, int workers) throws IOException {
        FollowedFolder folder = null;
        try {
            folder = new FollowedFolder(stateFolder, name, graph.keys());
            StandbyReplica replica = new StandbyReplica(name, graph, folder, workers);
            replica.thread.start();
            return replica;
        } catch (IOException | RuntimeException e) {
            graph.sources().forEach(node -> node.source().close());
            if (folder != null) {
                folder.close();
            }
            throw e;
        } finally {
            graph.sinks().forEach(node -> node.sink().close());
        }
    }

    private void run() {
        try {
            SnapshotExtent restored = restore();
            if (gathers) {
                rest = "one of its tables gathers the rows of many epochs";
            }
            while (rest == null && !feeds.isStopping()) {
                step(restored);
            }
        } catch (Throwable e) {
            restAfter(e);
        }
    }

    private void restAfter(Throwable failure) {
        LOG.debug("The epochs of {} are not followed any further.", name, failure);
        rest = failure instanceof MillraceException ? failure.getMessage() : failure.toString();
    }

    private SnapshotExtent restore() throws IOException {
        long beganNanos = System.nanoTime();
        dataflow.keepAnswers();
        dataflow.spillBeside(folder.folder());
        Transition transition = folder.transition();
        dataflow.follow(transition);
        feeds.skip(transition.skips());
        SnapshotExtent restored = folder.restore(dataflow::restore);
        positions.restore(restored.sources());
        delivered.putAll(restored.delivered());
        feeds.expect(ends);
        snapshot = restored;
        nextEpoch = restored.firstEpoch();
        restedNanos = beganNanos + MIN_REST * (System.nanoTime() - beganNanos);
        return restored;
    }

    private void step(SnapshotExtent restored) throws Exception {
        if (pending.isEmpty()) {
            List<EpochRecord> arrived = folder.takeArrived();
            arrived.forEach(ends::add);
            pending.addAll(arrived);
        }
        EpochRecord epoch = pending.peek();
        if (epoch == null) {
            hasCaughtUp = true;
            TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
        } else if (startSources(epoch, restored)) {
            boolean isReady = dataflow.tables().areReady();
            List<SourceFeeds.TakenBatch> batches = isReady ? feeds.takeAgain(epoch) : null;
            if (!isReady) {
                TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
            } else if (batches == null) {
                feeds.await(LOOK_MILLIS);
            } else if (isUnchanged(epoch, batches)) {
                snapshot = null;
                run(pending.remove(), batches);
                snapshot = restored;
            }
        }
    }

    /** Rests if the epoch's events have changed; the pipeline that takes over decides what follows from that. */
    private boolean isUnchanged(EpochRecord epoch, List<SourceFeeds.TakenBatch> batches) {
        List<ReplayCheck.Difference> differences = ReplayCheck.differences(epoch, batches);
        if (!differences.isEmpty()) {
            rest = differences.get(0).description();
        }
        return differences.isEmpty();
    }

    private void run(EpochRecord epoch, List<SourceFeeds.TakenBatch> batches) {
        for (Dataflow.Staged staged :
                dataflow.runEpoch(epoch.epoch(), epoch.processingTimeMillis(), dataflow.prepare(epoch, batches))) {
            delivered.put(staged.sink().index(), epoch.epoch());
        }
        dataflow.takeAnswers();
        dataflow.takeRejected();
        positions.took(epoch);
        ends.remove(epoch);
        nextEpoch = epoch.epoch() + 1;
        // A busy pipeline never leaves it without work.
        if (System.currentTimeMillis() - epoch.processingTimeMillis() < 50 * LOOK_MILLIS) {
            hasCaughtUp = true;
        }
    }

    /** Starts the sources of an epoch, and those of shared tables, which any epoch may search. Returns whether all can be read. */
    private boolean startSources(EpochRecord epoch, SnapshotExtent restored) throws Exception {
        Set<Integer> needed = new TreeSet<>(dataflow.tables().sources());
        epoch.ranges().forEach(range -> needed.add(range.split().source()));
        for (int index : needed) {
            if (reading.contains(index)) {
                continue;
            }
            GraphNode.SourceNode node = (GraphNode.SourceNode) graph.nodes().get(index);
            node.source()
                    .recall(Objects.requireNonNull(restored.sources().get(index))
                            .notes());
            feeds.share(node, dataflow.tables());
            Optional<List<SourceReader>> made = node.source().follow(positions.start(index, pending));
            if (made.isEmpty()) {
                rest = "table " + node.table() + " is read by one process at a time";
                return false;
            }
            reading.add(index);
            feeds.addSource(index);
            made.get().forEach(reader -> start(node, reader));
        }
        return true;
    }

    private void start(GraphNode.SourceNode node, SourceReader reader) {
        feeds.addReader(node.index());
        Thread started = Threads.daemon(name + "-follow-" + node.table(), () -> read(node.index(), reader));
        readers.add(started);
        started.start();
    }

    private void read(int source, SourceReader reader) {
        SplitOutput output = feeds.output(source);
        try (reader) {
            reader.run(output);
            feeds.readerDone(source, output);
        } catch (Throwable e) {
            if (!feeds.isStopping()) {
                restAfter(e);
            }
        }
    }

    /** The last epoch that its state has. */
    public long epoch() {
        return Math.max(0, nextEpoch - 1);
    }

    /** Whether it has once been as far as it can get. */
    public boolean isReady() {
        return hasCaughtUp || rest != null;
    }

    /** Why it runs no further epochs; null while it does. */
    public @Nullable String rest() {
        return rest;
    }

    /** Whether a new replica would be further. */
    public boolean isOutdated() {
        try {
            boolean rests = rest != null;
            return (rests || nextEpoch > 0)
                    && (folder.hasForgotten(nextEpoch)
                            || (rests && System.nanoTime() - restedNanos > 0 && folder.hasSnapshotBeyond(nextEpoch)));
        } catch (IOException e) {
            return true; // the folder is gone
        }
    }

    /** Stops, and gives its state to a pipeline of this lineage and plan; null if it has none for that. */
    synchronized @Nullable Handed handOver(Lineage lineage, Graph other) {
        if (isOver) {
            return null;
        }
        halt();
        SnapshotExtent from = snapshot;
        if (from == null || !lineage.equals(folder.lineage()) || !other.keys().equals(graph.keys())) {
            close();
            return null;
        }
        Map<Integer, Frontier> sources = new TreeMap<>();
        from.sources().forEach((index, before) -> {
            Source source = ((GraphNode.SourceNode) graph.nodes().get(index)).source();
            sources.put(
                    index, positions.frontier(index, reading.contains(index) ? source::notes : at -> before.notes()));
        });
        long bytes =
                dataflow.counters().stream().mapToLong(NodeCounters::stateBytes).sum();
        release();
        return new Handed(
                dataflow,
                new SnapshotExtent(nextEpoch, Math.max(from.newestEpoch(), epoch()), sources, delivered, bytes));
    }

    /** Lets the epoch end that runs; whoever is interrupted meanwhile passes that on. */
    private void halt() {
        feeds.stop();
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
                thread.interrupt();
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void release() {
        isOver = true;
        graph.sources().forEach(node -> node.source().close());
        readers.forEach(Thread::interrupt);
        folder.close();
    }

    /** Does nothing when a pipeline has taken the state. */
    @Override
    public synchronized void close() {
        if (!isOver) {
            thread.interrupt();
            halt();
            release();
            dataflow.close();
        }
    }
}
