package io.millrace.bench.run;

import org.apache.flink.configuration.MemorySize;

/**
 * How many events make a run long enough that start-up and compilation do not decide, by a shorter run of the native
 * engine.
 *
 * @param seconds that the native engine is to be busy
 * @param heap of each engine's process, such as {@code 12g}
 */
record RunSize(long seconds, String heap) {
    private static final long MILLION = 1_000_000;

    /** What a process of the native engine has without any state. */
    private static final long BASE_BYTES = 350L << 20;

    /** Flink's state is up to ten times as large, and a heap that is more than half full is mostly being collected. */
    private static final long ROOM = 20;

    /** The events of the run to come, whole millions; those of the run before if it was long enough, or failed. */
    long enough(QueryResult before) {
        QueryResult.Measured measured = before.measured();
        if (measured == null) {
            return before.events();
        }
        // Its second half tells the speed to come.
        double eventsPerMilli = before.events()
                * measured.secondHalf().share()
                / Math.max(1, measured.secondHalf().wallMillis());
        double byTime = eventsPerMilli * seconds * 1000;
        double stateBytes = Math.max(1, measured.peakMemoryBytes() - BASE_BYTES);
        double byMemory = before.events() * (MemorySize.parse(heap).getBytes() / (ROOM * stateBytes));
        long events = (long) Math.min(byTime, byMemory) / MILLION * MILLION;
        return Math.max(before.events(), events);
    }
}
