package io.millrace.sql.session;

import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.plan.postgres.ClientTypes;
import io.millrace.planner.postgres.syntax.Query;
import io.millrace.planner.postgres.syntax.Refusal;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.exec.NeutralSyntax;
import io.millrace.sql.exec.PlanCache;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.table.SqlTables;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.flink.table.api.ValidationException;
import org.jspecify.annotations.Nullable;

/** What the binder can do for a query in DuckDB's dialect: run it if it is {@linkplain NeutralSyntax neutral}, or else choose the access path of its table. */
final class NeutralQuery {
    private static final PlanCache.Fact<Optional<Form>> FORM = new PlanCache.Fact<>("neutral form");

    private final QueryPlanner written;
    private final List<Token> tokens;
    private @Nullable Form planned;
    private @Nullable QueryPlanner planner;

    /** @param isWhole false if the query only has all the rows that the client's needs */
    private record Form(Query query, boolean isWhole) {}

    NeutralQuery(QueryPlanner written, List<Token> tokens) {
        this.written = written;
        this.tokens = tokens;
    }

    private Optional<Form> form() {
        return written.cached().get(FORM, this::derive);
    }

    private Optional<Form> derive() {
        List<TableDescriptor> named = written.servedTables()
                .filter(table -> SqlTables.isNamed(table.name(), tokens)
                        || SqlTables.isNamed(GeneratedKey.relation(table), tokens))
                .toList();
        NeutralSyntax syntax = new NeutralSyntax(named);
        // DuckDB also has subqueries that begin with FROM, which the parser refuses.
        boolean hasSubquery = tokens.stream().skip(1).anyMatch(token -> token.is("select") || token.is("table"));
        try {
            return named.isEmpty() || hasSubquery
                    ? Optional.empty()
                    : syntax.respelled(tokens)
                            .map(exact -> new QuerySyntax(exact).query())
                            .flatMap(query -> syntax.isNeutral(query)
                                    ? Optional.of(new Form(query, true))
                                    : syntax.rowsNeededBy(query).map(rows -> new Form(rows, false)));
        } catch (Refusal | StackOverflowError e) {
            return Optional.empty();
        }
    }

    /** Whether the query means the same in both dialects. */
    boolean isWhole() {
        return form().filter(Form::isWhole).isPresent();
    }

    /** Empty if the binder has nothing to contribute. */
    @SuppressWarnings("ReferenceEquality") // the cache has one instance for each catalog
    private <T> Optional<T> plan(Function<QueryPlanner, T> step) {
        try {
            return form().map(form -> {
                if (planner == null || form != planned) {
                    planned = form;
                    planner = new QueryPlanner(
                            written,
                            form.query,
                            form.isWhole && NeutralSyntax.isLookup(form.query)
                                    ? QueryPlanner.Mode.LOOKUP
                                    : QueryPlanner.Mode.NEUTRAL);
                }
                return step.apply(planner);
            });
        } catch (SqlFailure | ValidationException e) {
            return Optional.empty();
        }
    }

    Optional<ReadPlan> describe() {
        return isWhole() ? plan(QueryPlanner::describe) : Optional.empty();
    }

    @SuppressWarnings("NullAway") // it cannot see in a class file that the elements are nullable
    Optional<QueryPlanner.Choice> choose(List<@Nullable String> texts) {
        return plan(own -> own.choose(texts));
    }

    /** With the types that DuckDB would give them. */
    static List<ResultColumn> columns(ReadPlan plan, ClientTypes clients) {
        return plan.columns(same -> zip(
                plan.bound().names(),
                plan.bound().types(),
                (name, type) -> new ResultColumn(name, SqlType.forClients(type.sql(), clients))));
    }
}
