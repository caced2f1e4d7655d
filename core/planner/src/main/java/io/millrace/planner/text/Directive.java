package io.millrace.planner.text;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.Tokens;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A statement that says what the names in other statements mean, or who may read which rows. It is the same in both dialects, and is part of no pipeline. */
public sealed interface Directive {
    /** {@code CREATE SCHEMA}. */
    record CreateSchema(String name, boolean isConditional) implements Directive {}

    /** {@code DROP SCHEMA}, which only a client can send. */
    record DropSchema(String name, boolean isConditional, boolean cascades) implements Directive {}

    /** {@code SET search_path} or {@code RESET search_path}. */
    record SetPath(SearchPath path) implements Directive {}

    record Policy(PolicyStatement statement) implements Directive {}

    record Privileges(PrivilegeStatement statement) implements Directive {}

    /** {@code CREATE SERVER}: options that tables share by naming it. */
    record CreateServer(String name, Map<String, String> options) implements Directive {}

    /**
     * {@code IMPORT FOREIGN SCHEMA}.
     *
     * @param listed the tables after {@code LIMIT TO} or {@code EXCEPT}
     */
    record ImportSchema(String remote, boolean isLimited, List<String> listed, String server, String into)
            implements Directive {
        /** The path in the project where the tables of its server are stored. */
        public String file() {
            return server + ".schema.sql";
        }

        public boolean includes(String table) {
            return listed.contains(table) == isLimited;
        }
    }

    /**
     * Empty for any other statement.
     *
     * @param tokens in either dialect
     * @param text that which they were cut from
     * @throws io.millrace.planner.postgres.lexer.Refusal if it is malformed
     */
    static Optional<Directive> parse(List<Token> tokens, String text) {
        if (PrivilegeStatement.matches(tokens.stream().map(Token::text))) {
            return Optional.of(
                    new Privileges(PrivilegeStatement.parse(text, tokens.get(0).start())));
        } else if (PolicyStatement.matches(tokens.stream().map(Token::text))) {
            return Optional.of(
                    new Policy(PolicyStatement.parse(text, tokens.get(0).start())));
        }
        Tokens in = new Tokens(tokens);
        Directive directive = new DirectiveParser(in).directive();
        if (directive != null) {
            in.expectEnd();
        }
        return Optional.ofNullable(directive);
    }
}
