package io.millrace.serve.store;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Which rows a reader wants.
 *
 * @param equalities by column, the cell that it must equal
 * @param conditions what else must hold
 * @param order rows that tie in it come newest first
 */
public record Selection(Map<Integer, Object> equalities, List<Condition> conditions, List<SortKey> order, int limit) {

    /** A test of one column. */
    public record Condition(int column, Test test) {}

    /** Decides by a cell; see {@link ValueType}. */
    @FunctionalInterface
    public interface Test {
        boolean accepts(@Nullable Object cell);
    }
}
