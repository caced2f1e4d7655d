package io.millrace.flinksql;

import static io.millrace.planner.errors.ErrorTranslation.at;
import static io.millrace.planner.errors.ErrorTranslation.error;
import static io.millrace.planner.errors.ErrorTranslation.number;
import static io.millrace.planner.errors.ErrorTranslation.withoutStop;

import io.millrace.data.ErrorCode;
import io.millrace.optimizer.logical.Place;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.planner.PlanningEnvironment;
import io.millrace.planner.errors.ErrorTranslation;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The errors of Flink's parser, validator and converter, in the terms of the query and at their places. */
final class ValidatorErrors implements ErrorTranslation.OfDialect {
    private static final Pattern SPAN =
            Pattern.compile("(?s)From line (\\d+), column (\\d+) to line (\\d+), column (\\d+): (.*)");
    private static final Pattern POINT = Pattern.compile("(?s)At line (\\d+), column (\\d+): (.*)");
    private static final Pattern TRAILING_POINT = Pattern.compile("(?s)(.*?),? at line (\\d+), column (\\d+)\\.?(.*)");
    private static final Pattern ENFORCED_KEY =
            Pattern.compile("(?s)Flink doesn't support ENFORCED mode for (PRIMARY KEY|UNIQUE) constraint.*");
    private static final Pattern EXTRA_AGGREGATE_CALL =
            Pattern.compile("(?s)Invalid function call:\\s*(\\$[\\w:]+)(\\(.*\\)).*");

    /** @param words the error is shown at one of them */
    private record Refusal(Pattern message, Set<String> words, String reason, String hint) {}

    private static final List<Refusal> REFUSALS = List.of(
            refusal(
                    "correlation variable is not found",
                    "LATERAL EXISTS IN ON",
                    "A subquery of this form is not supported here",
                    "In a plain view, a correlated subquery cannot stand in ON or in the argument of an aggregate. Select it in a derived table and use that column, or write it as a join."),
            refusal(
                    "Correlate has invalid join type",
                    "RIGHT FULL",
                    "A RIGHT or FULL join cannot have a right side that depends on the left row",
                    "Use JOIN or LEFT JOIN."),
            refusal(
                    "(?s)failed to preserve datatypes.*\\*(ROW|PROC)TIME\\*",
                    "ARRAY MAP ROW",
                    "An array, map or row cannot hold an event time beside a timestamp of another type",
                    "CAST the event time to TIMESTAMP(3)."),
            refusal("Bang equal", "!", "The operator != is not supported", "Write <>."));

    /** These messages may have other causes too. */
    private static final List<Refusal> BESIDE_THEIR_WORD = List.of(
            refusal(
                    "Table 'EXPR\\$\\d+' not found",
                    "PIVOT UNPIVOT",
                    "PIVOT is not supported",
                    "Write one aggregate for each value: SUM(x) FILTER (WHERE kind = 'a')."),
            refusal(
                    "Column '.*' not found in table 'EXPR\\$\\d+'",
                    "UNNEST",
                    "UNNEST cannot take this expression",
                    "Compute the array in a subquery, and unnest that column."));

    private final PlanningEnvironment environment;

    ValidatorErrors(PlanningEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public Optional<Place> placeOf(PlanningException refusal, SqlStatement statement) {
        return new RefusalPlaces(environment.flink(), environment.declarations()).find(refusal, statement);
    }

    @Override
    public Optional<SqlError> translate(List<String> messages, SqlStatement statement, Throwable failure) {
        return SyntaxErrors.translate(messages, statement, failure)
                .or(() -> enforcedKey(messages, statement, failure))
                .or(() -> extraAggregate(messages, statement, failure))
                .or(() -> refused(messages, new QueryText(statement, environment.declarations()), failure))
                .or(() -> placed(messages, statement, failure));
    }

    /** Wrong arguments of an {@link ExtraAggregate}, without the name that the planner knows it by. */
    private static Optional<SqlError> extraAggregate(List<String> messages, SqlStatement statement, Throwable failure) {
        return messages.stream()
                .map(EXTRA_AGGREGATE_CALL::matcher)
                .filter(call ->
                        call.matches() && ExtraAggregate.parse(call.group(1)).isPresent())
                .findFirst()
                .map(call -> at(
                        statement,
                        statement
                                .identifier(call.group(1))
                                .orElse(statement.tokens().get(0)),
                        withoutStop(messages.get(messages.size() - 1)),
                        "It was given " + call.group(2) + ".",
                        failure));
    }

    /** {@code PRIMARY KEY (id)} as every database takes it. */
    private static Optional<SqlError> enforcedKey(List<String> messages, SqlStatement statement, Throwable failure) {
        if (messages.stream().noneMatch(message -> ENFORCED_KEY.matcher(message).matches())) {
            return Optional.empty();
        }
        List<Token> tokens = statement.tokens();
        Token place = tokens.get(0);
        for (int i = 0; i < tokens.size(); i++) {
            boolean isKey = tokens.get(i).is("UNIQUE")
                    || (tokens.get(i).is("KEY") && tokens.get(i - 1).is("PRIMARY"));
            if (isKey) {
                place = tokens.get(i);
            }
        }
        return Optional.of(at(
                statement,
                place,
                "Keys are not enforced, and the table must declare that",
                "Write NOT ENFORCED after it: PRIMARY KEY (id) NOT ENFORCED.",
                failure));
    }

    /** Errors with a place of Calcite's in the message. */
    private Optional<SqlError> placed(List<String> messages, SqlStatement statement, Throwable failure) {
        for (String message : messages) {
            Matcher span = SPAN.matcher(message);
            if (span.matches()) {
                SqlPosition position =
                        statement.position(number(span, 1), number(span, 2), number(span, 3), number(span, 4));
                return Optional.of(explain(span.group(5), position, statement, failure));
            }
            Matcher point = POINT.matcher(message);
            if (point.matches()) {
                SqlPosition position = wordAt(statement, number(point, 1), number(point, 2));
                return Optional.of(explain(point.group(3), position, statement, failure));
            }
            Matcher trailing = TRAILING_POINT.matcher(message);
            if (trailing.matches()) {
                SqlPosition position = wordAt(statement, number(trailing, 2), number(trailing, 3));
                String rest = trailing.group(4).strip();
                return Optional.of(error(
                        ErrorCode.SQL,
                        statement,
                        position,
                        trailing.group(1).strip(),
                        rest.isEmpty() ? null : rest,
                        failure));
            }
        }
        return Optional.empty();
    }

    private SqlError explain(String message, SqlPosition position, SqlStatement statement, Throwable failure) {
        SemanticErrors.Explanation explanation = new SemanticErrors(environment.names(), statement).explain(message);
        return error(ErrorCode.SQL, statement, position, explanation.reason(), explanation.hint(), failure);
    }

    /** The word that begins at a line and column. */
    private static SqlPosition wordAt(SqlStatement statement, int line, int column) {
        SqlPosition start = statement.position(line, column, line, column);
        for (Token token : statement.tokens()) {
            SqlPosition position = statement.position(token);
            if (position.offset() == start.offset()) {
                return position;
            }
        }
        return start;
    }

    private static Refusal refusal(String message, String words, String reason, String hint) {
        return new Refusal(Pattern.compile(message), Set.of(words.split(" ")), reason, hint);
    }

    private static Optional<SqlError> refused(List<String> messages, QueryText text, Throwable failure) {

        return Stream.concat(
                        REFUSALS.stream(), BESIDE_THEIR_WORD.stream().filter(refusal -> text.hasAny(refusal.words())))
                .filter(refusal -> messages.stream()
                        .anyMatch(message -> refusal.message().matcher(message).find()))
                .findFirst()
                .map(refusal -> text.error(refusal.words(), refusal.reason(), refusal.hint(), failure));
    }
}
