package io.millrace.bench.run;

import io.millrace.bench.checksum.Checksum;
import io.millrace.bench.nexmark.EventInput;
import io.millrace.bench.nexmark.NexmarkQuery;
import org.jspecify.annotations.Nullable;

/**
 * What one query did on one engine.
 *
 * @param events number of events in the input
 * @param problem why it did not run, or failed; null if it ran to its end
 * @param measured null if it did not run to its end
 */
public record QueryResult(
        NexmarkQuery query,
        EventInput input,
        BenchEngine engine,
        long events,
        @Nullable String problem,
        @Nullable Measured measured) {

    /**
     * Measured in the process of the engine.
     *
     * @param wallMillis from the start of the job to its end; planning and the start of the engine's process are before it
     * @param cpuMillis CPU time of the process in that time, all threads: compilation and garbage collection as well
     * @param processCpuMillis CPU time of the process from its start to its end
     * @param secondHalf the part of the job after half of the input was read; empty for a deployed job
     * @param peakMemoryBytes the most memory that the process had (VmHWM); 0 where the system does not say
     * @param heapBytes the most heap that the JVM had committed
     * @param collectionMillis time in garbage collections
     * @param content what the query wrote
     * @param bytesBetweenTasks what the tasks of a deployed job sent each other; null for other engines
     */
    public record Measured(
            long wallMillis,
            long cpuMillis,
            long processCpuMillis,
            SecondHalf secondHalf,
            long peakMemoryBytes,
            long heapBytes,
            long collectionMillis,
            Checksum content,
            @Nullable Long bytesBetweenTasks) {
        /** The means of times, the peaks of memory; what this one wrote and sent. */
        private Measured mean(Measured other) {
            return new Measured(
                    (wallMillis + other.wallMillis) / 2,
                    (cpuMillis + other.cpuMillis) / 2,
                    (processCpuMillis + other.processCpuMillis) / 2,
                    secondHalf.mean(other.secondHalf),
                    Math.max(peakMemoryBytes, other.peakMemoryBytes),
                    Math.max(heapBytes, other.heapBytes),
                    (collectionMillis + other.collectionMillis) / 2,
                    content,
                    bytesBetweenTasks);
        }
    }

    /**
     * @param share the share of the input that was read in it, a half or a bit less
     */
    public record SecondHalf(double share, long wallMillis, long cpuMillis) {
        private SecondHalf mean(SecondHalf other) {
            return new SecondHalf(
                    (share + other.share) / 2, (wallMillis + other.wallMillis) / 2, (cpuMillis + other.cpuMillis) / 2);
        }
    }

    static QueryResult problem(QueryRun run, String problem) {
        return new QueryResult(run.query(), run.input(), run.engine(), run.events(), problem, null);
    }

    /** What two runs of the same query took on average; a failure of either, also that they wrote different tables. */
    QueryResult mean(QueryResult other) {
        if (measured == null || other.measured == null) {
            return measured == null ? this : other;
        }
        boolean isSame = query.result() == NexmarkQuery.Result.DEPENDS_ON_CLOCK
                || measured.content().isSameTable(other.measured.content());
        return isSame
                ? new QueryResult(query, input, engine, events, null, measured.mean(other.measured))
                : new QueryResult(query, input, engine, events, "wrote another table when run again", null);
    }

    /** From the start of the job to its end; 0 if it did not run to its end. */
    long wallMillis() {
        return measured == null ? 0 : measured.wallMillis();
    }

    /** Events per second of CPU time while the job ran; 0 if it did not. */
    public double eventsPerCpuSecond() {
        return measured == null ? 0 : perSecond((double) events, measured.cpuMillis());
    }

    /** The same in the second half. */
    public double secondHalfEventsPerCpuSecond() {
        return measured == null
                ? 0
                : perSecond(
                        events * measured.secondHalf().share(),
                        measured.secondHalf().cpuMillis());
    }

    private static double perSecond(double amount, long millis) {
        return amount * 1000 / Math.max(millis, 1);
    }
}
