package io.millrace.planner.postgres.syntax;

import io.millrace.planner.postgres.lexer.Span;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An item of a {@code FROM} clause. */
public sealed interface Source {
    Span at();

    /**
     * @param name null if there is none
     * @param types of the columns, for a function that returns records
     */
    record Alias(@Nullable String name, List<String> columns, List<TypeName> types) {
        static final Alias NONE = new Alias(null, List.of(), List.of());
    }

    /** @param asOf the time of {@code FOR SYSTEM_TIME AS OF} */
    record Table(Span at, List<String> path, @Nullable Expr asOf, Alias alias) implements Source {}

    record Derived(Span at, Query query, boolean isLateral, Alias alias) implements Source {}

    /** @param partition the {@code PARTITION BY} after the first argument of {@code SESSION} */
    record Function(Span at, Expr.Call call, List<Expr.Name> partition, boolean hasOrdinality, Alias alias)
            implements Source {}

    /** {@code ML_PREDICT}. */
    record Prediction(
            Span at,
            Expr.Name table,
            Expr.Name model,
            List<Expr.Name> features,
            Map<String, String> options,
            Alias alias)
            implements Source {}

    /** {@code MATCH_RECOGNIZE}. */
    record Match(Span at, Source input, MatchClause clause, Alias alias) implements Source {}

    /**
     * @param type {@code CROSS}, {@code INNER}, {@code LEFT}, {@code RIGHT} or {@code FULL}
     * @param usingAlias names the columns of {@code USING}
     * @param alias hides the names of both sides
     */
    record Join(
            Span at,
            String type,
            Source left,
            Source right,
            @Nullable Expr on,
            List<String> using,
            @Nullable String usingAlias,
            boolean isNatural,
            boolean isAsof,
            Alias alias)
            implements Source {
        Join as(Alias other) {
            return new Join(at, type, left, right, on, using, usingAlias, isNatural, isAsof, other);
        }
    }
}
