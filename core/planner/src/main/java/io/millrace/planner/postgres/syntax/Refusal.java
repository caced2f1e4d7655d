package io.millrace.planner.postgres.syntax;

import org.jspecify.annotations.Nullable;

/** Why a statement in PostgreSQL's dialect is wrong or not supported, and where. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Span at;
    private final @Nullable String hint;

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
}
