package io.millrace.connect.plugin;

import java.util.Map;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.PluginMetrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.connect.source.SourceConnectorContext;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;

/** What Connect is to a plugin: where it was, and whom to tell that it wants to be started anew. */
final class PluginContext implements SourceConnectorContext, SourceTaskContext, AutoCloseable {
    private final OffsetStorageReader offsets;
    private final Metrics metrics = new Metrics();
    private final PluginMetrics pluginMetrics = new PluginMetricsImpl(metrics, Map.of());
    private Map<String, String> taskConfig = Map.of();
    private volatile boolean isReconfigured;
    private volatile @Nullable Exception failure;

    PluginContext(OffsetStorageReader offsets) {
        this.offsets = offsets;
    }

    void setTaskConfig(Map<String, String> config) {
        taskConfig = config;
    }

    /** Fails if the connector has said that its task cannot go on as it is. */
    void check() throws Exception {
        Exception raised = failure;
        if (raised != null) {
            throw raised;
        }
        if (isReconfigured) {
            throw new IllegalStateException("the plugin requested a restart, because there is new input to read");
        }
    }

    @Override
    public Map<String, String> configs() {
        return taskConfig;
    }

    @Override
    public OffsetStorageReader offsetStorageReader() {
        return offsets;
    }

    @Override
    public PluginMetrics pluginMetrics() {
        return pluginMetrics;
    }

    @Override
    public void requestTaskReconfiguration() {
        isReconfigured = true;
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
