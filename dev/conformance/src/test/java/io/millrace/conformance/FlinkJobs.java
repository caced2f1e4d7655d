package io.millrace.conformance;

import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.util.TestStreamEnvironment;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;

/** Runs plans on Flink's operators, on one cluster in this process. */
public final class FlinkJobs implements AutoCloseable {
    private final MiniCluster cluster = new MiniCluster(new MiniClusterConfiguration.Builder()
            .setNumTaskManagers(1)
            .setNumSlotsPerTaskManager(4)
            .withRandomPorts()
            .build());

    public FlinkJobs() throws Exception {
        cluster.start();
    }

    /** Its jobs have one instance of each operator. */
    public TableEnvironment environment(Configuration configuration) {
        return StreamTableEnvironment.create(
                new TestStreamEnvironment(cluster, 1),
                EnvironmentSettings.newInstance()
                        .withConfiguration(configuration)
                        .build());
    }

    @Override
    public void close() {
        cluster.closeAsync().join();
    }
}
