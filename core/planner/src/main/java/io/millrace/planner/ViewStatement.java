package io.millrace.planner;

import java.util.List;
import java.util.regex.Pattern;

/**
 * A client's {@code CREATE} or {@code DROP MATERIALIZED VIEW}. A client may do less than a file: it cannot set options, name files, or
 * use variables and secrets. Loads no class of Flink.
 *
 * @param isConditional whether it has {@code IF EXISTS} or {@code IF NOT EXISTS}
 * @param definition the plain {@code CREATE MATERIALIZED VIEW} for a file; empty for a DROP
 * @param shift what to add to an offset in the definition for the offset in the client's text
 */
public record ViewStatement(Action action, String name, boolean isConditional, String definition, int shift) {
    private static final String CREATE = "CREATE MATERIALIZED VIEW ";
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,99}");

    public enum Action {
        CREATE,
        REPLACE,
        DROP
    }

    /** Whether a statement begins like one of these. */
    public static boolean matches(SqlStatement statement) {
        List<SqlToken> tokens = statement.tokens();
        return has(tokens, 0, "CREATE", "MATERIALIZED", "VIEW")
                || has(tokens, 0, "CREATE", "OR", "REPLACE", "MATERIALIZED", "VIEW")
                || has(tokens, 0, "DROP", "MATERIALIZED", "VIEW");
    }

    /**
     * @param dialect that of the project, in which the file will be read: the other one may see the end of a string elsewhere
     * @throws SqlError if the text is not exactly one such statement, or uses what a client may not
     */
    public static ViewStatement parse(String text, SqlDialect dialect) {
        SqlFile file = new SqlFile("statement", text);
        // On the text, not on tokens: Flink's parser knows kinds of comment that could hide these from a lexer.
        refuse(file, "${", "Variables and secrets");
        refuse(file, "/*+", "Hints");
        refuse(file, SqlDialect.MARK, "The marks of stored SQL");
        List<SqlStatement> statements =
                Script.read(List.of(file), dialect.asVariables()).statements();
        if (statements.size() != 1 || !matches(statements.get(0))) {
            throw SqlError.at(
                    file,
                    SourceText.positionInFile(file, 0, 1),
                    (dialect == SqlDialect.FLINK ? "In Flink SQL, this" : "This")
                            + " text is not one CREATE or DROP MATERIALIZED VIEW statement",
                    "Send one statement at a time.");
        }
        SqlStatement statement = statements.get(0);
        List<SqlToken> tokens = statement.tokens();
        Action action = has(tokens, 0, "DROP") ? Action.DROP : has(tokens, 1, "OR") ? Action.REPLACE : Action.CREATE;
        int at = action == Action.REPLACE ? 5 : 3;
        boolean isConditional = action == Action.DROP
                ? has(tokens, at, "IF", "EXISTS")
                : action == Action.CREATE && has(tokens, at, "IF", "NOT", "EXISTS");
        at += !isConditional ? 0 : action == Action.DROP ? 2 : 3;
        SqlToken name = tokens.get(Math.min(at, tokens.size() - 1));
        if (at >= tokens.size()
                || !name.isIdentifier()
                || !NAME.matcher(name.value()).matches()) {
            throw SqlError.in(
                    statement,
                    name,
                    "A name of at most 100 ASCII letters, digits and underscores is expected here",
                    "The view's file and topic are named after it.");
        }
        if (action != Action.DROP) {
            requirePlainQuery(statement, at + 1);
            String definition = CREATE + text.substring(name.start(), statement.end());
            return new ViewStatement(action, name.value(), isConditional, definition, name.start() - CREATE.length());
        }
        int end = has(tokens, at + 1, "RESTRICT") ? at + 2 : at + 1;
        if (end < tokens.size()) {
            throw SqlError.in(
                    statement,
                    tokens.get(end),
                    "'" + tokens.get(end).text() + "' is not supported here",
                    "Drop one view at a time, readers first.");
        }
        return new ViewStatement(action, name.value(), isConditional, "", 0);
    }

    private static void requirePlainQuery(SqlStatement statement, int afterName) {
        new MaterializedSyntax(statement).asCreateTable();
        List<SqlToken> tokens = statement.tokens();
        int at = afterName;
        if (tokens.get(at).isSymbol("(")) {
            while (!tokens.get(at).isSymbol(")")) {
                at++;
            }
            at++;
        }
        if (!tokens.get(at).isWord("AS")) {
            throw SqlError.in(
                    statement,
                    tokens.get(at),
                    "AS is expected here: a view that a client creates has a plain name and no options",
                    "Write such a view into a file of the project.");
        }
        List<FileName> files = FileName.in(tokens);
        if (!files.isEmpty()) {
            throw SqlError.in(
                    statement,
                    files.get(0).literal(),
                    "A view that a client creates cannot read files",
                    "Declare the file as a table in the project, and read that table.");
        }
    }

    private static void refuse(SqlFile file, String marker, String what) {
        int at = file.text().indexOf(marker);
        if (at >= 0) {
            throw SqlError.at(
                    file,
                    SourceText.positionInFile(file, at, at + marker.length()),
                    what + " are not allowed in a view that a client creates",
                    "Write such a view into a file of the project.");
        }
    }

    private static boolean has(List<SqlToken> tokens, int at, String... words) {
        for (int i = 0; i < words.length; i++) {
            if (at + i >= tokens.size() || !tokens.get(at + i).isWord(words[i])) {
                return false;
            }
        }
        return true;
    }
}
