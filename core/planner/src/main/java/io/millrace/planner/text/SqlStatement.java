package io.millrace.planner.text;

import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One statement of a script, with its place.
 *
 * <p>Offsets are into {@link #source}, the file's text after substitution.
 */
public final class SqlStatement {
    private static final List<String> MODIFIERS =
            List.of("OR", "REPLACE", "ALTER", "TEMPORARY", "UNLOGGED", "SYSTEM", "MATERIALIZED");

    private final StatementKind kind;
    private final SqlDialect dialect;
    private final SourceText source;
    private final List<Token> tokens;
    private final List<SqlStatement> members;
    private final @Nullable DeclaredTable declared;
    private final @Nullable SourceFiles sourceFiles;

    /** Immutable, so threads that race to set it do no harm. */
    private @Nullable Statement syntax;

    /**
     * @param tokens the statement's tokens, at least one, without the semicolon that ends it
     * @param members the inserts of a statement set; empty for every other kind
     */
    public SqlStatement(StatementKind kind, SourceText source, List<Token> tokens, List<SqlStatement> members) {
        this(kind, SqlDialect.FLINK, source, tokens, members);
    }

    public SqlStatement(
            StatementKind kind, SqlDialect dialect, SourceText source, List<Token> tokens, List<SqlStatement> members) {
        this.kind = kind;
        this.dialect = dialect;
        this.source = source;
        this.tokens = List.copyOf(tokens);
        this.members = List.copyOf(members);
        this.declared = null;
        this.sourceFiles = null;
    }

    private SqlStatement(SqlStatement text, @Nullable DeclaredTable declared, @Nullable SourceFiles sourceFiles) {
        this.kind = text.kind;
        this.dialect = text.dialect;
        this.source = text.source;
        this.tokens = text.tokens;
        this.members = text.members;
        this.declared = declared;
        this.sourceFiles = sourceFiles;
    }

    /**
     * What a statement in PostgreSQL's dialect says. It is parsed once.
     *
     * @throws Refusal at a syntax error
     */
    public Statement syntax() {
        Statement parsed = syntax;
        if (parsed == null) {
            parsed = StatementParser.parse(FileSchema.tokensOf(this));
            syntax = parsed;
        }
        return parsed;
    }

    /** The table of a {@code CREATE TABLE} that Millrace has written. Its text then serves only as a part of the stored SQL. */
    public Optional<DeclaredTable> declared() {
        return Optional.ofNullable(declared);
    }

    public SqlStatement declaring(Optional<DeclaredTable> table) {
        return new SqlStatement(this, table.orElse(null), null);
    }

    /** The project's files that a {@code CREATE FUNCTION} uses. */
    public Optional<SourceFiles> sourceFiles() {
        return Optional.ofNullable(sourceFiles);
    }

    public SqlStatement using(SourceFiles files) {
        return new SqlStatement(this, null, files);
    }

    /** Its {@link #text}, with the digest of its source files. */
    public String fingerprint() {
        return sourceFiles == null ? text() : text() + sourceFiles;
    }

    public boolean isPythonFunction() {
        return kind == StatementKind.CREATE_FUNCTION
                && IntStream.range(1, tokens.size())
                        .anyMatch(at -> tokens.get(at - 1).is("LANGUAGE")
                                && tokens.get(at).value().equalsIgnoreCase("python"));
    }

    public StatementKind kind() {
        return kind;
    }

    public SqlDialect dialect() {
        return dialect;
    }

    public SourceText source() {
        return source;
    }

    /** Whether it is a {@code CREATE MATERIALIZED TABLE} or a {@code CREATE MATERIALIZED VIEW}. */
    public boolean isMaterialized() {
        return kind == StatementKind.CREATE_TABLE_AS
                && tokens.get(indexOfObjectKind() - 1).is("MATERIALIZED");
    }

    /** The last part of the name of the table, view, function or model that it creates; empty for other statements. */
    public Optional<String> definedName() {
        return definedPath().map(path -> path.last().value());
    }

    /** The whole name, as far as it is written. */
    public Optional<Path> definedPath() {
        int at = indexOfObjectKind();
        return tokens.get(0).is("CREATE") && at < tokens.size()
                ? Stream.of("TABLE", "VIEW", "FUNCTION", "MODEL")
                        .filter(tokens.get(at)::is)
                        .findFirst()
                        .flatMap(this::pathAfter)
                : Optional.empty();
    }

    /** The index of the first word after the verb and its modifiers, such as {@code TABLE}. */
    private int indexOfObjectKind() {
        int at = 1;
        while (at < tokens.size() && MODIFIERS.stream().anyMatch(tokens.get(at)::is)) {
            at++;
        }
        return at;
    }

    /** The statement as it is given to the planner: variables substituted, without a semicolon at its end. */
    public String text() {
        return source.text().substring(start(), end());
    }

    /** The statement without comments and line ends. One in PostgreSQL's dialect is marked, so that it is read as such again. */
    public String words() {
        String mark = dialect == SqlDialect.POSTGRES ? SqlDialect.MARK + " " : "";
        return tokens.stream()
                .map(token -> token.is(";") ? "; " + mark : token.text() + " ")
                .collect(Collectors.joining("", mark, ""))
                .stripTrailing();
    }

    /** The inserts of a statement set; empty for every other kind. */
    public List<SqlStatement> members() {
        return members;
    }

    /** Where it begins; the length covers its first line. */
    public SqlPosition position() {
        return source.position(start(), end());
    }

    /** The same with other words for some tokens, which are as long as these. */
    public SqlStatement with(Map<Token, String> words) {
        StringBuilder text = new StringBuilder(source.text());
        words.forEach((token, word) -> text.replace(token.start(), token.end(), word));
        return with(words, new SourceText(source.file(), text.toString(), source.replacements()));
    }

    private SqlStatement with(Map<Token, String> words, SourceText newSource) {
        List<Token> newTokens = new ArrayList<>();
        for (Token token : tokens) {
            String word = words.get(token);
            if (word == null) {
                newTokens.add(token);
            } else {
                boolean folds = dialect == SqlDialect.POSTGRES && !word.contains("`");
                newTokens.addAll(SqlLexer.tokens(folds ? word.toLowerCase(Locale.ROOT) : word, token.start()));
            }
        }
        return new SqlStatement(
                kind,
                dialect,
                newSource,
                newTokens,
                members.stream().map(member -> member.with(words, newSource)).toList());
    }

    /** A {@code CREATE VIEW} as the materialized view of the same query; empty if it cannot be one. */
    public Optional<SqlStatement> asMaterializedView() {
        return kind == StatementKind.CREATE_VIEW && tokens.get(1).is("VIEW")
                ? Optional.of(
                        withInserted(tokens.get(1).start(), "MATERIALIZED ").withKind(StatementKind.CREATE_TABLE_AS))
                : Optional.empty();
    }

    /** A maintained table as the plain view of the same query; empty if it declares anything, such as a key, that a view would lack. */
    public Optional<SqlStatement> asPlainView() {
        int name = definedPath().map(path -> tokens.indexOf(path.last())).orElse(tokens.size());
        if (kind != StatementKind.CREATE_TABLE_AS
                || name + 1 >= tokens.size()
                || !tokens.get(name + 1).is("AS")) {
            return Optional.empty();
        }
        Map<Token, String> words = new HashMap<>();
        for (int at = 1; at <= indexOfObjectKind(); at++) {
            String word = at == indexOfObjectKind() ? "VIEW" : "";
            words.put(tokens.get(at), word + " ".repeat(tokens.get(at).text().length() - word.length()));
        }
        return Optional.of(with(words).withKind(StatementKind.CREATE_VIEW));
    }

    public SqlStatement withMembers(List<SqlStatement> others) {
        return new SqlStatement(kind, dialect, source, tokens, others);
    }

    private SqlStatement withKind(StatementKind other) {
        return new SqlStatement(other, dialect, source, tokens, members);
    }

    public SqlFile file() {
        return source.file();
    }

    public List<Token> tokens() {
        return tokens;
    }

    /** The same with more text at an offset; everything else keeps its place in the file. */
    public SqlStatement withInserted(int offset, String added) {
        SourceText longer = source.withInserted(offset, added);
        if (dialect == SqlDialect.POSTGRES) {
            return new SqlStatement(
                    kind,
                    dialect,
                    longer,
                    Lexer.statement(longer.text().substring(0, end() + added.length()), start()),
                    members);
        }
        return new SqlStatement(
                kind,
                longer,
                SqlLexer.tokens(longer.text().substring(start(), end() + added.length()), start()),
                members);
    }

    /** The same with other words for some tokens, as in {@link #with}, and with more text at some offsets. */
    SqlStatement edited(Map<Token, String> words, NavigableMap<Integer, String> insertions) {
        StringBuilder text = new StringBuilder(source.text());
        words.forEach((token, word) -> text.replace(token.start(), token.end(), word));
        SourceText edited = new SourceText(source.file(), text.toString(), source.replacements());
        int end = end();
        for (Map.Entry<Integer, String> insertion : insertions.descendingMap().entrySet()) {
            edited = edited.withInserted(insertion.getKey(), insertion.getValue());
            end += insertion.getValue().length();
        }
        return new SqlStatement(kind, edited, SqlLexer.tokens(edited.text().substring(start(), end), start()), members);
    }

    /** The tokens from one index to before another, as a query. */
    public SqlStatement part(int from, int to) {
        return new SqlStatement(StatementKind.QUERY, source, tokens.subList(from, to), List.of());
    }

    public int start() {
        return tokens.get(0).start();
    }

    public int end() {
        return tokens.get(tokens.size() - 1).end();
    }

    public SqlPosition position(Token token) {
        return source.position(token.start(), token.end());
    }

    /** The offset after a token in the file. Unlike a position, it does not stop at the end of a line. */
    public int endOffset(Token token) {
        SqlPosition last = source.position(token.end() - 1, token.end());
        return last.offset() + last.length();
    }

    /** The place that Calcite means by lines and columns, both from 1 and the last ones included. */
    public SqlPosition position(int line, int column, int endLine, int endColumn) {
        int from = offsetOf(line, column);
        int to = Math.max(from, offsetOf(endLine, endColumn)) + 1;
        return source.position(start() + from, start() + to);
    }

    /** The offset in {@link #text} of a line and column, both from 1. */
    public int offsetOf(int line, int column) {
        String text = text();
        int lineStart = 0;
        for (int i = 1; i < line; i++) {
            int newline = text.indexOf('\n', lineStart);
            if (newline < 0) {
                break;
            }
            lineStart = newline + 1;
        }
        return Math.min(text.length(), lineStart + Math.max(0, column - 1));
    }

    /**
     * The path after a keyword such as {@code INTO} or {@code TABLE}, skipping {@code IF [NOT] EXISTS}: the parts of
     * {@code catalog.database.table}, as far as they are written.
     */
    public Optional<Path> pathAfter(String keyword) {
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).is(keyword)) {
                int at = i + 1;
                while (at < tokens.size() && isExistence(tokens.get(at))) {
                    at++;
                }
                return pathAt(at);
            }
        }
        return Optional.empty();
    }

    private static boolean isExistence(Token token) {
        return token.is("IF") || token.is("NOT") || token.is("EXISTS") || token.is("ONLY");
    }

    private Optional<Path> pathAt(int first) {
        if (first >= tokens.size() || !tokens.get(first).isLabel()) {
            return Optional.empty();
        }
        List<String> names = new ArrayList<>();
        names.add(tokens.get(first).value());
        int at = first;
        while (at + 2 < tokens.size()
                && tokens.get(at + 1).is(".")
                && tokens.get(at + 2).isLabel()) {
            at += 2;
            names.add(tokens.get(at).value());
        }
        return Optional.of(new Path(List.copyOf(names), tokens.get(at)));
    }

    /** The string literal that is the key of {@code 'key' = 'value'}. */
    public Optional<Token> optionKey(String key) {
        return optionIndex(key).map(tokens::get);
    }

    /** The string literal that is the value of {@code 'key' = 'value'}. */
    public Optional<Token> optionValue(String key) {
        return optionIndex(key).map(index -> tokens.get(index + 2));
    }

    private Optional<Integer> optionIndex(String key) {
        for (int i = 0; i + 2 < tokens.size(); i++) {
            Token token = tokens.get(i);
            if (token.kind() == Token.Kind.STRING
                    && token.value().equals(key)
                    && tokens.get(i + 1).is("=")
                    && tokens.get(i + 2).kind() == Token.Kind.STRING) {
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }

    /** Whether it adds jars with functions: {@code CREATE FUNCTION ... USING JAR} or {@code ADD JAR}. */
    public boolean bringsJars() {
        return kind == StatementKind.CREATE_FUNCTION
                || (kind == StatementKind.LOAD && tokens.get(0).is("ADD"));
    }

    /** Which of these words stand among the first three after the statement's verb. */
    public List<Token> leading(String... words) {
        return tokens.subList(1, Math.min(tokens.size(), 4)).stream()
                .filter(token -> Arrays.stream(words).anyMatch(token::is))
                .toList();
    }

    public boolean hasLeading(String word) {
        return !leading(word).isEmpty();
    }

    /** The values of string literals that stand right after a keyword. */
    public List<String> literalsAfter(String keyword) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i < tokens.size(); i++) {
            if (tokens.get(i).kind() == Token.Kind.STRING && tokens.get(i - 1).is(keyword)) {
                values.add(tokens.get(i).value());
            }
        }
        return values;
    }

    /** The first token that is this identifier, without regard to case. */
    public Optional<Token> identifier(String name) {
        return tokens.stream()
                .filter(token -> token.isLabel() && token.value().equalsIgnoreCase(name))
                .findFirst();
    }

    /** A dotted name and the token of its last part. */
    public record Path(List<String> names, Token last) {}

    @Override
    public String toString() {
        return position() + " " + kind;
    }
}
