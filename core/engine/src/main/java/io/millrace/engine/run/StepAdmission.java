package io.millrace.engine.run;

import io.millrace.spill.MemoryBudget;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lets only a few large steps of a process run at a time: first loads, large transactions, and their replays. A pipeline reserves the memory for a
 * step's input before it reads it, and keeps the reservation until the step is complete. Thread-safe.
 *
 * <p>A step asks only when all its input exists, so it never needs a pipeline that waits here. One that stands still for another reason, such as a
 * sink that is down or an endless epoch, stops counting after a while.
 *
 * <p>Each epoch of a load uses its state all over. So once the state of the running steps fills the memory, the oldest load continues alone.
 */
@NullMarked
final class StepAdmission {
    /** A step with more input is divided among epochs. */
    static final long MAX_STEP_BYTES = Runtime.getRuntime().maxMemory() / 16;

    /** A step with no more input needs no reservation. */
    static final long SMALL_STEP_BYTES = 4L << 20;

    private static final long HEAP_BYTES_PER_STEP = 256L << 20;

    /** For each {@link #BYTES_PER_STANDSTILL} of a reservation, up to {@link #MAX_STANDSTILLS} times. */
    static final long STANDSTILL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long BYTES_PER_STANDSTILL = 16L << 20;
    static final int MAX_STANDSTILLS = 6;

    /** Beside two steps of the largest size, a smaller one still fits. */
    static final StepAdmission OF_PROCESS = new StepAdmission(
            MAX_STEP_BYTES * 5 / 2,
            maxStepsOfProcess(),
            System::nanoTime,
            () -> MemoryBudget.ofProcess().isFilledByLoads());

    private final long limitBytes;
    private final int maxSteps;
    private final LongSupplier clockNanos;
    private final BooleanSupplier isMemoryFull;

    /** In the order in which they have asked. */
    private final Set<Ticket> tickets = new LinkedHashSet<>();

    StepAdmission(long limitBytes, int maxSteps, LongSupplier clockNanos, BooleanSupplier isMemoryFull) {
        this.isMemoryFull = isMemoryFull;
        this.limitBytes = limitBytes;
        this.maxSteps = maxSteps;
        this.clockNanos = clockNanos;
    }

    /** An epoch needs several times its input while it runs, which a small heap has for only two. */
    private static int maxStepsOfProcess() {
        Runtime runtime = Runtime.getRuntime();
        return (int)
                Math.max(2, Math.min(runtime.availableProcessors() + 1, runtime.maxMemory() / HEAP_BYTES_PER_STEP));
    }

    /** @param onHeld is told how much input the pipeline holds, on the thread that uses the ticket */
    Ticket ticket(String pipeline, LongConsumer onHeld) {
        return new Ticket(pipeline, onHeld);
    }

    /** Earlier tickets that fit go first. One that does not fit can be overtaken by a smaller one. */
    private synchronized boolean admit(Ticket asking, long wantedBytes) {
        long now = clockNanos.getAsLong();
        tickets.add(asking);
        asking.isAdmitted &= wantedBytes <= 2 * asking.reservedBytes; // the first estimate may have known no row yet
        asking.reservedBytes = Math.max(asking.isAdmitted ? asking.reservedBytes : 0, wantedBytes);
        Ticket alone = loneLoad(now);
        if (alone != null && !alone.equals(asking) && !asking.hasCaughtUp) {
            asking.isAdmitted = false;
            asking.activeNanos = now;
            return false;
        } else if (asking.isAdmitted) {
            return true;
        }
        asking.activeNanos = now;
        long bytes = 0;
        int steps = 0;
        for (Ticket each : tickets.stream()
                .filter(ticket -> ticket.isActive(now) && (alone == null || ticket.isAdmitted || ticket.hasCaughtUp))
                .sorted(Comparator.comparing(ticket -> !ticket.isAdmitted))
                .toList()) {
            if (each.isAdmitted || steps == 0 || (steps < maxSteps && bytes + each.reservedBytes <= limitBytes)) {
                bytes += each.reservedBytes;
                steps++;
                asking.isAdmitted |= each.equals(asking);
            }
        }
        return asking.isAdmitted;
    }

    /** The load for which the others pause; null if they need not. */
    private @Nullable Ticket loneLoad(long now) {
        for (Ticket each : tickets) {
            if (each.isAdmitted && !each.hasCaughtUp && each.isActive(now)) {
                each.runsAlone = each.runsAlone || isMemoryFull.getAsBoolean();
                return each.runsAlone ? each : null;
            }
        }
        return null;
    }

    private synchronized void remove(Ticket ticket) {
        tickets.remove(ticket);
        ticket.isAdmitted = false;
        ticket.runsAlone = false;
    }

    private synchronized List<String> aheadOf(Ticket ticket) {
        return ticket.isAdmitted || !tickets.contains(ticket)
                ? List.of()
                : tickets.stream()
                        .filter(each -> each.isAdmitted)
                        .map(each -> each.pipeline)
                        .toList();
    }

    /** The place of one pipeline, for one step after the other. Used by its epoch loop's thread, except for {@link #waitingFor}. */
    final class Ticket {
        private final String pipeline;
        private final LongConsumer onHeld;
        private boolean hasAsked;
        private volatile boolean hasCaughtUp;
        private volatile long activeNanos;

        // Guarded by the admission.
        private long reservedBytes;
        private boolean isAdmitted;
        private boolean runsAlone;

        private Ticket(String pipeline, LongConsumer onHeld) {
            this.pipeline = pipeline;
            this.onHeld = onHeld;
        }

        /** Whether the step may read so much. If not, the pipeline asks again soon. */
        boolean tryReserve(long bytes) {
            if (bytes <= SMALL_STEP_BYTES && !hasAsked) {
                return true;
            }
            hasAsked = true;
            if (!admit(this, bytes)) {
                onHeld.accept(0);
                return false;
            }
            onHeld.accept(Math.max(1, bytes));
            return true;
        }

        private boolean isActive(long now) {
            return now - activeNanos
                    < STANDSTILL_NANOS
                            * (isAdmitted
                                    ? Math.max(1, Math.min(MAX_STANDSTILLS, reservedBytes / BYTES_PER_STANDSTILL))
                                    : 1);
        }

        /** An epoch takes a part of the step. */
        void advance() {
            activeNanos = clockNanos.getAsLong();
        }

        /** Later steps are not loads. */
        void caughtUp() {
            hasCaughtUp = true;
        }

        /** The step is over. */
        void release() {
            if (hasAsked) {
                hasAsked = false;
                remove(this);
                onHeld.accept(0);
            }
        }

        /** The pipelines whose steps keep this one from starting. */
        List<String> waitingFor() {
            return aheadOf(this);
        }
    }
}
