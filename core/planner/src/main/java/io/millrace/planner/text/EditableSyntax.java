package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.StatementNames.Mention;
import io.millrace.planner.text.StatementNames.Name;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Recognizes editable tables: a {@code CREATE TABLE} with a primary key and without options. Such a table is a served table where a
 * query reads it, and stays a plain template for {@code LIKE}. Loads no class of Flink.
 */
public final class EditableSyntax {
    /** Those with which queries read one. */
    public static final Map<String, String> OPTIONS = Map.of("connector", Definitions.SERVED, "partitions", "1");

    private EditableSyntax() {}

    /** Whether a statement creates a table from a list of columns and nothing else but a comment. */
    public static boolean isPlainTable(SqlStatement statement) {
        if (statement.kind() != StatementKind.CREATE_TABLE
                || !statement.head().modifiers().isEmpty()) {
            return false;
        }
        List<Token> tokens = statement.tokens();
        int open = Brackets.find(tokens, 0, "(", "WITH", "LIKE");
        int end = Brackets.closing(tokens, open) + 1;
        return open < tokens.size()
                && tokens.get(open).is("(")
                && (end >= tokens.size()
                        || (end == tokens.size() - 2 && tokens.get(end).is("COMMENT")));
    }

    public static boolean isEditable(SqlStatement statement) {
        return isPlainTable(statement) && endOfKey(statement.tokens()) > 0;
    }

    /** Whether a use of a table only copies its definition. */
    public static boolean isTemplate(Mention use) {
        return use.statement().kind() == StatementKind.CREATE_TABLE;
    }

    /** The definitions of editable tables that other statements of a script read or write. */
    public static Set<SqlStatement> usedIn(List<SqlStatement> script) {
        Map<Name, SqlStatement> editable = new HashMap<>();
        Set<SqlStatement> used = new LinkedHashSet<>();
        for (SqlStatement statement : script) {
            if (Definitions.leavesDefaultDatabase(statement)) {
                break;
            }
            for (Mention use : editable.isEmpty() ? List.<Mention>of() : StatementNames.used(statement)) {
                SqlStatement definition = editable.get(use.name());
                if (definition != null && !isTemplate(use)) {
                    used.add(definition);
                }
            }
            StatementNames.subject(statement).ifPresent(subject -> {
                if (isEditable(statement)) {
                    editable.putIfAbsent(subject.name(), statement);
                } else {
                    editable.remove(subject.name());
                }
            });
        }
        return used;
    }

    /** An editable table's definition with the {@code NOT ENFORCED} that Flink requires. */
    public static SqlStatement asTemplate(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        int end = endOfKey(tokens);
        boolean hasMode =
                tokens.subList(end, Math.min(end + 2, tokens.size())).stream().anyMatch(token -> token.is("ENFORCED"));
        return hasMode
                ? statement
                : new StatementEdits(statement)
                        .insertAfter(end - 1, " NOT ENFORCED")
                        .result();
    }

    /** The index of the token after {@code PRIMARY KEY} and its columns; -1 if there is no key. */
    private static int endOfKey(List<Token> tokens) {
        for (int i = 0; i + 2 < tokens.size(); i++) {
            if (tokens.get(i).is("PRIMARY") && tokens.get(i + 1).is("KEY")) {
                return tokens.get(i + 2).is("(") ? Math.min(tokens.size(), Brackets.closing(tokens, i + 2) + 1) : i + 2;
            }
        }
        return -1;
    }
}
