package io.millrace.plan.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

class CompiledPlanJsonTest {
    private static final String PLAN = """
            {"nodes": [
              {"id": 7, "type": "stream-exec-table-source-scan_2",
               "scanTableSource": {"table": {"resolvedTable": {"options": {"connector": "datagen"}}}}},
              {"id": 8, "type": "stream-exec-values_1"},
              {"id": 9, "type": "stream-exec-join_1"}],
             "edges": [{"source": 8, "target": 9}, {"source": 7, "target": 9}]}
            """;

    @Test
    void editedOptionsAreWritten() {
        CompiledPlanJson plan = CompiledPlanJson.parse(PLAN);
        plan.options().forEach(options -> options.put("rows", "1"));

        ObjectNode scan = CompiledPlanJson.parse(plan.toJson()).nodes().get(0);
        assertThat(CompiledPlanJson.optionsOf(CompiledPlanJson.sourceTable(scan))
                        .toString())
                .isEqualTo("{\"connector\":\"datagen\",\"rows\":\"1\"}");
        assertThat(CompiledPlanJson.sinkTable(scan).isMissingNode()).isTrue();
    }

    /** State folders are named by a hash of this text. */
    @Test
    void theTextIsStable() {
        String json = "{\"z\": [1.50, 1E+3], \"a\": {}}";
        assertThat(CompiledPlanJson.parse(json).toJson()).isEqualTo("{\"z\":[1.5,1000.0],\"a\":{}}");
        assertThat(CompiledPlanJson.parseExact(json).toPrettyJson())
                .isEqualToNormalizingNewlines("{\n  \"z\" : [ 1.50, 1E+3 ],\n  \"a\" : { }\n}");
    }

    @Test
    void rejectsWhatIsNotAPlan() {
        assertThatIllegalArgumentException().isThrownBy(() -> CompiledPlanJson.parse("{\"nodes\": ["));
    }
}
