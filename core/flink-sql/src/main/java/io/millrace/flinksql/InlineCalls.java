package io.millrace.flinksql;

import static io.millrace.planner.functions.InlineFunctions.close;
import static io.millrace.planner.functions.InlineFunctions.open;
import static io.millrace.planner.functions.InlineFunctions.split;
import static io.millrace.planner.functions.InlineFunctions.text;

import io.millrace.planner.functions.InlineFunctions;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.types.logical.LogicalType;

/** The functions of {@code CREATE FUNCTION … RETURN}: their definitions in Flink's dialect, and their calls there. */
final class InlineCalls {
    /** After these, a name and a parenthesis are a table with its columns. */
    private static final List<String> BEFORE_TABLE =
            List.of("INTO", "TABLE", "VIEW", "EXISTS", "FUNCTION", "WITH", "RECURSIVE");

    private final TableEnvironmentInternal flink;
    private final InlineFunctions functions;

    InlineCalls(TableEnvironmentInternal flink, InlineFunctions functions) {
        this.flink = flink;
        this.functions = functions;
    }

    /** Reads a definition in Flink's dialect, and has Flink validate its expression at its place. */
    InlineFunction read(SqlStatement given) {
        SqlStatement statement = expand(given);
        List<Token> tokens = statement.tokens();
        int open = open(statement);
        int close = close(tokens, open);
        int keyword = IntStream.range(close, tokens.size())
                .filter(at -> tokens.get(at).is("RETURN"))
                .findFirst()
                .orElse(tokens.size());
        List<List<Token>> parameters = split(tokens.subList(open + 1, close), true);
        if (keyword + 1 >= tokens.size()
                || keyword < close + 3
                || !tokens.get(close + 1).is("RETURNS")
                || parameters.stream().anyMatch(parameter -> parameter.size() < 2)) {
            throw SqlError.in(
                    statement,
                    tokens.get(open - 1),
                    "This is not the definition of a function",
                    "Write CREATE FUNCTION name(parameter TYPE, …) RETURNS TYPE RETURN expression.");
        }
        List<Token> body = tokens.subList(keyword + 1, tokens.size());
        body.stream()
                .filter(token -> token.is("SELECT") || token.is("OVER"))
                .findFirst()
                .ifPresent(token -> {
                    throw SqlError.in(
                            statement,
                            token,
                            "A function cannot have a subquery or a window",
                            "Write a view, and join it.");
                });
        List<String> names =
                parameters.stream().map(parameter -> parameter.get(0).value()).toList();
        List<LogicalType> types = parameters.stream()
                .map(parameter -> type(statement, parameter.subList(1, parameter.size())))
                .toList();
        LogicalType result = type(statement, tokens.subList(close + 2, keyword));
        validate(statement, keyword, names, types, result);
        return new InlineFunction(
                statement.definedName().orElseThrow(),
                types,
                result,
                cast(withPlaceholders(body, names), result),
                null);
    }

    private LogicalType type(SqlStatement statement, List<Token> tokens) {
        try {
            return flink.getCatalogManager().getDataTypeFactory().createLogicalType(text(statement, tokens));
        } catch (RuntimeException e) {
            throw SqlError.in(statement, tokens.get(0), "'" + text(statement, tokens) + "' is not a type", null);
        }
    }

    /** As the condition of a query, where an aggregate is an error. */
    private void validate(
            SqlStatement statement, int keyword, List<String> names, List<LogicalType> types, LogicalType result) {
        String columns = IntStream.range(0, names.size())
                .mapToObj(i -> ", " + cast("NULL", types.get(i)) + " AS " + SqlDialect.FLINK.quoted(names.get(i)))
                .collect(Collectors.joining());
        int start = statement.tokens().get(keyword).end() - statement.start();
        String inPlace =
                "SELECT" + statement.text().substring("SELECT".length(), start).replaceAll("[^\n]", " ")
                        + statement.text().substring(start);
        String parameters = " FROM (SELECT 0 AS `$none`" + columns + ")";
        var unused = flink.sqlQuery(inPlace + parameters);
        unused = flink.sqlQuery(
                "SELECT 1" + parameters + " WHERE " + cast(statement.text().substring(start), result) + " IS NULL");
    }

    private static String withPlaceholders(List<Token> body, List<String> names) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < body.size(); i++) {
            Token token = body.get(i);
            boolean isValue = token.isLabel()
                    && !(i > 0 && body.get(i - 1).is("."))
                    && !(i + 1 < body.size() && body.get(i + 1).is("("));
            int parameter = isValue ? names.indexOf(token.value()) : -1;
            text.append(i > 0 && body.get(i - 1).end() < token.start() ? " " : "")
                    .append(parameter < 0 ? token.text() : InlineFunction.placeholder(parameter));
        }
        return text.toString();
    }

    /** The statement with the expression of each function in place of its call. */
    SqlStatement expand(SqlStatement given) {
        SqlStatement statement = given;
        for (int at = given.tokens().size() - 2; at > 0 && !functions.isEmpty(); at--) {
            List<Token> tokens = statement.tokens();
            Token before = tokens.get(at - 1);
            boolean isCall = tokens.get(at).isLabel()
                    && tokens.get(at + 1).is("(")
                    && !before.is(".")
                    && !before.is(")")
                    && BEFORE_TABLE.stream().noneMatch(before::is)
                    && (!before.is("AS") || given.kind() == StatementKind.CREATE_TABLE);
            InlineFunction function =
                    isCall ? functions.called(tokens.get(at).value()).orElse(null) : null;
            if (function != null && close(tokens, at + 1) < tokens.size()) {
                statement = expand(statement, at, function);
            }
        }
        return statement.equals(given)
                ? given
                : statement.withMembers(
                        given.members().stream().map(this::expand).toList());
    }

    private static SqlStatement expand(SqlStatement statement, int name, InlineFunction function) {
        List<Token> tokens = statement.tokens();
        List<Token> inside = tokens.subList(name + 2, close(tokens, name + 1));
        List<List<Token>> arguments = split(inside, false);
        int count = function.parameters().size();
        if (arguments.size() != count || arguments.contains(List.<Token>of())) {
            throw SqlError.in(
                    statement,
                    tokens.get(name),
                    "Function '" + function.name() + "' takes " + count + (count == 1 ? " argument" : " arguments"),
                    null);
        }
        String expression = function.expand(IntStream.range(0, count)
                .mapToObj(i -> cast(
                        text(statement, arguments.get(i)), function.parameters().get(i)))
                .toList());
        Map<Token, String> blanks = new HashMap<>();
        Stream.concat(Stream.of(tokens.get(name)), inside.stream())
                .forEach(token -> blanks.put(token, token.text().replaceAll("[^\n]", " ")));
        return statement.with(blanks).withInserted(tokens.get(name + 1).end(), expression);
    }

    private static String cast(String expression, LogicalType type) {
        return "CAST(" + expression + " AS " + type.asSerializableString() + ")";
    }
}
