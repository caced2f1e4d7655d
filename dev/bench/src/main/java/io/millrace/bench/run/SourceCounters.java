package io.millrace.bench.run;

import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.flink.metrics.Counter;
import org.apache.flink.metrics.Metric;
import org.apache.flink.metrics.MetricConfig;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.reporter.MetricReporter;
import org.apache.flink.metrics.reporter.MetricReporterFactory;

/** Collects the counters of the sources of Flink's job. Flink creates the instances, and a process runs one job. */
public final class SourceCounters implements MetricReporterFactory, MetricReporter {
    static final Map<String, String> OPTIONS =
            Map.of("metrics.reporter.bench.factory.class", SourceCounters.class.getName());

    private static final Queue<Counter> COUNTERS = new ConcurrentLinkedQueue<>();

    /** Keeps its last value after the job has ended. */
    static long rowsRead() {
        return COUNTERS.stream().mapToLong(Counter::getCount).sum();
    }

    @Override
    public MetricReporter createMetricReporter(Properties properties) {
        return this;
    }

    @Override
    public void notifyOfAddedMetric(Metric metric, String name, MetricGroup group) {
        String operator = group.getAllVariables().getOrDefault("<operator_name>", "");
        if (metric instanceof Counter counter && name.equals("numRecordsOut") && operator.startsWith("Source: ")) {
            COUNTERS.add(counter);
        }
    }

    @Override
    public void notifyOfRemovedMetric(Metric metric, String name, MetricGroup group) {}

    @Override
    public void open(MetricConfig config) {}

    @Override
    public void close() {}
}
