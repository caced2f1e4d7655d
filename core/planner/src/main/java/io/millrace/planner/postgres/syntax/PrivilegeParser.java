package io.millrace.planner.postgres.syntax;

import io.millrace.base.RowPolicy;
import io.millrace.base.privileges.Acl;
import io.millrace.base.privileges.Privilege;
import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.PrivilegeStatement.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads a {@link PrivilegeStatement}. */
final class PrivilegeParser {
    /** The attributes that every role here has. */
    private static final List<String> PLAIN_ATTRIBUTES =
            List.of("nologin", "inherit", "nosuperuser", "nocreatedb", "nocreaterole", "noreplication", "nobypassrls");

    private static final List<String> OTHER_OBJECTS = List.of(
            "sequence",
            "database",
            "domain",
            "foreign",
            "function",
            "procedure",
            "routine",
            "language",
            "large",
            "parameter",
            "tablespace",
            "type");

    private final List<Token> tokens;
    private final Tokens in;

    PrivilegeParser(List<Token> tokens) {
        this.tokens = tokens;
        this.in = new Tokens(tokens);
    }

    PrivilegeStatement statement() {
        PrivilegeStatement statement;
        if (in.accept("create", "role")) {
            statement = createRole();
        } else if (in.accept("drop", "role")) {
            boolean isConditional = in.accept("if", "exists");
            statement = new PrivilegeStatement.DropRole(in.list(this::singleRole), isConditional);
        } else if (in.accept("alter")) {
            statement = defaults();
        } else {
            statement = tokens.stream().anyMatch(token -> token.is("on")) ? change(false, List.of()) : membership();
        }
        in.expectEnd();
        return statement;
    }

    private PrivilegeStatement createRole() {
        String name = singleRole();
        List<String> memberOf = new ArrayList<>();
        List<String> members = new ArrayList<>();
        var unused = in.accept("with");
        while (!in.isAtEnd()) {
            if (in.accept("in", "role")) {
                memberOf.addAll(in.list(this::singleRole));
            } else if (in.accept("role")) {
                members.addAll(in.list(this::singleRole));
            } else if (PLAIN_ATTRIBUTES.stream().noneMatch(in::accept)) {
                throw in.peek()
                        .at()
                        .unsupported(
                                "A role with " + in.peek().text().toUpperCase(Locale.ROOT),
                                "A role is a group of users. 'millrace secure --add NAME --role ROLE' creates a login.");
            }
        }
        return new PrivilegeStatement.CreateRole(name, memberOf, members);
    }

    private PrivilegeStatement membership() {
        boolean isGrant = verb();
        if (!isGrant && in.accept("admin", "option", "for")) {
            return noEffect("Only operators change the members of roles");
        } else if (in.isAny("select", "all")) {
            throw in.peek(1).at().error("The statement names no object", "Write GRANT SELECT ON table TO role.");
        }
        List<String> roles = in.list(this::singleRole);
        in.expect(isGrant ? "to" : "from");
        List<String> members = in.list(this::singleRole);
        boolean hasOption = isGrant && in.accept("with", "admin", "option");
        ending(isGrant);
        return new PrivilegeStatement.Membership(isGrant, roles, members, hasOption);
    }

    /** Relations have no owners, so the defaults of every role are those of the project. */
    private PrivilegeStatement defaults() {
        in.expect("default", "privileges");
        List<List<String>> schemas = new ArrayList<>();
        while (in.isAny("for", "in")) {
            if (in.accept("for", "role") || in.accept("for", "user")) {
                var unused = in.list(in::label);
            } else {
                in.expect("in", "schema");
                schemas.addAll(schemas());
            }
        }
        return change(true, schemas);
    }

    private PrivilegeStatement change(boolean isDefault, List<List<String>> schemas) {
        boolean isGrant = verb();
        if (!isGrant && in.accept("grant", "option", "for")) {
            return noEffect("Only operators grant privileges");
        }
        List<Token> words = new ArrayList<>();
        while (!in.accept("on")) {
            if (in.isAtEnd()) {
                throw in.unexpected("ON");
            } else if (in.is("(")) {
                in.rewind(tokens.size());
                return new PrivilegeStatement.NoEffect(
                        "Privileges on columns are not supported",
                        "Create a view of those columns, and grant that.",
                        true);
            }
            words.add(in.take());
        }
        if (isAboutOtherObjects(isDefault)) {
            return noEffect("Only relations and schemas have privileges");
        }
        Scope scope = isDefault ? defaultScope(schemas) : scope();
        List<List<String>> objects = isDefault ? schemas : scope == Scope.RELATION ? in.list(in::path) : schemas();
        in.expect(isGrant ? "to" : "from");
        List<String> grantees = in.list(this::role);
        boolean hasOption = isGrant && in.accept("with", "grant", "option");
        ending(isGrant);
        return new PrivilegeStatement.Change(isGrant, scope, objects, privileges(words, scope), grantees, hasOption);
    }

    /** A relation can be named like a kind of object. */
    private boolean isAboutOtherObjects(boolean isDefault) {
        return isDefault
                ? in.isAny("sequences", "functions", "routines", "types", "large")
                : (in.is("all") && !in.is("all", "tables"))
                        || (OTHER_OBJECTS.stream().anyMatch(in::is) && hasNameNext());
    }

    private boolean hasNameNext() {
        return Stream.of("to", "from", ",", ".").noneMatch(in.peek(1)::is);
    }

    private Scope defaultScope(List<List<String>> schemas) {
        if (schemas.isEmpty() && in.accept("schemas")) {
            return Scope.DEFAULT_SCHEMAS;
        }
        in.expect("tables");
        return Scope.DEFAULT_TABLES;
    }

    private Scope scope() {
        if (in.accept("all")) {
            in.expect("tables", "in", "schema");
            return Scope.ALL_TABLES;
        } else if (hasNameNext() && in.accept("schema")) {
            return Scope.SCHEMA;
        }
        var unused = in.accept("table");
        return Scope.RELATION;
    }

    private List<Privilege> privileges(List<Token> words, Scope scope) {
        List<Privilege> found = new ArrayList<>();
        for (Token word : words) {
            if (word.is("all")) {
                found.addAll(scope.privileges());
            } else if (Stream.of(",", "privileges", "maintain").noneMatch(word::is)) {
                found.add(scope.privileges().stream()
                        .filter(each -> word.is(each.name().toLowerCase(Locale.ROOT)))
                        .findFirst()
                        .orElseThrow(() -> word.at()
                                .error(
                                        "'" + word.text() + "' is not a privilege on this kind of object",
                                        scope.privileges().stream()
                                                .map(Privilege::name)
                                                .collect(Collectors.joining(", ", "Write ALL, or some of ", ".")))));
            }
        }
        if (words.isEmpty()) {
            throw tokens.get(0).at().error("The statement names no privilege", "Write SELECT or ALL before ON.");
        }
        return found.stream().distinct().sorted().toList();
    }

    private boolean verb() {
        boolean isGrant = in.accept("grant");
        if (!isGrant) {
            in.expect("revoke");
        }
        return isGrant;
    }

    /** Nobody can pass a privilege on, so these clauses change nothing. */
    private void ending(boolean isGrant) {
        if (in.accept("granted", "by")) {
            var unused = in.label();
        }
        var unused = !isGrant && (in.accept("cascade") || in.accept("restrict"));
    }

    private List<List<String>> schemas() {
        return in.list(() -> List.of(in.identifier()));
    }

    private String role() {
        var unused = in.accept("group");
        Span at = in.peek().at();
        String name = in.identifier();
        if (name.isEmpty() || name.equals(Acl.BY_DEFAULT) || name.contains("${")) {
            throw at.error("'" + name + "' cannot be the name of a role", null);
        }
        return name;
    }

    private String singleRole() {
        Span at = in.peek().at();
        String name = role();
        if (name.equals(RowPolicy.PUBLIC)) {
            throw at.error("PUBLIC stands for everybody, and cannot be used here", "Name a role or a user.");
        }
        return name;
    }

    private PrivilegeStatement noEffect(String hint) {
        in.rewind(tokens.size());
        return new PrivilegeStatement.NoEffect("This statement has no effect", hint + ".", false);
    }
}
