package io.millrace.planner;

import io.millrace.planner.flinksql.InlineFunctions;
import io.millrace.planner.flinksql.KernelModule;
import io.millrace.planner.names.TypePlaces;
import io.millrace.planner.postgres.catalog.InlineFunction;
import io.millrace.planner.postgres.value.UserTypes;
import io.millrace.planner.text.SqlDialect;
import io.millrace.planner.text.SqlError;
import io.millrace.planner.text.SqlLexer;
import io.millrace.planner.text.SqlPosition;
import io.millrace.planner.text.SqlStatement;
import io.millrace.planner.text.SqlWarning;
import io.millrace.planner.text.StatementKind;
import io.millrace.planner.text.StatementNames;
import io.millrace.rewrite.FlinkEnvironment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Prepares statements of either dialect: it translates PostgreSQL's definitions, binds its queries, and inlines the functions that are written in SQL. */
final class Dialects {
    private final FlinkEnvironment flink;
    private final InlineFunctions functions;
    private final PostgresStatements postgres;
    private final KernelModule kernels = new KernelModule();
    private final Map<SqlPosition, List<SqlWarning>> differences = new HashMap<>();
    private UserTypes types = UserTypes.NONE;
    private boolean hasMoney;

    Dialects(FlinkEnvironment flink) {
        this.flink = flink;
        this.functions = new InlineFunctions(flink);
        this.postgres = new PostgresStatements(this::session);
    }

    /** @param given any statement but the definition of a function in SQL */
    SqlStatement inFlink(SqlStatement given) {
        hasMoney |= given.dialect() == SqlDialect.POSTGRES && TypePlaces.has(given, "money");
        SqlStatement statement =
                given.dialect() == SqlDialect.POSTGRES ? postgres.translate(given) : functions.expand(given);
        kernels.declare(statement.tokens(), flink);
        statement.members().forEach(member -> kernels.declare(member.tokens(), flink));
        return statement;
    }

    private FlinkCatalog.Session session() {
        return FlinkCatalog.Session.of(flink, functions, types);
    }

    /** Empty unless the statement is the header of a query in PostgreSQL's dialect. */
    Optional<PostgresQuery> query(SqlStatement statement) {
        Optional<PostgresQuery> query = statement.original().map(original -> new PostgresQuery(original, session()));
        query.ifPresent(bound -> differences.put(bound.statement().position(), bound.differences(hasMoney)));
        return query;
    }

    /** Those from PostgreSQL that the {@link #query} of a statement is likely to meet. */
    List<SqlWarning> differences(SqlStatement statement) {
        return differences.getOrDefault(statement.original().orElse(statement).position(), List.of());
    }

    /** Runs a statement if it creates or drops a function in SQL or a type; returns whether it did. */
    boolean define(SqlStatement statement) {
        if (TypeStatements.covers(statement)) {
            types = TypeStatements.apply(types, statement);
            return true;
        } else if (InlineFunctions.isDefinition(statement)) {
            defineFunction(statement);
            return true;
        }
        return statement.kind() == StatementKind.DROP
                && StatementNames.subject(statement)
                        .filter(subject -> subject.name().kind() == StatementNames.Kind.FUNCTION)
                        .map(subject -> dropFunction(subject.name().text()))
                        .orElse(false);
    }

    private void defineFunction(SqlStatement statement) {
        InlineFunction function;
        try {
            function = statement.dialect() == SqlDialect.POSTGRES
                    ? postgres.function(statement)
                    : functions.read(statement);
        } catch (SqlError e) {
            // A policy binds the body itself, so the error is one only for other callers.
            if (!functions.ofPolicies().containsValue(e) && !PostgresStatements.isForPolicies(statement)) {
                throw e;
            }
            functions.addOfPolicies(statement, e);
            return;
        }
        kernels.declare(SqlLexer.tokens(function.body(), 0), flink);
        functions.add(statement, function);
    }

    UserTypes types() {
        return types;
    }

    void dropType(String name) {
        types = types.without(name);
    }

    /** Returns whether it was a function in SQL. */
    boolean dropFunction(String name) {
        return functions.drop(name);
    }

    /** The error of a statement, which names the other dialect if the statement is valid there. */
    SqlError withSwitch(SqlError error, SqlStatement statement) {
        return postgres.withSwitch(error, statement);
    }
}
