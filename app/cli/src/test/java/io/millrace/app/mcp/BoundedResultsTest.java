package io.millrace.app.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.base.Json;
import org.junit.jupiter.api.Test;

class BoundedResultsTest {
    private final ObjectNode result = Json.mapper().createObjectNode();
    private final ArrayNode rows = result.putArray("rows");

    @Test
    void aSmallResultIsUnchanged() {
        rows.addArray().add(1).add("a");
        assertThat(BoundedResults.json(result, "rows", "Ask for less.")).isEqualTo("{\"rows\":[[1,\"a\"]]}");
    }

    @Test
    void aLongListLosesItsEndAndStaysJson() throws Exception {
        for (int i = 0; i < 1_000; i++) {
            rows.addArray().add(i).add("\"".repeat(100));
        }
        String text = BoundedResults.json(result, "rows", "Ask for less.");
        JsonNode cut = Json.mapper().readTree(text);
        int kept = cut.path("rows").size();
        assertThat(text).hasSizeBetween(BoundedResults.MAX_CHARACTERS - 1_000, BoundedResults.MAX_CHARACTERS);
        assertThat(cut.path("rows").get(kept - 1).get(0).asInt()).isEqualTo(kept - 1);
        assertThat(cut.path("truncated").asBoolean()).isTrue();
        assertThat(cut.path("note").asText()).contains("cut after " + kept + " entries", "Ask for less.");
    }

    @Test
    void aLongValueIsCutBetweenCharacters() {
        rows.addObject().put("text", "a" + "😀".repeat(1_500));
        assertThat(BoundedResults.json(result, "rows", ""))
                .contains("a" + "😀".repeat(999) + "… [cut after 1000 of 1501 characters]");
    }

    @Test
    void whatIsBesideTheListIsBoundedToo() {
        ArrayNode columns = result.putArray("columns");
        for (int i = 0; i < 10_000; i++) {
            columns.add("column" + i);
        }
        assertThat(BoundedResults.json(result, "rows", ""))
                .hasSizeLessThanOrEqualTo(BoundedResults.MAX_CHARACTERS)
                .contains("… [cut after ");
    }
}
