package io.millrace.planner;

import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.SchemaParser;
import io.millrace.planner.postgres.syntax.SchemaStatement;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.StatementParser;
import io.millrace.planner.postgres.syntax.TableDefinition;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells what kind of definition a client has sent, before it is read as a {@link ClientDdl}. Its methods throw {@code Refusal}. */
public final class ClientText {
    private final String text;
    /** None unless the project is in PostgreSQL's dialect. */
    private final List<Token> tokens;

    private ClientText(String text, List<Token> tokens) {
        this.text = text;
        this.tokens = tokens;
    }

    public static ClientText of(String text, SqlDialect dialect) {
        return new ClientText(
                text,
                dialect == SqlDialect.POSTGRES
                        ? Lexer.statement(text, 0).stream()
                                .filter(token -> !token.is(";"))
                                .toList()
                        : List.of());
    }

    /** Without comments and line ends. */
    public String sql() {
        return new Clause(tokens).sql();
    }

    /** The same, and it fails if the text has variables or secret references. */
    public String plainSql() {
        ClientDdl.requirePlain(new SqlFile("statement", text));
        return sql();
    }

    /** Whether it is a {@link PolicyStatement}, in either dialect. */
    public boolean isAboutPolicy() {
        try {
            return PolicyStatement.matches(
                    of(text, SqlDialect.POSTGRES).tokens.stream().map(Token::text));
        } catch (Refusal e) {
            return false; // it is in Flink's dialect
        }
    }

    /** Whether it is a {@link PrivilegeStatement}, in either dialect. */
    public static boolean isAboutPrivileges(String text) {
        try {
            return PrivilegeStatement.matches(
                    of(text, SqlDialect.POSTGRES).tokens.stream().map(Token::text));
        } catch (Refusal e) {
            return false;
        }
    }

    /** Whether it is {@code CREATE INDEX} or {@code DROP INDEX}, which are in PostgreSQL's dialect in any project. */
    public static boolean isAboutIndex(String text) {
        try {
            return of(text, SqlDialect.POSTGRES).is(1, "index");
        } catch (Refusal e) {
            return false;
        }
    }

    public Optional<SchemaStatement> schemaStatement() {
        Optional<SchemaStatement> parsed = tokens.isEmpty() ? Optional.empty() : SchemaParser.parse(tokens);
        if (parsed.isPresent() && !(parsed.get() instanceof SchemaStatement.NoEffect)) {
            ClientDdl.requirePlain(new SqlFile("statement", text));
        }
        return parsed;
    }

    /** Empty unless it is about a type, a domain or a collation. */
    public Optional<SqlStatement> typeStatement() {
        if (!is(1, "type") && !is(1, "domain") && !is(1, "collation")) {
            return Optional.empty();
        }
        if (is(0, "drop") && tokens.stream().anyMatch(token -> token.is(","))) {
            throw tokens.get(0).at().unsupported("A list of types", "Drop one at a time.");
        }
        SqlFile file = new SqlFile("statement", text);
        ClientDdl.requirePlain(file);
        return Script.read(List.of(file), SqlDialect.POSTGRES.asVariables()).statements().stream()
                .findFirst()
                .filter(TypeStatements::covers);
    }

    /** What it stands for: one statement for each table of a DROP, and a table without the clauses for PostgreSQL's storage. */
    public List<String> statements() {
        if (is(0, "drop") && is(1, "table") && tokens.stream().anyMatch(token -> token.is(","))) {
            int first = is(2, "if") ? 4 : 2;
            List<String> drops = new ArrayList<>();
            for (int from = first, to = first; to <= tokens.size(); to++) {
                if (to == tokens.size() || is(to, ",")) {
                    drops.add(new Clause(tokens.subList(0, first)).sql() + " "
                            + new Clause(tokens.subList(from, to)).sql());
                    from = to + 1;
                }
            }
            return drops.isEmpty() ? List.of(text) : drops;
        } else if (is(0, "create")
                && (is(1, "table") || is(1, "unlogged"))
                && StatementParser.parse(tokens) instanceof Statement.CreateTable) {
            TableDefinition table = TableDefinition.parse(tokens);
            return List.of(table.hasStorageClauses() ? table.sql() : text);
        }
        return List.of(text);
    }

    private boolean is(int at, String word) {
        return at < tokens.size() && tokens.get(at).is(word);
    }
}
