package io.millrace.serve.store;

import java.util.List;

/**
 * Which rows a reader wants.
 *
 * @param limit about how many of the first rows in that order it is going to take
 */
public record Selection(Restriction where, List<SortKey> order, long limit) {
    /** All rows that pass, in any order. */
    public static Selection of(Restriction where) {
        return new Selection(where, List.of(), Long.MAX_VALUE);
    }
}
