package io.millrace.server.running;

import io.millrace.data.Secrets;
import io.millrace.engine.align.Timeline;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import io.millrace.planner.text.SqlDialect;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.server.image.TableCondition;
import io.millrace.server.project.ProjectGraph;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Tells the readers of a table why it may not equal its query, although it is current.
 *
 * @param script that of a pipeline behind the table
 */
record ResultWarnings(TableDescriptor table, PlannedScript script, Timeline timeline) {
    /**
     * @param counts the rows that fail, by table
     * @param isProtected whether the table has row policies. An error can quote a value of a row that they hide
     */
    List<TableCondition> leftOut(String pipeline, Map<String, Long> counts, boolean isProtected) {
        List<TableCondition> conditions = new ArrayList<>();
        for (PlannedTable written : counts.isEmpty() ? List.<PlannedTable>of() : contributing()) {
            Long count = counts.get(written.name());
            if (count != null) {
                conditions.add(new TableCondition.RowsLeftOut(
                        pipeline,
                        count,
                        isOwn(written) ? null : written.name(),
                        isProtected ? null : timeline.failureOf(pipeline)));
            }
        }
        return conditions;
    }

    /** @param counts the events that are dead letters, by table */
    List<TableCondition> lost(String pipeline, Map<String, Long> counts) {
        return counts.isEmpty()
                ? List.of()
                : contributing().stream()
                        .filter(written -> counts.containsKey(written.name()))
                        .<TableCondition>map(written -> new TableCondition.EventsLost(
                                pipeline,
                                counts.getOrDefault(written.name(), 0L),
                                isOwn(written) ? null : written.name()))
                        .toList();
    }

    /** @param caveats see {@link io.millrace.dataflow.Source#caveats} */
    List<TableCondition> differences(List<String> caveats) {
        return caveats.isEmpty() || !script.sql().contains(SqlDialect.MARK)
                ? List.of()
                : caveats.stream()
                        .<TableCondition>map(caveat -> new TableCondition.DiffersFromPostgres(Secrets.hide(caveat)))
                        .toList();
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
