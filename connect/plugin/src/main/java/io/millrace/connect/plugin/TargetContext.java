package io.millrace.connect.plugin;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkConnectorContext;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;

/** What Connect is to a sink plugin. */
final class TargetContext implements SinkConnectorContext, SinkTaskContext, AutoCloseable {
    private final TopicPartition partition;
    private final ErrantRecordReporter reporter;
    private final Metrics metrics = new Metrics();
    private final PluginMetrics pluginMetrics = new PluginMetricsImpl(metrics, Map.of());
    private Map<String, String> config = Map.of();
    private boolean hasBegun;
    private volatile @Nullable Exception failure;

    TargetContext(TopicPartition partition, ErrantRecordReporter reporter) {
        this.partition = partition;
        this.reporter = reporter;
    }

    void setConfig(Map<String, String> taskConfig) {
        config = taskConfig;
    }

    /** From now on there are records that could be wanted again. */
    void begin() {
        hasBegun = true;
    }

    /** Fails if the plugin has said that it cannot go on as it is. */
    void check() throws Exception {
        Exception raised = failure;
        if (raised != null) {
            throw raised;
        }
    }

    @Override
    public Map<String, String> configs() {
        return config;
    }

    /** At the start a plugin says where it was, and rows come from where the pipeline was. Later it wants some again. */
    @Override
    public void offset(TopicPartition which, long offset) {
        if (hasBegun) {
            failure = new IllegalStateException("the plugin requested earlier rows again, which restarts it");
        }
    }

    @Override
    public void offset(Map<TopicPartition, Long> offsets) {
        offsets.forEach(this::offset);
    }

    /** How long it would like to wait before a record is tried again; it waits longer and longer in any case. */
    @Override
    public void timeout(long millis) {}

    @Override
    public Set<TopicPartition> assignment() {
        return Set.of(partition);
    }

    /** There is one partition, and a plugin that is busy takes its time in {@code put}. */
    @Override
    public void pause(TopicPartition... partitions) {}

    @Override
    public void resume(TopicPartition... partitions) {}

    /** It is asked often. */
    @Override
    public void requestCommit() {}

    @Override
    public ErrantRecordReporter errantRecordReporter() {
        return reporter;
    }

    @Override
    public PluginMetrics pluginMetrics() {
        return pluginMetrics;
    }

    @Override
    public void requestTaskReconfiguration() {
        failure = new IllegalStateException("the plugin requested a restart with another configuration");
    }

    @Override
    public void raiseError(Exception error) {
        failure = error;
    }

    @Override
    public void close() {
        metrics.close();
    }
}
