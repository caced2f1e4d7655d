package io.millrace.engine;

import io.millrace.base.Job;
import io.millrace.base.Scheduler;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.SourceProblem;
import io.millrace.engine.epoch.SplitName;
import io.millrace.engine.graph.Graph;
import io.millrace.engine.recovery.StateKeeper;
import io.millrace.engine.run.ClockAhead;
import io.millrace.engine.run.EpochCanceledException;
import io.millrace.engine.run.EpochLoop;
import io.millrace.engine.run.Latency;
import io.millrace.engine.run.PipelineCounters;
import io.millrace.engine.run.PipelineSettings;
import io.millrace.engine.run.Resumed;
import io.millrace.engine.run.SplitBacklog;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A pipeline on the native engine, from start to end. Sources are read, epochs run and are delivered until all input has
 * ended, {@link #stop} is called, or something fails.
 */
public final class NativePipeline implements AutoCloseable {
    private static final long STOP_TIMEOUT_MILLIS = TimeUnit.SECONDS.toMillis(4);

    private static final long SNAPSHOT_POLL_MILLIS = 10;
    private static final long GIVE_UP_TIMEOUT_MILLIS = 500;

    private final EpochLoop loop;
    private final Job job;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile Runnable onEnd = () -> {};
    private volatile long stopTimeoutMillis = STOP_TIMEOUT_MILLIS;
    private boolean hasStarted;
    private volatile State state = State.RUNNING;
    private volatile @Nullable MillraceException failure;

    /** Where a pipeline is in its life. */
    public enum State {
        RUNNING,
        /** All input has ended and is delivered. */
        FINISHED,
        STOPPED,
        FAILED
    }

    private NativePipeline(EpochLoop loop) {
        this.loop = loop;
        this.job = loop.schedule(this::step);
    }

    /**
     * Starts a pipeline. Sinks are opened before this returns, so a destination that is not there fails here.
     *
     * @param name for jobs, threads and messages
     */
    public static NativePipeline start(String name, Graph graph, PipelineSettings settings) {
        EpochLoop loop = createLoop(name, graph, settings);
        try {
            loop.open();
        } catch (InterruptedException e) {
            loop.close();
            Thread.currentThread().interrupt();
            throw new MillraceException(ErrorCode.UNAVAILABLE, "the start was interrupted", null, e);
        } catch (RuntimeException | Error e) {
            loop.close();
            throw e;
        }
        NativePipeline pipeline = new NativePipeline(loop);
        pipeline.job.wakeInParallel();
        return pipeline;
    }

    private static EpochLoop createLoop(String name, Graph graph, PipelineSettings settings) {
        try {
            return new EpochLoop(name, graph, settings);
        } catch (RuntimeException e) {
            graph.close();
            if (settings.state() != null) {
                settings.state().folder().close();
            }
            throw e;
        }
    }

    private long step() {
        try {
            if (!hasStarted) {
                hasStarted = true;
                loop.start();
            }
            long nanos = loop.isOver() ? 0 : loop.advance();
            if (!loop.isOver()) {
                return nanos;
            }
            state = loop.end() ? State.FINISHED : State.STOPPED;
        } catch (InterruptedException e) {
            state = State.STOPPED;
            Thread.currentThread().interrupt();
        } catch (EpochCanceledException e) {
            state = State.STOPPED;
        } catch (MillraceException e) {
            failure = e;
            state = State.FAILED;
        } catch (Throwable e) {
            failure = new MillraceException(ErrorCode.INTERNAL, "The pipeline failed: " + e, null, e);
            state = State.FAILED;
        }
        try {
            loop.close();
        } finally {
            job.close();
            ended.countDown();
            onEnd.run();
        }
        return Scheduler.NEVER;
    }

    /** Runs an action when the pipeline has ended, in place of any earlier one; perhaps twice. It must not block. */
    public void whenEnded(Runnable action) {
        onEnd = action;
        if (ended.getCount() == 0) {
            action.run();
        }
    }

    public State state() {
        return state;
    }

    /** What made it fail; null if nothing has. */
    public @Nullable MillraceException failure() {
        return failure;
    }

    /** Where it has gone on after a restart; null if it has begun anew. */
    public @Nullable Resumed resumed() {
        return loop.resumed();
    }

    /** What is written so that it can go on after a restart; null if nothing is. */
    public @Nullable StateKeeper keeper() {
        return loop.keeper();
    }

    /** The newest snapshot; null if there is none yet, or none is wanted. */
    public StateKeeper.@Nullable Saved lastSnapshot() {
        StateKeeper keeper = loop.keeper();
        return keeper == null ? null : keeper.last();
    }

    /** Waits until a snapshot has all that is committed now, at most the time given. */
    public void awaitSnapshot(Duration limit) throws InterruptedException {
        long committed = lastEpochCommitted();
        long endNanos = System.nanoTime() + limit.toNanos();
        for (StateKeeper.Saved last = lastSnapshot();
                last != null && last.epoch() <= committed;
                last = lastSnapshot()) {
            loop.requestSnapshot();
            if (await(SNAPSHOT_POLL_MILLIS) || System.nanoTime() - endNanos > 0) {
                return;
            }
        }
    }

    /** Whether a {@linkplain io.millrace.engine.run.Outputs.WarmUp warm-up} can replace the version that runs. */
    public boolean isWarm() {
        return loop.isWarm();
    }

    /** Whether readers see its rows in its served tables. */
    public boolean isShown() {
        return loop.isShown();
    }

    /** Whether they do, or it only waits for {@link #giveTurn}. */
    public boolean isReadyToShow() {
        return loop.isReadyToShow();
    }

    /** Lets a pipeline that started {@linkplain io.millrace.engine.run.StateSettings#isBeside beside another} replace that one's rows. */
    public void giveTurn() {
        loop.giveTurn();
    }

    /** The last epoch of which all has arrived, in this run or an earlier one that it goes on from. */
    public long lastEpochCommitted() {
        return loop.lastEpochCommitted();
    }

    /** Rows that the sources have given so far; cheaper to ask for than {@link #counters}. */
    public long rowsIn() {
        return loop.rowsIn();
    }

    /** The other pipelines that it has been waiting for, for people; null if none. */
    public @Nullable String waitingFor() {
        return loop.waitingFor();
    }

    /** See {@link EpochLoop#waitsForPipeline}. */
    public boolean waitsForPipeline() {
        return loop.waitsForPipeline();
    }

    /** A sentence about a long epoch, load or recovery; null if there is none. */
    public @Nullable String activity() {
        return loop.activity();
    }

    /** Null unless its processing time is ahead of the machine's clock. */
    public @Nullable ClockAhead clockAhead() {
        return loop.clockAhead();
    }

    /** Null unless a sink has lost rows, and the user has to decide whether they are written again. */
    public @Nullable SourceProblem lostRows() {
        return loop.lostRows();
    }

    /** Whether an epoch is on its way to the sinks. */
    public boolean isDelivering() {
        return loop.isDelivering();
    }

    /** By table, how many rows an error leaves out of it at present; only tables that have such rows. */
    public Map<String, Long> leftOutRows() {
        return loop.leftOutRows();
    }

    /** By table, how many events it lacks because they are dead letters. */
    public Map<String, Long> lostEvents() {
        return loop.lostEvents();
    }

    /** The epochs that this run has delivered. */
    public long epochsCommitted() {
        return loop.epochsCommitted();
    }

    /** Since the start; null if nothing was delivered. */
    public @Nullable Latency latency() {
        return loop.latency();
    }

    /** The input that has arrived and is not committed yet, by split. */
    public Map<SplitName, SplitBacklog> backlogs() {
        return loop.backlogs();
    }

    /** Changes when an epoch has left the {@link #backlogs}, before a read that waits for that epoch continues. */
    public long backlogVersion() {
        return loop.backlogVersion();
    }

    public PipelineCounters counters() {
        return loop.counters();
    }

    /** Waits for the end; throws what made the pipeline fail. */
    public void await() throws InterruptedException {
        ended.await();
        MillraceException cause = failure;
        if (cause != null) {
            throw cause;
        }
    }

    /** Waits for the end, at most the time given; whether it has come. */
    public boolean await(long timeoutMillis) throws InterruptedException {
        return timeoutMillis <= 0 ? ended.getCount() == 0 : ended.await(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    /** Has {@link #stop} write a last snapshot of any size, and wait for it. */
    public void settleOnStop() {
        stopTimeoutMillis = Long.MAX_VALUE;
        loop.settleOnStop();
    }

    /** Stops reading, delivers what was read by a running epoch, and closes everything; within five seconds. */
    public void stop() throws InterruptedException {
        loop.requestStop();
        if (ended.getCount() > 0 && !await(stopTimeoutMillis)) {
            // The epoch is long, or the destination does not take what is on its way.
            loop.cancel();
            job.interrupt();
            var unused = await(GIVE_UP_TIMEOUT_MILLIS);
        }
    }

    @Override
    public void close() {
        try {
            stop();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
