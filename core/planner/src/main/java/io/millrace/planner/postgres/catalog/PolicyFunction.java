package io.millrace.planner.postgres.catalog;

import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Statement;

/**
 * A function in SQL for one call in a row policy.
 *
 * @param body has the catalog's names for its tables and functions
 * @param readsAsOwner whether it, or a function that calls it, is {@code SECURITY DEFINER}
 */
public record PolicyFunction(Statement.CreateFunction definition, Query body, boolean readsAsOwner) {}
