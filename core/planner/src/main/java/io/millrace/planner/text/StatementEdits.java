package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Span;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Changes to the tokens of a statement. In the result, every token leads back to its place in the file, and new text to the place of what
 * it replaces. Indexes and tokens are always those of the original statement.
 */
public final class StatementEdits {
    private final SqlStatement statement;
    private final List<Token> tokens;

    /** New texts by what they replace, which is empty for an insertion. */
    private final NavigableMap<Span, String> edits =
            new TreeMap<>(Comparator.comparingInt(Span::start).thenComparingInt(Span::end));

    public StatementEdits(SqlStatement statement) {
        this.statement = statement;
        this.tokens = statement.tokens();
    }

    /** Removes the tokens from one index to before another. */
    public StatementEdits blank(int from, int to) {
        tokens.subList(from, to).forEach(token -> edits.put(token.at(), " "));
        return this;
    }

    public StatementEdits replace(int at, String text) {
        return replace(tokens.get(at).at(), text);
    }

    /** @param whole from the start of a token to the end of the same or a later one */
    public StatementEdits replace(Span whole, String text) {
        edits.put(whole, text);
        return this;
    }

    public StatementEdits insertBefore(int at, String text) {
        return insert(tokens.get(at).start(), text);
    }

    public StatementEdits insertAfter(int at, String text) {
        return insert(tokens.get(at).end(), text);
    }

    /** Texts for one offset follow each other in the order of the calls. */
    public StatementEdits insert(int offset, String text) {
        edits.merge(new Span(offset, offset), text, String::concat);
        return this;
    }

    /** The same object if nothing is changed. */
    public SqlStatement result() {
        if (edits.isEmpty()) {
            return statement;
        }
        Result result = new Result(statement);
        String old = statement.source().text();
        int copied = statement.start();
        int next = 0;
        result.append(new Span(0, copied), "", List.of());
        NavigableMap<Span, String> all = new TreeMap<>(edits);
        all.putIfAbsent(new Span(statement.end(), statement.end()), "");
        for (Map.Entry<Span, String> edit : all.entrySet()) {
            Span place = edit.getKey();
            for (; next < tokens.size() && tokens.get(next).start() < place.end(); next++) {
                Token token = tokens.get(next);
                if (token.start() < place.start()) {
                    result.add(token, result.text.length() + token.start() - copied);
                }
            }
            result.text.append(old, copied, place.start());
            result.append(place, edit.getValue(), statement.dialect().tokensOfStatement(edit.getValue(), 0));
            copied = place.end();
        }
        return result.build();
    }

    /** A statement of other tokens, each of which has the offset of what it stands for in this one. */
    static SqlStatement rewritten(SqlStatement statement, List<Token> tokens) {
        Result result = new Result(statement);
        tokens.forEach(token ->
                result.append(token.at(), token.text() + " ", List.of(new Token(token.kind(), token.text(), 0))));
        return result.build();
    }

    /** It has only the statement's own text, so that editing each statement of a file does not copy the file each time. */
    private static final class Result {
        private final SqlStatement original;
        private final StringBuilder text = new StringBuilder();
        private final List<Token> tokens = new ArrayList<>();
        private final List<SourceText.Replacement> places = new ArrayList<>();

        Result(SqlStatement original) {
            this.original = original;
        }

        void add(Token token, int start) {
            tokens.add(new Token(token.kind(), token.text(), start));
        }

        void append(Span replaced, String added, List<Token> ofAdded) {
            int start = text.length();
            ofAdded.forEach(token -> add(token, start + token.start()));
            places.add(new SourceText.Replacement(replaced.start(), replaced.end(), start, start + added.length()));
            text.append(added);
        }

        SqlStatement build() {
            SourceText source = new SourceText(original.file(), text.toString(), places, original.source());
            List<SqlStatement> members = original.members().stream()
                    .map(member -> new SqlStatement(
                            member.dialect(),
                            source,
                            tokens.stream()
                                    .filter(token -> isIn(member, source.originOffset(token.start(), false)))
                                    .toList(),
                            List.of()))
                    .toList();
            return new SqlStatement(original.dialect(), source, tokens, members);
        }

        private static boolean isIn(SqlStatement member, int offset) {
            return member.start() <= offset && offset < member.end();
        }
    }
}
