package io.millrace.sql.session;

import static io.millrace.optimizer.logical.Lists.map;
import static io.millrace.optimizer.logical.Lists.zip;

import io.millrace.optimizer.logical.Lists;
import io.millrace.optimizer.logical.PlanningException;
import io.millrace.plan.postgres.ClientTypes;
import io.millrace.planner.postgres.BoundRead;
import io.millrace.planner.postgres.syntax.Refusal;
import io.millrace.planner.postgres.value.Kind;
import io.millrace.planner.postgres.value.Type;
import io.millrace.sql.duck.QueryContext;
import io.millrace.sql.plan.PrintedQuery;
import io.millrace.sql.plan.QuerySyntax;
import io.millrace.sql.plan.ReadCatalog;
import io.millrace.sql.plan.UnprintableException;
import io.millrace.sql.table.Rows;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import io.millrace.sql.text.Token;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.List;

/** A query that the views' binder has accepted, for one set of arguments. */
final class PlannedRead {
    private final Session session;
    private final ReadCatalog catalog;
    private final BoundRead bound;
    private final PrintedQuery printed;

    /**
     * @throws SqlFailure if a view could not have the query
     * @throws UnprintableException if only the engine can run it
     */
    PlannedRead(Session session, QuerySyntax syntax, ReadCatalog catalog, List<BoundRead.Argument> arguments) {
        this.session = session;
        this.catalog = catalog;
        try {
            this.bound = BoundRead.of(syntax.query(), catalog, arguments);
            this.printed = session.database().print(bound, catalog);
        } catch (Refusal e) {
            throw syntax.failure(e);
        } catch (PlanningException e) {
            throw new SqlFailure(SqlState.NOT_SUPPORTED, String.valueOf(e.getMessage()), e.hint());

        } catch (StackOverflowError e) {
            throw new SqlFailure(SqlState.LIMIT_EXCEEDED, "the query is nested too deeply");
        }
    }

    /** The binder's type for one that a client has declared. */
    static Type typeOf(SqlType declared) {
        Type element = Type.of(
                switch (declared.base()) {
                    case VARCHAR, NAME, CHAR, INT2VECTOR -> Kind.TEXT;
                    case OID -> Kind.INT8;
                    default -> Kind.valueOf(declared.base().name());
                });
        return declared.isArray() ? element.array() : element;
    }

    /** That of a parameter which the client has left open. */
    Type parameterType(int position) {
        return bound.parameterTypes().getOrDefault(position, Type.TEXT);
    }

    /** As Flink SQL writes them. */
    List<String> types() {
        return map(bound.types(), Type::sql);
    }

    List<ResultColumn> columns(ClientTypes clients) {
        return zip(
                bound.names(),
                bound.types(),
                (name, type) -> new ResultColumn(
                        name, SqlType.forClients(type.sql(), clients).withoutFreeScale()));
    }

    /** The statement, and the names of the tables behind its views. */
    List<Token> withTables(List<Token> statement) {
        return Lists.concat(
                statement, map(catalog.read().values(), table -> new Token(Token.Kind.QUOTED_NAME, table.name(), -1)));
    }

    /** @param explain the words before the query, if it is explained */
    Rows run(List<Token> explain, List<ResultColumn> columns, QueryContext context) {
        return session.database().run(explain, printed, columns, context);
    }
}
