package io.millrace.engine.job;

import io.millrace.data.Limits;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The first task of a job, and its only source. It begins a round when the {@link Tail} has seen the end of the one before, so one epoch is in
 * flight at a time, and each epoch can depend on what the last one has reported.
 *
 * <p>The host calls {@link #poll} and {@link #state} on one thread, and places the tail in the same process.
 */
public final class Conductor implements AutoCloseable {
    /** As the result of {@link #poll}: there is nothing to do until it wakes the host. */
    public static final long IDLE = Long.MAX_VALUE;

    /** As the result of {@link #poll}: the job has ended. */
    public static final long ENDED = -1;

    private static final long MAX_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long DELIVERY_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Epochs follow each other so fast that the fullest queue of a source is about half full. */
    private static final long TARGET_ROWS = Limits.SOURCE_QUEUE_ROWS / 2;

    private static final Map<String, Conductor> OF_PROCESS = new ConcurrentHashMap<>();

    private final String id = UUID.randomUUID().toString();
    private final JobPlan plan;
    private final JobLog log;
    private final boolean exports;
    private final Runnable wake;
    private final List<PipelineFeedback> pipelines = new ArrayList<>();

    // From the tail.
    private volatile @Nullable Report report;
    private volatile boolean needsWholeCheckpoint;
    private volatile boolean hasFinished;
    private volatile boolean isHeld;
    private volatile JobStatus.@Nullable Point delivered;
    private final AtomicReference<@Nullable WriteOrder> order = new AtomicReference<>();

    private State state;
    private @Nullable Tick inFlight;
    private @Nullable InputCut cut;
    private boolean isReady;
    private boolean isWhole = true;
    private boolean hasSentLast;
    /** The time up to which the epochs so far are known to have all input. */
    private long completeMillis = Long.MIN_VALUE;

    private long begunNanos = System.nanoTime();
    private long periodNanos;
    private long lastGapNanos = MAX_PERIOD_NANOS;

    /**
     * What it keeps in a checkpoint.
     *
     * @param epoch the last one that has begun, and which the checkpoint includes
     * @param imported how many chunks of the initial state it has sent
     */
    public record State(long epoch, long clockMillis, long imported) {
        public static State initial(JobPlan plan) {
            return new State(
                    0,
                    IntStream.range(0, plan.size())
                            .mapToLong(index -> plan.pipeline(index).position().clockMillis())
                            .max()
                            .orElseThrow(),
                    0);
        }
    }

    /**
     * @param log closed with this
     * @param exports whether the job only hands its state back
     * @param wake has the host call {@link #poll} soon; from any thread
     */
    public Conductor(JobPlan plan, JobLog log, State restored, boolean exports, Runnable wake) {
        this.plan = plan;
        this.log = log;
        this.state = restored;
        this.exports = exports;
        this.wake = wake;
        for (int index = 0; index < plan.size(); index++) {
            pipelines.add(new PipelineFeedback(plan, index, pipelines));
        }
        OF_PROCESS.put(id, this);
    }

    static Conductor find(String id) {
        Conductor found = OF_PROCESS.get(id);
        if (found == null) {
            throw new IllegalStateException("The first and the last task of the job have to run in the same process.");
        }
        return found;
    }

    public State state() {
        return state;
    }

    /**
     * Sends frames to stage 0, if any are due.
     *
     * @return the nanoseconds after which it is to be called again, {@link #IDLE} or {@link #ENDED}
     */
    public long poll(Consumer<ByteBuffer> out) {
        Report ended = report;
        if (hasFinished) {
            return ENDED;
        } else if (inFlight != null && ended == null) {
            return IDLE;
        } else if (inFlight != null && ended != null) {
            take(inFlight, ended);
        }
        if (!exports && state.imported() < log.importCount()) {
            importSome(out);
            return 0;
        }
        long leftNanos = periodNanos - (System.nanoTime() - begunNanos);
        if (hasSentLast && (exports || !plan.hasWriters())) {
            return IDLE;
        } else if (leftNanos > 0 && order.get() == null) {
            return leftNanos;
        }
        begin(nextTick(), out);
        return IDLE;
    }

    private void take(Tick tick, Report ended) {
        inFlight = null;
        report = null;
        isReady = ended.input().isReady();
        if (tick.kind() == Tick.Kind.DELIVER) {
            periodNanos = DELIVERY_PERIOD_NANOS;
            return;
        }
        isWhole = ended.input().isWhole();
        for (int index = 0; index < plan.size(); index++) {
            pipelines.get(index).take(ended.of(index));
        }
        if (tick.kind() == Tick.Kind.RUN && isWhole) {
            InputCut reached = tick.cut();
            long ofCut = reached == null
                    ? Long.MAX_VALUE
                    : Objects.requireNonNullElse(reached.completeMillis(), Long.MIN_VALUE);
            completeMillis = Math.min(ofCut, ended.input().completeMillis());
        }
        long rows = tick.kind() == Tick.Kind.RUN ? ended.input().mostRows() : 0;
        periodNanos = rows == 0 ? MAX_PERIOD_NANOS : Math.min(MAX_PERIOD_NANOS, lastGapNanos * TARGET_ROWS / rows);
    }

    private void importSome(Consumer<ByteBuffer> out) {
        Frames frames = frames(out);
        List<byte[]> chunks = log.readImport(state.imported());
        for (byte[] bytes : chunks) {
            StateChunk chunk = StateChunk.decode(ByteBuffer.wrap(bytes));
            frames.send(chunk.lane(), Message.of(Message.Type.STATE, chunk.stage(), 0, bytes));
        }
        frames.flush();
        state = new State(state.epoch(), state.clockMillis(), state.imported() + chunks.size());
    }

    private Tick nextTick() {
        // Under a steady backlog, checkpoints might otherwise always fall within a cut, and nothing would be delivered.
        if (!exports && plan.isGated() && (cut == null || (isWhole && !needsWholeCheckpoint))) {
            cut = log.newestCut();
        }
        if (exports) {
            hasSentLast = isReady || !plan.hasWriters();
            return withoutEpoch(hasSentLast ? Tick.Kind.EXPORT : Tick.Kind.DELIVER);
        } else if (!isReady || (plan.isGated() && cut == null)) {
            return withoutEpoch(Tick.Kind.START);
        } else if (hasSentLast || isHeld) {
            return withoutEpoch(Tick.Kind.DELIVER);
        }
        state = new State(state.epoch() + 1, nextClockMillis(), state.imported());
        // Readers go first, so that they have the rows in a topic before those that its writer computes from its own
        // backlog.
        int backlogOf = IntStream.range(0, plan.size())
                .filter(index -> pipelines.get(index).hasBacklog())
                .max()
                .orElse(-1);
        Map<Integer, Tick.ForPipeline> next = new HashMap<>();
        for (int index = 0; index < plan.size(); index++) {
            next.put(index, pipelines.get(index).next(backlogOf >= 0));
        }
        next.values().removeIf(Tick.ForPipeline.NOTHING::equals);
        hasSentLast = backlogOf < 0 && pipelines.stream().allMatch(PipelineFeedback::haveAllEnded);
        return new Tick(
                id,
                Tick.Kind.RUN,
                state.epoch(),
                state.clockMillis(),
                next,
                cut,
                CandidateCuts.of(plan, delivered),
                backlogOf,
                hasSentLast,
                order.getAndSet(null));
    }

    /** Where results depend on the clock, it does not pass the time up to which the input is complete. */
    private long nextClockMillis() {
        long now = System.currentTimeMillis();
        boolean waits = plan.followsClock() && state.clockMillis() != Long.MIN_VALUE;
        return Math.max(state.clockMillis(), waits ? Math.min(now, completeMillis) : now);
    }

    private Tick withoutEpoch(Tick.Kind kind) {
        return new Tick(
                id,
                kind,
                state.epoch(),
                state.clockMillis(),
                Map.of(),
                null,
                List.of(),
                -1,
                false,
                order.getAndSet(null));
    }

    private void begin(Tick tick, Consumer<ByteBuffer> out) {
        long now = System.nanoTime();
        lastGapNanos = Math.min(MAX_PERIOD_NANOS, now - begunNanos);
        begunNanos = now;
        inFlight = tick;
        frames(out).endRound(plan.lanes(), Message.of(Message.Type.TICK, 0, 0, RoundCodec.encode(tick)));
    }

    /** A source does not learn how many tasks follow it, so each lane gets frames of its own. */
    private Frames frames(Consumer<ByteBuffer> out) {
        return new Frames(
                out,
                IntStream.range(0, plan.lanes().total())
                        .mapToObj(plan.lanes()::only)
                        .toList());
    }

    /** @param point what the job has delivered so far */
    void roundEnded(Report merged, JobStatus.@Nullable Point point) {
        delivered = point;
        report = merged;
        wake.run();
    }

    /** The next round takes it to the writers. There is one at a time. */
    void order(WriteOrder next) {
        order.set(next);
        wake.run();
    }

    /** No epoch begins while this is set. */
    void hold(boolean isNowHeld) {
        isHeld = isNowHeld;
    }

    void checkpointTaken(boolean wasWhole) {
        needsWholeCheckpoint = !wasWhole;
    }

    /** All output has been delivered, or all state exported. */
    void finish() {
        hasFinished = true;
        wake.run();
    }

    @Override
    public void close() {
        OF_PROCESS.remove(id);
        log.close();
    }
}
