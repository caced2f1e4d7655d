package io.millrace.bench.stack;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * What {@link DatabaseBench} has measured.
 *
 * @param postgresLoad its {@code COPY} and {@code CREATE MATERIALIZED VIEW}
 * @param start until the server lists all views
 * @param untilCurrent from then until they are current
 * @param firstLoad the same until each also has a snapshot
 * @param restart after an orderly stop, from the start of the process until all views are current
 * @param reads empty if the workload has none
 * @param comparedRows in the last of the comparisons
 * @param differences empty if all views had PostgreSQL's rows
 */
public record DatabaseResult(
        String workload,
        long orders,
        long databaseBytes,
        Cost postgresLoad,
        Cost start,
        Cost untilCurrent,
        Cost firstLoad,
        Footprint footprint,
        Steady steady,
        Purchase purchase,
        Cost restart,
        List<Read> reads,
        long comparedRows,
        List<String> differences) {
    public record Cost(double seconds, double cpuSeconds) {
        private String text() {
            return String.format(Locale.ROOT, "%,.1f s, %,.1f CPU s", seconds, cpuSeconds);
        }
    }

    /**
     * After the first load and the transactions.
     *
     * @param stateBytes the state and tables that are in memory
     * @param residentBytes of the whole process; 0 where the system does not say
     * @param diskBytes the project's folder, spilled files and the pages of shared tables
     */
    public record Footprint(long stateBytes, long budgetBytes, long residentBytes, long diskBytes) {}

    /** @param catchUpSeconds from the last commit until all views have been read with it */
    public record Steady(long transactions, double perSecond, double cpuMillisEach, double catchUpSeconds) {}

    /**
     * @param cpuMillis what one purchase and a read of each view cost the whole server
     * @param readsCpuMillis the same without the purchase
     */
    public record Purchase(double cpuMillis, double readsCpuMillis, double postgresRefreshCpuMillis) {
        private String text() {
            double own = Math.max(1, cpuMillis - readsCpuMillis);
            return String.format(
                    Locale.ROOT,
                    "%,.1f CPU ms: 1/%,.0f of PostgreSQL's to refresh the views; %,.1f CPU ms with a read of each view",
                    own,
                    postgresRefreshCpuMillis / own,
                    cpuMillis);
        }
    }

    /** The CPU time of one execution. */
    public record Read(String name, double cpuMillis, double postgresCpuMillis) {
        private String text() {
            return String.format(
                    Locale.ROOT,
                    "%s: %.3f CPU ms, %.1f times PostgreSQL's",
                    name,
                    cpuMillis,
                    cpuMillis / postgresCpuMillis);
        }
    }

    public String text() {
        return String.format(
                Locale.ROOT,
                """
                database      %s: %,d orders, %,d MB
                PostgreSQL    %s for COPY and CREATE MATERIALIZED VIEW
                start         %s
                first load    %s: %,.1f times PostgreSQL's CPU time; current after %s
                memory        %,d MB of state and tables, of a budget of %,d MB; %,d MB resident
                disk          %,d MB: %,.1f times the database
                transactions  %,d at %,.1f a second, %,.1f CPU ms each; current %,.1f s after the last
                one purchase  %s
                restart       %s
                reads         %s
                rows          %,d compared, %s
                """,
                workload,
                orders,
                databaseBytes >> 20,
                postgresLoad.text(),
                start.text(),
                firstLoad.text(),
                firstLoad.cpuSeconds() / postgresLoad.cpuSeconds(),
                untilCurrent.text(),
                footprint.stateBytes() >> 20,
                footprint.budgetBytes() >> 20,
                footprint.residentBytes() >> 20,
                footprint.diskBytes() >> 20,
                (double) footprint.diskBytes() / databaseBytes,
                steady.transactions(),
                steady.perSecond(),
                steady.cpuMillisEach(),
                steady.catchUpSeconds(),
                purchase.text(),
                restart.text(),
                reads.isEmpty()
                        ? "none in this workload"
                        : reads.stream().map(Read::text).collect(Collectors.joining("\n" + " ".repeat(14))),
                comparedRows,
                differences.isEmpty() ? "all equal" : "not all equal");
    }
}
