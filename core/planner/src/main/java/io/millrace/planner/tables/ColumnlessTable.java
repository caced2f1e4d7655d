package io.millrace.planner.tables;

import io.millrace.data.MillraceException;
import io.millrace.plan.InferredTable;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.result.PlannedScript;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A {@code CREATE TABLE} that has options but no columns, at most a watermark or a key. Its columns may be inferred from its data. */
public final class ColumnlessTable {
    private final SqlStatement statement;
    private final Token name;

    /** The parenthesis before the watermark or key; the name where there is none. */
    private final Token opening;

    private final Map<String, String> options = new HashMap<>();

    private ColumnlessTable(SqlStatement statement, Token name, Token opening) {
        this.statement = statement;
        this.name = name;
        this.opening = opening;
    }

    public static Optional<ColumnlessTable> of(SqlStatement statement) {
        Token name = statement.kind() != StatementKind.CREATE_TABLE
                ? null
                : statement.pathAfter("TABLE").map(SqlStatement.Path::last).orElse(null);
        List<Token> tokens = statement.tokens();
        if (name == null || tokens.stream().anyMatch(token -> token.is("LIKE"))) {
            return Optional.empty();
        }
        int at = tokens.indexOf(name) + 1;
        boolean hasList = at < tokens.size() && tokens.get(at).is("(");
        ColumnlessTable table = new ColumnlessTable(statement, name, hasList ? tokens.get(at) : name);
        for (int depth = 0; hasList && at + 1 < tokens.size(); at++) {
            Token token = tokens.get(at);
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
            Token next = tokens.get(at + 1);
            boolean startsElement = depth == 1 && (token.equals(table.opening) || token.is(","));
            if (startsElement && !next.is("WATERMARK") && !next.is("PRIMARY")) {
                return Optional.empty();
            }
            hasList = depth > 0;
        }
        for (; at + 2 < tokens.size(); at++) {
            if (tokens.get(at).kind() == Token.Kind.STRING && tokens.get(at + 1).is("=")) {
                table.options.put(tokens.get(at).value(), tokens.get(at + 2).value());
            }
        }
        return Optional.of(table);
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
        String added = (opening.equals(name) ? " (" + columns + ")" : columns + ", ").replace('\n', ' ');
        return statement.withInserted(opening.end(), added);
    }
}
