package io.millrace.optimizer.physical;

/** What a reader wants of a subtree, where there is more than one way to compute it. */
enum Goal {
    /** Conditions on the clock are evaluated once, when a row arrives. */
    PLAIN,
    /** Conditions on the clock add and retract rows as time passes. A value is computed once, when its row arrives. */
    FILTERED,
    /** Values that depend on the clock are updated too. */
    MAINTAINED,
    /** Only inserts, if waiting for the watermark achieves that. */
    APPEND_ONLY,
    /** Every version of each key, for a temporal join that orders them itself. */
    VERSIONS;

    /** For the inputs of an operator that takes all changes. */
    Goal belowState() {
        return filtersByClock() ? this : PLAIN;
    }

    boolean filtersByClock() {
        return this == FILTERED || this == MAINTAINED;
    }

    /** For the inputs of an operator that has no state, but can drop or add rows. */
    Goal belowFilter() {
        return this == VERSIONS ? PLAIN : this;
    }
}
