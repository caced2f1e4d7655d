package io.millrace.planner.tables;

import io.millrace.data.MillraceException;
import io.millrace.plan.InferredTable;
import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Option;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import io.millrace.planner.text.StatementKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A {@code CREATE TABLE} that has options but no columns, at most a watermark or a key. Its columns may be inferred from its data. */
public final class ColumnlessTable {
    private final SqlStatement statement;
    private final Token name;

    private final Map<String, String> options;

    private ColumnlessTable(SqlStatement statement) {
        this.statement = statement;
        this.name = statement.nameToken();
        this.options = Option.toMap(statement.options());
    }

    public static Optional<ColumnlessTable> of(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        if (statement.kind() != StatementKind.CREATE_TABLE
                || statement.definedName().isEmpty()
                || tokens.stream().anyMatch(token -> token.is("LIKE"))) {
            return Optional.empty();
        }
        int open = statement.head().length();
        boolean hasColumns = statement.afterName().is("(")
                && !Brackets.split(tokens.subList(open + 1, Brackets.closing(tokens, open))).stream()
                        .allMatch(element -> new Tokens(element).isAny("WATERMARK", "PRIMARY"));
        return hasColumns || statement.afterName().is("(", ")")
                ? Optional.empty()
                : Optional.of(new ColumnlessTable(statement));
    }

    /**
     * The definitions of its columns; empty if they cannot be inferred for such a table.
     *
     * @throws SqlError at its name, if its data does not tell them
     */
    public Optional<String> columns(FileTables tables) {
        try {
            return tables.columnsOf(options, statement.file());
        } catch (MillraceException e) {
            throw new SqlError(
                    e.code(), statement.file(), statement.position(name), String.valueOf(e.getMessage()), e.hint(), e);
        }
    }

    /** Gives the {@linkplain InferredTable mark} to the topics of a script that it declares in this way. */
    public static PlannedScript marked(PlannedScript script, List<SqlStatement> statements) {
        Map<String, String> fileByTopic = new HashMap<>();
        statements.stream()
                .flatMap(statement -> of(statement).stream())
                .forEach(table -> fileByTopic.put(
                        table.name.value() + " " + table.options.get("topic"),
                        table.statement.file().name()));
        return script.withTables(script.tables().stream()
                .map(table -> {
                    String topic = table.options().get("topic");
                    String file = topic == null ? null : fileByTopic.get(table.name() + " " + topic);
                    return file == null ? table : table.withOption(InferredTable.KEY, file);
                })
                .toList());
    }

    /** The statement with its columns. Places in messages still refer to the file. */
    SqlStatement complete(FileTables tables) {
        String columns = columns(tables).orElse(null);
        if (columns == null) {
            return statement;
        }
        int open = statement.head().length();
        StatementEdits edits = new StatementEdits(statement);
        return (statement.afterName().is("(")
                        ? edits.insertAfter(open, columns + ", ")
                        : edits.insertAfter(open - 1, " (" + columns + ")"))
                .result();
    }
}
