package io.millrace.plan.spec;

/** The rows that {@code EXCLUDE} takes out of a window's frame. Stored plans contain these names. */
public enum Exclusion {
    NO_OTHERS,
    CURRENT_ROW,
    /** The current row and its peers. */
    GROUP,
    /** Its peers, but not the row itself. */
    TIES
}
