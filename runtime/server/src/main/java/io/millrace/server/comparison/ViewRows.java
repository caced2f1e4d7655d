package io.millrace.server.comparison;

import io.millrace.spill.SpillingMap;
import io.millrace.verify.Differences;
import io.millrace.verify.RowMatcher;
import java.util.List;
import java.util.Set;

/** Matches the rows of a view with those that it should have, without trusting that the planner's key is unique. */
final class ViewRows implements AutoCloseable {
    private static final byte[] PRESENT = {1};

    private final List<String> key;
    private final RowMatcher matcher;
    private final SpillingMap expectedKeys;

    /** @param key empty to compare whole rows */
    ViewRows(String view, List<String> columns, Set<String> approximate, List<String> key) {
        this.key = key;
        this.matcher = new RowMatcher(view, columns, approximate);
        this.expectedKeys = RowMatcher.temporaryMap(view);
    }

    void expect(byte[] row) {
        byte[] its = key.isEmpty() ? null : RowMatcher.project(row, key);
        if (its == null || expectedKeys.get(its) != null) {
            matcher.expectCopy(row);
        } else {
            expectedKeys.put(its, PRESENT);
            matcher.expect(its, row);
        }
    }

    void found(byte[] row) {
        if (key.isEmpty()) {
            matcher.foundCopy(row);
        } else {
            matcher.found(RowMatcher.project(row, key), row);
        }
    }

    Differences result() {
        return matcher.result();
    }

    @Override
    public void close() {
        matcher.close();
        expectedKeys.close();
    }
}
