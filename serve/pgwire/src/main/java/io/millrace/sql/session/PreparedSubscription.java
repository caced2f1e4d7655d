package io.millrace.sql.session;

import io.millrace.planner.postgres.lexer.Token;
import io.millrace.sql.table.Rows;
import io.millrace.sql.table.SubscribeSyntax;
import io.millrace.sql.table.Subscription;
import io.millrace.sql.type.ResultColumn;
import io.millrace.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@code SUBSCRIBE}. Its table is looked up each time, since it may have been replaced. */
final class PreparedSubscription implements Prepared {

    private final Session session;
    private final List<Token> statement;
    private final List<SqlType> types;

    PreparedSubscription(Session session, List<Token> statement, List<@Nullable SqlType> declared) {
        this.session = session;
        this.statement = statement;
        this.types = request().parameterTypes(declared);
    }

    private SubscribeSyntax request() {
        return new SubscribeSyntax(statement, session.tables(), session.names()::relation);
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
        return request().columns();
    }

    @Override
    public Rows run(List<@Nullable Object> arguments) {
        return new Subscription(
                request(),
                new Subscription.Parameters(types, arguments, session.settings().zone()),
                session.tables(),
                session.cancellation(),
                session::warnAtOnce);
    }
}
