package io.millrace.sql.duck;

import io.millrace.serve.store.Restriction;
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
 * @param printed null if DuckDB reads a text that the binder has not seen
 * @param tables the WITH clause that gives such a text its tables; empty for a client's, which reads the catalog
 * @param computed the result of the engine, or the rows that a write gives
 */
record PlannedRun(
        @Nullable PrintedQuery printed,
        String tables,
        Optional<ProjectRelations.Computed> computed,
        ScanSelections selections,
        SessionCaller session) {
    static final PlannedRun OF_CATALOG = over("");

    static PlannedRun over(String tables) {
        return new PlannedRun(null, tables, Optional.empty(), ScanSelections.NONE, (function, arguments) -> null);
    }

    boolean isOfCatalog() {
        return printed == null && tables.isEmpty();
    }

    Selection selection(int scan) {
        return printed == null ? Selection.of(Restriction.ALL) : selections.ofScan(printed.scan(scan));
    }
}
