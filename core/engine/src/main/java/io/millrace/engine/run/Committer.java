package io.millrace.engine.run;

import io.millrace.base.Futures;
import io.millrace.base.Job;
import io.millrace.base.Scheduler;
import io.millrace.data.Limits;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.DeadLetters;
import io.millrace.dataflow.Sink;
import io.millrace.dataflow.SourceBatch;
import io.millrace.dataflow.StagedOutput;
import io.millrace.dataflow.Steps;
import io.millrace.engine.epoch.EpochRecord;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.epoch.Watermarks;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.graph.GraphNode;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers epochs, one after the other, as a job of its own while the next one runs: dead letters first, then to every
 * sink its rows and the time, then, when all sinks have acknowledged it, the positions of the sources. An epoch is handed to
 * the sinks without waiting for the one before to be acknowledged, but positions are committed in the order of epochs.
 * Whatever fails in between leaves the positions where they were, so that the events are read again.
 *
 * <p>All that it does, it does in {@link #step}, so that a test can run it without the job.
 */
final class Committer {
    private static final Logger LOG = LoggerFactory.getLogger(Committer.class);

    /** Places within a source batch at which latency is sampled; in between it is taken to grow evenly. */
    private static final int LATENCY_SAMPLES = 8;

    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** From one look at what nobody tells about, such as room on a disk, to the next. */
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String name;
    private final Graph graph;
    private final DeadLetters deadLetters;
    private final RejectedRows rejectedRows;
    private final InstantSource clock;
    private final Consumer<Throwable> onFailure;
    private final long startMillis;

    private final Queue<Message> queue = new ConcurrentLinkedQueue<>();

    /** One for each epoch that may still be taken on; an epoch with many rows takes several. */
    private final Semaphore room = new Semaphore(Limits.COMMITS_IN_FLIGHT);

    /** What each epoch on its way has taken of {@link #room}, in order. */
    private final Queue<Integer> permits = new ConcurrentLinkedQueue<>();

    /** Epochs that the sinks have, in order, of which not all are acknowledged. */
    private final ArrayDeque<Sent> sent = new ArrayDeque<>();

    /** Those after them, of which only sinks that gather rows have something left. */
    private final ArrayDeque<Sent> gathered = new ArrayDeque<>();

    private final CountDownLatch ended = new CountDownLatch(1);
    private final Latencies latencies;
    private final AtomicLong rowsDelivered = new AtomicLong();
    private final AtomicLong deadLetterCount = new AtomicLong();
    private final AtomicLong epochsCommitted = new AtomicLong();
    private volatile long lastEpochCommitted;
    private boolean isCaughtUpQueued;
    private volatile boolean hasCaughtUp;
    private volatile boolean hasEnded;
    private @Nullable LastingState lasting;
    private volatile @Nullable Job job;
    private volatile @Nullable Runnable onRoom;
    private long quietSinceNanos;

    /** By source and split, the positions of the epochs whose results are withheld. */
    private final Map<Integer, Map<String, Long>> positions = new HashMap<>();

    /** Those of the last epoch whose results were complete. Event time does not pass for a sink that lacks rows. */
    private List<Dataflow.SinkTime> times;

    /** What the job is told. */
    private sealed interface Message {}

    /**
     * All that leaves the engine with an epoch.
     *
     * @param onArrival run when the sinks that do not gather have acknowledged it
     */
    record Delivery(
            EpochRecord epoch,
            List<Dataflow.Staged> staged,
            List<Dataflow.SinkTime> times,
            List<SourceFeeds.TakenBatch> batches,
            List<RejectedRow> rejected,
            Runnable onArrival)
            implements Message {}

    private enum Signal implements Message {
        /** With the epochs so far, all is delivered that was there at the start. */
        CAUGHT_UP,
        /** The epochs so far count as on their way until sinks that gather rows have them, too. */
        FLUSH,
        /** There will be no more epochs. */
        END
    }

    /** An epoch that the sinks have. */
    private record Sent(
            EpochRecord epoch,
            List<Written> batches,
            long rows,
            Acknowledgements prompt,
            Acknowledgements gathering,
            Runnable onArrival) {}

    /** What some sinks say of an epoch. */
    private final class Acknowledgements {
        private final List<Integer> sinks = new ArrayList<>();
        private final List<CompletableFuture<Void>> outstanding = new ArrayList<>();
        private final List<String> outstandingTables = new ArrayList<>();
        private CompletableFuture<Void> all = CompletableFuture.completedFuture(null);

        void add(GraphNode.SinkNode sink, CompletableFuture<Void> acknowledged) {
            sinks.add(sink.index());
            if (!acknowledged.isDone() || acknowledged.isCompletedExceptionally()) {
                outstanding.add(acknowledged);
                outstandingTables.add(sink.table());
            }
        }

        void awaitAll() {
            all = CompletableFuture.allOf(outstanding.toArray(CompletableFuture[]::new));
            if (!all.isDone()) {
                CompletableFuture<Void> unused = all.whenComplete((done, failure) -> wake());
            }
        }

        String missingTables() {
            return IntStream.range(0, outstanding.size())
                    .filter(i -> !outstanding.get(i).isDone())
                    .mapToObj(outstandingTables::get)
                    .distinct()
                    .collect(Collectors.joining(", "));
        }

        boolean areThere() {
            return all.isDone();
        }

        /** Throws what has gone wrong, if anything has. */
        void check() throws Exception {
            Futures.get(all);
        }

        List<Integer> sinks() {
            return sinks;
        }
    }

    /** When the events of a source batch were written: what is left of it for its latency. */
    private record Written(long firstMillis, long lastMillis, int rows) {}

    Committer(String name, Graph graph, DeadLetters deadLetters, InstantSource clock, Consumer<Throwable> onFailure) {
        this.name = name;
        this.graph = graph;
        this.deadLetters = deadLetters;
        this.rejectedRows = new RejectedRows(graph);
        this.clock = clock;
        this.latencies = new Latencies(clock);
        this.onFailure = onFailure;
        this.startMillis = clock.millis();
        this.times = graph.sinks().stream()
                .map(sink -> new Dataflow.SinkTime(sink, Watermarks.UNKNOWN))
                .toList();
    }

    /** Records epochs, and leaves out what had arrived before the restart; said before the start. */
    void deliverOnlyNew(LastingState state) {
        lasting = state;
    }

    void start(String pipeline, SourcePacing pacing) {
        job = Scheduler.EPOCHS
                .add(pipeline + "-commit", this::run, pacing::chargeCpu)
                .withBacklogIf(pacing::isBehind);
    }

    /** Runs an action once, when room is next released. The caller has to look again after this call. */
    void whenRoomGrows(Runnable action) {
        onRoom = action;
    }

    private void release(int count) {
        room.release(count);
        Runnable action = onRoom;
        if (action != null) {
            onRoom = null;
            action.run();
        }
    }

    /** Whether one more epoch may be on its way. */
    boolean hasRoom() {
        return room.availablePermits() > 0;
    }

    /** Whether an epoch has been handed over that has not arrived yet. */
    boolean isDelivering() {
        return room.availablePermits() < Limits.COMMITS_IN_FLIGHT;
    }

    /** Hands an epoch over; there is to be room for it. */
    void deliver(Delivery delivery, long wantedPermits) {
        int taken = (int) Math.min(room.availablePermits(), wantedPermits);
        permits.add(room.tryAcquire(taken) ? taken : 0);
        tell(delivery);
    }

    /** Has sinks deliver what they have gathered; until then, {@link #isDelivering} holds. */
    void flush() {
        if (graph.sinks().stream().anyMatch(node -> node.sink().gathers()) && room.tryAcquire()) {
            tell(Signal.FLUSH);
        }
    }

    /** What was handed over so far is all that was there at the start. Only the first call counts. */
    void caughtUp() {
        if (!isCaughtUpQueued) {
            isCaughtUpQueued = true;
            tell(Signal.CAUGHT_UP);
        }
    }

    /** Nothing more will be handed over. */
    void end() {
        tell(Signal.END);
    }

    private void tell(Message message) {
        queue.add(message);
        wake();
    }

    private void wake() {
        Job own = job;
        if (own != null) {
            own.wake();
        }
    }

    /** Waits until all that was handed over is delivered; whether it was within the time given. */
    boolean awaitEnd(long timeoutMillis) throws InterruptedException {
        Job own = job;
        if (own != null) {
            own.wakeInParallel();
        }
        return ended.await(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    /** Gives up what is not delivered. */
    void interrupt() {
        Job own = job;
        if (own != null) {
            own.close();
            own.interrupt();
        }
    }

    private long run() {
        boolean hasAdvanced = step();
        long now = System.nanoTime();
        if (hasEnded) {
            ended.countDown();
            return Scheduler.NEVER;
        } else if (hasAdvanced) {
            quietSinceNanos = now;
        } else if (now - quietSinceNanos >= SLOW_NANOS) {
            sayWhatIsSlow();
            quietSinceNanos = now;
        }
        if (queue.isEmpty()) {
            return sent.isEmpty() ? Scheduler.NEVER : SLOW_NANOS;
        }
        return hasAdvanced ? 0 : LOOK_NANOS;
    }

    private void sayWhatIsSlow() {
        Sent oldest = sent.peek();
        if (oldest != null) {
            LOG.warn(
                    "Pipeline {} is waiting for {} to acknowledge its rows (epoch={}, rows={}, epochs waiting={}).",
                    name,
                    oldest.prompt().missingTables(),
                    oldest.epoch().epoch(),
                    oldest.rows(),
                    sent.size());
        }
    }

    /** Does what is next, as far as it can be done without waiting; whether anything was. */
    boolean step() {
        if (hasEnded) {
            return false;
        }
        try {
            Message next = queue.peek();
            boolean isDone = next != null && handle(next);
            if (isDone) {
                queue.remove();
            }
            return settle() || isDone;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Throwable e) {
            onFailure.accept(e);
        }
        hasEnded = true;
        return false;
    }

    /** Whether all is delivered that will be, or something has failed. */
    boolean hasEnded() {
        return hasEnded;
    }

    private boolean handle(Message next) throws Exception {
        if (next instanceof Delivery delivery) {
            if (lasting != null && !lasting.record(delivery.epoch(), delivery.staged(), this::waitingEpochs)) {
                return false;
            }
            commit(delivery.epoch(), delivery);
            return true;
        } else if (!sent.isEmpty()) {
            return false; // all signals are about what has arrived
        } else if (!gathered.isEmpty()) {
            for (GraphNode.SinkNode node : graph.sinks()) {
                node.sink().deliverGathered();
            }
            return false;
        }
        if (next == Signal.CAUGHT_UP) {
            for (GraphNode.SinkNode node : graph.sinks()) {
                node.sink().caughtUp();
            }
            hasCaughtUp = true;
        } else if (next == Signal.FLUSH) {
            release(1);
        } else {
            hasEnded = true;
        }
        return true;
    }

    private List<EpochRecord> waitingEpochs() {
        return queue.stream()
                .filter(Delivery.class::isInstance)
                .map(message -> ((Delivery) message).epoch())
                .toList();
    }

    private void commit(EpochRecord epoch, Delivery delivery) throws Exception {
        if (lasting == null || !lasting.hasArrived(epoch.epoch())) {
            buryLetters(delivery);
        }
        Acknowledgements prompt = new Acknowledgements();
        Acknowledgements gathering = new Acknowledgements();
        long rows = 0;
        for (Dataflow.Staged staged : delivery.staged()) {
            int index = staged.sink().index();
            if (hasArrived(index, epoch)) {
                continue;
            }
            Sink sink = staged.sink().sink();
            boolean gathers = sink.gathers() && (lasting == null || lasting.remembers(index));
            (gathers ? gathering : prompt).add(staged.sink(), sink.commit(epoch.epoch(), staged.outputs()));
            for (StagedOutput output : staged.outputs()) {
                rows += output.rows();
            }
        }
        if (epoch.output() == EpochRecord.Output.COMPLETE) {
            times = delivery.times();
        }

        for (Dataflow.SinkTime time : times) {
            if (!hasArrived(time.sink().index(), epoch)) {
                time.sink().sink().advanceTime(time.watermarkMillis(), epoch.processingTimeMillis());
            }
        }
        Steps.done("epoch handed over");
        prompt.awaitAll();
        gathering.awaitAll();
        sent.add(new Sent(epoch, written(delivery.batches()), rows, prompt, gathering, delivery.onArrival()));
    }

    private boolean hasArrived(int sink, EpochRecord epoch) {
        return lasting != null && lasting.hasArrived(sink, epoch.epoch());
    }

    private void buryLetters(Delivery delivery) throws Exception {
        List<DeadLetter> letters = new ArrayList<>();
        for (SourceFeeds.TakenBatch taken : delivery.batches()) {
            letters.addAll(taken.batch().deadLetters());
        }
        if (!delivery.rejected().isEmpty()) {
            letters.addAll(rejectedRows.letters(delivery.rejected(), delivery.batches()));
        }
        bury(letters);
    }

    private void bury(List<DeadLetter> letters) throws Exception {
        if (!letters.isEmpty()) {
            FailedEvents.check(graph, letters);
            deadLetters.accept(letters);
            deadLetterCount.addAndGet(letters.size());
        }
    }

    /** Completes the epochs at the head that are acknowledged; whether there were any. */
    private boolean settle() throws Exception {
        boolean any = false;
        while (!sent.isEmpty() && sent.peek().prompt().areThere()) {
            any = true;
            Sent next = sent.remove();
            next.prompt().check();
            long refused = 0;
            for (GraphNode.SinkNode node : graph.sinks()) {
                List<DeadLetter> letters = node.sink().takeRefused();
                refused += letters.size();
                bury(letters);
            }
            rowsDelivered.addAndGet(next.rows() - refused);
            if (lasting != null) {
                lasting.keeper()
                        .arrived(
                                next.epoch().epoch(),
                                next.prompt().sinks().stream()
                                        .filter(lasting::remembers)
                                        .toList(),
                                !lasting.hasArrived(next.epoch().epoch()));
            }
            next.onArrival().run();
            recordLatency(next.batches());
            epochsCommitted.incrementAndGet();
            release(permits.remove());
            gathered.add(next);
        }
        while (!gathered.isEmpty() && gathered.peek().gathering().areThere()) {
            any = true;
            Sent next = gathered.remove();
            next.gathering().check();
            if (lasting != null) {
                lasting.keeper()
                        .completed(next.epoch().epoch(), next.gathering().sinks());
            }
            if (lasting == null || !lasting.isWarmUp()) { // the positions outside are those of the version that runs
                commitPositions(next.epoch());
            }
            lastEpochCommitted = next.epoch().epoch();
        }
        return any;
    }

    private void commitPositions(EpochRecord epoch) throws Exception {
        for (EpochRecord.Range range : epoch.ranges()) {
            SplitName split = range.split();
            positions.computeIfAbsent(split.source(), key -> new HashMap<>()).put(split.split(), range.to());
        }
        if (epoch.output() != EpochRecord.Output.COMPLETE) {
            return;
        }
        for (Map.Entry<Integer, Map<String, Long>> entry : positions.entrySet()) {
            ((GraphNode.SourceNode) graph.nodes().get(entry.getKey())).source().commit(entry.getValue());
        }
        positions.clear();
    }

    private static List<Written> written(List<SourceFeeds.TakenBatch> batches) {
        List<Written> written = new ArrayList<>();
        for (SourceFeeds.TakenBatch taken : batches) {
            SourceBatch batch = taken.batch();
            if (batch.rowCount() > 0 && batch.firstTimestampMillis() != Long.MIN_VALUE) {
                written.add(new Written(batch.firstTimestampMillis(), batch.lastTimestampMillis(), batch.rowCount()));
            }
        }
        return written;
    }

    /** Events that were there before the pipeline waited for it, not it for them: how old they are says nothing about it. */
    private void recordLatency(List<Written> batches) {
        long now = clock.millis();
        for (Written batch : batches) {
            if (batch.firstMillis() < startMillis) {
                continue;
            }
            long span = batch.lastMillis() - batch.firstMillis();
            int samples = Math.min(LATENCY_SAMPLES, batch.rows());
            for (int i = 0; i < samples; i++) {
                long written = batch.firstMillis() + (samples == 1 ? 0 : span * i / (samples - 1));
                latencies.record(now - written, Math.max(1, batch.rows() / samples), now);
            }
        }
    }

    Latencies latencies() {
        return latencies;
    }

    long rowsDelivered() {
        return rowsDelivered.get();
    }

    long deadLetterCount() {
        return deadLetterCount.get();
    }

    /** Whether all sinks have been told of {@link #caughtUp}. */
    boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    long lastEpochCommitted() {
        return lastEpochCommitted;
    }

    long epochsCommitted() {
        return epochsCommitted.get();
    }
}
