package io.millrace.base;

import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Divides the processors among three kinds of work. Short reads and the epochs of current views never wait here. While there are any, scans
 * and pipelines with a backlog leave them a part of the machine. Those two get equal shares of the rest, and either takes all of it when the
 * other is idle.
 *
 * <p>Backlogs get fewer threads of the {@link Scheduler}, with a {@linkplain ThreadPriorities low priority}, and a scan pauses after it
 * has used more than its share. Thread-safe.
 */
public final class CpuShares {
    /** The part of the machine that is left to urgent work. */
    private static final double RESERVED = 0.25;

    /** A kind of work counts as active for so long after it was last seen. */
    private static final long ACTIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A read that needs less is a short one. */
    private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final CpuShares OF_PROCESS = new CpuShares(new Machine() {});

    private final Machine machine;
    private final int processors;

    // When each kind of work was last seen.
    private volatile long urgentNanos;
    private volatile long scanNanos;
    private volatile long backlogNanos;

    /** When the share of scans will have covered all that they have used. Guarded by this. */
    private long coveredNanos;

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

    /** One scan, on its own thread. */
    public final class Turn {
        private long countedNanos = machine.threadCpuNanos() + SHORT_NANOS;

        /** To be called every millisecond or so. */
        public void pauseIfDue(BooleanSupplier isCanceled) {
            long used = machine.threadCpuNanos() - countedNanos;
            if (used > 0) {
                countedNanos += used;
                long until = chargeScan(used);
                while (until - machine.nanos() > 0 && !isCanceled.getAsBoolean()) {
                    machine.pause(Math.min(MAX_PAUSE_NANOS, until - machine.nanos()));
                }
            }
        }
    }

    CpuShares(Machine machine) {
        long longAgo = machine.nanos() - ACTIVE_NANOS;
        this.machine = machine;
        this.processors = machine.processors();
        this.urgentNanos = longAgo;
        this.scanNanos = longAgo;
        this.backlogNanos = longAgo;
        this.coveredNanos = longAgo;
    }

    public static CpuShares ofProcess() {
        return OF_PROCESS;
    }

    /** A short read has run, or an epoch of a view that is current. */
    public void noteUrgent() {
        urgentNanos = machine.nanos();
    }

    /** Runs long work with the priority of a backlog, perhaps on another thread, and waits for it. */
    public <T> T runAsBacklog(Supplier<T> work) {
        return lowersBacklogs() ? ThreadPriorities.runLowered(work) : work.get();
    }

    boolean lowersBacklogs() {
        return ThreadPriorities.ARE_ENABLED && machine.nanos() - urgentNanos < ACTIVE_NANOS;
    }

    public Turn scan() {
        return new Turn();
    }

    /** Notes that there is a backlog, and returns how many of some threads may work on it now: at least one. */
    int threadsForBacklog(int threads) {
        long now = machine.nanos();
        backlogNanos = now;
        return Math.max(1, (int) (threads * share(now, scanNanos)));
    }

    private double share(long now, long rivalNanos) {
        return (now - urgentNanos < ACTIVE_NANOS ? 1 - RESERVED : 1) / (now - rivalNanos < ACTIVE_NANOS ? 2 : 1);
    }

    /** Returns when the scan may continue. */
    private synchronized long chargeScan(long cpuNanos) {
        long now = machine.nanos();
        double share = share(now, backlogNanos);
        long credit = Math.min(now - coveredNanos, cpuNanos + SHORT_NANOS);
        scanNanos = now;
        coveredNanos = share == 1 ? now : now + (long) (cpuNanos / (share * processors)) - credit;
        return coveredNanos;
    }
}
