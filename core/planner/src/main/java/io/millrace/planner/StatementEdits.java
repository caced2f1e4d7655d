package io.millrace.planner;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Changes to the tokens of a statement, after which all other text keeps its place in the file. */
final class StatementEdits {
    private final SqlStatement statement;
    private final Map<SqlToken, String> blanked = new HashMap<>();
    private final TreeMap<Integer, String> inserted = new TreeMap<>();

    StatementEdits(SqlStatement statement) {
        this.statement = statement;
    }

    /** Removes the tokens from one index to before another. */
    void blank(int from, int to) {
        statement
                .tokens()
                .subList(from, to)
                .forEach(token -> blanked.put(token, " ".repeat(token.text().length())));
    }

    void replace(int at, String text) {
        blank(at, at + 1);
        insertBefore(at, text);
    }

    /** Texts for one place follow each other in the order of the calls. */
    void insertBefore(int at, String text) {
        if (!text.isEmpty()) {
            inserted.merge(statement.tokens().get(at).start(), text, String::concat);
        }
    }

    boolean hasInsertions() {
        return !inserted.isEmpty();
    }

    SqlStatement result() {
        return statement.edited(blanked, inserted);
    }
}
