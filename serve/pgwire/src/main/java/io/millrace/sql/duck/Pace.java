package io.millrace.sql.duck;

import com.sun.management.OperatingSystemMXBean;
import io.millrace.serve.table.ServedTable;
import io.millrace.serve.table.ServedTables;
import io.millrace.sql.table.Cancellation;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets pipelines go first. Java cannot lower the priority of a thread on Linux, so a long query pauses between the chunks that it
 * scans whenever tables are changing and the rest of the process leaves it no processor.
 */
public final class Pace {
    /** Queries that are done by then never pause. */
    private static final long FREE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long STILL_CHANGING_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** A busy pipeline waits now and then. A query that took a processor at once would keep it from looking busy again. */
    private static final long STILL_BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** The part of the machine that a query has while it gives way. */
    private static final double SHARE = 0.03;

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

        default long processCpuNanos() {
            return ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
        }

        default void pause(long nanos) {
            LockSupport.parkNanos(nanos);
        }

        /** A number that moves when any table does. */
        long changes();
    }

    private final Machine machine;
    private final int processors;
    private final AtomicLong queryNanos = new AtomicLong();
    private long sampledNanos;
    private long sampledCpuNanos;
    private long sampledChanges;
    private long unchangedNanos;
    private long calmNanos = STILL_BUSY_NANOS;

    public Pace(ServedTables tables) {
        this(() -> tables.all().stream().mapToLong(ServedTable::sequence).sum());
    }

    Pace(Machine machine) {
        this.machine = machine;
        this.processors = machine.processors();
        this.sampledNanos = machine.nanos();
        this.sampledCpuNanos = machine.processCpuNanos();
    }

    /** What a query calls between chunks, on its own thread. */
    Runnable ofQuery(Cancellation cancellation) {
        long begun = machine.threadCpuNanos();
        AtomicLong last = new AtomicLong(begun);
        return () -> {
            long now = machine.threadCpuNanos();
            long used = now - last.getAndSet(now);
            queryNanos.addAndGet(used);
            long pause = now - begun < FREE_NANOS ? 0 : (long) (used * (1 / (SHARE * processors) - 1));
            for (; pause > 0 && isCrowded() && !cancellation.isDue(); pause -= STEP_NANOS) {
                machine.pause(Math.min(pause, STEP_NANOS));
            }
        };
    }

    private synchronized boolean isCrowded() {
        long passed = machine.nanos() - sampledNanos;
        if (passed >= SAMPLE_NANOS) {
            long cpu = machine.processCpuNanos() - queryNanos.get();
            long changes = machine.changes();
            double busyProcessors = (double) (cpu - sampledCpuNanos) / passed;
            unchangedNanos = changes == sampledChanges ? unchangedNanos + passed : 0;
            calmNanos = busyProcessors > Math.max(0.4, processors - 1.1) ? 0 : calmNanos + passed;
            sampledNanos += passed;
            sampledCpuNanos = cpu;
            sampledChanges = changes;
        }
        return unchangedNanos < STILL_CHANGING_NANOS && calmNanos < STILL_BUSY_NANOS;
    }
}
