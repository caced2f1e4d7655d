package io.millrace.sql.session;

import io.millrace.optimizer.logical.Lists;
import io.millrace.planner.postgres.lexer.Token;
import io.millrace.planner.postgres.syntax.Tokens;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.exec.Explain;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.exec.StatementStatistics;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.GivenRows;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A query, or its {@code EXPLAIN}. */
final class PreparedQuery implements Prepared {
    private static final PlanCache.Fact<StatementStatistics.Shape> SHAPE = new PlanCache.Fact<>("shape");

    private final Session session;
    private final List<Token> tokens;
    private final QueryPlanner planner;
    private final List<SqlType> types;
    private final boolean asksForEpoch;

    private final Explain explain;

    PreparedQuery(Session session, List<Token> tokens, List<@Nullable SqlType> declared) {
        this.session = session;
        this.tokens = tokens;
        this.asksForEpoch = tokens.stream().anyMatch(token -> token.is("millrace_epoch"));
        Tokens in = new Tokens(tokens);
        this.explain = !in.accept("explain")
                ? Explain.NO
                : in.accept("analyze") || in.accept("(", "analyze", ")") ? Explain.ANALYZE : Explain.PLAN;
        List<Token> query = in.rest();
        if (explain != Explain.NO && PreparedWrite.matches(query)) {
            throw session.allowsEdits()
                    ? new SqlFailure(
                            SqlState.NOT_SUPPORTED,
                            "EXPLAIN of a write is not supported",
                            "Explain a SELECT with its FROM and WHERE.")
                    : SqlFailure.readOnly("a write");
        }
        List<@Nullable SqlType> all = withParameters(tokens, declared);
        this.planner = new QueryPlanner(session, query, new QuerySyntax(query), all);
        planner.inferTypes(all);
        this.types = orText(all);
    }

    /** With a null for each parameter that the list does not reach. */
    static List<@Nullable SqlType> withParameters(List<Token> tokens, List<@Nullable SqlType> declared) {
        List<@Nullable SqlType> types = new ArrayList<>(declared);
        for (Token token : tokens) {
            while (Statements.isParameter(token) && types.size() <= Statements.position(token)) {
                types.add(null);
            }
        }
        return types;
    }

    /** A parameter that nothing gives a type is text. */
    static List<SqlType> orText(List<@Nullable SqlType> types) {
        return types.stream()
                .map(type -> Objects.requireNonNullElse(type, BaseType.TEXT.single()))
                .toList();
    }

    @Override
    public List<SqlType> parameterTypes() {
        return types;
    }

    @Override
    public boolean givesRows() {
        return true;
    }

    @Override
    public List<ResultColumn> columns() {
        return columns(planner.describe());
    }

    private List<ResultColumn> columns(ReadPlan plan) {
        return explain == Explain.NO ? QueryPlanner.columns(plan, types) : DuckDatabase.PLAN;
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        Supplier<Rows> rows = () -> start(arguments);
        return explain != Explain.NO
                ? rows.get()
                : session.database()
                        .statistics()
                        .measure(
                                session.statisticsUser(),
                                planner.cached().get(SHAPE, () -> StatementStatistics.Shape.of(tokens)),
                                rows);
    }

    private Rows start(List<@Nullable Object> arguments) {
        long revision = session.tables().revision();
        QueryPlanner.Choice choice = planner.choose(QueryPlanner.texts(arguments, types));
        QueryContext context = choice.plan().readsOnlyServed() && !choice.plan().readsCatalog() && !asksForEpoch
                ? session.contextOfOnly(session.read(choice.tables()))
                : session.context(session.read(Lists.concat(planner.names(), choice.tables())));
        if (revision != session.tables().revision()) {
            return start(arguments); // the read may have waited for a table that was being replaced
        }
        return planner.run(choice, explain, columns(choice.plan()), context, GivenRows.NONE);
    }
}
