package io.millrace.flinksql;

import io.millrace.plan.spec.ExtraAggregate;
import io.millrace.plan.spec.SortField;
import io.millrace.planner.functions.HiddenFunctions;
import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.flink.table.api.TableEnvironment;

/**
 * Rewrites the calls of aggregate functions that Flink lacks, as calls of one that it has or of an {@link ExtraAggregate}. The sort keys of
 * {@code ORDER BY} and {@code WITHIN GROUP} become arguments. All other text keeps its place in the file.
 */
final class AggregateSyntax {
    private static final Set<String> SYNONYMS =
            Set.of("BOOL_AND", "BOOL_OR", "EVERY", "APPROX_COUNT_DISTINCT", "MEDIAN", "STRING_AGG");

    /** After any other word, a name and a parenthesis are a table with its columns. */
    private static final Set<String> BEFORE_EXPRESSION = Set.of(
            "SELECT",
            "DISTINCT",
            "ALL",
            "AND",
            "OR",
            "NOT",
            "CASE",
            "WHEN",
            "THEN",
            "ELSE",
            "HAVING",
            "QUALIFY",
            "MEASURES",
            "BY",
            "BETWEEN",
            "LIKE",
            "FROM",
            "FOR",
            "IN",
            "VALUE",
            "PLACING");

    private final HiddenFunctions module;
    private final SqlStatement statement;
    private final List<Token> tokens;

    private final StatementEdits edits;

    private AggregateSyntax(SqlStatement statement, HiddenFunctions module) {
        this.module = module;
        this.statement = statement;
        this.tokens = statement.tokens();
        this.edits = new StatementEdits(statement);
    }

    /** A function that the user has declared under one of these names takes precedence. */
    public static SqlStatement rewrite(TableEnvironment environment, HiddenFunctions module, SqlStatement statement) {
        AggregateSyntax syntax = new AggregateSyntax(statement, module);
        boolean isInQuery = false;
        for (int at = 0; at < syntax.tokens.size(); at++) {
            Token token = syntax.tokens.get(at);
            if (isInQuery
                    && syntax.isCall(at)
                    && Stream.of(environment.listUserDefinedFunctions()).noneMatch(token::is)) {
                syntax.rewriteCall(at);
            }
            isInQuery |= token.is("SELECT");
        }
        return syntax.edits.result();
    }

    private boolean isCall(int at) {
        if (tokens.get(at).kind() != Token.Kind.WORD || !is(at + 1, "(")) {
            return false;
        }
        Token before = tokens.get(at - 1);
        boolean isExpression = before.kind() == Token.Kind.WORD
                ? BEFORE_EXPRESSION.contains(name(at - 1))
                : before.kind() == Token.Kind.SYMBOL && !before.is(".") && !before.is(")");
        if (!isExpression
                || !(SYNONYMS.contains(name(at))
                        || ExtraAggregate.Kind.named(name(at)).isPresent())) {
            return false;
        }
        int close = Brackets.closing(tokens, at + 1);
        return close < tokens.size() && !(is(close + 1, "AS") && is(close + 2, "("));
    }

    private void rewriteCall(int at) {
        int first = is(at + 2, "DISTINCT") || is(at + 2, "ALL") ? at + 3 : at + 2;
        int close = Brackets.find(tokens, first);
        switch (name(at)) {
            case "BOOL_AND", "EVERY", "BOOL_OR" -> {
                edits.replace(at, name(at).equals("BOOL_OR") ? "MAX" : "MIN");
                edits.insertBefore(first, " TRUE AND (");
                edits.insertBefore(close, ")");
            }
            case "APPROX_COUNT_DISTINCT" -> {
                edits.replace(at, "COUNT");
                edits.insertBefore(first, first == at + 2 ? "DISTINCT " : "");
            }
            case "MEDIAN" -> {
                rename(at, ExtraAggregate.Kind.PERCENTILE_CONT, List.of(new SortField(0, true, false)));
                edits.insertBefore(first, " 0.5, ");
            }
            case "STRING_AGG" -> rewriteOrdered(at, ExtraAggregate.Kind.LISTAGG, first, close);
            default -> rewriteOrdered(at, ExtraAggregate.Kind.valueOf(name(at)), first, close);
        }
    }

    private void rewriteOrdered(int at, ExtraAggregate.Kind kind, int first, int close) {
        boolean isWithinGroup = is(close + 1, "WITHIN") && is(close + 2, "GROUP") && is(close + 3, "(");
        int order = isWithinGroup ? close + 4 : Brackets.find(tokens, first, "ORDER");
        boolean isOrdered = is(order, "ORDER") && is(order + 1, "BY");
        boolean collects = kind == ExtraAggregate.Kind.ARRAY_AGG || kind == ExtraAggregate.Kind.LISTAGG;
        boolean isPercentile =
                kind == ExtraAggregate.Kind.PERCENTILE_CONT || kind == ExtraAggregate.Kind.PERCENTILE_DISC;
        if (isOrdered && (collects || isPercentile || kind == ExtraAggregate.Kind.MODE)) {
            edits.blank(isWithinGroup ? close : order, order + 2);
            edits.insertBefore(order, first == close ? "" : ",");
            rename(at, kind, sortKeys(at, first, order + 2));
        } else if (isPercentile) {
            throw SqlError.in(
                    statement,
                    tokens.get(at),
                    kind + " needs a value to order by",
                    "Write " + kind + "(0.9) WITHIN GROUP (ORDER BY x).");
        } else if (kind == ExtraAggregate.Kind.MODE) {
            rename(at, kind, List.of(new SortField(0, true, false)));
        } else if (!collects) {
            rename(at, kind, List.of());
        } else if (name(at).equals("STRING_AGG")) {
            edits.replace(at, "LISTAGG");
        }
    }

    /** Reads the sort keys from a token on, and leaves only their expressions. NULL is the smallest value by default, as elsewhere. */
    private List<SortField> sortKeys(int call, int firstArgument, int from) {
        List<SortField> keys = new ArrayList<>();
        for (int start = from; start == from || is(start - 1, ","); ) {
            int next = Brackets.find(tokens, start, ",");
            boolean placesNulls = is(next - 2, "NULLS") && (is(next - 1, "FIRST") || is(next - 1, "LAST"));
            int end = placesNulls ? next - 2 : next;
            boolean isDescending = is(end - 1, "DESC");
            end -= isDescending || is(end - 1, "ASC") ? 1 : 0;
            edits.blank(Math.min(end, next), next);
            if (is(call + 2, "DISTINCT") && start < end) {
                checkDistinctKey(firstArgument, start, end);
            }
            keys.add(new SortField(keys.size(), !isDescending, placesNulls ? is(next - 1, "LAST") : isDescending));
            start = next + 1;
        }
        return keys;
    }

    /** Equal values could otherwise have different places. */
    private void checkDistinctKey(int argument, int start, int end) {
        int argumentEnd = Brackets.find(tokens, argument, ",", "ORDER");
        if (!text(argument, argumentEnd).equalsIgnoreCase(text(start, end))) {
            throw SqlError.in(
                    statement,
                    tokens.get(start),
                    "An aggregate with DISTINCT can only be ordered by its argument",
                    "Order by " + text(argument, argumentEnd) + ", or remove DISTINCT.");
        }
    }

    private String text(int from, int to) {
        return tokens.subList(from, to).stream().map(Token::text).collect(Collectors.joining(" "));
    }

    private void rename(int at, ExtraAggregate.Kind kind, List<SortField> order) {
        ExtraAggregate function = new ExtraAggregate(kind, order);
        edits.replace(at, module.declare(function.plannedName(), () -> new ExtraAggregateSignature(function)));
    }

    private String name(int at) {
        return tokens.get(at).text().toUpperCase(Locale.ROOT);
    }

    private boolean is(int at, String word) {
        return at < tokens.size() && tokens.get(at).is(word);
    }
}
