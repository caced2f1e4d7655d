package io.millrace.planner;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Lexer;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Clause;
import io.millrace.planner.postgres.syntax.PolicyStatement;
import io.millrace.planner.postgres.syntax.PrivilegeStatement;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.text.Script;
import io.millrace.planner.text.SourceText;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlFile;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.stream.Stream;

/** Reads the text of a client's DDL. Its methods throw {@link SqlError}, with a place in the file {@value #FILE}. */
public final class ClientText {
    public static final String FILE = "statement";

    private ClientText() {}

    /** No variables are substituted. Statements about indexes, policies and privileges are in PostgreSQL's dialect in any project. */
    public static SqlStatement read(String text, SqlDialect dialect) {
        SqlFile file = new SqlFile(FILE, text);
        boolean isPostgres = dialect == SqlDialect.POSTGRES
                || words(text).skip(1).limit(1).anyMatch("index"::equals)
                || PolicyStatement.matches(words(text))
                || isAboutPrivileges(text);
        List<SqlStatement> statements = Script.asWritten(file, isPostgres ? SqlDialect.POSTGRES : dialect);
        if (statements.size() != 1) {
            throw notOne(file);
        }
        return statements.get(0);
    }

    static SqlError notOne(SqlFile file) {
        return SqlError.at(
                file,
                SourceText.positionInFile(file, 0, 1),
                "In the project's dialect, this text is not one CREATE, DROP or ALTER statement",
                "Send one statement at a time.");
    }

    /** Whether it is a {@link PrivilegeStatement}, in either dialect. */
    public static boolean isAboutPrivileges(String text) {
        return PrivilegeStatement.matches(words(text));
    }

    private static Stream<String> words(String text) {
        try {
            return Lexer.statement(text, 0).stream().map(Token::text).filter(word -> !word.equals(";"));
        } catch (Refusal e) {
            return Stream.of(); // it is in Flink's dialect
        }
    }

    /** What a statement stands for: one for each table of a DROP, and a table without the clauses for PostgreSQL's storage. */
    public static List<SqlStatement> parts(SqlStatement statement) {
        Tokens in = statement.read();
        if (statement.dialect() != SqlDialect.POSTGRES) {
            return List.of(statement);
        } else if (in.accept("drop", "table")) {
            String start = in.accept("if", "exists") ? "drop table if exists " : "drop table ";
            List<List<Token>> tables = Brackets.split(in.rest());
            return tables.size() < 2
                    ? List.of(statement)
                    : map(tables, table -> read(start + new Clause(table).sql(), SqlDialect.POSTGRES));
        }
        return (in.is("create", "table") || in.is("create", "unlogged"))
                        && statement.syntax() instanceof Statement.CreateTable table
                        && table.definition().hasStorageClauses()
                ? List.of(read(table.definition().sql(), SqlDialect.POSTGRES))
                : List.of(statement);
    }
}
