package io.millrace.planner.postgres.lexer;

import org.jspecify.annotations.Nullable;

/** Why a statement in PostgreSQL's dialect is wrong or not supported, and where. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Span at;
    private final @Nullable String hint;

    private @Nullable Missing missing;
    private boolean isUnsupported;

    /** What the statement lacks, such as the table for a name. Clients know these errors by codes of their own. */
    public enum Missing {
        TABLE,
        COLUMN,
        FUNCTION,
        /** The form of a function or an operator for the types of its arguments. */
        OVERLOAD,
        CAST,
        /** The column for a value, or the reverse. */
        COUNTERPART
    }

    Refusal(Span at, String reason, @Nullable String hint) {
        super(reason);
        this.at = at;
        this.hint = hint;
    }

    public Span at() {
        return at;
    }

    public @Nullable String hint() {
        return hint;
    }

    public Refusal lacking(Missing what) {
        missing = what;
        return this;
    }

    /** Null if clients have no code for it. */
    public @Nullable Missing missing() {
        return missing;
    }

    /** Marks it as being about valid PostgreSQL that the dialect lacks. */
    public Refusal asUnsupported() {
        isUnsupported = true;
        return this;
    }

    public boolean isUnsupported() {
        return isUnsupported;
    }
}
