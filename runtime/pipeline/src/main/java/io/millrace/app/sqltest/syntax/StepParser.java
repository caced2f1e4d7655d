package io.millrace.app.sqltest.syntax;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.plan.postgres.Interval;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.serve.table.PolicyReader;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Parses one step of a test. */
final class StepParser {
    private static final List<ChronoUnit> UNITS =
            List.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS);

    private final Tokens in;
    private final LiteralParser values;
    private final Place start;

    private StepParser(SqlStatement statement) {
        this.in = statement.read();
        this.values = new LiteralParser(statement, in);
        this.start = values.place();
    }

    static Step parse(SqlStatement statement) {
        return new StepParser(statement).whole(StepParser::step);
    }

    /** The name in a {@code TEST} statement. */
    static String testName(SqlStatement statement) {
        return new StepParser(statement).whole(parser -> {
            parser.in.expect("TEST");
            return parser.in.string("the name of the test in single quotes");
        });
    }

    private <T> T whole(Function<StepParser, T> content) {
        try {
            T result = content.apply(this);
            if (!in.isAtEnd()) {
                throw in.unexpected("the end of the statement", "Is a semicolon or a comma missing before it?");
            }
            return result;
        } catch (Refusal e) {
            throw SqlError.of(start.statement().source(), e);
        }
    }

    private Step step() {
        if (in.accept("INSERT")) {
            in.expect("INTO");
            return insert(table());
        } else if (in.accept("UPDATE")) {
            Name table = table();
            in.expect("SET");
            List<Step.Pair> assignments = in.list(this::assignment);
            requireDistinct(assignments.stream().map(Step.Pair::column).toList());
            return new Step.Update(start, table, assignments, conditions());
        } else if (in.accept("DELETE")) {
            in.expect("FROM");
            return new Step.Delete(start, table(), conditions());
        } else if (in.accept("ADVANCE")) {
            return advance();
        } else if (in.accept("RESET", "ROLE")) {
            return new Step.SetRole(start, null);
        } else if (in.accept("SET", "LOCAL") || in.accept("SET")) {
            return reader();
        } else if (in.accept("EXPECT", "DEAD", "LETTERS")) {
            return deadLetters();
        } else if (in.accept("EXPECT")) {
            return expectRows(in.accept("CHANGES", "IN"));
        }
        throw in.unexpected(
                "TEST, INSERT, UPDATE, DELETE, ADVANCE, SET ROLE or EXPECT",
                "A test uses the tables that the project defines, and defines none itself.");
    }

    /** A file that the project reads by its path is named by a string. */
    private Name table() {
        if (in.peek().isString()) {
            return new Name(in.string(), values.previous());
        }
        Name name = values.name("the name of a table");
        if (in.accept(".")) {
            throw name.place().error("A test names a table without its catalog and database", null);
        }
        return name;
    }

    private List<Name> columns() {
        if (!in.accept("(")) {
            return List.of();
        }
        List<Name> columns = in.list(() -> values.name("the name of a column"));
        in.expect(")");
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
        if (in.accept("EVENTS")) {
            return new Step.InsertEvents(start, table, in.list(this::event));
        }
        List<Name> columns = columns();
        if (in.isAny("SELECT", "WITH") && start.statement().dialect() == SqlDialect.POSTGRES) {
            Place query = values.place();
            return new Step.InsertSelect(
                    start,
                    table,
                    columns,
                    Literal.scalar(Literal.Kind.EXPRESSION, start.statement().text(in.rest()), query));
        } else if (!in.accept("VALUES")) {
            throw in.unexpected(columns.isEmpty() ? "VALUES or EVENTS" : "VALUES");
        }
        return new Step.Insert(start, table, columns, in.list(() -> row(false)));
    }

    private Step.Event event() {
        Literal event = values.parse();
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
        Place place = values.place();
        boolean isRemoved = isChange && in.accept("-");
        if (isChange && !isRemoved && !in.accept("+")) {
            throw in.unexpected(
                    "+ or -", "Write +(...) for a row that was added, and -(...) for one that was removed.");
        }
        in.expect("(");
        List<Literal> cells = in.list(() -> values.orExpression(",", ")"));
        in.expect(")");
        return new Step.Row(isRemoved, cells, place);
    }

    private Step.Pair assignment() {
        Name column = values.name("the name of a column");
        in.expect("=");
        return new Step.Pair(column, values.orExpression(",", "WHERE"));
    }

    private List<Step.Pair> conditions() {
        return in.accept("WHERE") ? in.list("AND", this::condition) : List.of();
    }

    private Step.Pair condition() {
        Name column = values.name("the name of a column");
        if (in.accept("IS", "NULL")) {
            return new Step.Pair(column, Literal.scalar(Literal.Kind.NULL, "", values.previous()));
        } else if (!in.accept("=")) {
            throw in.unexpected("= or IS NULL", "A test selects rows by equality, joined with AND.");
        }
        Literal value = values.orExpression("AND", "OR");
        if (value.kind() == Literal.Kind.NULL) {
            throw value.place().error("No value equals NULL", "Write IS NULL.");
        }
        return new Step.Pair(column, value);
    }

    private Step reader() {
        if (in.accept("ROLE")) {
            return new Step.SetRole(
                    start,
                    in.peek().isString()
                            ? in.string()
                            : values.name("the name of a user or role").text());
        }
        if (in.peek().value().equals(PolicyReader.CLAIMS_SETTING)) {
            var unused = in.take();
        } else if (!in.accept("REQUEST", ".", "JWT", ".", "CLAIMS")) {
            throw in.unexpected("ROLE or " + PolicyReader.CLAIMS_SETTING, "A test has the project's settings.");
        }
        if (!in.accept("TO")) {
            in.expect("=");
        }
        try {
            JsonNode claims = Json.mapper().readTree(in.string("the claims as JSON in single quotes"));
            if (claims.isObject()) {
                return new Step.SetClaims(start, claims);
            }
        } catch (IOException e) { // The message below says what to write.
        }
        throw in.peek(-1).at().error("The claims are not a JSON object", "Write them like '{\"sub\": \"ann\"}'.");
    }

    private Step advance() {
        if (in.accept("WATERMARK")) {
            Name table = in.accept("FOR") ? table() : null;
            in.expect("TO");
            return new Step.AdvanceWatermark(start, table, time());
        } else if (in.accept("CLOCK", "TO")) {
            return new Step.AdvanceClockTo(start, time());
        } else if (in.accept("CLOCK", "BY")) {
            return new Step.AdvanceClockBy(start, interval());
        }
        throw in.unexpected("WATERMARK TO, CLOCK TO or CLOCK BY");
    }

    private Literal time() {
        Literal time = values.orExpression();
        if (time.kind() != Literal.Kind.STRING && time.kind() != Literal.Kind.EXPRESSION) {
            throw time.place().error("This is not a timestamp", "Write it like '2025-01-31 08:00:00'.");
        }
        return time;
    }

    private Duration interval() {
        in.expect("INTERVAL");
        String amount = in.string("a number in single quotes");
        if (in.isAtEnd() && start.statement().dialect() == SqlDialect.POSTGRES) {
            return fixedLength(amount);
        } else if (!amount.matches("\\d{1,7}(\\.\\d{1,3})?")) {
            throw in.peek(-1).at().error("This is not a valid length", "Write it like INTERVAL '90' MINUTE.");
        }
        for (ChronoUnit unit : UNITS) {
            String plural = unit.name();
            if (in.accept(plural) || in.accept(plural.substring(0, plural.length() - 1))) {
                return Duration.ofMillis(Math.round(
                        Double.parseDouble(amount) * unit.getDuration().toMillis()));
            }
        }
        throw in.unexpected("DAY, HOUR, MINUTE or SECOND");
    }

    private Duration fixedLength(String text) {
        try {
            Interval interval = Interval.parse(text);
            if (interval.months() == 0 && interval.length() >= 0) {
                return Duration.of(interval.length(), ChronoUnit.MICROS);
            }
        } catch (IllegalArgumentException | ArithmeticException e) { // The message below says what to write.
        }
        throw values.previous()
                .error("This is not a valid length", "Write it like interval '90 minutes', without months or years.");
    }

    private Step expectRows(boolean ofChanges) {
        Name table = table();
        List<Name> columns = columns();
        Place head = values.previous();
        List<Step.Row> rows = null;
        boolean isDenied = in.accept("DENIED");
        if (isDenied || in.accept("EMPTY")) {
            rows = List.of();
        } else if (in.accept("VALUES")) {
            rows = in.list(() -> row(ofChanges));
        } else if (!in.isAtEnd()) {
            throw in.unexpected("VALUES or EMPTY");
        }
        return new Step.ExpectRows(start, head, ofChanges, table, columns, rows, isDenied);
    }

    private Step deadLetters() {
        Place head = values.previous();
        List<String> reasons = null;
        if (in.accept("EMPTY")) {
            reasons = List.of();
        } else if (!in.isAtEnd()) {
            reasons = in.list(() -> in.string("a part of the reason in single quotes, or EMPTY"));
        }
        return new Step.ExpectDeadLetters(start, head, reasons);
    }
}
