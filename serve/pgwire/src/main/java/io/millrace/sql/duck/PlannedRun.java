package io.millrace.sql.duck;

import io.millrace.serve.store.Selection;
import io.millrace.sql.exec.ScanSelections;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.SessionCaller;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the binder contributes to one query in DuckDB.
 *
 * @param printed null if DuckDB reads the client's text
 * @param computed the result of the engine, if that is all that it reads
 */
record PlannedRun(
        @Nullable PrintedQuery printed,
        Optional<ProjectRelations.Computed> computed,
        ScanSelections selections,
        SessionCaller session) {
    static PlannedRun ofText(ScanSelections selections) {
        return new PlannedRun(null, Optional.empty(), selections, (function, arguments) -> null);
    }

    Selection selection(String table, int scan) {
        return printed == null ? selections.ofTable(table) : selections.ofScan(printed.scan(scan));
    }
}
