package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The first words of a statement in either dialect: what it does, and to which object. Reading them never fails, so a statement with a
 * syntax error still defines its name.
 *
 * @param verb in upper case
 * @param modifiers the words between the verb and the noun, in upper case
 * @param noun the kind of object of a {@code CREATE}, {@code ALTER} or {@code DROP}, in upper case; otherwise empty
 * @param isConditional whether it has {@code IF EXISTS} or {@code IF NOT EXISTS}
 * @param name the parts of the name of that object, or of the table that an {@code INSERT} fills; none if it lacks one
 * @param length the number of tokens up to the end of the name
 */
public record StatementHead(
        String verb, List<String> modifiers, String noun, boolean isConditional, List<Token> name, int length) {
    private static final String[] NOUNS = {
        "TABLE", "VIEW", "FUNCTION", "MODEL", "TYPE", "DOMAIN", "COLLATION", "CATALOG", "DATABASE"
    };

    /** As in {@code OR REPLACE TEMPORARY SYSTEM}. */
    private static final int MAX_MODIFIERS = 4;

    static StatementHead of(List<Token> tokens) {
        Tokens in = new Tokens(tokens);
        String verb = upper(in.take());
        List<String> modifiers = new ArrayList<>();
        if (verb.equals("INSERT") || verb.equals("EXPLAIN")) {
            var unused = in.until(Set.of("INTO", "OVERWRITE"));
            return new StatementHead(
                    verb,
                    modifiers,
                    "",
                    false,
                    in.acceptAny("INTO", "OVERWRITE") ? name(in) : List.of(),
                    in.position());
        } else if (in.peek(-1).isAny("CREATE", "ALTER", "DROP")) {
            while (modifiers.size() < MAX_MODIFIERS && in.peek().isLabel() && !in.isAny(NOUNS)) {
                modifiers.add(upper(in.take()));
            }
            if (in.isAny(NOUNS)) {
                String noun = upper(in.take());
                boolean isConditional =
                        verb.equals("CREATE") ? in.accept("IF", "NOT", "EXISTS") : in.accept("IF", "EXISTS");
                var unused = verb.equals("ALTER") && in.accept("ONLY");
                return new StatementHead(verb, modifiers, noun, isConditional, name(in), in.position());
            }
        }
        return new StatementHead(verb, modifiers, "", false, List.of(), in.position());
    }

    /** Reads the parts of a dotted name; none unless one is next. */
    public static List<Token> name(Tokens in) {
        List<Token> parts = new ArrayList<>();
        while (parts.isEmpty() ? in.peek().isLabel() : in.peek(1).isLabel() && in.accept(".")) {
            parts.add(in.take());
        }
        return parts;
    }

    private static String upper(Token token) {
        return token.text().toUpperCase(Locale.ROOT);
    }

    public boolean creates() {
        return verb.equals("CREATE");
    }

    public boolean has(String modifier) {
        return modifiers.contains(modifier);
    }

    /** Whether it is about a type, a domain or a collation. */
    public boolean isAboutType() {
        return modifiers.isEmpty() && List.of("TYPE", "DOMAIN", "COLLATION").contains(noun);
    }

    /** The name without quotes. */
    public List<String> path() {
        return name.stream().map(Token::value).toList();
    }
}
