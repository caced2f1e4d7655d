package io.millrace.app.sqltest.syntax;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.plan.postgres.Interval;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlStatement;
import io.millrace.serve.table.PolicyReader;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Parses one step of a test. */
final class StepParser {
    private static final List<ChronoUnit> UNITS =
            List.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS);

    private final Tokens tokens;
    private final Place start;

    private StepParser(SqlStatement statement) {
        this.tokens = new Tokens(statement);
        this.start = tokens.place();
    }

    static Step parse(SqlStatement statement) {
        StepParser parser = new StepParser(statement);
        Step step = parser.step();
        parser.tokens.end();
        return step;
    }

    private Step step() {
        if (tokens.accept("INSERT")) {
            tokens.require("INTO");
            return insert(table());
        } else if (tokens.accept("UPDATE")) {
            Name table = table();
            tokens.require("SET");
            List<Step.Pair> assignments = tokens.list(",", this::assignment);
            requireDistinct(assignments.stream().map(Step.Pair::column).toList());
            return new Step.Update(start, table, assignments, conditions());
        } else if (tokens.accept("DELETE")) {
            tokens.require("FROM");
            return new Step.Delete(start, table(), conditions());
        } else if (tokens.accept("ADVANCE")) {
            return advance();
        } else if (tokens.accept("RESET", "ROLE")) {
            return new Step.SetRole(start, null);
        } else if (tokens.accept("SET", "LOCAL") || tokens.accept("SET")) {
            return reader();
        } else if (tokens.accept("EXPECT", "DEAD", "LETTERS")) {
            return deadLetters();
        } else if (tokens.accept("EXPECT")) {
            return expectRows(tokens.accept("CHANGES", "IN"));
        }
        throw tokens.expected(
                "TEST, INSERT, UPDATE, DELETE, ADVANCE, SET ROLE or EXPECT",
                "A test uses the tables that the project defines, and defines none itself.");
    }

    /** A file that the project reads by its path is named by a string. */
    private Name table() {
        if (tokens.isString(0)) {
            Place place = tokens.next();
            return new Name(place.token().value(), place);
        }
        Name name = tokens.name("the name of a table");
        if (tokens.accept(".")) {
            throw name.place().error("A test names a table without its catalog and database", null);
        }
        return name;
    }

    private List<Name> columns() {
        if (!tokens.accept("(")) {
            return List.of();
        }
        List<Name> columns = tokens.list(",", () -> tokens.name("the name of a column"));
        tokens.require(")");
        requireDistinct(columns);
        return columns;
    }

    private static void requireDistinct(List<Name> columns) {
        Set<String> seen = new HashSet<>();
        for (Name column : columns) {
            if (!seen.add(column.text())) {
                throw column.place().error("Column '" + column.text() + "' is named twice", null);
            }
        }
    }

    private Step insert(Name table) {
        if (tokens.accept("EVENTS")) {
            return new Step.InsertEvents(start, table, tokens.list(",", this::event));
        }
        List<Name> columns = columns();
        if (tokens.isAny("SELECT", "WITH") && start.statement().dialect() == SqlDialect.POSTGRES) {
            Place query = tokens.place();
            return new Step.InsertSelect(
                    start,
                    table,
                    columns,
                    Literal.scalar(Literal.Kind.EXPRESSION, tokens.textFrom(tokens.position()), query));
        } else if (!tokens.accept("VALUES")) {
            throw tokens.expected(columns.isEmpty() ? "VALUES or EVENTS" : "VALUES", null);
        }
        return new Step.Insert(start, table, columns, tokens.list(",", () -> row(false)));
    }

    private Step.Event event() {
        Literal event = LiteralParser.parse(tokens);
        List<Literal> parts = event.kind() == Literal.Kind.ROW
                ? event.elements()
                : List.of(Literal.scalar(Literal.Kind.NULL, "", event.place()), event);
        Set<Literal.Kind> allowed = Set.of(Literal.Kind.STRING, Literal.Kind.BYTES, Literal.Kind.NULL);
        if (parts.size() != 2 || !parts.stream().allMatch(part -> allowed.contains(part.kind()))) {
            throw event.place()
                    .error("This is not an event", "Write 'value' or ('key', 'value'); X'00FF' and NULL work too.");
        }
        return new Step.Event(parts.get(0), parts.get(1));
    }

    private Step.Row row(boolean isChange) {
        Place place = tokens.place();
        boolean isRemoved = isChange && tokens.accept("-");
        if (isChange && !isRemoved && !tokens.accept("+")) {
            throw tokens.expected(
                    "+ or -", "Write +(...) for a row that was added, and -(...) for one that was removed.");
        }
        tokens.require("(");
        List<Literal> values = tokens.list(",", () -> LiteralParser.orExpression(tokens, ",", ")"));
        tokens.require(")");
        return new Step.Row(isRemoved, values, place);
    }

    private Step.Pair assignment() {
        Name column = tokens.name("the name of a column");
        tokens.require("=");
        return new Step.Pair(column, LiteralParser.orExpression(tokens, ",", "WHERE"));
    }

    private List<Step.Pair> conditions() {
        return tokens.accept("WHERE") ? tokens.list("AND", this::condition) : List.of();
    }

    private Step.Pair condition() {
        Name column = tokens.name("the name of a column");
        if (tokens.accept("IS", "NULL")) {
            return new Step.Pair(column, Literal.scalar(Literal.Kind.NULL, "", tokens.previous()));
        } else if (!tokens.accept("=")) {
            throw tokens.expected("= or IS NULL", "A test selects rows by equality, joined with AND.");
        }
        Literal value = LiteralParser.orExpression(tokens, "AND", "OR");
        if (value.kind() == Literal.Kind.NULL) {
            throw value.place().error("No value equals NULL", "Write IS NULL.");
        }
        return new Step.Pair(column, value);
    }

    private Step reader() {
        if (tokens.accept("ROLE")) {
            return new Step.SetRole(
                    start,
                    tokens.isString(0)
                            ? tokens.string("")
                            : tokens.name("the name of a user or role").text());
        }
        if (tokens.is(0, token -> token.value().equals(PolicyReader.CLAIMS_SETTING))) {
            var unused = tokens.next();
        } else if (!tokens.accept("REQUEST", ".", "JWT", ".", "CLAIMS")) {
            throw tokens.expected("ROLE or " + PolicyReader.CLAIMS_SETTING, "A test has the project's settings.");
        }
        if (!tokens.accept("TO")) {
            tokens.require("=");
        }
        try {
            JsonNode claims = Json.mapper().readTree(tokens.string("the claims as JSON in single quotes"));
            if (claims.isObject()) {
                return new Step.SetClaims(start, claims);
            }
        } catch (IOException e) { // The message below says what to write.
        }
        throw tokens.previous().error("The claims are not a JSON object", "Write them like '{\"sub\": \"ann\"}'.");
    }

    private Step advance() {
        if (tokens.accept("WATERMARK")) {
            Name table = tokens.accept("FOR") ? table() : null;
            tokens.require("TO");
            return new Step.AdvanceWatermark(start, table, time());
        } else if (tokens.accept("CLOCK", "TO")) {
            return new Step.AdvanceClockTo(start, time());
        } else if (tokens.accept("CLOCK", "BY")) {
            return new Step.AdvanceClockBy(start, interval());
        }
        throw tokens.expected("WATERMARK TO, CLOCK TO or CLOCK BY", null);
    }

    private Literal time() {
        Literal time = LiteralParser.orExpression(tokens);
        if (time.kind() != Literal.Kind.STRING && time.kind() != Literal.Kind.EXPRESSION) {
            throw time.place().error("This is not a timestamp", "Write it like '2025-01-31 08:00:00'.");
        }
        return time;
    }

    private Duration interval() {
        tokens.require("INTERVAL");
        String amount = tokens.string("a number in single quotes");
        if (tokens.isAtEnd() && start.statement().dialect() == SqlDialect.POSTGRES) {
            return fixedLength(amount);
        } else if (!amount.matches("\\d{1,7}(\\.\\d{1,3})?")) {
            throw tokens.previous().error("This is not a valid length", "Write it like INTERVAL '90' MINUTE.");
        }
        for (ChronoUnit unit : UNITS) {
            String plural = unit.name();
            if (tokens.accept(plural) || tokens.accept(plural.substring(0, plural.length() - 1))) {
                return Duration.ofMillis(Math.round(
                        Double.parseDouble(amount) * unit.getDuration().toMillis()));
            }
        }
        throw tokens.expected("DAY, HOUR, MINUTE or SECOND", null);
    }

    private Duration fixedLength(String text) {
        try {
            Interval interval = Interval.parse(text);
            if (interval.months() == 0 && interval.length() >= 0) {
                return Duration.of(interval.length(), ChronoUnit.MICROS);
            }
        } catch (IllegalArgumentException | ArithmeticException e) { // The message below says what to write.
        }
        throw tokens.previous()
                .error("This is not a valid length", "Write it like interval '90 minutes', without months or years.");
    }

    private Step expectRows(boolean ofChanges) {
        Name table = table();
        List<Name> columns = columns();
        Place head = tokens.previous();
        List<Step.Row> rows = null;
        boolean isDenied = tokens.accept("DENIED");
        if (isDenied || tokens.accept("EMPTY")) {
            rows = List.of();
        } else if (tokens.accept("VALUES")) {
            rows = tokens.list(",", () -> row(ofChanges));
        } else if (!tokens.isAtEnd()) {
            throw tokens.expected("VALUES or EMPTY", null);
        }
        return new Step.ExpectRows(start, head, ofChanges, table, columns, rows, isDenied);
    }

    private Step deadLetters() {
        Place head = tokens.previous();
        List<String> reasons = null;
        if (tokens.accept("EMPTY")) {
            reasons = List.of();
        } else if (!tokens.isAtEnd()) {
            reasons = tokens.list(",", () -> tokens.string("a part of the reason in single quotes, or EMPTY"));
        }
        return new Step.ExpectDeadLetters(start, head, reasons);
    }
}
