package io.millrace.planner.text;

import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Reads {@code CREATE MATERIALIZED TABLE} and {@code CREATE MATERIALIZED VIEW} as the {@code CREATE TABLE ... AS} that they stand for.
 * The clauses that Flink's {@code CREATE TABLE} lacks are checked here and removed.
 */
public final class MaterializedSyntax {
    private static final String[] FRESHNESS_UNITS = {
        "SECOND", "SECONDS", "MINUTE", "MINUTES", "HOUR", "HOURS", "DAY", "DAYS"
    };

    private final Tokens in;
    private final StatementEdits edits;
    private final List<Token> viewColumns = new ArrayList<>();

    private MaterializedSyntax(SqlStatement statement) {
        this.in = statement.read();
        this.edits = new StatementEdits(statement);
    }

    /** @throws SqlError at a clause that is malformed or cannot be honored */
    public static MaterializedSyntax of(SqlStatement statement) {
        return statement.placed(new MaterializedSyntax(statement)::read);
    }

    /** {@code DROP MATERIALIZED TABLE} and {@code DROP MATERIALIZED VIEW} as {@code DROP TABLE}; any other statement as it is. */
    public static SqlStatement asDropTable(SqlStatement statement) {
        return statement.read().is("DROP", "MATERIALIZED", "TABLE")
                        || statement.read().is("DROP", "MATERIALIZED", "VIEW")
                ? new StatementEdits(statement).replace(1, "TABLE").blank(2, 3).result()
                : statement;
    }

    public SqlStatement asCreateTable() {
        return edits.result();
    }

    /** The names that a materialized view gives to the columns of its query, by position; empty if it gives none. */
    public List<Token> viewColumns() {
        return viewColumns;
    }

    private MaterializedSyntax read() {
        boolean isView = readHead();
        int columns = in.position();
        if (isView && in.accept("(")) {
            readViewColumns();
            edits.blank(columns, in.position());
        } else if (in.is("(")) {
            Brackets.split(in.inBrackets()).forEach(MaterializedSyntax::checkColumn);
        }
        readClauses(isView);
        return this;
    }

    /** Returns whether it is a view. */
    private boolean readHead() {
        in.expect("CREATE");
        Token verb = in.accept("OR") ? in.take() : null;
        if (!in.accept("MATERIALIZED")) {
            throw refusal("A materialized table or view cannot be " + upper(), "Remove this word.");
        } else if (!in.isAny("TABLE", "VIEW")) {
            throw in.unexpected("TABLE or VIEW");
        }
        boolean isView = in.is("VIEW");
        String expected = isView ? "REPLACE" : "ALTER";
        if (verb != null && !verb.is(expected)) {
            throw verb.at()
                    .error(
                            "'" + verb.text() + "' is not expected here",
                            "Write CREATE OR " + expected + " MATERIALIZED " + upper() + ".");
        }
        Token noun = in.take();
        if (in.is("IF") && verb != null) {
            throw refusal("IF NOT EXISTS contradicts OR " + expected, "Remove one of them.");
        } else if (in.accept("IF")) {
            in.expect("NOT", "EXISTS");
        }
        edits.blank(1, in.position()).replace(noun.at(), "TABLE");
        if (in.is("AS") || StatementHead.name(in).isEmpty()) {
            throw in.unexpected("a name");
        }
        return isView;
    }

    private void readViewColumns() {
        do {
            if (!in.peek().isLabel()) {
                throw in.unexpected("the name of a column");
            }
            String name = in.peek().value();
            if (viewColumns.stream().anyMatch(column -> column.value().equals(name))) {
                throw refusal("Column '" + name + "' is named twice", "Give each column its own name.");
            }
            viewColumns.add(in.take());
        } while (in.accept(","));
        if (!in.accept(")")) {
            throw in.unexpected("',' or ')'; the columns of a materialized view have the types of its query");
        }
    }

    private static void checkColumn(List<Token> element) {
        int derived = Brackets.find(element, 1, "AS", "METADATA");
        if (!element.isEmpty() && element.get(0).is("WATERMARK")) {
            throw element.get(0)
                    .at()
                    .error(
                            "WATERMARK is not supported in a materialized table",
                            "Select the event-time column or window_time: the table then has the watermark of its query.");
        } else if (derived < element.size()) {
            Token word = element.get(derived);
            throw word.at()
                    .error(
                            (word.is("AS") ? "Computed" : "METADATA")
                                    + " columns are not supported in a materialized table",
                            "Compute the column in the query.");
        }
    }

    private void readClauses(boolean isView) {
        if (in.accept("COMMENT")) {
            var unused = in.string();
        }
        if (in.isAny("DISTRIBUTED", "PARTITIONED")) {
            throw refusal(
                    upper() + " BY is not supported: a served table is distributed by its key",
                    "Remove the clause. WITH ('partitions' = 'n') sets the number of partitions of the table's topic.");
        } else if (in.accept("WITH")) {
            var unused = in.inBrackets();
        }
        if (!isView) {
            int first = in.position();
            readStartMode();
            readFreshness();
            readRefreshMode();
            edits.blank(first, in.position());
        }
        if (!in.is("AS")) {
            throw in.unexpected(
                    isView
                            ? "AS and a query"
                            : "AS and a query, after COMMENT, WITH, START_MODE, FRESHNESS and REFRESH_MODE in this order");
        }
    }

    private void readStartMode() {
        if (!in.accept("START_MODE")) {
            return;
        }
        in.expect("=");
        if (upper().matches("(RESUME_OR_)?FROM_(NOW|TIMESTAMP)")) {
            throw refusal(
                    "START_MODE = " + upper() + " is not supported",
                    "Set 'scan.startup.mode' on the source table, or filter by time in the query.");
        } else if (!in.acceptAny("FROM_BEGINNING", "RESUME_OR_FROM_BEGINNING")) {
            throw in.unexpected("FROM_BEGINNING or RESUME_OR_FROM_BEGINNING");
        }
    }

    /** Freshness is an upper bound on staleness of at least a second; a table is refreshed with every epoch. */
    private void readFreshness() {
        if (!in.accept("FRESHNESS")) {
            return;
        }
        in.expect("=", "INTERVAL");
        if (!in.peek().isString() || !in.peek().value().matches("0*[1-9][0-9]*")) {
            throw in.unexpected("a positive whole number in quotes, as in INTERVAL '10' SECOND");
        }
        var unused = in.take();
        if (!in.acceptAny(FRESHNESS_UNITS)) {
            throw in.unexpected("SECOND, MINUTE, HOUR or DAY");
        }
    }

    private void readRefreshMode() {
        if (!in.accept("REFRESH_MODE")) {
            return;
        }
        in.expect("=");
        if (in.is("FULL")) {
            throw refusal(
                    "REFRESH_MODE = FULL is not supported: a materialized table is maintained incrementally",
                    "Write REFRESH_MODE = CONTINUOUS, or remove the clause.");
        }
        in.expect("CONTINUOUS");
    }

    private String upper() {
        return in.current().text().toUpperCase(Locale.ROOT);
    }

    private Refusal refusal(String reason, String hint) {
        return in.current().at().error(reason, hint);
    }
}
