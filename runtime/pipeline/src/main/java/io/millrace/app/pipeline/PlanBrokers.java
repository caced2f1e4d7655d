package io.millrace.app.pipeline;

import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.LinkedHashSet;
import java.util.Set;

/** The Kafka brokers that a plan needs. */
public final class PlanBrokers {
    private static final String BOOTSTRAP_SERVERS = "properties.bootstrap.servers";

    private PlanBrokers() {}

    /**
     * The addresses as the tables name them, in their order; empty if the plan needs no Kafka.
     *
     * @param own the address of tables that name none, such as served ones
     */
    public static Set<String> of(PlannedScript script, TableTraits traits, String own) {
        Set<String> brokers = new LinkedHashSet<>();
        for (PlannedTable table : script.tables()) {
            if (traits.needsBroker(table)) {
                brokers.add(table.options().getOrDefault(BOOTSTRAP_SERVERS, own));
            }
        }
        return brokers;
    }
}
