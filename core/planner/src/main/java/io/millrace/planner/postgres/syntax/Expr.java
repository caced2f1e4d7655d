package io.millrace.planner.postgres.syntax;

import io.millrace.plan.spec.Exclusion;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An expression. Forms with keywords, such as {@code BETWEEN} and {@code EXTRACT}, are written as the operators and calls that they stand for. */
public sealed interface Expr {
    Span at();

    /** The expressions directly within it, but not those of a subquery. */
    default List<Expr> children() {
        return List.of();
    }

    /** The names within it at any depth, but not those of a subquery. */
    default Stream<Name> names() {
        return this instanceof Name name ? Stream.of(name) : children().stream().flatMap(Expr::names);
    }

    /** @param text a number, the characters of a string, {@code true}, {@code false} or {@code null} */
    record Literal(Span at, String text, boolean isString) implements Expr {}

    /** A column, with its table if that is written. */
    record Name(Span at, List<String> parts) implements Expr {}

    /** All columns of a table, or of all tables if it has no qualifier. */
    record Star(Span at, List<String> qualifier) implements Expr {}

    /**
     * @param symbol an operator, or one of {@code and}, {@code or}, {@code not}, {@code in}, {@code is null}, {@code is not null}, {@code is true},
     *     {@code is false}, {@code is distinct from}, {@code array}, {@code row}, {@code []}, {@code [:]}, and {@code collate} with the name as a string
     */
    record Operator(Span at, String symbol, List<Expr> children) implements Expr {}

    /** {@code left symbol ANY (right)} or {@code ALL}, where the right side is an array or a {@link Subquery} of rows. */
    record Quantified(Span at, String symbol, boolean isAll, Expr left, Expr right) implements Expr {
        @Override
        public List<Expr> children() {
            return List.of(left, right);
        }
    }

    /** @param arguments none for {@code count(*)} */
    record Call(Span at, String name, List<Expr> arguments, Modifiers modifiers) implements Expr {
        @Override
        public List<Expr> children() {
            List<Expr> children = new ArrayList<>(arguments);
            modifiers.order.forEach(key -> children.add(key.value));
            if (modifiers.filter != null) {
                children.add(modifiers.filter);
            }
            if (modifiers.over != null) {
                children.addAll(modifiers.over.children());
            }
            return children;
        }
    }

    /** What only the call of an aggregate or window function has. */
    record Modifiers(
            boolean isStar,
            boolean isDistinct,
            List<SortKey> order,
            boolean isWithinGroup,
            @Nullable Expr filter,
            @Nullable Window over) {
        public static final Modifiers NONE = new Modifiers(false, false, List.of(), false, null, null);
    }

    /** A call after {@code RUNNING} or {@code FINAL}, in {@code MATCH_RECOGNIZE}. */
    record MatchCall(Span at, boolean isFinal, Call call) implements Expr {
        @Override
        public List<Expr> children() {
            return List.of(call);
        }
    }

    record Cast(Span at, Expr value, TypeName type) implements Expr {
        @Override
        public List<Expr> children() {
            return List.of(value);
        }
    }

    /** @param children each condition and its result, then the result of {@code ELSE} */
    record Case(Span at, List<Expr> children) implements Expr {}

    record Field(Span at, Expr value, String name) implements Expr {
        @Override
        public List<Expr> children() {
            return List.of(value);
        }
    }

    record Subquery(Span at, Use use, Query query, List<Token> tokens) implements Expr {
        public enum Use {
            VALUE,
            EXISTS,
            ARRAY,
            ROWS
        }
    }

    record SortKey(Expr value, boolean isDescending, boolean isNullFirst) {}

    /** @param base the name of the window that it refines */
    record Window(
            Span at,
            @Nullable String base,
            List<Expr> partition,
            List<SortKey> order,
            @Nullable Frame frame) {
        public List<Expr> children() {
            return Stream.concat(partition.stream(), order.stream().map(SortKey::value))
                    .toList();
        }
    }

    record Frame(Unit unit, Bound start, Bound end, Exclusion exclusion) {
        public enum Unit {
            ROWS,
            RANGE,
            GROUPS
        }

        public boolean hasOffset() {
            return start.offset != null || end.offset != null;
        }

        public boolean isUnbounded() {
            return !hasOffset() && start.direction < 0 && end.direction > 0;
        }
    }

    /**
     * @param direction -1 for {@code PRECEDING}, 0 for the current row, 1 for {@code FOLLOWING}
     * @param offset null if it is unbounded
     */
    record Bound(int direction, @Nullable Expr offset) {}
}
