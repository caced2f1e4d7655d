package io.millrace.flinksql;

import io.millrace.planner.SqlFunctions;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.lexer.Brackets;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.StatementEdits;
import io.millrace.planner.text.StatementKind;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.types.logical.LogicalType;

/** The functions of {@code CREATE FUNCTION … RETURN}: their definitions in Flink's dialect, and their calls there. */
final class InlineCalls {
    /** After these, a name and a parenthesis are a table with its columns. */
    private static final List<String> BEFORE_TABLE =
            List.of("INTO", "TABLE", "VIEW", "EXISTS", "FUNCTION", "WITH", "RECURSIVE");

    private final TableEnvironmentInternal flink;
    private final SqlFunctions functions;

    InlineCalls(TableEnvironmentInternal flink, SqlFunctions functions) {
        this.flink = flink;
        this.functions = functions;
    }

    /** Reads a definition in Flink's dialect, and has Flink validate its expression at its place. */
    InlineFunction read(SqlStatement given) {
        SqlStatement statement = expand(given);
        List<Token> tokens = statement.tokens();
        int open = statement.head().length();
        int close = Brackets.closing(tokens, open);
        int keyword = Brackets.find(tokens, close + 1, "RETURN");
        List<List<Token>> parameters = Brackets.splitDeclarations(tokens.subList(open + 1, close));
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
            return flink.getCatalogManager().getDataTypeFactory().createLogicalType(statement.text(tokens));
        } catch (RuntimeException e) {
            throw SqlError.in(statement, tokens.get(0), "'" + statement.text(tokens) + "' is not a type", null);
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
        for (int at = given.tokens().size() - 2; at > 0; at--) {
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
            if (function != null && Brackets.closing(tokens, at + 1) < tokens.size()) {
                statement = expand(statement, at, function);
            }
        }
        return statement;
    }

    private static SqlStatement expand(SqlStatement statement, int name, InlineFunction function) {
        List<Token> tokens = statement.tokens();
        List<Token> inside = tokens.subList(name + 2, Brackets.closing(tokens, name + 1));
        List<List<Token>> arguments = Brackets.split(inside);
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
                        statement.text(arguments.get(i)), function.parameters().get(i)))
                .toList());
        return new StatementEdits(statement)
                .blank(name, name + 1)
                .blank(name + 2, name + 2 + inside.size())
                .insertAfter(name + 1, expression)
                .result();
    }

    private static String cast(String expression, LogicalType type) {
        return "CAST(" + expression + " AS " + type.asSerializableString() + ")";
    }
}
