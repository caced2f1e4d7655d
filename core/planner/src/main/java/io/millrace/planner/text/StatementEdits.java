package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Changes to the tokens of a statement, after which all other text keeps its place in the file. */
public final class StatementEdits {
    private final SqlStatement statement;
    private final Map<Token, String> blanked = new HashMap<>();
    private final TreeMap<Integer, String> inserted = new TreeMap<>();

    public StatementEdits(SqlStatement statement) {
        this.statement = statement;
    }

    /** Removes the tokens from one index to before another. */
    public void blank(int from, int to) {
        statement
                .tokens()
                .subList(from, to)
                .forEach(token -> blanked.put(token, " ".repeat(token.text().length())));
    }

    public void replace(int at, String text) {
        blank(at, at + 1);
        insertBefore(at, text);
    }

    /** Texts for one place follow each other in the order of the calls. */
    public void insertBefore(int at, String text) {
        if (!text.isEmpty()) {
            inserted.merge(statement.tokens().get(at).start(), text, String::concat);
        }
    }

    public boolean hasInsertions() {
        return !inserted.isEmpty();
    }

    public SqlStatement result() {
        return statement.edited(blanked, inserted);
    }
}
