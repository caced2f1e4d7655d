package io.millrace.engine.run;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Divides the CPU time of one {@link Task} among its operators, which call each other. The thread's CPU clock costs a system call, so it is only read after
 * a long interval. A short one is taken to be all CPU time.
 */
final class OperatorTimer {
    private static final long LONG_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
    private static final LongSupplier THREAD_CPU =
            THREADS.isCurrentThreadCpuTimeSupported() ? THREADS::getCurrentThreadCpuTime : System::nanoTime;

    private static final ThreadLocal<OperatorTimer> OF_THREAD =
            ThreadLocal.withInitial(() -> new OperatorTimer(System::nanoTime, THREAD_CPU));

    private final LongSupplier wallClock;
    private final LongSupplier cpuClock;
    private long wallNanos;
    private long cpuNanos;

    /** The timer of the calling thread, whose next lap begins now. */
    static OperatorTimer start() {
        OperatorTimer timer = OF_THREAD.get();
        var unused = timer.lap();
        return timer;
    }

    OperatorTimer(LongSupplier wallClock, LongSupplier cpuClock) {
        this.wallClock = wallClock;
        this.cpuClock = cpuClock;
        this.cpuNanos = cpuClock.getAsLong();
        this.wallNanos = wallClock.getAsLong();
    }

    /** The CPU time since the last call. */
    long lap() {
        long now = wallClock.getAsLong();
        long used = now - wallNanos;
        if (used > LONG_NANOS) {
            long cpuNow = cpuClock.getAsLong();
            used = Math.max(0, Math.min(used, cpuNow - cpuNanos));
            cpuNanos = cpuNow;
        } else {
            cpuNanos += used;
        }
        wallNanos = now;
        return used;
    }
}
