package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Reads {@code CREATE MATERIALIZED TABLE} and {@code CREATE MATERIALIZED VIEW} as the {@code CREATE TABLE ... AS} that they stand for.
 * The clauses that Flink's {@code CREATE TABLE} lacks are checked here and overwritten with blanks, so every other token keeps its position.
 */
public final class MaterializedSyntax {
    private static final Set<String> FRESHNESS_UNITS = Set.of("SECOND", "MINUTE", "HOUR", "DAY");

    private final SqlStatement statement;
    private final List<Token> tokens;
    private final Map<Token, String> replaced = new HashMap<>();
    private final List<Token> viewColumns = new ArrayList<>();
    private boolean replaces;
    private boolean ifNotExists;
    private int at = 1;

    /** @throws SqlError at a clause that is malformed or cannot be honored */
    public MaterializedSyntax(SqlStatement statement) {
        this.statement = statement;
        this.tokens = statement.tokens();
        boolean isView = readKind();
        readName(isView);
        if (current().is("(")) {
            if (isView) {
                readViewColumns();
            } else {
                readTableColumns();
            }
        }
        readClauses(isView);
    }

    /** {@code DROP MATERIALIZED TABLE} and {@code DROP MATERIALIZED VIEW} as {@code DROP TABLE}; any other statement as it is. */
    public static SqlStatement asDropTable(SqlStatement statement) {
        List<Token> tokens = statement.tokens();
        boolean matches = statement.kind() == StatementKind.DROP
                && tokens.size() > 3
                && tokens.get(1).is("MATERIALIZED")
                && (tokens.get(2).is("TABLE") || tokens.get(2).is("VIEW"));
        return matches
                ? statement.with(
                        Map.of(tokens.get(1), padded("TABLE", tokens.get(1)), tokens.get(2), padded("", tokens.get(2))))
                : statement;
    }

    public SqlStatement asCreateTable() {
        return statement.with(replaced);
    }

    /** The names that a materialized view gives to the columns of its query, by position; empty if it gives none. */
    public List<Token> viewColumns() {
        return viewColumns;
    }

    /** Whether it says {@code OR ALTER} or {@code OR REPLACE}. */
    public boolean replaces() {
        return replaces;
    }

    public boolean ifNotExists() {
        return ifNotExists;
    }

    private boolean readKind() {
        Token verb = null;
        if (current().is("OR")) {
            blank();
            verb = blank();
            replaces = true;
        }
        if (!current().is("MATERIALIZED")) {
            throw error(current(), "A materialized table or view cannot be " + upper(current()), "Remove this word.");
        }
        replaced.put(current(), padded("TABLE", current()));
        at++;
        boolean isView = current().is("VIEW");
        if (!isView && !current().is("TABLE")) {
            throw unexpected("TABLE or VIEW");
        }
        String expected = isView ? "REPLACE" : "ALTER";
        if (verb != null && !verb.is(expected)) {
            throw error(
                    verb,
                    "'" + verb.text() + "' is not expected here",
                    "Write CREATE OR " + expected + " MATERIALIZED " + upper(current()) + ".");
        }
        blank();
        return isView;
    }

    private void readName(boolean isView) {
        if (current().is("IF")) {
            if (replaces) {
                throw error(
                        current(),
                        "IF NOT EXISTS contradicts OR " + (isView ? "REPLACE" : "ALTER"),
                        "Remove one of them.");
            }
            blank();
            expect("NOT");
            expect("EXISTS");
            ifNotExists = true;
        }
        if (!current().isLabel() || current().is("AS")) {
            throw unexpected("a name");
        }
        at++;
        while (current().is(".")) {
            at += 2;
        }
    }

    private void readViewColumns() {
        do {
            blank();
            if (!current().isLabel()) {
                throw unexpected("the name of a column");
            }
            String name = current().value();
            if (viewColumns.stream().anyMatch(column -> column.value().equals(name))) {
                throw error(current(), "Column '" + name + "' is named twice", "Give each column its own name.");
            }
            viewColumns.add(blank());
        } while (current().is(","));
        if (!current().is(")")) {
            throw unexpected("',' or ')'; the columns of a materialized view have the types of its query");
        }
        blank();
    }

    private void readTableColumns() {
        int depth = 0;
        do {
            Token token = current();
            Token before = tokens.get(at - 1);
            boolean beginsElement = before.is("(") || before.is(",");
            if (depth == 1 && beginsElement && token.is("WATERMARK")) {
                throw error(
                        token,
                        "WATERMARK is not supported in a materialized table",
                        "Select the event-time column or window_time: the table then has the watermark of its query.");
            } else if (depth == 1 && !beginsElement && (token.is("AS") || token.is("METADATA"))) {
                throw error(
                        token,
                        (token.is("AS") ? "Computed" : "METADATA")
                                + " columns are not supported in a materialized table",
                        "Compute the column in the query.");
            }
            depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
            at++;
        } while (depth > 0);
    }

    private void readClauses(boolean isView) {
        if (current().is("COMMENT")) {
            at += 2;
        }
        if (current().is("DISTRIBUTED") || current().is("PARTITIONED")) {
            throw error(
                    current(),
                    upper(current()) + " BY is not supported: a served table is distributed by its key",
                    "Remove the clause. WITH ('partitions' = 'n') sets the number of partitions of the table's topic.");
        }
        if (current().is("WITH")) {
            while (!current().is(")") && !current().is("AS")) {
                at++;
            }
            at += current().is(")") ? 1 : 0;
        }
        if (!isView) {
            readStartMode();
            readFreshness();
            readRefreshMode();
        }
        if (!current().is("AS")) {
            throw unexpected(
                    isView
                            ? "AS and a query"
                            : "AS and a query, after COMMENT, WITH, START_MODE, FRESHNESS and REFRESH_MODE in this order");
        }
    }

    private void readStartMode() {
        if (!beginsAssignment("START_MODE")) {
            return;
        }
        String mode = upper(current());
        if (mode.matches("(RESUME_OR_)?FROM_(NOW|TIMESTAMP)")) {
            throw error(
                    current(),
                    "START_MODE = " + mode + " is not supported",
                    "Set 'scan.startup.mode' on the source table, or filter by time in the query.");
        } else if (!mode.matches("(RESUME_OR_)?FROM_BEGINNING")) {
            throw unexpected("FROM_BEGINNING or RESUME_OR_FROM_BEGINNING");
        }
        blank();
    }

    /** Freshness is an upper bound on staleness of at least a second; a table is refreshed with every epoch. */
    private void readFreshness() {
        if (!beginsAssignment("FRESHNESS")) {
            return;
        }
        expect("INTERVAL");
        if (current().kind() != Token.Kind.STRING || !current().value().matches("0*[1-9][0-9]*")) {
            throw unexpected("a positive whole number in quotes, as in INTERVAL '10' SECOND");
        }
        blank();
        if (!FRESHNESS_UNITS.contains(upper(current()).replaceFirst("S$", ""))) {
            throw unexpected("SECOND, MINUTE, HOUR or DAY");
        }
        blank();
    }

    private void readRefreshMode() {
        if (!beginsAssignment("REFRESH_MODE")) {
            return;
        }
        if (current().is("FULL")) {
            throw error(
                    current(),
                    "REFRESH_MODE = FULL is not supported: a materialized table is maintained incrementally",
                    "Write REFRESH_MODE = CONTINUOUS, or remove the clause.");
        }
        expect("CONTINUOUS");
    }

    private boolean beginsAssignment(String word) {
        if (!current().is(word)) {
            return false;
        }
        blank();
        if (!current().is("=")) {
            throw unexpected("=");
        }
        blank();
        return true;
    }

    private void expect(String word) {
        if (!current().is(word)) {
            throw unexpected(word);
        }
        blank();
    }

    /** Removes the current token and moves to the next. */
    private Token blank() {
        Token token = current();
        replaced.put(token, padded("", token));
        at++;
        return token;
    }

    private Token current() {
        if (at >= tokens.size()) {
            Token last = tokens.get(tokens.size() - 1);
            throw error(last, "The statement ends too early, after '" + last.text() + "'", "Expected: AS and a query.");
        }
        return tokens.get(at);
    }

    private static String padded(String word, Token token) {
        return word + token.text().substring(word.length()).replaceAll("[^\n]", " ");
    }

    private static String upper(Token token) {
        return token.text().toUpperCase(Locale.ROOT);
    }

    private SqlError unexpected(String expected) {
        return error(current(), "'" + current().text() + "' is not expected here", "Expected: " + expected + ".");
    }

    private SqlError error(Token place, String reason, String hint) {
        return SqlError.in(statement, place, reason, hint);
    }
}
