package io.millrace.planner.names;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a {@link Directive}. */
final class DirectiveParser {
    /** Files and topics are named after schemas and servers. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_-]{0,62}");

    private final SqlStatement statement;
    private final List<Token> tokens;
    private int at;

    DirectiveParser(SqlStatement statement) {
        this.statement = statement;
        this.tokens = statement.tokens();
    }

    @Nullable
    Directive parse() {
        try {
            if (PrivilegeStatement.matches(tokens.stream().map(Token::text))) {
                return new Directive.Privileges(PrivilegeStatement.parse(
                        statement.source().text(), tokens.get(0).start()));
            } else if (PolicyStatement.matches(tokens.stream().map(Token::text))) {
                return new Directive.Policy(PolicyStatement.parse(
                        statement.source().text(), tokens.get(0).start()));
            }
        } catch (Refusal e) {
            throw SqlError.of(statement.source(), e);
        }
        Directive directive = directive();
        if (directive != null && at < tokens.size()) {
            throw unexpected("the end of the statement");
        }
        return directive;
    }

    private @Nullable Directive directive() {
        if (take("CREATE", "SCHEMA")) {
            boolean isConditional = take("IF", "NOT", "EXISTS");
            return new Directive.CreateSchema(newName(), isConditional);
        } else if (take("DROP", "SCHEMA")) {
            boolean isConditional = take("IF", "EXISTS");
            String name = name();
            return new Directive.DropSchema(name, isConditional, !take("RESTRICT") && take("CASCADE"));
        } else if (take("RESET", SearchPath.SETTING)) {
            return new Directive.SetPath(SearchPath.DEFAULT);
        } else if (take("SET", SearchPath.SETTING)) {
            if (!take("=")) {
                expect("TO");
            }
            return new Directive.SetPath(
                    take("DEFAULT") ? SearchPath.DEFAULT : SearchPath.of(list(() -> isAtString() ? string() : name())));
        } else if (take("CREATE", "SERVER")) {
            return new Directive.CreateServer(newName(), options());
        }
        return take("IMPORT") ? importSchema() : null;
    }

    private Directive importSchema() {
        expect("FOREIGN", "SCHEMA");
        String remote = name();
        boolean isLimited = take("LIMIT", "TO");
        List<String> listed = List.of();
        if (isLimited || take("EXCEPT")) {
            expect("(");
            listed = list(this::name);
            expect(")");
        }
        expect("FROM", "SERVER");
        String server = name();
        expect("INTO");
        return new Directive.ImportSchema(remote, isLimited, listed, server, newName());
    }

    private Map<String, String> options() {
        if (!take("WITH", "(")) {
            throw unexpected("WITH ('connector' = 'postgres-cdc', 'hostname' = …)");
        }
        Map<String, String> options = new LinkedHashMap<>();
        do {
            Token place = peek();
            String key = string();
            expect("=");
            if (options.put(key, string()) != null) {
                throw SqlError.in(statement, place, "Option '" + key + "' is given twice", null);
            }
        } while (take(","));
        expect(")");
        return options;
    }

    private List<String> list(Supplier<String> element) {
        List<String> elements = new ArrayList<>();
        do {
            elements.add(element.get());
        } while (take(","));
        return elements;
    }

    private String newName() {
        Token place = peek();
        String name = name();
        if (!NAME.matcher(name).matches() || name.startsWith("pg_") || name.equals("information_schema")) {
            throw SqlError.in(
                    statement,
                    place,
                    "'" + name + "' cannot be the name of a schema or server",
                    "Use up to 63 ASCII letters, digits, underscores and hyphens. The names of PostgreSQL's system schemas are reserved.");
        }
        return name;
    }

    private String name() {
        if (at >= tokens.size() || !peek().isLabel()) {
            throw unexpected("a name");
        }
        return tokens.get(at++).value();
    }

    private boolean isAtString() {
        return at < tokens.size() && peek().kind() == Token.Kind.STRING;
    }

    private String string() {
        if (!isAtString()) {
            throw unexpected("a string");
        }
        return tokens.get(at++).value();
    }

    private boolean take(String... words) {
        for (int i = 0; i < words.length; i++) {
            if (at + i >= tokens.size() || !tokens.get(at + i).is(words[i])) {
                return false;
            }
        }
        at += words.length;
        return true;
    }

    private void expect(String... words) {
        if (!take(words)) {
            throw unexpected(String.join(" ", words));
        }
    }

    private Token peek() {
        return tokens.get(Math.min(at, tokens.size() - 1));
    }

    private SqlError unexpected(String expected) {
        String found = peek().kind() == Token.Kind.STRING ? "a string" : "'" + peek().text() + "'";
        return SqlError.in(
                statement,
                peek(),
                at < tokens.size()
                        ? "The statement cannot have " + found + " here"
                        : "The statement ends too early, after " + found,
                "Expected: " + expected + ".");
    }
}
