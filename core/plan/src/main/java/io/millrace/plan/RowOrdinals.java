package io.millrace.plan;

import java.util.List;

/**
 * Numbers equal rows from 1, so that a row and its ordinal are a key. A retraction removes the copy with the highest ordinal. In Flink's
 * plan it is a call of the process table function {@link #FUNCTION}.
 *
 * @param columns the input columns that make a row; the output has these, and then the ordinal
 */
public record RowOrdinals(NodeHeader header, List<Integer> columns) implements PlanNode {
    /** The class of the function. Stored plans contain this name. */
    public static final String FUNCTION = "io.millrace.planner.RowOrdinalsFunction";

    public RowOrdinals {
        columns = List.copyOf(columns);
    }
}
