package io.millrace.planner;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.plan.json.CompiledPlanJson;
import java.util.HashMap;
import java.util.Map;

/**
 * Numbers the nodes of a CompiledPlan from 1. Flink numbers them by a counter of the process, so the second plan of a
 * process would differ from the first one of the same script, and with it the names of its state.
 */
final class PlanNumbering {

    private PlanNumbering() {}

    static String fromOne(String planJson) {
        CompiledPlanJson plan = CompiledPlanJson.parseExact(planJson);
        Map<Integer, Integer> numbers = new HashMap<>();
        for (JsonNode node : plan.nodes()) {
            numbers.put(CompiledPlanJson.id(node), numbers.size() + 1);
        }
        plan.renumber(numbers);
        return plan.toPrettyJson();
    }
}
