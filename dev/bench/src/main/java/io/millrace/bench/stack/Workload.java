package io.millrace.bench.stack;

import io.millrace.base.Threads;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;

/**
 * What the clients do to a running stack: warm it up, send flat out, send at a fixed rate, and check the table. A pipeline can read an event
 * while the broker syncs it, so a probe's delay ends only when it is both visible and acknowledged.
 */
final class Workload {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A prime, so that probes do not keep step with a timer of either stack. */
    private static final int TICKS_PER_PROBE = 23;

    private static final long READ_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(15);
    private static final long LOOK_UP_MILLIS = 20;
    private static final long SCAN_MILLIS = 100;

    private final StackSettings settings;
    private final Payments payments;
    private final TotalsReader reader;
    private final ProcessTrees processes;

    Workload(StackSettings settings, Payments payments, TotalsReader reader, ProcessTrees processes) {
        this.settings = settings;
        this.payments = payments;
        this.reader = reader;
        this.processes = processes;
    }

    StackResult run(String stack, Consumer<String> progress) throws Exception {
        progress.accept(stack + ": warming up ...");
        await(SCAN_MILLIS, this::hasTable);
        sendFlatOut(0);
        sendFlatOut(settings.events() / 2);
        progress.accept(stack + ": flat out ...");
        StackResult.Phase flatOut = measure(() -> sendFlatOut(settings.events()));
        progress.accept(stack + ": at a fixed rate ...");
        sendSteadily(settings.seconds(), new Histogram(3)); // small batches warm up other code
        Histogram micros = new Histogram(3);
        StackResult.Phase steady = measure(() -> sendSteadily(settings.seconds(), micros));
        sendFlatOut(0);
        long lifeCpuMillis = StackResult.sum(processes.cpuMillis());
        Map<String, Long> memoryBytes = processes.memoryBytes();
        return new StackResult(
                stack,
                flatOut,
                steady,
                micros.getValueAtPercentile(50) / 1e3,
                micros.getValueAtPercentile(99) / 1e3,
                lifeCpuMillis,
                memoryBytes,
                payments.wrongRows(reader.rows()));
    }

    /** One probe at a time, with nothing else going on. */
    Delays latency(Stack stack, Consumer<String> progress) throws Exception {
        progress.accept(stack.name() + ": warming up ...");
        await(SCAN_MILLIS, this::hasTable);
        sendFlatOut(0);
        Duration duration = Duration.ofSeconds(settings.seconds());
        LongSupplier probe = () -> {
            payments.sendProbe();
            payments.flush();
            return payments.probes();
        };
        Delays delays;
        try (Arrivals arrivals = stack.arrivals()) {
            Delays.measure(probe, arrivals, duration, 0);
            progress.accept(stack.name() + ": one event at a time ...");
            delays = Delays.measure(probe, arrivals, duration, Delays.PAUSE_MILLIS);
        }
        if (payments.wrongRows(reader.rows()) > 0) {
            throw new MillraceException(ErrorCode.INTERNAL, "The table of " + stack.name() + " is wrong");
        }
        return delays;
    }

    private interface Step {
        void run() throws Exception;
    }

    private StackResult.Phase measure(Step step) throws Exception {
        long sentBefore = payments.sent();
        Map<String, Long> before = processes.cpuMillis();
        long startNanos = System.nanoTime();
        step.run();
        long wallMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        Map<String, Long> used = new LinkedHashMap<>(processes.cpuMillis());
        used.replaceAll((process, millis) -> millis - before.getOrDefault(process, 0L));
        return new StackResult.Phase(payments.sent() - sentBefore, wallMillis, used);
    }

    private boolean hasTable() throws SQLException {
        try {
            reader.probes();
            return true;
        } catch (SQLException e) {
            if (ProjectRun.NOT_YET.contains(String.valueOf(e.getSQLState()))) {
                return false;
            }
            throw e;
        }
    }

    /** Returns when the table has all events. Scans cost the server, so they only start when the probe at the end has arrived. */
    private void sendFlatOut(long events) throws Exception {
        payments.sendRandom(events);
        payments.sendProbe();
        payments.flush();
        await(LOOK_UP_MILLIS, () -> reader.probes() >= payments.probes());
        await(SCAN_MILLIS, () -> reader.events() >= payments.sent());
    }

    /** Times count from when a probe was due, so a sender that is held up cannot hide a delay. */
    private void sendSteadily(int seconds, Histogram micros) throws Exception {
        long ticks = TimeUnit.SECONDS.toNanos(seconds) / TICK_NANOS;
        long probes = (ticks + TICKS_PER_PROBE - 1) / TICKS_PER_PROBE;
        long probesBefore = payments.probes();
        long startNanos = System.nanoTime();
        FutureTask<Boolean> sender = new FutureTask<>(() -> sendTicks(startNanos, ticks), true);
        Threads.startDaemon("payments", sender);
        long seen = 0;
        while (seen < probes) {
            LockSupport.parkNanos(READ_INTERVAL_NANOS);
            long arrived = Math.min(reader.probes(), payments.acknowledgedProbes()) - probesBefore;
            long elapsedNanos = System.nanoTime() - startNanos;
            for (; seen < arrived; seen++) {
                micros.recordValue(Math.max(0, elapsedNanos - seen * TICKS_PER_PROBE * TICK_NANOS) / 1000);
            }
            if (sender.isDone()) {
                sender.get(); // throws what made it fail
                checkProgress(startNanos + ticks * TICK_NANOS);
            }
        }
        sender.get();
    }

    private void sendTicks(long startNanos, long ticks) {
        long ticksPerSecond = TimeUnit.SECONDS.toNanos(1) / TICK_NANOS;
        for (long tick = 0; tick < ticks; tick++) {
            long dueNanos = startNanos + tick * TICK_NANOS;
            while (System.nanoTime() < dueNanos) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            payments.sendRandom(
                    (tick + 1) * settings.rate() / ticksPerSecond - tick * settings.rate() / ticksPerSecond);
            if (tick % TICKS_PER_PROBE == 0) {
                payments.sendProbe();
            }
        }
        payments.flush();
    }

    private void await(long intervalMillis, Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        while (!condition.call()) {
            checkProgress(startNanos);
            TimeUnit.MILLISECONDS.sleep(intervalMillis);
        }
    }

    private void checkProgress(long sinceNanos) {
        processes.checkAlive();
        if (System.nanoTime() - sinceNanos > LIMIT_NANOS) {
            throw new MillraceException(
                    ErrorCode.UNAVAILABLE,
                    "The table still lacks events after " + TimeUnit.NANOSECONDS.toMinutes(LIMIT_NANOS) + " minutes",
                    "If this machine is too slow for them, lower --events or --rate.",
                    null);
        }
    }
}
