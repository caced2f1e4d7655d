package io.millrace.server.supervisor;

import io.millrace.app.pipeline.RunningPipeline;
import io.millrace.base.Job;
import io.millrace.base.Liveness;
import io.millrace.base.Scheduler;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.plan.OnChange;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlFile;
import io.millrace.serve.pipeline.Freshness;
import io.millrace.serve.pipeline.PipelineStatus;
import io.millrace.server.project.Notices;
import io.millrace.server.supervisor.SupervisorEvent.Answer;
import io.millrace.server.supervisor.SupervisorEvent.Command;
import io.millrace.server.supervisor.SupervisorEvent.Order;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pipeline of one SQL file as it should be: a job and a queue of orders around {@link SupervisorMachine}, which makes the
 * decisions. Every future completes, exceptionally if the supervisor ends first.
 */
public final class Supervisor implements AutoCloseable {
    private static final long TICK_MILLIS = 250;
    private static final long CLOSE_MILLIS = 6_000;

    private final String name;
    private final LongSupplier monotonicMillis;
    private final PipelineFactory factory;
    private final SupervisorDriver driver;
    private final Queue<Queued> orders = new ConcurrentLinkedQueue<>();
    private final Liveness.Watch liveness;
    private final Runnable vitalStep;
    private final Runnable onProgress;
    private final Job job;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Object lock = new Object();
    private boolean isInterruptible;
    private volatile boolean isEnding;
    private volatile CompletableFuture<Void> lastOrder = CompletableFuture.completedFuture(null);

    private record Queued(Order order, CompletableFuture<Void> done) {
        Queued(Order order) {
            this(order, new CompletableFuture<>());
        }
    }

    /** @param onProgress runs after each order and tick; it must not block */
    public Supervisor(String name, PipelineFactory factory, Notices notices, Runnable onProgress) {
        this(name, factory, notices, onProgress, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    /** @param monotonicMillis the clock for pauses between attempts */
    Supervisor(
            String name, PipelineFactory factory, Notices notices, Runnable onProgress, LongSupplier monotonicMillis) {
        this.onProgress = onProgress;
        this.name = name;
        this.monotonicMillis = monotonicMillis;
        this.factory = factory;
        this.driver = new SupervisorDriver(name, factory, notices, new JobHost());
        this.liveness = new Liveness.Watch("supervises " + name);
        this.vitalStep = liveness.vital(this::serveNext);
        this.job = Scheduler.SUPERVISORS.add(name, this::step);
    }

    public String name() {
        return name;
    }

    /** False for a file that starts nothing, since it only defines tables or asks queries. */
    public boolean isPipeline() {
        return driver.view().state().isPipeline();
    }

    /** The newest version that could be planned; null if there is none. It does not change while an action of an order runs. */
    public @Nullable PlannedScript script() {
        return driver.view().state().script();
    }

    /**
     * The file was saved. Returns at once.
     *
     * @param newest reads it; throws where it is no text
     * @param notice said when the new version runs
     */
    public void save(Supplier<SqlFile> newest, String notice) {
        var unused = order(new SupervisorEvent.Save(newest, notice));
    }

    public CompletableFuture<Void> start() {
        return order(Command.START);
    }

    public CompletableFuture<Void> stop() {
        return order(Command.STOP);
    }

    public CompletableFuture<Void> restart() {
        return order(Command.RESTART);
    }

    /**
     * Starts from nothing: what it wrote to served tables is removed.
     *
     * @throws io.millrace.data.MillraceException if that would harm the readers of those tables
     */
    public CompletableFuture<Void> reset() {
        PlannedScript script = script();
        if (script != null) {
            factory.requireResettable(name(), script, false);
        }
        return order(Command.RESET);
    }

    /**
     * Goes back to the version before, or forward again.
     *
     * @return fails if there is none; the pipeline then goes on
     */
    public CompletableFuture<Void> rollBack() {
        return order(Command.ROLL_BACK);
    }

    /** Starts the version that waits for a decision; fails if there is none, or the choice is not possible for it. */
    public CompletableFuture<Void> apply(OnChange choice) {
        return order(new SupervisorEvent.Apply(choice));
    }

    /**
     * Closes all versions, runs an action, and starts what {@link PipelineFactory#versions} says then, also if the pipeline was stopped.
     *
     * @param check runs first; if it throws, the future fails and everything keeps running
     * @param whileStopped if it throws, the future fails and the pipeline is started all the same
     * @param notice said when it runs again, unless {@code whileStopped} has failed
     */
    public CompletableFuture<Void> change(Runnable check, Runnable whileStopped, String notice) {
        return order(new SupervisorEvent.Change(check, whileStopped, notice));
    }

    /**
     * Runs an action, and then follows what {@link PipelineFactory#versions} says, as after a save. Fails if there is no {@link #script}.
     *
     * @param action if it throws, the future fails and nothing else happens
     * @param notice said if another version starts in place of the running one; not if it has to catch up first
     */
    public CompletableFuture<Void> redecide(Runnable action, String notice) {
        return order(new SupervisorEvent.Redecide(action, notice));
    }

    /** Queues an order; a start that waits for something is given up for it. */
    private CompletableFuture<Void> order(Order order) {
        Queued queued = new Queued(order);
        // Under the lock: the start that is given up must not be the one that this order makes.
        synchronized (lock) {
            if (isEnding) {
                abandon(queued);
            } else {
                isEnding = order == Command.END;
                lastOrder = queued.done();
                orders.add(queued);
                if (isInterruptible) {
                    job.interrupt();
                }
                job.wakeInParallel();
            }
        }
        return queued.done();
    }

    private void abandon(Queued queued) {
        queued.done().completeExceptionally(shuttingDown());
    }

    private MillraceException shuttingDown() {
        return new MillraceException(ErrorCode.UNAVAILABLE, name + " is shutting down");
    }

    private long step() {
        vitalStep.run();
        onProgress.run();
        if (!orders.isEmpty()) {
            return 0;
        }
        return needsTicks() ? Scheduler.afterMillis(TICK_MILLIS) : Scheduler.whenIdle();
    }

    /** Serves the next order, or else a tick. */
    private void serveNext() {
        Queued current = Objects.requireNonNullElseGet(orders.poll(), () -> new Queued(Command.TICK));
        boolean continues = false;
        try {
            if (isEnding) {
                driver.serve(Command.END, new CompletableFuture<>());
            } else {
                driver.serve(current.order(), current.done());
                continues = true;
            }
        } finally {
            if (!continues) {
                end();
                job.close();
                abandon(current);
                orders.forEach(this::abandon);
                ended.countDown();
            }
        }
    }

    /** False while only an order or the end of the pipeline can change anything; that end then wakes the job. */
    private boolean needsTicks() {
        SupervisorView view = driver.view();
        SupervisorState state = view.state();
        RunningPipeline main = view.main();
        if (state.next() != null || state.isTakingOver()) {
            return true;
        }
        return main == null ? state.phase() == PipelineStatus.State.WAITING : !main.whenEnded(job::wake);
    }

    /** Never waits for the pipeline. */
    public PipelineStatus status() {
        PipelineStatus status = driver.view().status();
        PipelineStatus.Problem fault = factory.fault(name);
        if (fault == null) {
            return status;
        }
        PipelineStatus.Problem other = status.problem() != null ? status.problem() : status.sourceProblem();
        PipelineStatus.Problem both = other == null
                ? fault
                : new PipelineStatus.Problem(
                        fault.message() + ".\n" + other.message(),
                        other.hint(),
                        other.sinceMillis(),
                        other.retryAtMillis());
        return status.withSourceProblem(fault).with(status.state(), both);
    }

    /** The version whose rows are served; null if none has started. */
    public @Nullable PlannedScript runningScript() {
        SupervisorState state = driver.view().state();
        return state.main() != null ? state.main() : state.script();
    }

    /** The version whose rows are in the tables, or will be at any moment; null if none runs, or it is still catching up unseen. */
    public @Nullable PlannedScript deliveringScript() {
        SupervisorView view = driver.view();
        RunningPipeline main = view.main();
        return view.state().isTakingOver() || (main != null && main.isShown())
                ? view.state().main()
                : null;
    }

    /** See {@link PipelineFactory#fault}. */
    public boolean hasFaultyPlan() {
        return factory.fault(name) != null;
    }

    public Freshness freshness() {
        RunningPipeline run = driver.view().main();
        return run == null ? Freshness.CURRENT : run.freshness();
    }

    /** See {@link RunningPipeline#leftOutRows}. */
    public Map<String, Long> leftOutRows() {
        RunningPipeline run = driver.view().main();
        return run == null ? Map.of() : run.leftOutRows();
    }

    /** By table, how many events it lacks because they are dead letters. */
    public Map<String, Long> lostEvents() {
        RunningPipeline run = driver.view().main();
        return run == null ? Map.of() : run.lostEvents();
    }

    /** Null until all orders so far have been served. */
    public @Nullable SupervisorState stateAfterOrders() {
        return lastOrder.isDone() ? driver.view().state() : null;
    }

    /** Whether it is starting, or on its way from one version to the next. */
    public boolean isChanging() {
        SupervisorView view = driver.view();
        SupervisorState state = view.state();
        RunningPipeline run = view.main();
        return !orders.isEmpty()
                || (state.problem() == null
                        && (state.phase() == PipelineStatus.State.STARTING
                                || state.next() != null
                                || state.isTakingOver()
                                || (run != null && !run.isShown())));
    }

    /** The same, unless its next version has failed. */
    public boolean isCatchingUp() {
        NextVersion next = driver.view().state().next();
        return isChanging() && (next == null || next.problem() == null);
    }

    /** Whether one of its versions has failed, and is going to be started again. */
    public boolean isRetried() {
        SupervisorState state = driver.view().state();
        NextVersion next = state.next();
        return Stream.concat(
                        Stream.ofNullable(state.problem()), Stream.ofNullable(next == null ? null : next.problem()))
                .anyMatch(problem -> problem.retryAtMillis() != null);
    }

    /** See {@link RunningPipeline#settleOnClose}. */
    public void settleOnClose() {
        Optional.ofNullable(driver.view().main()).ifPresent(RunningPipeline::settleOnClose);
    }

    /** Whether the pipeline starts or runs, and has not failed. */
    public boolean isActive() {
        SupervisorState state = driver.view().state();
        return state.problem() == null
                && (state.phase() == PipelineStatus.State.STARTING || state.phase() == PipelineStatus.State.RUNNING);
    }

    /** Asks for the end; {@link #close} waits for it. */
    public void end() {
        var unused = order(Command.END);
    }

    @Override
    public void close() {
        liveness.close();
        end();
        try {
            var unused = ended.await(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class JobHost implements SupervisorDriver.Host {
        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long monotonicMillis() {
            return monotonicMillis.getAsLong();
        }

        @Override
        public boolean hasOrders() {
            return !orders.isEmpty();
        }

        @Override
        public Answer interruptibly(Supplier<Answer> start) {
            synchronized (lock) {
                if (isEnding) {
                    throw shuttingDown();
                }
                isInterruptible = true;
            }
            try {
                return start.get();
            } finally {
                synchronized (lock) {
                    isInterruptible = false;
                    // What was interrupted is over, or came through all the same.
                    Thread.interrupted();
                }
            }
        }
    }
}
