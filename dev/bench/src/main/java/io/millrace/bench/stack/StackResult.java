package io.millrace.bench.stack;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/**
 * What one stack took.
 *
 * @param flatOut events sent as fast as possible, until the table has all of them
 * @param steady events sent at a fixed rate
 * @param p50Millis freshness at that rate: from when an event is due until a client reads it in the table
 * @param lifeCpuMillis of all processes from their start, with warming up
 * @param memoryBytes by process, at the end
 * @param wrongRows rows of the table that are wrong, missing or superfluous at the end
 */
public record StackResult(
        String stack,
        Phase flatOut,
        Phase steady,
        double p50Millis,
        double p99Millis,
        long lifeCpuMillis,
        Map<String, Long> memoryBytes,
        long wrongRows) {

    /** @param cpuMillis by process */
    public record Phase(long events, long wallMillis, Map<String, Long> cpuMillis) {
        double cpuSeconds() {
            return sum(cpuMillis) / 1e3;
        }
    }

    private record Measure(String name, String format, boolean isMoreBetter, ToDoubleFunction<StackResult> value) {}

    private static final List<Measure> MEASURES = List.of(
            new Measure("flat out: CPU seconds", "%,.1f", false, result -> result.flatOut.cpuSeconds()),
            new Measure(
                    "flat out: events a second",
                    "%,.0f",
                    true,
                    result -> result.flatOut.events * 1e3 / result.flatOut.wallMillis),
            new Measure(
                    "fixed rate: cores",
                    "%.2f",
                    false,
                    result -> result.steady.cpuSeconds() * 1e3 / result.steady.wallMillis),
            new Measure("fixed rate: freshness p50 ms", "%,.1f", false, StackResult::p50Millis),
            new Measure("fixed rate: freshness p99 ms", "%,.1f", false, StackResult::p99Millis),
            new Measure("CPU seconds since the start", "%,.1f", false, result -> result.lifeCpuMillis / 1e3),
            new Measure("memory MB", "%,.0f", false, result -> sum(result.memoryBytes) / 1048576.0));

    /** Both side by side. A ratio above 1 is in favor of the first. */
    public static String compare(StackResult ours, StackResult theirs) {
        StringBuilder text = new StringBuilder(line("", ours.stack, theirs.stack, "advantage"));
        for (Measure measure : MEASURES) {
            double our = measure.value.applyAsDouble(ours);
            double their = measure.value.applyAsDouble(theirs);
            double ratio = measure.isMoreBetter ? our / their : their / our;
            text.append(line(
                    measure.name,
                    String.format(Locale.ROOT, measure.format, our),
                    String.format(Locale.ROOT, measure.format, their),
                    Double.isFinite(ratio) ? String.format(Locale.ROOT, "%.1f x", ratio) : ""));
        }
        text.append(line("wrong rows", String.valueOf(ours.wrongRows), String.valueOf(theirs.wrongRows), ""));
        text.append(System.lineSeparator())
                .append(line("by process", "flat out: CPU s", "fixed rate: CPU s", "memory MB"));
        for (StackResult result : List.of(ours, theirs)) {
            result.memoryBytes.forEach((process, bytes) -> text.append(line(
                    process,
                    String.format(Locale.ROOT, "%.1f", result.flatOut.cpuMillis.getOrDefault(process, 0L) / 1e3),
                    String.format(Locale.ROOT, "%.1f", result.steady.cpuMillis.getOrDefault(process, 0L) / 1e3),
                    String.valueOf(bytes >> 20))));
        }
        return text.toString();
    }

    private static String line(String name, String first, String second, String third) {
        return String.format(Locale.ROOT, "%-30s %22s %27s %10s%n", name, first, second, third);
    }

    static long sum(Map<String, Long> byProcess) {
        return byProcess.values().stream().mapToLong(Long::longValue).sum();
    }
}
