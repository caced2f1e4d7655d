package io.millrace.bench.run;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.base.Json;
import io.millrace.base.Threads;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.stream.IntStream;

/**
 * How fast the cores are that a process may use, together: threads that only compute. The main class of a process of its
 * own.
 */
public final class CoresProcess {
    private static final long WARM_UP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long COUNTED_NANOS = TimeUnit.SECONDS.toNanos(4);
    private static final int STEPS = 1 << 20;

    /** What a step computes; kept, so that it cannot be left out. */
    private static volatile long last;

    private CoresProcess() {}

    /** @param arguments a file with the number of threads, and the file for the steps that they make in a second; both JSON */
    public static void main(String[] arguments) throws Exception {
        ObjectMapper json = Json.mapper();
        int threads = json.readValue(Path.of(arguments[0]).toFile(), Integer.class);
        DoubleAdder perSecond = new DoubleAdder();
        Thread[] all = IntStream.range(0, threads)
                .mapToObj(i -> Threads.daemon("core-" + i, () -> {
                    stepsPerSecond(WARM_UP_NANOS);
                    perSecond.add(stepsPerSecond(COUNTED_NANOS));
                }))
                .toArray(Thread[]::new);
        for (Thread thread : all) {
            thread.start();
        }
        for (Thread thread : all) {
            thread.join();
        }
        json.writeValue(Path.of(arguments[1]).toFile(), perSecond.sum());
    }

    private static double stepsPerSecond(long nanos) {
        long startNanos = System.nanoTime();
        long rounds = 0;
        long elapsedNanos;
        do {
            last = compute(last);
            rounds++;
            elapsedNanos = System.nanoTime() - startNanos;
        } while (elapsedNanos < nanos);
        return (double) rounds * STEPS * 1e9 / elapsedNanos;
    }

    /** Steps that each need the one before, as much of a query's work does. */
    private static long compute(long seed) {
        long value = seed;
        for (int i = 0; i < STEPS; i++) {
            value = (value ^ (value >>> 29)) * 0x9E3779B97F4A7C15L + i;
        }
        return value;
    }
}
