package io.millrace.planner.text;

import io.millrace.planner.postgres.catalog.DeclaredTable;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import io.millrace.planner.postgres.syntax.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One statement of a script, with its place. Its {@link #head} is read when it is made, and the rest once, when that is first needed.
 *
 * <p>The offsets of its tokens are into {@link #source}.
 */
public final class SqlStatement {
    private final SqlDialect dialect;
    private final SourceText source;
    private final List<Token> tokens;
    private final List<SqlStatement> members;
    private final StatementHead head;
    private final StatementKind kind;
    private final List<Option> options;
    private final @Nullable DeclaredTable declared;
    private final @Nullable SourceFiles sourceFiles;

    // These are immutable, so threads that race to set them do no harm.
    private volatile @Nullable Statement syntax;
    private volatile @Nullable Directive directive;

    /**
     * @param tokens at least one, without the semicolon that ends the statement
     * @param members the inserts of a statement set; empty for every other kind
     */
    public SqlStatement(SqlDialect dialect, SourceText source, List<Token> tokens, List<SqlStatement> members) {
        this(dialect, source, tokens, members, null, null);
    }

    private SqlStatement(
            SqlDialect dialect,
            SourceText source,
            List<Token> tokens,
            List<SqlStatement> members,
            @Nullable DeclaredTable declared,
            @Nullable SourceFiles sourceFiles) {
        this.dialect = dialect;
        this.source = source;
        this.tokens = List.copyOf(tokens);
        this.members = List.copyOf(members);
        this.head = StatementHead.of(tokens);
        this.kind = StatementKind.of(head, tokens, dialect);
        this.options = Option.in(tokens);
        this.declared = declared;
        this.sourceFiles = sourceFiles;
    }

    public StatementHead head() {
        return head;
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

    public SqlFile file() {
        return source.file();
    }

    public List<Token> tokens() {
        return tokens;
    }

    /** The inserts of a statement set; empty for every other kind. */
    public List<SqlStatement> members() {
        return members;
    }

    /** A cursor at its first token. */
    public Tokens read() {
        return new Tokens(tokens);
    }

    /** A cursor behind its {@link #head}. */
    public Tokens afterName() {
        Tokens in = read();
        in.rewind(head.length());
        return in;
    }

    /**
     * What a statement in PostgreSQL's dialect says.
     *
     * @throws SqlError at a syntax error
     */
    public Statement syntax() {
        Statement parsed = syntax;
        if (parsed == null) {
            parsed = placed(() -> StatementParser.parse(FileName.withoutHints(tokens)));
            syntax = parsed;
        }
        return parsed;
    }

    /** Empty for another kind of statement, for one in Flink's dialect, and for one with a syntax error, which the planner reports. */
    public <T extends Statement> Optional<T> syntaxAs(Class<T> type) {
        try {
            return dialect == SqlDialect.POSTGRES
                    ? Optional.of(syntax()).filter(type::isInstance).map(type::cast)
                    : Optional.empty();
        } catch (SqlError e) {
            return Optional.empty();
        }
    }

    /**
     * Empty for any other statement.
     *
     * @throws SqlError if it is malformed
     */
    public Optional<Directive> directive() {
        if (directive == null) {
            directive = placed(() -> Directive.parse(tokens, source.text())).orElse(null);
        }
        return Optional.ofNullable(directive);
    }

    /** Runs a step that reads or binds it, and turns a {@link Refusal} into an error at its place in the file. */
    public <T> T placed(Supplier<T> step) {
        try {
            return step.get();
        } catch (Refusal e) {
            throw SqlError.of(source, dialect, e);
        } catch (StackOverflowError e) {
            throw error("This statement is nested too deeply", "Move a part into a view of its own.");
        }
    }

    /** An error at its first token. */
    public SqlError error(String reason, @Nullable String hint) {
        return SqlError.in(this, tokens.get(0), reason, hint);
    }

    /** The table of a {@code CREATE TABLE} that Millrace has written. Its text then serves only as a part of the stored SQL. */
    public Optional<DeclaredTable> declared() {
        return Optional.ofNullable(declared);
    }

    public SqlStatement declaring(Optional<DeclaredTable> table) {
        return new SqlStatement(dialect, source, tokens, members, table.orElse(null), null);
    }

    /** The project's files that a {@code CREATE FUNCTION} uses. */
    public Optional<SourceFiles> sourceFiles() {
        return Optional.ofNullable(sourceFiles);
    }

    public SqlStatement using(SourceFiles files) {
        return new SqlStatement(dialect, source, tokens, members, null, files);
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

    /** Whether it is a {@code CREATE FUNCTION} in SQL: one with parameters that is not in Python. */
    public boolean isSqlFunction() {
        return kind == StatementKind.CREATE_FUNCTION
                && !isPythonFunction()
                && !head.name().isEmpty()
                && afterName().is("(");
    }

    /** Whether it creates, alters or drops a type, a domain or a collation. */
    public boolean isAboutType() {
        return dialect == SqlDialect.POSTGRES
                && head.isAboutType()
                && !head.name().isEmpty();
    }

    /** Whether it is a {@code CREATE MATERIALIZED TABLE} or a {@code CREATE MATERIALIZED VIEW}. */
    public boolean isMaterialized() {
        return kind == StatementKind.CREATE_TABLE_AS && head.has("MATERIALIZED");
    }

    /** The last part of the name in its {@link #head}; its first token if there is none. */
    public Token nameToken() {
        return head.name().isEmpty()
                ? tokens.get(0)
                : head.name().get(head.name().size() - 1);
    }

    /** The last part of the name of the table, view, function or model that it creates; empty for other statements. */
    public Optional<String> definedName() {
        return head.creates()
                        && !head.name().isEmpty()
                        && List.of("TABLE", "VIEW", "FUNCTION", "MODEL").contains(head.noun())
                ? Optional.of(nameToken().value())
                : Optional.empty();
    }

    /** The statement as it is given to the planner: variables substituted, without a semicolon at its end. */
    public String text() {
        return text(tokens);
    }

    /** The text from the first to the last of some of its tokens. */
    public String text(List<Token> part) {
        return source.text()
                .substring(part.get(0).start(), part.get(part.size() - 1).end());
    }

    /** The statement without comments and line ends. One in PostgreSQL's dialect is marked, so that it is read as such again. */
    public String words() {
        String mark = dialect == SqlDialect.POSTGRES ? SqlDialect.MARK + " " : "";
        return tokens.stream()
                .map(token -> token.is(";") ? "; " + mark : token.text() + " ")
                .collect(Collectors.joining("", mark, ""))
                .stripTrailing();
    }

    /** A {@code CREATE VIEW} as the materialized view of the same query; empty if it cannot be one. */
    public Optional<SqlStatement> asMaterializedView() {
        return kind == StatementKind.CREATE_VIEW && head.modifiers().isEmpty()
                ? Optional.of(new StatementEdits(this)
                        .insertBefore(1, "MATERIALIZED ")
                        .result())
                : Optional.empty();
    }

    /** A maintained table as the plain view of the same query; empty if it declares anything, such as a key, that a view would lack. */
    public Optional<SqlStatement> asPlainView() {
        int noun = head.modifiers().size() + 1;
        return kind == StatementKind.CREATE_TABLE_AS
                        && definedName().isPresent()
                        && afterName().is("AS")
                ? Optional.of(new StatementEdits(this)
                        .blank(1, noun)
                        .replace(noun, "VIEW")
                        .result())
                : Optional.empty();
    }

    public SqlStatement withMembers(List<SqlStatement> others) {
        return new SqlStatement(dialect, source, tokens, others);
    }

    /** The tokens from one index to before another, as a statement. */
    public SqlStatement part(int from, int to) {
        return new SqlStatement(dialect, source, tokens.subList(from, to), List.of());
    }

    public int start() {
        return tokens.get(0).start();
    }

    public int end() {
        return tokens.get(tokens.size() - 1).end();
    }

    /** Where it begins; the length covers its first line. */
    public SqlPosition position() {
        return source.position(start(), end());
    }

    public SqlPosition position(Token token) {
        return source.position(token.start(), token.end());
    }

    /** The offset after its last token in the file. */
    public int endOffset() {
        return source.fileOffset(end(), true);
    }

    /** The offset after a token in the file. Unlike a position, it does not stop at the end of a line. */
    public int endOffset(Token token) {
        return source.fileOffset(token.end(), true);
    }

    /** The statement as its file has it, with variables in place of their values. */
    public String textInFile() {
        return file().text().substring(position().offset(), endOffset());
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

    /** Those of its {@code WITH} clauses and hints, or that which it sets. */
    public List<Option> options() {
        return options;
    }

    /** The first of its {@link #options} with this key. */
    public Optional<Option> findOption(String key) {
        return options.stream()
                .filter(option -> option.key().value().equals(key))
                .findFirst();
    }

    /** The value of that. */
    public Optional<String> option(String key) {
        return findOption(key).map(option -> option.value().value());
    }

    /** Empty unless it is {@code SET 'key' = 'value'}. */
    public Optional<Option> setting() {
        return kind == StatementKind.SET && tokens.size() == 4
                ? options.stream().findFirst()
                : Optional.empty();
    }

    /** Whether it adds jars with functions: {@code CREATE FUNCTION ... USING JAR} or {@code ADD JAR}. */
    public boolean bringsJars() {
        return kind == StatementKind.CREATE_FUNCTION || head.verb().equals("ADD");
    }

    /** The values of string literals that stand right after a keyword. */
    public List<String> literalsAfter(String keyword) {
        List<String> values = new ArrayList<>();
        for (int i = 1; i < tokens.size(); i++) {
            if (tokens.get(i).isString() && tokens.get(i - 1).is(keyword)) {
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

    @Override
    public String toString() {
        return position() + " " + kind;
    }
}
