package io.millrace.planner;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.plan.json.CompiledPlanJson;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.table.api.CompiledPlan;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.config.OptimizerConfigOptions;

/**
 * Tables are joined in the order in which a query lists them, as on Flink, unless two of them then meet without a condition:
 * all their pairs would be kept, although tables that are listed later tell most of them apart.
 */
final class JoinOrder {
    private static final ConfigOption<Boolean> REORDER = OptimizerConfigOptions.TABLE_OPTIMIZER_JOIN_REORDER_ENABLED;
    private static final Set<String> OUTER = Set.of("LEFT", "RIGHT", "FULL");

    private JoinOrder() {}

    /**
     * Plans statements, and again with the planner's choice of order where that saves a cross product. The option for it, when set
     * by the user, decides.
     *
     * @param settings what the user has set
     * @param compile plans them; throws what Flink's planner throws
     */
    static String plan(TableEnvironment environment, Map<String, String> settings, Supplier<CompiledPlan> compile) {
        String asListed = PlannerRules.plan(environment, compile);
        int crossProducts = settings.containsKey(REORDER.key()) ? 0 : crossProducts(asListed);
        if (crossProducts == 0) {
            return asListed;
        }
        try {
            String reordered = Settings.with(environment, REORDER, true, () -> PlannerRules.plan(environment, compile));
            return crossProducts(reordered) < crossProducts ? reordered : asListed;
        } catch (RuntimeException | AssertionError e) {
            return asListed; // Some queries can be planned as they are listed only.
        }
    }

    /**
     * Inner joins without an equality, of plans with more than one inner join. None if there is an outer join: in another order,
     * Flink 2.3 forgets what its condition says besides equalities.
     */
    private static int crossProducts(String planJson) {
        int joins = 0;
        int crossProducts = 0;
        for (JsonNode node : CompiledPlanJson.parse(planJson).nodes()) {
            JsonNode join = node.path("joinSpec");
            String type = join.path("joinType").asText();
            boolean isInner = type.equals("INNER");
            if (OUTER.contains(type)) {
                return 0;
            }
            joins += isInner ? 1 : 0;
            crossProducts += isInner && join.path("leftKeys").isEmpty() ? 1 : 0;
        }
        return joins > 1 ? crossProducts : 0;
    }
}
