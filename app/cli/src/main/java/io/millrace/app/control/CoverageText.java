package io.millrace.app.control;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** What {@code millrace status} says about tables that lack their earliest events, or rows that cannot be computed. */
final class CoverageText {

    private CoverageText() {}

    /** A paragraph for a pipeline of the API; empty if it has no such table. */
    static String of(JsonNode pipeline) {
        StringBuilder lines = new StringBuilder();
        pipeline.path("includesEventsSinceMillis")
                .forEachEntry((table, millis) -> lines.append("  " + table + " includes events since "
                        + Instant.ofEpochMilli(millis.asLong()).truncatedTo(ChronoUnit.SECONDS)
                        + "; earlier ones had expired or were skipped.\n"));
        pipeline.path("leftOutRows")
                .forEachEntry((table, count) -> lines.append("  Reads of " + table + " fail, because " + count.asLong()
                        + (count.asLong() == 1 ? " row fails" : " rows fail")
                        + "; the dead letters have the reason.\n"));
        return lines.isEmpty() ? "" : "\n" + pipeline.path("name").asText() + ":\n" + lines;
    }
}
