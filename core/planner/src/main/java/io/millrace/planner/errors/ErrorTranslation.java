package io.millrace.planner.errors;

import io.millrace.base.Causes;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.data.NearestName;
import io.millrace.optimizer.logical.Place;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.Definitions;
import io.millrace.planner.text.QueryText;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns what Flink and Calcite throw into a {@link SqlError}: the real message first, at its place in the file, with
 * the nearest valid name. The forms it knows are those of Flink 2.3; an unknown one keeps its own words, unless
 * these are the planner's internals, and points at its statement.
 */
public final class ErrorTranslation {

    private static final Pattern TYPES_DIFFER =
            Pattern.compile("(?s)Column types of query result and sink for '(.*?)' do not match\\.\\s*Cause: (.*?)\\s*"
                    + "Query schema:\\s*(.*?)\\s*Sink schema:\\s*(.*)");

    private static final Pattern NO_TARGET = Pattern.compile("(?s)Cannot find table '(.*?)' in any of the catalogs.*");

    /** The names that a message speaks of: quoted, in brackets, called a function, or dotted. */
    private static final Pattern NAMED = Pattern.compile("'([^']+)'|\\[([^]]+)]|function (\\w+)|(\\w+(?:\\.\\w+)+)");

    private final Names names;
    private final OptionErrors options;
    private final Map<String, SqlStatement> declarations;

    private final Supplier<Optional<OfDialect>> dialect;

    /** The errors of a front end whose own failures have no place. */
    public interface OfDialect {
        Optional<Place> placeOf(PlanningException refusal, SqlStatement statement);

        /** @param messages those of the failure and its causes */
        Optional<SqlError> translate(List<String> messages, SqlStatement statement, Throwable failure);
    }

    /** @param dialect is empty until a statement has used such a front end */
    public ErrorTranslation(
            Names names,
            Map<String, SqlStatement> declarations,
            Map<String, SqlStatement> models,
            Supplier<Optional<OfDialect>> dialect) {
        this.dialect = dialect;
        this.names = names;
        this.declarations = declarations;
        this.options = new OptionErrors(declarations, models);
    }

    public Names names() {
        return names;
    }

    public SqlError translate(Throwable failure, SqlStatement statement) {
        if (failure instanceof SqlError known) {
            return known;
        } else if (failure instanceof PlanningException refusal) {
            Optional<Place> found =
                    refusal.place().or(() -> dialect.get().flatMap(errors -> errors.placeOf(refusal, statement)));
            if (found.map(place -> place.error(refusal)).orElse(null) instanceof SqlError placed) {
                return placed;
            }
            return refused(refusal, statement);
        } else if (failure instanceof MillraceException passing
                && passing.code().owner() == ErrorCode.Owner.OPERATOR) {
            return error(
                    passing.code(),
                    statement,
                    statement.position(statement.nameToken()),
                    String.valueOf(passing.getMessage()),
                    passing.hint(),
                    passing);
        }
        List<String> messages = messages(failure);
        return options.translate(messages, statement, failure)
                .or(() -> inserted(messages, statement, failure))
                .or(() -> dialect.get().flatMap(errors -> errors.translate(messages, statement, failure)))
                .orElseGet(() -> unplaced(failure, messages, statement));
    }

    private SqlError refused(PlanningException refusal, SqlStatement statement) {
        String reason = String.valueOf(refusal.getMessage());
        Optional<Token> place = refusal.clause() == PlanningException.Clause.INSERT
                ? Optional.of(statement.nameToken())
                : refusal.column().flatMap(statement::identifier);
        return place.map(token -> at(statement, token, reason, refusal.hint(), refusal))
                .orElseGet(() -> new QueryText(statement, declarations.values())
                        .error(refusal.clause().keywords(), reason, refusal.hint(), refusal));
    }

    /** The messages of the chain from the outside in, without Flink's prefixes. */
    private static List<String> messages(Throwable failure) {
        List<String> messages = new ArrayList<>();
        for (Throwable t = failure; t != null; t = t.getCause()) {
            String message = t.getMessage();
            if (message != null) {
                messages.add(message.replaceAll("SQL validation failed\\. ", "")
                        .replaceAll("^SQL parse failed\\. ", "")
                        .replace(Definitions.DEFAULT_PATH, "")
                        .replace("VARCHAR(2147483647)", "STRING")
                        .strip());
            }
        }
        return messages;
    }

    /** Errors about the pair of a query and the table it writes. */
    private Optional<SqlError> inserted(List<String> messages, SqlStatement statement, Throwable failure) {
        for (String message : messages) {
            Matcher types = TYPES_DIFFER.matcher(message);
            if (types.matches()) {
                String reason = "The query does not fit table '" + lastPart(types.group(1)) + "': "
                        + withoutStop(types.group(2));
                String hint = "The query returns " + types.group(3) + "; the table expects " + types.group(4) + ".";
                return Optional.of(at(statement, statement.nameToken(), reason, hint, failure));
            }
            Matcher noTarget = NO_TARGET.matcher(message);
            if (noTarget.matches()) {
                String name = lastPart(noTarget.group(1)).replace("`", "");
                return Optional.of(at(
                        statement,
                        statement.nameToken(),
                        "Table '" + name + "' does not exist",
                        NearestName.sentence(name, names.tables()),
                        failure));
            }
        }
        return Optional.empty();
    }

    /**
     * No place is known: the deepest message, at the first word of the statement that a message names, or else at its
     * beginning. What an outer message adds is the hint.
     */
    private SqlError unplaced(Throwable failure, List<String> messages, SqlStatement statement) {
        Throwable root = Causes.root(failure);
        String deepest = describe(root, messages);
        boolean isQuery = statement.tokens().stream().anyMatch(token -> token.is("SELECT"));
        if (isQuery && PlannerErrors.isFault(root, deepest.lines().findFirst().orElse(""))) {
            return PlannerErrors.fault(new QueryText(statement, declarations.values()), failure);
        }
        Optional<Token> named = Stream.concat(Stream.of(deepest), messages.stream())
                .flatMap(message -> NAMED.matcher(message).results())
                .map(result -> firstGroup(result))
                .flatMap(name -> statement.identifier(lastPart(name)).stream())
                .findFirst();
        String outer = messages.isEmpty() ? "" : messages.get(0);
        int end = deepest.indexOf('\n');
        String hint = "";
        if (end >= 0) {
            hint = withoutStop(deepest.substring(end + 1)) + ".";
        } else if (named.isPresent() && deepest.contains("does not exist")) {
            hint = NearestName.sentence(named.get().value(), names.tables());
        } else if (!outer.isEmpty() && !outer.contains(deepest) && !outer.startsWith("Could not execute")) {
            hint = withoutStop(firstParagraph(outer)) + ".";
        }
        Token place = named.orElse(statement.tokens().get(0));
        return at(statement, place, withoutStop(end < 0 ? deepest : deepest.substring(0, end)), hint, failure);
    }

    private static String firstGroup(MatchResult result) {
        for (int group = 1; group <= result.groupCount(); group++) {
            String value = result.group(group);
            if (value != null) {
                return value;
            }
        }
        return "";
    }

    private static String describe(Throwable root, List<String> messages) {
        String message = root.getMessage();
        if (root instanceof ClassNotFoundException || root instanceof NoClassDefFoundError) {
            return "Class '" + String.valueOf(message).replace('/', '.') + "' is not on the class path";
        }
        if (message == null || message.isBlank()) {
            return "Planning failed with " + root.getClass().getSimpleName();
        }
        return withoutStop(messages.get(messages.size() - 1));
    }

    /** {@code One of a, b, c.} out of a message of Flink's that lists them as {@code Expected one of: [[a, b, c]]}. */
    public static @Nullable String allowedValues(String message) {
        Matcher expected =
                Pattern.compile("(?s).*Expected one of: \\[\\[(.*?)]].*").matcher(message);
        return expected.matches() ? "One of " + expected.group(1) + "." : withoutStop(message) + ".";
    }

    public static SqlError at(
            SqlStatement statement, Token place, String reason, @Nullable String hint, Throwable failure) {
        return error(ErrorCode.SQL, statement, statement.position(place), reason, hint, failure);
    }

    public static SqlError error(
            ErrorCode code,
            SqlStatement statement,
            SqlPosition position,
            String reason,
            @Nullable String hint,
            Throwable failure) {
        String words = hint == null || hint.isBlank() || PlannerErrors.isInternal(hint) ? null : hint.strip();
        return new SqlError(code, statement.file(), position, reason, words, failure);
    }

    static String lastPart(String identifier) {
        return identifier.substring(identifier.lastIndexOf('.') + 1);
    }

    private static String firstParagraph(String text) {
        int blank = text.indexOf("\n\n");
        return blank < 0 ? text : text.substring(0, blank);
    }

    public static String withoutStop(String text) {
        String stripped = text.strip();
        return stripped.endsWith(".") ? stripped.substring(0, stripped.length() - 1) : stripped;
    }

    public static int number(Matcher matcher, int group) {
        return Integer.parseInt(matcher.group(group));
    }
}
