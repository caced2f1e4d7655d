package io.millrace.backbone;

import com.yammer.metrics.core.Metric;
import com.yammer.metrics.core.MetricName;
import com.yammer.metrics.core.MetricsRegistry;
import com.yammer.metrics.core.MetricsRegistryListener;
import com.yammer.metrics.core.Stoppable;
import org.apache.kafka.server.metrics.KafkaYammerMetrics;

/**
 * Stops the timers of Kafka's meters. Each of a thousand meters would wake a thread every five seconds, only to update its moving averages.
 * Their counts stay right.
 */
final class MeterTicks implements MetricsRegistryListener {
    private static final MeterTicks LISTENER = new MeterTicks();

    private MeterTicks() {}

    /** For all brokers of the process, which share one registry. */
    static synchronized void stop() {
        MetricsRegistry registry = KafkaYammerMetrics.defaultRegistry();
        registry.removeListener(LISTENER);
        registry.addListener(LISTENER);
    }

    @Override
    public void onMetricAdded(MetricName name, Metric metric) {
        if (metric instanceof Stoppable ticking) {
            ticking.stop();
        }
    }

    @Override
    public void onMetricRemoved(MetricName name) {}
}
