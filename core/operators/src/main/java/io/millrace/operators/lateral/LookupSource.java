package io.millrace.operators.lateral;

import io.millrace.plan.expression.Expression;
import java.util.List;
import org.apache.flink.table.connector.source.LookupTableSource.LookupRuntimeProvider;

/**
 * Where rows are looked up.
 *
 * @param provider of the table, for the keys of the node in ascending order
 * @param remainingFilters what the plan says the source filters, and it does not, over the columns it gives
 */
public record LookupSource(LookupRuntimeProvider provider, List<Expression> remainingFilters) {
    public LookupSource {
        remainingFilters = List.copyOf(remainingFilters);
    }
}
