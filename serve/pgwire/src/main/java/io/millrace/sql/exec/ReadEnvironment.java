package io.millrace.sql.exec;

import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.table.GivenRows;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.table.TableAccess;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What one run of a plan gets from its session.
 *
 * @param parameters as kernels take them; none unless the plan is generic
 * @param tables fails if the table no longer has these columns
 * @param checkCanceled throws if the statement has to stop
 */
public record ReadEnvironment(
        List<@Nullable Object> parameters,
        SessionCaller session,
        Function<TableDescriptor, TableAccess> tables,
        Runnable checkCanceled,
        GivenRows given) {
    /** For expressions that depend on nothing but a row. */
    static final ReadEnvironment NONE = new ReadEnvironment(
            List.of(),
            (function, arguments) -> {
                throw new IllegalStateException("No session computes " + function);
            },
            table -> {
                throw new IllegalStateException("No session reads " + table.name());
            },
            () -> {},
            GivenRows.NONE);

    /** For a plan whose tables the caller opens. */
    public static ReadEnvironment of(SessionCaller session) {
        return new ReadEnvironment(List.of(), session, NONE.tables, () -> {}, GivenRows.NONE);
    }
}
