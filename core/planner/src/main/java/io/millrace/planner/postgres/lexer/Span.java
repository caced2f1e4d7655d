package io.millrace.planner.postgres.lexer;

import org.jspecify.annotations.Nullable;

/** A stretch of the source text, from one offset to before another. */
public record Span(int start, int end) {
    public Span to(Span last) {
        return new Span(start, last.end);
    }

    public Refusal error(String reason, @Nullable String hint) {
        return new Refusal(this, reason, hint);
    }

    /** For valid PostgreSQL that the dialect lacks. */
    public Refusal unsupported(String what, @Nullable String hint) {
        return new Refusal(this, what + " is not supported", hint).asUnsupported();
    }
}
