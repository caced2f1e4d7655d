package io.millrace.sql.duck;

import io.millrace.sql.exec.ScanSelections;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.SessionCaller;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the binder contributes to one query in DuckDB.
 *
 * @param printed null if DuckDB reads a client's text, which is a query of the catalog
 * @param computed the result of the engine, or the rows that a write gives
 */
record PlannedRun(
        @Nullable PrintedQuery printed,
        Optional<ProjectRelations.Computed> computed,
        ScanSelections selections,
        SessionCaller session) {
    static final PlannedRun OF_CATALOG =
            new PlannedRun(null, Optional.empty(), ScanSelections.NONE, (function, arguments) -> null);
}
