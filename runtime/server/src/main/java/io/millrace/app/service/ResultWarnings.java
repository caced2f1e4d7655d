package io.millrace.app.service;

import io.millrace.engine.align.Timeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlWarning;
import io.millrace.serve.table.TableDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Tells the readers of a table why it may not equal its query, although it is current.
 *
 * @param script that of a pipeline behind the table
 */
record ResultWarnings(TableDescriptor table, PlannedScript script, Timeline timeline) {
    /** @param counts the rows that an error leaves out, by table */
    List<String> leftOut(String pipeline, Map<String, Long> counts) {
        List<String> warnings = new ArrayList<>();
        for (PlannedTable written : counts.isEmpty() ? List.<PlannedTable>of() : contributing()) {
            Long count = counts.get(written.name());
            if (count != null) {
                warnings.add("Table " + table.name() + " is incomplete: a failure leaves " + count
                        + (count == 1 ? " row" : " rows") + " out" + (isOwn(written) ? "" : " of " + written.name())
                        + ". The dead letters of pipeline " + pipeline + " have the reason.");
            }
        }
        return warnings;
    }

    /** @param caveats see {@link io.millrace.dataflow.Source#caveats} */
    List<String> differences(List<String> caveats) {
        return caveats.isEmpty() || !script.sql().contains(SqlDialect.MARK)
                ? List.of()
                : caveats.stream()
                        .map(caveat -> "Table " + table.name() + " may differ from PostgreSQL's answer: " + caveat)
                        .toList();
    }

    List<String> frozenClocks() {
        return script.warnings().isEmpty()
                ? List.of()
                : contributing().stream()
                        .filter(written -> hasFrozenClock(script, written.name()))
                        .map(written -> "Table " + table.name() + " does not follow the clock: "
                                + (isOwn(written) ? "its query" : written.name())
                                + " reads the time only when a row changes. See 'millrace check'.")
                        .toList();
    }

    static boolean hasFrozenClock(PlannedScript script, String table) {
        return script.warnings().stream()
                .anyMatch(warning -> warning.kind() == SqlWarning.Kind.CLOCK
                        && (warning.table() == null || table.equals(warning.table())));
    }

    /** The script's tables that this one is, or is computed from. */
    private List<PlannedTable> contributing() {
        return script.sinks().stream()
                .filter(written -> written.isServed()
                        && (isOwn(written) || timeline.isReadBehind(ProjectGraph.topic(written), table.topic())))
                .toList();
    }

    private boolean isOwn(PlannedTable written) {
        return ProjectGraph.topic(written).equals(table.topic());
    }
}
