package io.millrace.bench.spill;

import io.millrace.bench.checksum.Checksum;
import java.util.Locale;
import java.util.Map;

/**
 * One query at one size.
 *
 * @param multiple of the budget
 * @param inMemory the native engine with enough memory for all state
 * @param engines those within the budget, by their ids
 */
public record SpillResult(
        SpillQuery query,
        boolean isSkewed,
        int multiple,
        long keys,
        SpillUsage inMemory,
        Map<String, SpillUsage> engines) {

    /** Whether every engine has the same table, with a row for each key of the aggregate or each order of the join. */
    public boolean isCorrect() {
        Checksum expected = inMemory.content();
        return expected.rows() == keys
                && engines.values().stream().allMatch(usage -> usage.content().isSameTable(expected));
    }

    public String text() {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT,
                "%n%s, %s keys, %d x the budget: %,d keys, %s%n  %-18s %8s %8s %14s %9s %9s %11s %9s%n",
                query.id(),
                isSkewed ? "skewed" : "uniform",
                multiple,
                keys,
                isCorrect() ? "equal tables" : "WRONG TABLES",
                "",
                "CPU s",
                "seconds",
                "changes/CPU s",
                "peak MB",
                "state MB",
                "spilled MB",
                "read MB"));
        text.append(line("native, in memory", inMemory));
        engines.forEach((engine, usage) -> text.append(line(engine, usage)));
        return text.toString();
    }

    private static String line(String engine, SpillUsage usage) {
        return String.format(
                Locale.ROOT,
                "  %-18s %8.1f %8.1f %,14.0f %9d %9s %11s %9d%n",
                engine,
                usage.cpuMillis() / 1e3,
                usage.wallMillis() / 1e3,
                usage.changesPerCpuSecond(),
                usage.peakMemoryBytes() >> 20,
                usage.stateBytes() == 0 ? "" : String.valueOf(usage.stateBytes() >> 20),
                usage.stateBytes() == 0 ? "" : String.valueOf(usage.spilledBytes() >> 20),
                usage.diskReadBytes() >> 20);
    }
}
