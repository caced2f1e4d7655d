package io.millrace.base;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Divides the processors among three kinds of work. Short reads and the epochs of current views never wait here. While there are any, scans and pipelines that
 * catch up leave them a part of the machine. Those two get equal shares of the rest, and either takes all of it when the other is idle.
 *
 * <p>Java cannot lower the priority of a thread on Linux, so work pauses after it has used more than its share. It holds nothing here that others wait for. Thread-safe.
 */
public final class CpuShares {
    private static final CpuShares OF_PROCESS = new CpuShares(new Machine() {});

    /** The part of the machine that is left to urgent work. */
    private static final double RESERVED = 0.25;

    /** A kind of work counts as active for so long after it was last seen. */
    private static final long ACTIVE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A read that needs less is a short one. */
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Machine machine;
    private final int processors;
    private final Share scans;
    private final Share catchingUp;
    private volatile long urgentNanos;

    /** Clocks and processors; tests have their own. */
    interface Machine {
        default int processors() {
            return Runtime.getRuntime().availableProcessors();
        }

        default long nanos() {
            return System.nanoTime();
        }

        default long threadCpuNanos() {
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        }

        default void pause(long nanos) {
            LockSupport.parkNanos(nanos);
        }
    }

    private static final class Share {
        long seenNanos;

        /** When its share will have covered all that it has used. */
        long coveredNanos;

        Share(long longAgo) {
            this.seenNanos = longAgo;
            this.coveredNanos = longAgo;
        }
    }

    /** One scan, on its own thread. */
    public final class Turn {
        private long countedNanos = machine.threadCpuNanos() + SHORT_NANOS;

        /** To be called every millisecond or so. */
        public void pauseIfDue(BooleanSupplier isCanceled) {
            long used = machine.threadCpuNanos() - countedNanos;
            if (used > 0) {
                countedNanos += used;
                long until = machine.nanos() + charge(scans, catchingUp, used, used);
                while (until - machine.nanos() > 0 && !isCanceled.getAsBoolean()) {
                    machine.pause(Math.min(MAX_PAUSE_NANOS, until - machine.nanos()));
                }
            }
        }
    }

    CpuShares(Machine machine) {
        this.machine = machine;
        this.processors = machine.processors();
        this.urgentNanos = machine.nanos() - ACTIVE_NANOS;
        this.scans = new Share(urgentNanos);
        this.catchingUp = new Share(urgentNanos);
    }

    public static CpuShares ofProcess() {
        return OF_PROCESS;
    }

    /** A short read has run, or an epoch of a view that is current. */
    public void noteUrgent() {
        urgentNanos = machine.nanos();
    }

    public Turn scan() {
        return new Turn();
    }

    /** A pipeline that catches up has used so much CPU time in the last while. Returns how long its next epoch has to wait. */
    public long chargeCatchingUp(long cpuNanos, long elapsedNanos) {
        return charge(catchingUp, scans, cpuNanos, elapsedNanos);
    }

    private synchronized long charge(Share own, Share other, long cpuNanos, long elapsedNanos) {
        long now = machine.nanos();
        double part =
                (now - urgentNanos < ACTIVE_NANOS ? 1 - RESERVED : 1) / (now - other.seenNanos < ACTIVE_NANOS ? 2 : 1);
        long behind = Math.min(now - own.coveredNanos, elapsedNanos + SHORT_NANOS);
        long pause = part == 1 ? 0 : (long) (cpuNanos / (part * processors)) - behind;
        own.coveredNanos = now + pause;
        own.seenNanos = now + Math.max(0, pause);
        return Math.max(0, pause);
    }
}
