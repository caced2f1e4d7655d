package io.millrace.planner.result;

import java.util.List;

/**
 * A SELECT as a plan that ends in a table of the connector {@code collect}.
 *
 * @param script the plan; its one sink is the collecting table
 * @param collection the id to give to {@link io.millrace.planner.collect.CollectedRows#open}
 * @param columns the names and types of the query's columns
 * @param changes the kinds of rows that arrive, in Flink's names ({@code INSERT}, {@code UPDATE_BEFORE},
 *     {@code UPDATE_AFTER}, {@code DELETE}); {@code INSERT} alone means that no row is ever taken back
 * @param order how the rows are to be sorted when all are there; empty: not at all
 * @param limit how many rows there are at most, by a LIMIT at the query's end
 */
public record PlannedQuery(
        PlannedScript script,
        String collection,
        List<PlannedTable.Column> columns,
        List<String> changes,
        List<SortColumn> order,
        long limit) {

    public PlannedQuery {
        columns = List.copyOf(columns);
        changes = List.copyOf(changes);
        order = List.copyOf(order);
    }

    /**
     * A column to sort by.
     *
     * @param index its place in the rows, which may be after the query's own columns
     * @param type Flink's type string
     */
    public record SortColumn(int index, String type, boolean isDescending, boolean isNullLast) {}

    /** Whether rows can be changed or taken back after they arrived. */
    public boolean isUpdating() {
        return !changes.equals(List.of("INSERT"));
    }
}
