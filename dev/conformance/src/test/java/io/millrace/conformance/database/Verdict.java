package io.millrace.conformance.database;

import java.util.List;

/**
 * What came of a query.
 *
 * @param detail why it was not compared, or what is wrong
 * @param expected the rows of the database; none where it was not asked
 * @param actual the engine's rows
 * @param data what the query was asked over
 */
record Verdict(Kind kind, String detail, List<String> expected, List<String> actual, List<TableData> data) {
    enum Kind {
        /** The tables are equal. */
        EQUAL,
        /** The planner refuses the query. */
        REFUSED,
        /** A node or function is not native. */
        UNSUPPORTED,
        /** The database refuses the query. */
        NOT_ANSWERED,
        /** The engine gives another table than the database, or fails. */
        WRONG
    }

    Verdict {
        expected = List.copyOf(expected);
        actual = List.copyOf(actual);
        data = List.copyOf(data);
    }

    static Verdict of(Kind kind, String detail) {
        return new Verdict(kind, detail, List.of(), List.of(), List.of());
    }
}
