package io.millrace.planner.postgres.syntax;

import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Privilege;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A statement about roles or privileges. It has PostgreSQL's syntax in both dialects. */
public sealed interface PrivilegeStatement {
    /** What a {@link Change} is about. For a relation, each of the first three overrides those before it. */
    enum Scope {
        /** {@code ALTER DEFAULT PRIVILEGES … ON TABLES}, in some schemas or in all. */
        DEFAULT_TABLES,
        ALL_TABLES,
        RELATION,
        /** {@code ALTER DEFAULT PRIVILEGES … ON SCHEMAS}. */
        DEFAULT_SCHEMAS,
        SCHEMA;

        public List<Privilege> privileges() {
            return this == SCHEMA || this == DEFAULT_SCHEMAS ? Privilege.ON_SCHEMAS : Privilege.ON_RELATIONS;
        }

        public boolean isDefault() {
            return this == DEFAULT_TABLES || this == DEFAULT_SCHEMAS;
        }
    }

    /**
     * {@code GRANT}, {@code REVOKE} or {@code ALTER DEFAULT PRIVILEGES}.
     *
     * @param objects relations or schemas, as they are written; none for the defaults of all schemas
     * @param hasGrantOption whether it asks for one, which is not given
     */
    record Change(
            boolean isGrant,
            Scope scope,
            List<List<String>> objects,
            List<Privilege> privileges,
            List<String> grantees,
            boolean hasGrantOption)
            implements PrivilegeStatement {
        public String sql() {
            String names = objects.stream()
                    .map(path -> path.stream().map(Clause::quoted).collect(Collectors.joining(".")))
                    .collect(Collectors.joining(", "));
            String on = switch (scope) {
                case DEFAULT_TABLES -> "TABLES";
                case ALL_TABLES -> "ALL TABLES IN SCHEMA " + names;
                case RELATION -> "TABLE " + names;
                case DEFAULT_SCHEMAS -> "SCHEMAS";
                case SCHEMA -> "SCHEMA " + names;
            };
            return (scope.isDefault() ? "ALTER DEFAULT PRIVILEGES " : "")
                    + (scope.isDefault() && !objects.isEmpty() ? "IN SCHEMA " + names + " " : "")
                    + (isGrant ? "GRANT " : "REVOKE ") + describePrivileges() + " ON " + on
                    + (isGrant ? " TO " : " FROM ") + roleList(grantees);
        }

        public String describePrivileges() {
            return privileges.containsAll(scope.privileges())
                    ? "ALL"
                    : privileges.stream().map(Privilege::name).collect(Collectors.joining(", "));
        }
    }

    /** {@code GRANT role TO member}, or its {@code REVOKE}. */
    record Membership(boolean isGrant, List<String> roles, List<String> members, boolean hasAdminOption)
            implements PrivilegeStatement {
        public String sql() {
            return (isGrant ? "GRANT " : "REVOKE ")
                    + roleList(roles)
                    + (isGrant ? " TO " : " FROM ")
                    + roleList(members);
        }
    }

    /**
     * @param memberOf the roles after {@code IN ROLE}
     * @param members those after {@code ROLE}
     */
    record CreateRole(String name, List<String> memberOf, List<String> members) implements PrivilegeStatement {
        public String sql() {
            return "CREATE ROLE " + Clause.quoted(name)
                    + (memberOf.isEmpty() ? "" : " IN ROLE " + roleList(memberOf))
                    + (members.isEmpty() ? "" : " ROLE " + roleList(members));
        }
    }

    record DropRole(List<String> names, boolean isConditional) implements PrivilegeStatement {}

    /**
     * A valid statement about something that has no privileges here.
     *
     * @param isAboutColumns whether its author may believe that it protects or shows rows
     */
    record NoEffect(String reason, String hint, boolean isAboutColumns) implements PrivilegeStatement {}

    /** @param words the texts of a statement's tokens */
    static boolean matches(Stream<String> words) {
        List<String> first =
                words.limit(2).map(word -> word.toLowerCase(Locale.ROOT)).toList();
        return first.size() == 2
                && (List.of("grant", "revoke").contains(first.get(0))
                        || List.of("create role", "drop role", "alter default").contains(String.join(" ", first)));
    }

    /** @throws Refusal at a syntax error */
    static PrivilegeStatement parse(String text, int from) {
        return new PrivilegeParser(Lexer.statement(text, from).stream()
                        .filter(token -> !token.is(";"))
                        .toList())
                .statement();
    }

    static String roleList(List<String> roles) {
        return roles.stream()
                .map(role -> role.equals(RowPolicy.PUBLIC) ? "PUBLIC" : Clause.quoted(role))
                .collect(Collectors.joining(", "));
    }
}
