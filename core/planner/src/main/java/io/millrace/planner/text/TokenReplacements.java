package io.millrace.planner.text;

import static java.util.Objects.requireNonNull;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Replaces runs of tokens with text of any length. All other text keeps its place in the file, whose statements still share one text. */
public final class TokenReplacements {
    private final IdentityHashMap<SourceText, NavigableMap<Integer, Edit>> edits = new IdentityHashMap<>();
    private final IdentityHashMap<SourceText, Result> results = new IdentityHashMap<>();

    private record Edit(int start, int end, String text) {}

    /** @param shifts how far the text has moved from each old offset on */
    private record Result(SourceText source, NavigableMap<Integer, Integer> shifts) {
        int moved(int offset) {
            return offset + requireNonNull(shifts.floorEntry(offset)).getValue();
        }
    }

    /** All calls precede the first of {@link #applyTo}. */
    public void replace(SqlStatement statement, Token first, Token last, String text) {
        edits.computeIfAbsent(statement.source(), source -> new TreeMap<>())
                .put(first.start(), new Edit(first.start(), last.end(), text));
    }

    /** The same object if nothing in it is replaced. */
    public SqlStatement applyTo(SqlStatement statement) {
        NavigableMap<Integer, Edit> own = edits.get(statement.source());
        return own == null || own.subMap(statement.start(), statement.end()).isEmpty()
                ? statement
                : edited(statement, own, results.computeIfAbsent(statement.source(), source -> edited(source, own)));
    }

    private static SqlStatement edited(SqlStatement statement, NavigableMap<Integer, Edit> edits, Result result) {
        List<Token> tokens = new ArrayList<>();
        int replacedUntil = 0;
        for (Token token : statement.tokens()) {
            Edit edit = edits.get(token.start());
            int start = result.moved(token.start());
            if (edit != null) {
                replacedUntil = edit.end();
                (statement.dialect() == SqlDialect.POSTGRES
                                ? Lexer.statement(edit.text(), 0)
                                : SqlLexer.tokens(edit.text(), 0))
                        .forEach(added -> tokens.add(new Token(added.kind(), added.text(), start + added.start())));
            } else if (token.start() >= replacedUntil) {
                tokens.add(new Token(token.kind(), token.text(), start));
            }
        }
        return new SqlStatement(
                statement.kind(),
                statement.dialect(),
                result.source(),
                tokens,
                statement.members().stream()
                        .map(member -> edited(member, edits, result))
                        .toList());
    }

    private static Result edited(SourceText source, NavigableMap<Integer, Edit> edits) {
        StringBuilder text = new StringBuilder();
        NavigableMap<Integer, Integer> shifts = new TreeMap<>(Map.of(0, 0));
        List<SourceText.Replacement> places = new ArrayList<>();
        int copied = 0;
        for (Edit edit : edits.values()) {
            text.append(source.text(), copied, edit.start()).append(edit.text());
            copied = edit.end();
            shifts.put(copied, text.length() - copied);
            places.add(new SourceText.Replacement(
                    source.fileOffset(edit.start(), false),
                    source.fileOffset(edit.end(), true),
                    text.length() - edit.text().length(),
                    text.length()));
        }
        text.append(source.text(), copied, source.text().length());
        Result result = new Result(new SourceText(source.file(), text.toString(), places), shifts);
        for (SourceText.Replacement variable : source.replacements()) {
            Map.Entry<Integer, Edit> before = edits.floorEntry(variable.start());
            if (before == null || before.getValue().end() < variable.end()) {
                places.add(new SourceText.Replacement(
                        variable.fileStart(),
                        variable.fileEnd(),
                        result.moved(variable.start()),
                        result.moved(variable.end())));
            }
        }
        places.sort(Comparator.comparingInt(SourceText.Replacement::start).thenComparing(place -> -place.end()));
        return result;
    }
}
