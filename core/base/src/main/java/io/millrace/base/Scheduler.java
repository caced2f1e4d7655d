package io.millrace.base;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs many {@link Job}s on few threads, in the order in which they were woken.
 *
 * <p>Jobs that work on a backlog have a queue and threads of their own, so that the others do not wait for their long steps.
 *
 * <p>A step may block, or compute for long. A watcher thread notices that other jobs wait behind it, and stops counting its thread, so that
 * another one starts. The number of threads therefore follows the number of blocked steps, not the number of jobs. All threads end when the
 * last job is closed.
 */
public final class Scheduler {
    /** As the result of a step: the next one runs only when the job is woken. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final int CORES = Math.max(2, Runtime.getRuntime().availableProcessors());

    /** Reads, computes and commits epochs. */
    public static final Scheduler EPOCHS = new Scheduler("millrace-epochs", CORES, Integer.MAX_VALUE);

    /** Writes snapshots. They all wait for the same disk, so more threads would not help. */
    public static final Scheduler SNAPSHOTS = new Scheduler("millrace-snapshots", CORES, 4 * CORES);

    /** Starts, stops and watches pipelines. */
    public static final Scheduler SUPERVISORS = new Scheduler("millrace-supervisors", CORES, Integer.MAX_VALUE);

    /** How often the watcher looks while jobs are queued. Shorter steps are not worth a hand-over to another thread. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** After this time, a step that computes no longer keeps others waiting. It doubles with each core that such steps occupy. */
    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A shorter step has hardly waited, so its duration counts as its CPU time. That spares it a system call. */
    private static final long UNMEASURED_NANOS = TimeUnit.MICROSECONDS.toNanos(500);

    /** The slice while backlogs have to leave processors to others. */
    private static final long SHARED_SLICE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A step that mostly computes then has to be blocked at so many looks in a row, since it calls native code now and then. */
    private static final int SHARED_BLOCKED_LOOKS = 25;

    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long ORIGIN_NANOS = System.nanoTime();
    private static final ThreadLocal<@Nullable Worker> CURRENT = new ThreadLocal<>();
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final String name;
    private final int parallelism;
    private final int maxThreads;
    private final Liveness.Watch liveness = new Liveness.Watch("runs pipelines");

    // Guarded by this.
    private final List<Job> jobs = new ArrayList<>();
    private final Lane light = new Lane(threads -> threads, () -> false);
    private final Lane heavy =
            new Lane(CpuShares.ofProcess()::threadsForBacklog, CpuShares.ofProcess()::lowersBacklogs);
    private final List<Worker> busy = new ArrayList<>();

    /** The most recently used first, so that the others can end. */
    private final ArrayDeque<Worker> idle = new ArrayDeque<>();

    private @Nullable Thread watcher;
    private long watcherDueNanos = NEVER;

    /** No job's timer is earlier. */
    private long nextTimerNanos = NEVER;

    /** A queue, and the workers that run its jobs. */
    private final class Lane {
        final ArrayDeque<Job> queue = new ArrayDeque<>();
        final IntUnaryOperator share;
        final BooleanSupplier wantsLowPriority;
        int running;

        // Of those, the ones that do not count toward the parallelism.
        int blocked;
        int slow;

        Lane(IntUnaryOperator share, BooleanSupplier wantsLowPriority) {
            this.wantsLowPriority = wantsLowPriority;
            this.share = share;
        }

        int limit() {
            return share.applyAsInt(parallelism);
        }

        int counted() {
            return running - blocked - slow;
        }

        boolean isCongested() {
            return !queue.isEmpty() && counted() >= limit();
        }

        /** Gives queued jobs to further threads, as far as the parallelism allows. */
        void dispatch(long now) {
            while (!queue.isEmpty() && counted() < limit() && busy.size() < maxThreads) {
                Worker worker = freeWorker(wantsLowPriority.getAsBoolean());
                busy.add(worker);
                running++;
                worker.lane = this;
                worker.take(queue.remove(), now);
                LockSupport.unpark(worker.thread);
            }
        }
    }

    private enum Standing {
        COUNTED,
        BLOCKED,
        SLOW
    }

    /** @param parallelism how many steps of each queue run at a time, apart from blocked and slow ones */
    Scheduler(String name, int parallelism, int maxThreads) {
        this.name = name;
        this.parallelism = parallelism;
        this.maxThreads = maxThreads;
    }

    /**
     * Adds a job, which first runs when it is woken, and has to be closed. A step that throws closes it.
     *
     * @param step returns the nanoseconds until the next step is due without a wake-up: 0 or more, or {@link #NEVER}
     */
    public Job add(String jobName, LongSupplier step) {
        return add(jobName, step, nanos -> {});
    }

    /** @param onCpuNanos gets the CPU time of each step; it must not block or throw */
    public synchronized Job add(String jobName, LongSupplier step, LongConsumer onCpuNanos) {
        if (watcher == null) {
            watcher = startThread(name + "-watcher", this::watch);
        }
        Job job = new Job(this, jobName, step, onCpuNanos);
        jobs.add(job);
        return job;
    }

    /** The jobs that are not closed. */
    public synchronized List<Job> jobs() {
        return List.copyOf(jobs);
    }

    /** The name of the job whose step the caller is in, or else of its thread. */
    public static String currentName() {
        Worker worker = CURRENT.get();
        Job job = worker == null ? null : worker.job;
        return job == null ? Thread.currentThread().getName() : job.name();
    }

    /**
     * Runs an action that an interrupt would harm, if the caller is in a step. The step gets such an interrupt afterwards.
     *
     * @return false, with nothing done, on any other thread
     */
    public static boolean tryRunUninterrupted(Runnable action) {
        Worker worker = CURRENT.get();
        Job job = worker == null ? null : worker.job;
        if (worker == null || job == null) {
            return false;
        }
        worker.scheduler().deferInterrupts(job);
        try {
            action.run();
        } finally {
            worker.scheduler().deliverInterrupts(job);
        }
        return true;
    }

    private synchronized void deferInterrupts(Job job) {
        job.defersInterrupts = true;
        job.hasDeferredInterrupt = Thread.interrupted();
    }

    private synchronized void deliverInterrupts(Job job) {
        job.defersInterrupts = false;
        if (job.hasDeferredInterrupt) {
            Thread.currentThread().interrupt();
        }
    }

    /** Converts a delay for the result of a step; {@code Long.MAX_VALUE} becomes {@link #NEVER}. */
    public static long afterMillis(long millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /**
     * The result of a step after which the job expects to be woken. A rare step without a cause bounds the harm of a change that nobody
     * reports. These steps fall on whole seconds, so that many share one wake-up of a thread.
     */
    public static long whenIdle() {
        return TimeUnit.SECONDS.toNanos(31) - nowNanos() % TimeUnit.SECONDS.toNanos(1);
    }

    private static long nowNanos() {
        return System.nanoTime() - ORIGIN_NANOS;
    }

    private Thread startThread(String threadName, Runnable task) {
        Thread thread = Threads.daemon(threadName, liveness.vital(task));
        thread.setContextClassLoader(Scheduler.class.getClassLoader());
        thread.start();
        return thread;
    }

    synchronized void wake(Job job, boolean inParallel) {
        if (job.isClosed) {
            return;
        } else if (job.thread != null) {
            job.isWokenAgain = true;
            return;
        }
        long now = nowNanos();
        enqueue(job);
        Lane lane = laneOf(job);
        Worker caller = CURRENT.get();
        if (inParallel || caller == null || !caller.lane.equals(lane) || caller.standing != Standing.COUNTED) {
            lane.dispatch(now);
        }
        alertWatcher(now);
    }

    /** The CPU time of the step that a job is in. */
    synchronized long runningCpuNanos(Job job) {
        for (Worker worker : busy) {
            if (job.equals(worker.job) && THREADS.isThreadCpuTimeSupported()) {
                long usedNanos = THREADS.getThreadCpuTime(worker.thread.getId()) - worker.chargedNanos;
                return Math.max(0, Math.min(nowNanos() - worker.sinceNanos, usedNanos));
            }
        }
        return 0;
    }

    synchronized void interrupt(Job job) {
        if (job.defersInterrupts) {
            job.hasDeferredInterrupt = true;
        } else if (job.thread != null) {
            job.thread.interrupt();
        }
    }

    synchronized void close(Job job) {
        job.isClosed = true;
        light.queue.remove(job);
        heavy.queue.remove(job);
        if (jobs.remove(job) && jobs.isEmpty()) {
            LockSupport.unpark(watcher);
            idle.forEach(worker -> LockSupport.unpark(worker.thread));
        }
    }

    private Worker freeWorker(boolean hasLowPriority) {
        for (Worker worker : idle) {
            if (worker.hasLowPriority == hasLowPriority) {
                idle.remove(worker);
                return worker;
            }
        }
        return new Worker(hasLowPriority);
    }

    private Lane laneOf(Job job) {
        return job.hasBacklog.getAsBoolean() ? heavy : light;
    }

    private void enqueue(Job job) {
        if (!job.isQueued) {
            laneOf(job).queue.add(job);
            job.isQueued = true;
            job.dueNanos = NEVER;
        }
    }

    private boolean hasQueued() {
        return !light.queue.isEmpty() || !heavy.queue.isEmpty();
    }

    private void dispatch(long now) {
        light.dispatch(now);
        heavy.dispatch(now);
    }

    private void alertWatcher(long now) {
        long due = !hasQueued() ? nextTimerNanos : Math.min(nextTimerNanos, now + LOOK_NANOS);
        if (due < watcherDueNanos) {
            watcherDueNanos = due;
            LockSupport.unpark(watcher);
        }
    }

    private void watch() {
        while (true) {
            long waitNanos;
            synchronized (this) {
                if (jobs.isEmpty()) {
                    watcher = null;
                    watcherDueNanos = NEVER;
                    return;
                }
                long now = nowNanos();
                if (now >= watcherDueNanos) {
                    look(now);
                }
                waitNanos = watcherDueNanos - now;
            }
            var unused = Thread.interrupted();
            LockSupport.parkNanos(this, waitNanos);
        }
    }

    private void look(long now) {
        try {
            if (now >= nextTimerNanos) {
                fireTimers(now);
            }
            if (light.isCongested() || heavy.isCongested()) {
                busy.forEach(worker -> worker.reviewStanding(now));
            }
            // A step usually wakes further jobs, and would have to wake the watcher only to set this time.
            boolean hasWork = hasQueued();
            dispatch(now);
            watcherDueNanos = hasWork ? Math.min(nextTimerNanos, now + LOOK_NANOS) : nextTimerNanos;
        } catch (OutOfMemoryError e) {
            watcherDueNanos = now + SLICE_NANOS; // the pipeline that has filled the heap will fail, and free it
        }
    }

    /** A scan needs no memory, and nothing has to be kept in order when a job is woken before its timer, as most are. */
    private void fireTimers(long now) {
        long next = NEVER;
        for (int i = 0; i < jobs.size(); i++) {
            Job job = jobs.get(i);
            if (job.dueNanos <= now) {
                enqueue(job);
            }
            next = Math.min(next, job.dueNanos);
        }
        nextTimerNanos = next;
    }

    private synchronized void finish(Worker worker, Job job, long delayNanos) {
        long now = nowNanos();

        boolean wasLong = now - worker.sinceNanos >= LOOK_NANOS / 2;
        job.thread = null;
        var unused = Thread.interrupted(); // it was meant for that step
        if (!job.isClosed && (delayNanos <= 0 || job.isWokenAgain)) {
            enqueue(job);
        } else if (!job.isClosed && delayNanos < NEVER - now) {
            job.dueNanos = now + delayNanos;
            nextTimerNanos = Math.min(nextTimerNanos, job.dueNanos);
        }
        worker.countAgain();
        Lane lane = worker.lane;
        if (lane.queue.isEmpty()
                || lane.counted() > lane.limit()
                || worker.hasLowPriority != lane.wantsLowPriority.getAsBoolean()) {
            worker.job = null;
            lane.running--;
            busy.remove(worker);
            idle.push(worker);
            dispatch(now);
        } else {
            worker.take(lane.queue.remove(), now);
            if (wasLong) {
                dispatch(now);
            }
        }
        alertWatcher(now);
    }

    private final class Worker {
        private volatile @Nullable Job job;

        /** The CPU time of its thread that completed steps account for. */
        private volatile long chargedNanos;

        // Guarded by the scheduler.
        private Lane lane = light;
        private Standing standing = Standing.COUNTED;
        private long sinceNanos;
        private int blockedLooks;
        private final boolean hasLowPriority;
        private final Thread thread;

        Worker(boolean hasLowPriority) {
            this.hasLowPriority = hasLowPriority;
            this.thread = startThread(name, this::work);
        }

        Scheduler scheduler() {
            return Scheduler.this;
        }

        void take(Job next, long now) {
            next.isQueued = false;
            next.isWokenAgain = false;
            next.thread = thread;
            sinceNanos = now;
            blockedLooks = 0;
            job = next;
        }

        private void work() {
            CURRENT.set(this);
            if (hasLowPriority) {
                ThreadPriorities.lower();
            }
            long cpuNanos = cpuNanos();
            for (Job next = awaitJob(); next != null; next = awaitJob()) {
                long startNanos = nowNanos();
                long delayNanos = next.runStep();
                long before = cpuNanos;
                long tookNanos = nowNanos() - startNanos;
                cpuNanos = tookNanos < UNMEASURED_NANOS ? before + tookNanos : cpuNanos();
                chargedNanos = cpuNanos;
                next.addCpuNanos(Math.max(0, Math.min(tookNanos, cpuNanos - before)));
                finish(this, next, delayNanos);
            }
        }

        private long cpuNanos() {
            return THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : 0;
        }

        /** Null if the thread is to end. */
        private @Nullable Job awaitJob() {
            long endNanos = job == null ? nowNanos() + KEEP_ALIVE_NANOS : NEVER;
            while (job == null) {
                synchronized (Scheduler.this) {
                    if (job != null) {
                        break;
                    } else if (jobs.isEmpty() || nowNanos() >= endNanos) {
                        idle.remove(this);
                        return null;
                    }
                    var unused = Thread.interrupted();
                }
                LockSupport.parkNanos(Scheduler.this, endNanos - nowNanos());
            }
            return job;
        }

        /** The more threads are exempt, the longer it takes, or a busy machine or a contended lock would start a thread for every job. */
        void reviewStanding(long now) {
            if (standing != Standing.COUNTED || !lane.isCongested()) {
                return;
            }
            long ageNanos = now - sinceNanos;
            boolean isShared = lane.limit() < parallelism;
            blockedLooks = ageNanos >= Math.min(SLICE_NANOS, LOOK_NANOS * (1 + lane.blocked / (4 * parallelism)))
                            && isBlocked()
                    ? blockedLooks + 1
                    : 0;
            if (blockedLooks >= (isShared ? SHARED_BLOCKED_LOOKS : 1)
                    || (blockedLooks > 2 && runningCpuNanos(Objects.requireNonNull(job)) < ageNanos / 5)) {
                standing = Standing.BLOCKED;
                lane.blocked++;
            } else if (ageNanos
                    >= (isShared ? SHARED_SLICE_NANOS : SLICE_NANOS) << Math.min(lane.slow / parallelism, 10)) {
                standing = Standing.SLOW;
                lane.slow++;
            } else {
                return;
            }
            thread.setName(name + " (" + Objects.requireNonNull(job).name() + ")"); // for thread dumps
        }

        /** A thread that waits for a socket or a disk is runnable to the JVM, but in native code. */
        private boolean isBlocked() {
            if (thread.getState() != Thread.State.RUNNABLE) {
                return true;
            }
            ThreadInfo info = THREADS.getThreadInfo(thread.getId());
            return info != null && info.isInNative();
        }

        void countAgain() {
            if (standing != Standing.COUNTED) {
                lane.blocked -= standing == Standing.BLOCKED ? 1 : 0;
                lane.slow -= standing == Standing.SLOW ? 1 : 0;
                standing = Standing.COUNTED;
                thread.setName(name);
            }
        }
    }
}
