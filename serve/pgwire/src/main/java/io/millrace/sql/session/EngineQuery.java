package io.millrace.sql.session;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.sql.text.Statements.words;

import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.serve.table.TableColumn;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.ProjectRelations;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A query with something that only the engine has, such as a Java function or {@code MATCH_RECOGNIZE}. The engine computes it as it does a plain view.
 * Its rows have no order, so the last {@code ORDER BY} and {@code LIMIT} are left to a query of its result.
 *
 * @param outer that query
 */
record EngineQuery(ProjectRelations.Computed result, List<Token> outer) {
    private static final Set<String> CLAUSES = Set.of("match_recognize", "ml_predict", "proctime");
    private static final Set<String> AFTER_BODY = Set.of("order", "limit", "offset", "fetch");
    private static final Set<String> AFTER_KEY = Set.of(",", "asc", "desc", "nulls", "limit", "offset", "fetch");

    /** @param needsEngine tells such a function of the project by its name */
    static boolean isOne(List<Token> query, Predicate<String> needsEngine) {
        return calls(query, needsEngine.or(CLAUSES::contains))
                || IntStream.range(1, query.size())
                        .anyMatch(at ->
                                query.get(at - 1).is("for") && query.get(at).is("system_time"));
    }

    /** @param isWanted gets the name of each function, with its schema unless that is {@code public} */
    private static boolean calls(List<Token> query, Predicate<String> isWanted) {
        Tokens tokens = new Tokens(query);
        while (!tokens.isAtEnd()) {
            String schema = tokens.peek(-1).is(".") && !tokens.peek(-2).is("public")
                    ? tokens.peek(-2).value() + "."
                    : "";
            Token token = tokens.take();
            if (token.isLabel() && tokens.peek().is("(") && isWanted.test(schema + token.value())) {
                return true;
            }
        }
        return false;
    }

    /** @param planner plans the text of a view's query */
    static EngineQuery of(
            List<Token> query,
            List<BoundRead.Argument> arguments,
            Function<String, ProjectRelations.Computed> planner) {
        Tokens tokens = new Tokens(query);
        List<Token> body = tokens.until(AFTER_BODY);
        ProjectRelations.Computed result = planner.apply(QuerySyntax.textWith(body, arguments));
        List<String> names = map(result.descriptor().columns(), TableColumn::name);
        List<Token> outer = new ArrayList<>(words("SELECT " + String.join(", ", map(names, Token::identifier))
                + " FROM public." + Token.identifier(result.descriptor().name())));
        List<Token> sortItems = new ArrayList<>();
        for (boolean isFirst = true; isFirst ? tokens.accept("order", "by") : tokens.accept(","); isFirst = false) {
            outer.addAll(words(isFirst ? "ORDER BY" : ","));
            List<Token> key = tokens.until(AFTER_KEY);
            if (key.size() == 1
                    && (key.get(0).isNumber() || names.contains(key.get(0).value()))) {
                outer.addAll(key);
            } else {
                String name = Token.identifier("millrace order " + sortItems.size());
                sortItems.addAll(words(", " + QuerySyntax.textWith(key, arguments) + " AS " + name));
                outer.addAll(words(name));
            }
            while (tokens.acceptAny("asc", "desc", "nulls", "first", "last")) {
                outer.add(tokens.peek(-1));
            }
        }
        outer.addAll(tokens.rest());
        return new EngineQuery(
                sortItems.isEmpty()
                        ? result
                        : planner.apply(QuerySyntax.textWith(withItems(body, sortItems), arguments)),
                outer);
    }

    private static List<Token> withItems(List<Token> select, List<Token> items) {
        Tokens tokens = new Tokens(select);
        do {
            tokens.until(Set.of("from"));
        } while (tokens.peek(-1).is("distinct") && tokens.accept("from"));
        List<Token> all = new ArrayList<>(select);
        all.addAll(tokens.position(), items);
        return all;
    }
}
