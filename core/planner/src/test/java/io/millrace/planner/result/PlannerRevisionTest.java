package io.millrace.planner.result;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.base.Json;
import io.millrace.plan.PlanCorrection;
import io.millrace.planner.PlanCorrections;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PlannerRevisionTest {
    private static final String FIRST = """
            {"number": 1, "corrections": ["SUBQUERY", "NULL_PARAMETER", "NULL_JOIN", "REMOVED_JOIN", "AGGREGATE_FILTER", "CONSTANT", "GRAND_TOTAL",
             "OFFSET", "ELEMENT_ORDER", "RETRACTION"]}""";

    /** A plan of one left join. */
    private static PlannedScript script(String sql, boolean filtersNulls, String revision) throws IOException {
        return Json.mapper()
                .readValue("""
                {"planJson": "{\\"nodes\\": [{\\"joinSpec\\": {\\"joinType\\": \\"LEFT\\", \\"filterNulls\\": [%s]}}]}",
                 "configuration": {"made": "%s"}, "inserts": [{"target": "t"}], "sql": "%s", "revision": %s}""".formatted(filtersNulls, revision.length(), sql, revision), PlannedScript.class);
    }

    @Test
    void theFirstStoredFormOpens() throws IOException {
        assertThat(script("", true, FIRST).revision().corrections())
                .isEqualTo(Stream.of(PlanCorrection.values())
                        .filter(each -> each.revision() == 1)
                        .toList());
    }

    @Test
    void onlyAnEarlierPlanThatHasTheFaultIsCorrected() throws IOException {
        PlannedScript fresh = script("", false, "{\"number\": 1, \"corrections\": [\"SUBQUERY\"]}");

        assertThat(PlanCorrections.between(script("", true, "null"), fresh))
                .containsExactly(PlanCorrection.SUBQUERY.fault());
        assertThat(PlanCorrections.between(script("", true, FIRST), fresh)).isEmpty();
        assertThat(PlanCorrections.between(script("", false, "null"), fresh)).isEmpty();
        assertThat(PlanCorrections.between(script("a IS NOT DISTINCT FROM b", false, "null"), fresh))
                .hasSize(1);
    }
}
