package io.millrace.bench.run;

import io.millrace.bench.nexmark.NexmarkQuery;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One query as a deployed job with some number of tasks in each stage.
 *
 * @param reference the same query on the native engine
 * @param idle null if it was not asked for, or if the job has failed
 */
public record TasksResult(
        int tasks,
        QueryResult deployed,
        QueryResult reference,
        @Nullable IdleResult idle) {
    public static String head() {
        return line("", "", "CPU s", "CPU us", "ratio to", "bytes", "same", "idle epochs", "CPU ms per")
                + line(
                        "query",
                        "tasks",
                        "of job",
                        "per event",
                        "native",
                        "per event",
                        "table",
                        "per second",
                        "idle epoch");
    }

    private static String line(Object... cells) {
        return String.format(Locale.ROOT, "%-5s %5s %8s %10s %9s %10s %-7s %11s %11s", cells)
                        .stripTrailing()
                + "\n";
    }

    /** Why a part of it was not measured; null if all were. */
    private @Nullable String problem() {
        if (deployed.problem() != null) {
            return deployed.problem();
        } else if (reference.problem() != null) {
            return "native: " + reference.problem();
        }
        return idle == null || idle.problem() == null ? null : "idle: " + idle.problem();
    }

    /** Whether the job has written another table than the native engine. */
    public boolean differs() {
        QueryResult.Measured ours = deployed.measured();
        QueryResult.Measured expected = reference.measured();
        return ours != null
                && expected != null
                && deployed.query().result() != NexmarkQuery.Result.DEPENDS_ON_CLOCK
                && !ours.content().isSameTable(expected.content());
    }

    /** A line under {@link #head}. */
    public String text() {
        QueryResult.Measured measured = deployed.measured();
        if (measured == null) {
            return String.format(Locale.ROOT, "%-5s %5s  %s\n", deployed.query().id(), tasks, problem());
        }
        QueryResult.Measured expected = reference.measured();
        Long bytes = measured.bytesBetweenTasks();
        IdleResult known = idle == null || idle.problem() != null ? null : idle;
        String line = line(
                deployed.query().id(),
                tasks,
                number(measured.cpuMillis() / 1000.0),
                number(1000.0 * measured.cpuMillis() / deployed.events()),
                expected == null ? "" : number((double) measured.cpuMillis() / Math.max(1, expected.cpuMillis())),
                bytes == null ? "" : number((double) bytes / deployed.events()),
                expected == null ? "" : comparison(),
                known == null ? "" : number(known.epochsPerSecond()),
                known == null ? "" : number(known.cpuMillisPerEpoch()));
        return problem() == null ? line : line.replace("\n", "  " + problem() + "\n");
    }

    private String comparison() {
        if (deployed.query().result() == NexmarkQuery.Result.DEPENDS_ON_CLOCK) {
            return "(clock)";
        }
        return differs() ? "NO" : "yes";
    }

    private static String number(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }
}
