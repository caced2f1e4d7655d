package io.millrace.sql.session;

import io.millrace.optimizer.logical.Lists;
import io.millrace.sql.duck.Arguments;
import io.millrace.sql.duck.DuckDatabase;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.exec.StatementStatistics;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.GivenRows;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.text.Tokens;
import io.millrace.sql.type.BaseType;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A query. The binder plans it, unless it reads PostgreSQL's catalog, which only DuckDB has. */
final class PreparedQuery implements Prepared {
    private static final PlanCache.Fact<StatementStatistics.Shape> SHAPE = new PlanCache.Fact<>("shape");
    private static final PlanCache.Fact<Boolean> READS_CATALOG = new PlanCache.Fact<>("reads the catalog");

    private final Session session;
    private final List<Token> tokens;
    private final QueryPlanner planner;
    private final List<SqlType> types;
    private final boolean asksForEpoch;

    /** The words before the query; none unless it is explained. */
    private final List<Token> explain;

    private boolean readsCatalog;

    PreparedQuery(Session session, List<Token> tokens, List<@Nullable SqlType> declared) {
        this.session = session;
        this.tokens = tokens;
        this.asksForEpoch = SqlTables.isNamed("millrace_epoch", tokens);
        Tokens in = new Tokens(tokens);
        var unused = in.take("explain") && (in.take("analyze") || in.take("(", "analyze", ")"));
        this.explain = tokens.subList(0, tokens.size() - in.rest().size());
        if (!explain.isEmpty() && PreparedWrite.matches(in.rest())) {
            throw session.allowsEdits()
                    ? new SqlFailure(
                            SqlState.NOT_SUPPORTED,
                            "EXPLAIN of a write is not supported",
                            "Explain a SELECT with its FROM and WHERE.")
                    : SqlFailure.readOnly("a write");
        }
        List<@Nullable SqlType> all = withParameters(tokens, declared);
        this.planner = new QueryPlanner(session, in.rest(), new QuerySyntax(in.rest()), all);
        if (all.contains(null) && bound(QueryPlanner::describe) == null) {
            this.types = session.database().parameterTypes(tokens, all, session.context(tokens));
        } else {
            planner.inferTypes(all);
            this.types = orText(all);
        }
    }

    /** With a null for each parameter that the list does not reach. */
    static List<@Nullable SqlType> withParameters(List<Token> tokens, List<@Nullable SqlType> declared) {
        List<@Nullable SqlType> types = new ArrayList<>(declared);
        for (Token token : tokens) {
            while (token.kind() == Token.Kind.PARAMETER && types.size() <= token.parameter()) {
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

    /** Null for a query of the catalog. */
    private <T> @Nullable T bound(Function<QueryPlanner, T> step) {
        try {
            return readsCatalog ? null : step.apply(planner);
        } catch (SqlFailure refused) {
            readsCatalog = planner.cached()
                    .get(READS_CATALOG, () -> session.database().readsCatalog(tokens, () -> session.context(tokens)));
            if (!readsCatalog) {
                throw refused;
            }
            return null;
        }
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
        ReadPlan planned = bound(QueryPlanner::describe);
        if (planned == null) {
            return session.database()
                    .describe(
                            Arguments.bind(tokens, types, Collections.nCopies(types.size(), null)),
                            session.context(tokens));
        }
        return explain.isEmpty() ? QueryPlanner.columns(planned, types) : DuckDatabase.PLAN;
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        Supplier<Rows> rows = () -> start(arguments);
        return !explain.isEmpty()
                ? rows.get()
                : session.database()
                        .statistics()
                        .measure(
                                session.statisticsUser(),
                                planner.cached().get(SHAPE, () -> StatementStatistics.Shape.of(tokens)),
                                rows);
    }

    private Rows start(List<@Nullable Object> arguments) {
        List<@Nullable String> texts = Arguments.texts(arguments, types);
        long revision = session.tables().revision();
        QueryPlanner.Choice choice = bound(own -> own.choose(texts));
        if (choice == null) {
            return session.database()
                    .runOfCatalog(Arguments.bind(tokens, types, arguments), session.context(session.read(tokens)));
        }
        QueryContext context = choice.plan().readsOnlyServed() && !asksForEpoch
                ? session.contextOfOnly(session.read(choice.tables()))
                : session.context(session.read(Lists.concat(tokens, choice.tables())));
        if (revision != session.tables().revision()) {
            return start(arguments); // the read may have waited for a table that was being replaced
        }
        return planner.run(
                choice,
                explain,
                explain.isEmpty() ? QueryPlanner.columns(choice.plan(), types) : DuckDatabase.PLAN,
                context,
                GivenRows.NONE);
    }
}
