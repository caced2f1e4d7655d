package io.millrace.bench.stack;

import io.millrace.planner.Planner;
import io.millrace.planner.PlannerOptions;
import io.millrace.planner.text.Script;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Measures the CPU time of a sum over a topic, with an expression in SQL and with the same expression in a Python function over arrays.
 * The workers count. The broker runs in another process, and does not.
 */
public final class PythonBench {
    private static final String FUNCTION = """
            CREATE FUNCTION charge(cents BIGINT) RETURNS BIGINT LANGUAGE python AS $$
            from millrace import function

            @function(arrays="numpy")
            def charge(cents):
                return cents * 2 + 30
            $$;
            """;

    private final ServerSettings settings;
    private final int events;
    private final Consumer<String> progress;

    public record Pair(double sqlCpuSeconds, double pythonCpuSeconds) implements CpuPair {
        @Override
        public double baselineSeconds() {
            return sqlCpuSeconds;
        }

        @Override
        public double variantSeconds() {
            return pythonCpuSeconds;
        }
    }

    public record Result(int events, List<Pair> pairs, double medianRatio) {
        public String text() {
            return CpuPair.report(events, "SQL", "Python", pairs);
        }
    }

    /** @param events of each measurement, and of the warm-up before it */
    public PythonBench(ServerSettings settings, int events, Consumer<String> progress) {
        this.settings = settings;
        this.events = events;
        this.progress = progress;
    }

    public Result run(int pairCount) throws IOException, SQLException, InterruptedException {
        // Without Python, this fails at once and says what to install.
        var unused = Planner.plan(
                Script.of(
                        "the benchmark",
                        FUNCTION + "CREATE TABLE probe WITH ('connector' = 'blackhole') AS SELECT charge(1) AS n"),
                PlannerOptions.defaults().withCacheDirectory(null));
        List<Pair> pairs = new ArrayList<>();
        while (pairs.size() < pairCount) {
            progress.accept("pair " + (pairs.size() + 1) + " of " + pairCount + " ...");
            pairs.add(new Pair(cpuSeconds(view("cents * 2 + 30")), cpuSeconds(FUNCTION + view("charge(cents)"))));
        }
        return new Result(events, pairs, CpuPair.medianRatio(pairs));
    }

    /** It gives the number of events if the results are right. */
    private static String view(String charge) {
        return BrokersBench.SOURCE + "CREATE MATERIALIZED VIEW total AS SELECT (SUM(" + charge
                + ") - 2 * SUM(cents)) / 30 AS n FROM sales;";
    }

    private double cpuSeconds(String sql) throws IOException, SQLException, InterruptedException {
        return BrokersBench.cpuSeconds(settings, sql, events, BrokersBench.Broker.EXTERNAL_UNCOUNTED);
    }
}
