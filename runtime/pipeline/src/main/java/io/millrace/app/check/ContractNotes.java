package io.millrace.app.check;

import io.millrace.app.pipeline.TableTraits;
import io.millrace.connect.Clause;
import io.millrace.connect.Contract;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The limitations that connectors declare for the tables of a project. */
public final class ContractNotes {
    private ContractNotes() {}

    /** One line for each limitation, with the tables that it concerns. */
    public static List<String> of(Collection<PlannedScript> plans, TableTraits traits) {
        Map<String, Set<String>> tablesByText = new LinkedHashMap<>();
        for (PlannedScript plan : plans) {
            for (PlannedTable table : plan.tables()) {
                for (Contract.Limitation limitation : traits.limitations(table)) {
                    if (limitation.clause() != Clause.BACKFILL || traits.hasWatermark(plan, table)) {
                        tablesByText
                                .computeIfAbsent(
                                        "(" + table.connector() + ", "
                                                + limitation.clause().title() + "): "
                                                + limitation.text().replace('`', '\''),
                                        first -> new TreeSet<>())
                                .add(table.name());
                    }
                }
            }
        }
        return tablesByText.entrySet().stream()
                .map(note -> "note: " + String.join(", ", note.getValue()) + " " + note.getKey())
                .toList();
    }
}
