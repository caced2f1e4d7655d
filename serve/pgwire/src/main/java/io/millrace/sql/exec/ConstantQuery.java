package io.millrace.sql.exec;

import static io.millrace.optimizer.logical.Lists.map;

import io.millrace.base.SearchPath;
import io.millrace.optimizer.Optimizer;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.plan.type.Type;
import io.millrace.planner.ReadDefinitions;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.lexer.Refusal;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Statements;
import java.time.ZonedDateTime;
import java.util.List;
import org.apache.flink.table.types.logical.LogicalType;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query that reads no table and has no session.
 *
 * @param rows with values as kernels take them
 */
public record ConstantQuery(List<LogicalType> types, List<@Nullable Object[]> rows) {
    /**
     * @param now the value of the clock, in the query's time zone
     * @throws SqlFailure if the query is wrong, fails, or needs DuckDB
     */
    public static ConstantQuery run(String sql, ReadDefinitions definitions, ZonedDateTime now) {
        QuerySyntax syntax = new QuerySyntax(Statements.of(sql).getFirst());
        ReadCatalog catalog = new ReadCatalog(
                definitions,
                table -> {
                    throw new SqlFailure(SqlState.NOT_SUPPORTED, "this query cannot read tables");
                },
                SearchPath.DEFAULT,
                now);
        try {
            BoundRead bound = syntax.bind(catalog, List.of(), false);
            return new ConstantQuery(
                    map(bound.types(), Type::flink),
                    DirectPlan.constants(
                            bound,
                            Optimizer.forRead(bound.rows(), catalog.context()),
                            ReadEnvironment.of((function, arguments) -> {
                                throw new SqlFailure(SqlState.NOT_SUPPORTED, function + " needs a session");
                            })));
        } catch (Refusal e) {
            throw syntax.failure(e);
        } catch (PlanningException | NotDirectException e) {
            throw new SqlFailure(
                    SqlState.NOT_SUPPORTED, "this query is not supported here, because of " + e.getMessage());
        }
    }
}
