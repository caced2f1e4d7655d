package io.millrace.sql.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the tokens of a statement from left to right. */
public final class Tokens {
    private static final Token END = new Token(Token.Kind.END, "", -1);
    private static final Set<String> OPENING = Set.of("(", "[", "{");
    private static final Set<String> CLOSING = Set.of(")", "]", "}");

    private final List<Token> all;
    private int at;

    public Tokens(List<Token> all) {
        this.all = all;
    }

    public Token peek() {
        return peek(0);
    }

    /** @param ahead -1 for the one that was read last */
    public Token peek(int ahead) {
        return at + ahead >= 0 && at + ahead < all.size() ? all.get(at + ahead) : END;
    }

    public Token next() {
        if (isAtEnd()) {
            throw unexpected();
        }
        return all.get(at++);
    }

    public boolean isAtEnd() {
        return at >= all.size();
    }

    /** Reads these words if all of them come next; whether they do. */
    public boolean take(String... words) {
        for (int i = 0; i < words.length; i++) {
            if (!peek(i).is(words[i])) {
                return false;
            }
        }
        at += words.length;
        return true;
    }

    /** Reads one of these words if it comes next; whether one does. */
    public boolean takeAny(String... words) {
        return Stream.of(words).anyMatch(this::take);
    }

    public void expect(String... words) {
        if (!take(words)) {
            throw unexpected();
        }
    }

    public void expectEnd() {
        if (!isAtEnd()) {
            throw unexpected();
        }
    }

    public String name() {
        if (!peek().isName()) {
            throw unexpected();
        }
        return next().text();
    }

    /** Reads a name with its qualifiers. */
    public List<String> path() {
        List<String> names = new ArrayList<>();
        do {
            names.add(name());
        } while (take("."));
        return names;
    }

    /** Reads {@code public.} or {@code millrace.public.} if it comes next: there is one schema, in one database. */
    public void skipSchema() {
        for (String part : List.of("millrace", "public")) {
            if (peek().isName() && peek().text().equalsIgnoreCase(part) && peek(1).is(".")) {
                at += 2;
            }
        }
    }

    public boolean isAtBracket() {
        return peek().isOneOf(OPENING);
    }

    /** Reads a pair of brackets, and returns what is between them. */
    public List<Token> inBrackets() {
        if (!isAtBracket()) {
            throw unexpected();
        }
        int start = ++at;
        int depth = 1;
        while (depth > 0) {
            Token token = next();
            depth += token.isOneOf(OPENING) ? 1 : token.isOneOf(CLOSING) ? -1 : 0;
        }
        return all.subList(start, at - 1);
    }

    /** Reads up to one of these words outside of brackets, or to the end. */
    public List<Token> until(Set<String> words) {
        int start = at;
        while (!isAtEnd() && !peek().isOneOf(words)) {
            if (isAtBracket()) {
                inBrackets();
            } else {
                at++;
            }
        }
        return all.subList(start, at);
    }

    /** What has not been read. */
    public List<Token> rest() {
        return all.subList(at, all.size());
    }

    public SqlFailure unexpected() {
        String place = isAtEnd() ? "end of input" : "or near \"" + peek().text() + "\"";
        return new SqlFailure(SqlState.SYNTAX, "syntax error at " + place, null, peek().offset());
    }
}
