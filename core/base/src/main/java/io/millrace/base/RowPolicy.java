package io.millrace.base;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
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

    /**
     * @param parts the name of a column, the text of a constant, or the path of a claim
     * @param casts applied to the value, in this order
     */
    public record Operand(
            Kind kind,
            List<String> parts,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<PolicyCast> casts) {
        public Operand {
            casts = Objects.requireNonNullElse(casts, List.of());
        }

        public Operand(Kind kind, List<String> parts) {
            this(kind, parts, List.of());
        }

        public Operand castTo(PolicyCast type) {
            return new Operand(
                    kind, parts, Stream.concat(casts.stream(), Stream.of(type)).toList());
        }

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

    /** What a table without row-level security gives: all rows to users, and none to tokens. */
    public static List<RowPolicy> unrestricted() {
        return List.of(new RowPolicy("all users", false, List.of(PUBLIC), List.of(List.of(isToken(false)))));
    }

    /** Policies that give each reader the rows that both lists give it. They begin with the first list. */
    public static List<RowPolicy> intersection(List<RowPolicy> first, List<RowPolicy> second) {
        List<RowPolicy> both = new ArrayList<>(first);
        second.stream()
                .filter(policy -> policy.restrictive && !first.contains(policy))
                .forEach(both::add);
        if (first.stream().anyMatch(policy -> !policy.restrictive && !second.contains(policy))) {
            both.add(
                    new RowPolicy(
                            "earlier policies",
                            true,
                            List.of(PUBLIC),
                            second.stream()
                                    .filter(policy -> !policy.restrictive)
                                    .flatMap(policy -> and(
                                            policy.roles.stream()
                                                    .map(RowPolicy::hasRole)
                                                    .toList(),
                                            policy.alternatives)
                                            .stream())
                                    .toList()));
        }
        return both;
    }

    private static List<Comparison> hasRole(String role) {
        return switch (role) {
            case PUBLIC -> List.of();
            case TOKENS -> List.of(isToken(true));
            default -> List.of(new Comparison(new Operand(Kind.USER, List.of()), Operator.EQ, Operand.constant(role)));
        };
    }

    private static Comparison isToken(boolean expected) {
        return new Comparison(new Operand(Kind.USER, List.of()), Operator.NULL, Operand.constant(expected));
    }

    /** Those of its roles that are neither built in nor users. */
    public List<String> unknownRoles(Predicate<String> isUser) {
        return roles.stream()
                .filter(role -> !role.equals(PUBLIC) && !role.equals(TOKENS) && !isUser.test(role))
                .toList();
    }

    /** {@code AND} of two conditions in disjunctive normal form. */
    public static <T> List<List<T>> and(List<List<T>> left, List<List<T>> right) {
        return left.stream()
                .flatMap(one -> right.stream().map(other -> Stream.concat(one.stream(), other.stream())
                        .toList()))
                .toList();
    }
}
