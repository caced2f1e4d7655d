package io.millrace.app.sqltest.syntax;

import io.millrace.base.SearchPath;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cursor over the tokens of a statement. */
final class Tokens {
    private final SqlStatement statement;
    private final List<Token> tokens;
    private int at;

    Tokens(SqlStatement statement) {
        this.statement = statement;
        this.tokens = statement.tokens();
    }

    boolean isAtEnd() {
        return at == tokens.size();
    }

    /** Whether there is a token so many after the next one, and it meets the condition. */
    boolean is(int ahead, Predicate<Token> condition) {
        return at + ahead < tokens.size() && condition.test(tokens.get(at + ahead));
    }

    boolean isString(int ahead) {
        return is(ahead, token -> token.kind() == Token.Kind.STRING);
    }

    /** The next token; the last one at the end. */
    Place place() {
        return new Place(statement, tokens.get(Math.min(at, tokens.size() - 1)));
    }

    Place previous() {
        return new Place(statement, tokens.get(at - 1));
    }

    Place next() {
        return new Place(statement, tokens.get(at++));
    }

    /** Steps over these keywords or symbols if all of them come next. */
    boolean accept(String... words) {
        for (int i = 0; i < words.length; i++) {
            String word = words[i];
            if (!is(i, token -> token.is(word))) {
                return false;
            }
        }
        at += words.length;
        return true;
    }

    void require(String word) {
        if (!accept(word)) {
            throw expected(Character.isLetter(word.charAt(0)) ? word : "'" + word + "'", null);
        }
    }

    String string(String what) {
        if (!isString(0)) {
            throw expected(what, null);
        }
        return next().token().value();
    }

    Name name(String what) {
        if (!is(0, Token::isLabel)) {
            throw expected(what, null);
        }
        Place place = next();
        String first = place.token().value();
        return new Name(accept(".") ? SearchPath.qualified(first, name(what).text()) : first, place);
    }

    int position() {
        return at;
    }

    /** Returns to an earlier token, and takes all up to the first of these words or symbols outside of brackets. */
    String textFrom(int position, String... ends) {
        at = position;
        for (int depth = 0; !isAtEnd() && (depth > 0 || !isAny(ends)); at++) {
            depth += isAny("(", "[") ? 1 : isAny(")", "]") ? -1 : 0;
        }
        return at == position
                ? ""
                : statement
                        .source()
                        .text()
                        .substring(
                                tokens.get(position).start(), tokens.get(at - 1).end());
    }

    boolean isAny(String... words) {
        return Stream.of(words).anyMatch(word -> is(0, token -> token.is(word)));
    }

    /** One or more items with a separator between them. */
    <T> List<T> list(String separator, Supplier<T> item) {
        List<T> items = new ArrayList<>();
        do {
            items.add(item.get());
        } while (accept(separator));
        return items;
    }

    void end() {
        if (!isAtEnd()) {
            throw expected("the end of the statement", "Is a semicolon or a comma missing before it?");
        }
    }

    SqlError expected(String what, @Nullable String hint) {
        String found =
                isAtEnd() ? "the statement ends" : "found " + tokens.get(at).text();
        return place().error("Expected " + what + ", but " + found, hint);
    }
}
