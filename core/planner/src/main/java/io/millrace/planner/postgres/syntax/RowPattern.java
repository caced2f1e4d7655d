package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code PATTERN} of {@code MATCH_RECOGNIZE}, or a part of it. */
public sealed interface RowPattern {
    record Variable(Span at, String name) implements RowPattern {}

    record Sequence(List<RowPattern> parts) implements RowPattern {}

    record Alternation(List<RowPattern> parts) implements RowPattern {}

    record Permutation(List<RowPattern> parts) implements RowPattern {}

    /** @param most null if there is no limit */
    record Repetition(RowPattern part, int least, @Nullable Integer most, boolean isReluctant) implements RowPattern {}

    /** A part whose rows {@code ALL ROWS PER MATCH} leaves out. */
    record Exclusion(RowPattern part) implements RowPattern {}

    /** The start or the end of the partition. */
    record Anchor(Span at, boolean isStart) implements RowPattern {}
}
