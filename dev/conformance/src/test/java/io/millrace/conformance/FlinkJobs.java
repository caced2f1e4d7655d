package io.millrace.conformance;

import io.millrace.plan.Plan;
import io.millrace.plan.engines.FlinkLimits;
import io.millrace.plan.engines.FlinkOperators;
import io.millrace.plan.json.CompiledPlanJson;
import io.millrace.plan.json.PlanReader;
import java.util.List;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.util.TestStreamEnvironment;
import org.apache.flink.table.api.CompiledPlan;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.PlanReference;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;

/** Runs plans on Flink's operators, on one cluster in this process. */
public final class FlinkJobs implements AutoCloseable {
    private final MiniCluster cluster = new MiniCluster(new MiniClusterConfiguration.Builder()
            .setNumTaskManagers(1)
            .setNumSlotsPerTaskManager(4)
            .withRandomPorts()
            .build());

    /** The product would not start this plan on Flink. */
    public static final class RefusedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RefusedException(String limits) {
            super(limits);
        }
    }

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

    /** Adapts a plan as the product does; throws {@link RefusedException} if the product refuses it. */
    public static CompiledPlan load(TableEnvironment environment, String planJson) {
        String adapted = FlinkOperators.adapt(
                planJson, environment.getConfig().getConfiguration().toMap(), FlinkJobs.class.getClassLoader());
        Plan plan = PlanReader.read(adapted);
        List<String> limits = FlinkLimits.of(plan, sink -> false);
        if (!limits.isEmpty()) {
            throw new RefusedException(limits.toString());
        }
        CompiledPlanJson json = CompiledPlanJson.parseExact(adapted);
        FlinkLimits.correctTopN(plan, json, sink -> false);
        return environment.loadPlan(PlanReference.fromJsonString(json.toJson()));
    }

    @Override
    public void close() {
        cluster.closeAsync().join();
    }
}
