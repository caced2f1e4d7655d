package io.millrace.app.service;

import io.millrace.engine.align.Timeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells the readers of a table about rows that an error keeps out of it, or out of a table that it is computed from. */
final class LeftOutWarnings {
    private LeftOutWarnings() {}

    /**
     * @param pipeline one behind the table
     * @param counts its left-out rows, by table
     */
    static List<String> of(
            TableDescriptor table,
            String pipeline,
            Map<String, Long> counts,
            Supplier<@Nullable PlannedScript> itsScript,
            Timeline timeline) {
        PlannedScript script = counts.isEmpty() ? null : itsScript.get();
        if (script == null) {
            return List.of();
        }
        List<String> warnings = new ArrayList<>();
        for (PlannedTable written : script.sinks()) {
            Long count = counts.get(written.name());
            if (count == null || !written.isServed()) {
                continue;
            }
            String topic = ProjectGraph.topic(written);
            boolean isOwn = topic.equals(table.topic());
            if (isOwn || timeline.isReadBehind(topic, table.topic())) {
                warnings.add("Table " + table.name() + " is incomplete: a failure leaves " + count
                        + (count == 1 ? " row" : " rows") + " out" + (isOwn ? "" : " of " + written.name())
                        + ". The dead letters of pipeline " + pipeline + " have the reason.");
            }
        }
        return warnings;
    }
}
