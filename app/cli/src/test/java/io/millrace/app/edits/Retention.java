package io.millrace.app.edits;

import io.millrace.app.pipeline.PipelineRuntime;
import io.millrace.engine.change.RefillPlan;
import io.millrace.engine.change.StateMapping;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.result.PlannedTable;
import java.util.Map;
import java.util.stream.Collectors;

/** How much state a new version takes, from least to most.  */
enum Retention {
    /** A source is read again. */
    NONE,
    /** With {@code --keep-state}, every operator takes state. */
    ON_REQUEST,
    /** No source is read again. */
    FILLED,
    /** The tables have the same rows and keys, perhaps under other names. */
    RENAMED,
    CONTINUES;

    static Retention of(PipelineRuntime runtime, PlannedScript old, PlannedScript next) {
        StateMapping mapping = runtime.map(old, next);
        if (mapping == null) {
            return NONE;
        }
        Map<String, PlannedTable> sinks = sinks(next);
        if (mapping.isExact(table -> !sinks.get(table).isServed()) && !mapping.dropsState()) {
            return CONTINUES;
        }
        if (RefillPlan.exact(mapping, RefillPlan.Tables.CONTINUED)
                        .rereadSources()
                        .isEmpty()
                && !mapping.dropsState()
                && sinks.keySet().stream()
                        .allMatch(table -> mapping.hasSameRows(table) || mapping.formerName(table) != null)) {
            return RENAMED;
        }
        if (refill(mapping, next).rereadSources().isEmpty()) {
            return FILLED;
        }
        boolean hasSameKeys = old.sinks().stream()
                .allMatch(table -> sinks.containsKey(table.name())
                        && sinks.get(table.name()).primaryKey().equals(table.primaryKey()));
        return hasSameKeys
                        && mapping.obstacle().isEmpty()
                        && mapping.startingEmpty().stream().noneMatch(part -> part.startsWith("the "))
                ? ON_REQUEST
                : NONE;
    }

    static RefillPlan refill(StateMapping mapping, PlannedScript next) {
        return RefillPlan.exact(mapping, new Needs(mapping, sinks(next)));
    }

    private static Map<String, PlannedTable> sinks(PlannedScript script) {
        return script.sinks().stream().collect(Collectors.toMap(PlannedTable::name, table -> table));
    }

    private record Needs(StateMapping mapping, Map<String, PlannedTable> sinks) implements RefillPlan.Tables {
        @Override
        public RefillPlan.Need need(String table) {
            if (!sinks.get(table).isServed() || mapping.isUnchanged(table)) {
                return RefillPlan.Need.NOTHING;
            }
            return sinks.get(table).primaryKey().isEmpty() ? RefillPlan.Need.HISTORY : RefillPlan.Need.ROWS;
        }

        @Override
        public boolean hasJournal(String table) {
            return false;
        }
    }
}
