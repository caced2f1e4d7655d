package io.millrace.planner.postgres.catalog;

/** An order that the rows of a subquery have in PostgreSQL, and lack here. PostgreSQL does not promise to keep it, but it does, and queries rely on that. */
public enum LostOrder {
    NONE,
    /** That of a function that returns rows, such as {@code unnest}. They arrive in it, which is enough for an aggregate. */
    ELEMENTS,
    /** That of an ORDER BY which DISTINCT ON needs. No query relies on it from the right side of a left join. */
    PICKED,
    /** That of an ORDER BY. */
    SORTED;

    public boolean isSorted() {
        return compareTo(PICKED) >= 0;
    }

    public LostOrder and(LostOrder other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
