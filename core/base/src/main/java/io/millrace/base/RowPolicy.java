package io.millrace.base;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A {@code CREATE POLICY}: which rows of a table some readers get. Its components are a stored format.
 *
 * @param restrictive whether it limits what the other policies allow, instead of adding to it
 * @param roles as written: users, the project's roles, {@link #PUBLIC} or {@link #TOKENS}
 * @param members those of these roles, at any depth
 * @param anyOf a row also passes if one of these gives it to the reader
 */
public record RowPolicy(
        String name,
        boolean restrictive,
        List<String> roles,
        List<String> members,
        Condition condition,
        List<RowPolicy> anyOf) {
    public static final String PUBLIC = "public";
    public static final String TOKENS = "authenticated";

    /**
     * Expressions in PostgreSQL's dialect.
     *
     * @param check that of {@code WITH CHECK}, which only the catalog shows; empty if there is none
     * @param zone the time zone in which they are evaluated; null for UTC
     */
    public record Condition(
            String using,
            SearchPath path,
            boolean selectOnly,
            String check,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String zone) {
        public Condition {
            Objects.requireNonNull(using);
            Objects.requireNonNull(path);
        }

        public static Condition of(String using) {
            return new Condition(using, SearchPath.DEFAULT, true, "", null);
        }
    }

    public RowPolicy(String name, boolean restrictive, List<String> roles, Condition condition) {
        this(name, restrictive, roles, List.of(), condition, List.of());
    }

    /** @param alternatives what earlier releases have in place of the components after the roles */
    @JsonCreator
    static RowPolicy stored(
            @JsonProperty("name") String name,
            @JsonProperty("restrictive") boolean restrictive,
            @JsonProperty("roles") List<String> roles,
            @JsonProperty("members") List<String> members,
            @JsonProperty("condition") @Nullable Condition condition,
            @JsonProperty("anyOf") List<RowPolicy> anyOf,
            @JsonProperty("alternatives") JsonNode alternatives) {
        return condition == null
                ? new RowPolicy(
                        name,
                        restrictive,
                        List.copyOf(roles),
                        Condition.of(EarlierConditions.load().toSql(alternatives)))
                : new RowPolicy(
                        name, restrictive, List.copyOf(roles), List.copyOf(members), condition, List.copyOf(anyOf));
    }

    /** What a table without row-level security gives: all rows to users, and none to tokens. */
    public static List<RowPolicy> unrestricted() {
        return List.of(new RowPolicy("all users", false, List.of(PUBLIC), Condition.of("current_user IS NOT NULL")));
    }

    /** Policies that give each reader the rows that both lists give it. They begin with the first list. */
    public static List<RowPolicy> intersection(List<RowPolicy> first, List<RowPolicy> second) {
        List<RowPolicy> both = new ArrayList<>(first);
        second.stream()
                .filter(policy -> policy.restrictive && !first.contains(policy))
                .forEach(both::add);
        if (first.stream().anyMatch(policy -> !policy.restrictive && !second.contains(policy))) {
            both.add(new RowPolicy(
                    "earlier policies",
                    true,
                    List.of(PUBLIC),
                    List.of(),
                    Condition.of("false"),
                    second.stream().filter(policy -> !policy.restrictive).toList()));
        }
        return both;
    }

    /** @param user null for a token */
    public boolean appliesTo(@Nullable String user) {
        String role = user == null ? TOKENS : user;
        return roles.contains(PUBLIC) || (!TOKENS.equals(user) && (roles.contains(role) || members.contains(role)));
    }

    /** Those of its roles that are neither built in nor known. */
    public List<String> unknownRoles(Predicate<String> exists) {
        return roles.stream()
                .filter(role -> !role.equals(PUBLIC) && !role.equals(TOKENS) && !exists.test(role))
                .toList();
    }

    public RowPolicy withRoles(List<String> newRoles, List<String> newMembers) {
        return new RowPolicy(name, restrictive, newRoles, newMembers, condition, anyOf);
    }

    /** With the search path of its statement. */
    public RowPolicy in(SearchPath path) {
        return in(path, null);
    }

    /** With the search path and the time zone of its statement. */
    public RowPolicy in(SearchPath path, @Nullable String zone) {
        return new RowPolicy(
                name,
                restrictive,
                roles,
                members,
                new Condition(condition.using, path, condition.selectOnly, condition.check, zone),
                anyOf);
    }
}
