package io.millrace.sql.duck;

import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The type of a cast.
 *
 * @param name its first word in lower case; {@code varchar} for {@code character varying}
 * @param modifiers what stands in its parentheses
 * @param brackets those that make it an array
 * @param written all its tokens
 */
record TypeName(String name, List<Token> modifiers, List<Token> brackets, List<Token> written) {
    private static final Set<String> TEXTS = Set.of("text", "varchar", "name", "bpchar", "char", "character");

    static TypeName read(Tokens tokens) {
        List<Token> all = tokens.rest();
        String name = tokens.name().toLowerCase(Locale.ROOT);
        if (name.startsWith("char") && tokens.take("varying")) {
            name = "varchar";
        } else if (name.equals("double")) {
            tokens.take("precision");
        }
        List<Token> modifiers = tokens.peek().is("(") ? tokens.inBrackets() : List.of();
        if (name.startsWith("time") && !tokens.take("with", "time", "zone")) {
            tokens.take("without", "time", "zone");
        }
        int beforeBrackets = all.size() - tokens.rest().size();
        while (tokens.peek().is("[")) {
            tokens.inBrackets();
        }
        int length = all.size() - tokens.rest().size();
        return new TypeName(name, modifiers, all.subList(beforeBrackets, length), all.subList(0, length));
    }

    boolean isArray() {
        return !brackets.isEmpty();
    }

    boolean isText() {
        return TEXTS.contains(name) && !isArray();
    }

    /** Where errors about it point. */
    Token first() {
        return written.get(0);
    }
}
