package io.millrace.base;

import java.util.List;
import java.util.stream.Stream;

/**
 * A {@code CREATE POLICY}: which rows of a table some readers get. Replicas receive it as JSON, so its components are a stored format.
 *
 * @param restrictive whether it limits what the other policies allow, instead of adding to it
 * @param roles names of users, {@link #PUBLIC} or {@link #TOKENS}
 * @param alternatives the condition in disjunctive normal form: a row passes if all comparisons of one list hold
 */
public record RowPolicy(String name, boolean restrictive, List<String> roles, List<List<Comparison>> alternatives) {
    public static final String PUBLIC = "public";
    public static final String TOKENS = "authenticated";

    /** Only the left side can be a column. It does not hold if a compared value is NULL. */
    public record Comparison(Operand left, Operator operator, Operand right) {}

    public enum Operator {
        EQ,
        NE,
        LT,
        LTE,
        GT,
        GTE,
        /** The right side is the constant {@code true}, or {@code false} for {@code IS NOT NULL}. */
        NULL,
        /** The right side is a claim with an array. */
        IN
    }

    /** @param parts the name of a column, the text of a constant, or the path of a claim */
    public record Operand(Kind kind, List<String> parts) {
        public static Operand constant(Object value) {
            return new Operand(Kind.CONSTANT, List.of(value.toString()));
        }
    }

    public enum Kind {
        COLUMN,
        CONSTANT,
        USER,
        CLAIM
    }

    /** {@code AND} of two conditions in disjunctive normal form. */
    public static <T> List<List<T>> and(List<List<T>> left, List<List<T>> right) {
        return left.stream()
                .flatMap(one -> right.stream().map(other -> Stream.concat(one.stream(), other.stream())
                        .toList()))
                .toList();
    }
}
