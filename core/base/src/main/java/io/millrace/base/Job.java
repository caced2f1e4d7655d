package io.millrace.base;

import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of a thread: work that a {@link Scheduler} runs in steps, one at a time, on any of its threads. Each step sees what the
 * one before has written, and has the context class loader of the thread that created the job. Thread-safe.
 */
public final class Job implements AutoCloseable {
    private final Scheduler scheduler;
    private final String name;
    private final LongSupplier step;
    private final LongConsumer onCpuNanos;
    private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
    private volatile long cpuNanos;

    // Guarded by the scheduler.
    volatile boolean isQueued;

    volatile BooleanSupplier hasBacklog = () -> false;

    boolean isWokenAgain;
    boolean isClosed;
    boolean defersInterrupts;
    boolean hasDeferredInterrupt;
    long dueNanos = Scheduler.NEVER;

    @Nullable
    Thread thread;

    Job(Scheduler scheduler, String name, LongSupplier step, LongConsumer onCpuNanos) {
        this.scheduler = scheduler;
        this.name = name;
        this.step = step;
        this.onCpuNanos = onCpuNanos;
    }

    /**
     * Has a step begin after this call. If another job of the scheduler calls it, that job's thread usually runs the step next, which saves
     * a hand-over. It does not block, and may be called under a lock.
     */
    public void wake() {
        if (!isQueued) {
            scheduler.wake(this, false);
        }
    }

    /** The same, for a caller that has more to do and wants the step to run meanwhile. */
    public void wakeInParallel() {
        scheduler.wake(this, true);
    }

    /** Interrupts the step that runs now, if any; the next one is not affected. */
    public void interrupt() {
        scheduler.interrupt(this);
    }

    public String name() {
        return name;
    }

    /** The CPU time of its steps, with the one that is running; 0 if the JVM does not measure it. */
    public long cpuNanos() {
        long completed = cpuNanos; // first, so that a step which ends now is not counted twice
        return completed + scheduler.runningCpuNanos(this);
    }

    /** No step begins after this call. It does not wait for one that runs. */
    @Override
    public void close() {
        scheduler.close(this);
    }

    long runStep() {
        Thread current = Thread.currentThread();
        current.setContextClassLoader(classLoader);
        try {
            return step.getAsLong();
        } catch (Throwable e) {
            close();
            Threads.report(current, e);
            return Scheduler.NEVER;
        } finally {
            current.setContextClassLoader(Job.class.getClassLoader());
        }
    }

    /** While a condition holds, other jobs do not wait for this one. The condition must not block. */
    public Job withBacklogIf(BooleanSupplier condition) {
        hasBacklog = condition;
        return this;
    }

    void addCpuNanos(long nanos) {
        long total = cpuNanos + nanos;
        cpuNanos = total;
        onCpuNanos.accept(nanos);
    }
}
