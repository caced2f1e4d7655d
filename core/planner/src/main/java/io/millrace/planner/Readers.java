package io.millrace.planner;

import io.millrace.base.SearchPath;
import io.millrace.planner.collect.CollectTableFactory;
import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Scripts whose plan gives every change of a query to one sink. Each names its dialect, so that a project loads only the front ends that it uses. */
public final class Readers {
    private Readers() {}

    /** Of a table or view. */
    public static String of(String name, SqlDialect dialect) {
        return marked(dialect, collecting(dialect, "SELECT * FROM " + dialect.quoted(name)));
    }

    /** Of some columns of a table or view. Without any, the rows have a constant. */
    public static String of(String name, List<String> columns, SqlDialect dialect) {
        String items = columns.isEmpty()
                ? "1 AS " + dialect.quoted("$none")
                : columns.stream().map(dialect::quoted).collect(Collectors.joining(", "));
        return marked(dialect, collecting(dialect, "SELECT " + items + " FROM " + dialect.quoted(name)));
    }

    /**
     * Of a query in PostgreSQL's dialect.
     *
     * @throws SqlError if a client could not create a view of it
     */
    public static String of(String query, SearchPath path, ZoneId zone) {
        String view = ClientDdl.of(ClientText.read("CREATE VIEW millrace_query AS " + query, SqlDialect.POSTGRES))
                .definition();
        String schemas = path.schemas().stream()
                .filter(ClientDdl.NAME.asMatchPredicate())
                .map(SqlDialect.POSTGRES::quoted)
                .collect(Collectors.joining(", "));
        return String.join(
                ";\n",
                "SET 'table.local-time-zone' = '"
                        + (zone instanceof ZoneOffset offset ? ZoneId.ofOffset("GMT", offset) : zone) + "'",
                "SET 'table.sql-dialect' = 'postgres'",
                "SET search_path = " + (schemas.isEmpty() ? "public" : schemas),
                view.replaceFirst("millrace_query", "public.millrace_query"),
                "SET search_path = public",
                collecting(SqlDialect.POSTGRES, "SELECT * FROM millrace_query"));
    }

    /** Of a query that uses a function, so that planning it checks the function; empty unless that is in SQL and can be checked without its arguments. */
    public static Optional<String> calling(SqlStatement create) {
        SqlDialect dialect = create.dialect();
        if (!create.isSqlFunction()
                || create.syntaxAs(Statement.CreateFunction.class)
                        .filter(Statement.CreateFunction::needsCaller)
                        .isPresent()) {
            return Optional.empty();
        }
        String name = dialect.quoted(create.definedName().orElseThrow());
        // A call with NULLs would be ambiguous among overloads. A name before a parenthesis suffices to have them
        // defined.
        String query = dialect == SqlDialect.POSTGRES
                ? "SELECT checked FROM (VALUES (1)) AS " + name + " (checked)"
                : "SELECT " + name + "("
                        + String.join(
                                ", ",
                                Collections.nCopies(
                                        Brackets.splitDeclarations(create.placed(create.afterName()::inBrackets))
                                                .size(),
                                        "NULL"))
                        + ") IS NULL AS checked";
        return Optional.of(marked(dialect, collecting(dialect, query)));
    }

    private static String marked(SqlDialect dialect, String statement) {
        return dialect == SqlDialect.POSTGRES ? SqlDialect.MARK + " " + statement : statement;
    }

    private static String collecting(SqlDialect dialect, String query) {
        return "CREATE TABLE " + dialect.quoted("$query") + " WITH ('connector' = '" + CollectTableFactory.IDENTIFIER
                + "', 'collection' = 'none') AS " + query;
    }
}
