package io.millrace.sql.plan;

import io.millrace.base.SearchPath;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.catalog.SqlFunction;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Statement;
import io.millrace.sql.table.TableNames;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.text.Token;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Gives the tables and functions in the condition of a policy, and in the functions that it calls, the names of a {@link ReadCatalog}. */
public record PolicyNames(ReadDefinitions definitions, Predicate<String> isTable) {
    static final String AS_OWNER = "$owner ";

    /** In a {@code SECURITY DEFINER} function, PostgreSQL gives the function's owner for these. */
    private static final Set<String> USER = Set.of("current_user", "current_role");

    public Query query(String sql, SearchPath path) {
        return query(sql, path, false);
    }

    /** @param path that of the policy */
    List<SqlFunction> functions(String name, SearchPath path, boolean isCalledAsOwner) {
        return definitions.overloads(name).stream()
                .map(definition -> function(definition, path, isCalledAsOwner))
                .toList();
    }

    private SqlFunction function(Statement.CreateFunction definition, SearchPath path, boolean isCalledAsOwner) {
        boolean asOwner = isCalledAsOwner || definition.query().isDefiner();
        SearchPath own = Objects.requireNonNullElse(definition.query().path(), path);
        return new SqlFunction(definition, query(definition.query().sql(), own, asOwner), List.of(), asOwner);
    }

    private Query query(String sql, SearchPath path, boolean asOwner) {
        List<Token> tokens = withFunctions(Statements.of(sql).get(0), path);
        if (asOwner && tokens.stream().anyMatch(token -> token.isOneOf(USER))) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "current_user has no value in a SECURITY DEFINER function, because functions have no owners",
                    "Write session_user.");
        }
        return new QuerySyntax(TableNames.resolve(tokens, written -> table(written, path, asOwner))).query();
    }

    private List<Token> withFunctions(List<Token> tokens, SearchPath path) {
        List<Token> resolved = new ArrayList<>(tokens);
        for (int i = 1; i + 1 < tokens.size(); i++) {
            Token name = tokens.get(i);
            if (name.isName() && tokens.get(i + 1).is("(") && !tokens.get(i - 1).is(".")) {
                Optional<String> found = candidates(List.of(name.text()), path)
                        .filter(definitions::hasFunction)
                        .findFirst();
                if (found.isPresent() && !found.get().equals(name.text())) {
                    resolved.set(i, new Token(Token.Kind.QUOTED_NAME, found.get(), name.offset()));
                }
            }
        }
        return resolved;
    }

    private Optional<String> table(List<String> written, SearchPath path, boolean asOwner) {
        Optional<String> found = candidates(written, path)
                .filter(each -> isTable.test(each) || definitions.view(each).isPresent())
                .findFirst();
        if (asOwner && found.filter(isTable.negate()).isPresent()) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED,
                    "A SECURITY DEFINER function cannot read the plain view " + found.get(),
                    "Read its tables, or make it a materialized view.");
        }
        return found.map(name -> asOwner ? AS_OWNER + name : name);
    }

    private static Stream<String> candidates(List<String> written, SearchPath path) {
        String name = written.get(written.size() - 1);
        return (written.size() > 1 ? Stream.of(written.get(written.size() - 2)) : path.schemas().stream())
                .map(schema -> SearchPath.qualified(schema, name));
    }
}
