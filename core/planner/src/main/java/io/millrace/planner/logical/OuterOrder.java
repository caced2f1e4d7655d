package io.millrace.planner.logical;

import io.millrace.plan.spec.SortField;
import java.util.List;
import org.apache.flink.table.api.Table;

/**
 * What {@code ORDER BY} and {@code LIMIT} at the end of a query say to the client that shows its rows, since changes come in no order.
 *
 * @param query also has the sort columns that are not selected, and is ordered only if that decides which rows it has
 * @param order empty for any order
 * @param limit {@link Long#MAX_VALUE} if there is none
 */
public record OuterOrder(Table query, List<SortField> order, long limit) {}
