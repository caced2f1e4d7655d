package io.millrace.sql.duck;

import io.millrace.serve.table.TableDescriptor;
import io.millrace.serve.table.TableMoment;
import io.millrace.sql.exec.ReadEnvironment;
import io.millrace.sql.exec.ReadPlan;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.GeneratedKey;
import io.millrace.sql.table.GivenRows;
import io.millrace.sql.table.Overlay;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.SessionCaller;
import io.millrace.sql.table.TableAccess;
import io.millrace.sql.table.TableRights;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a query sees of its session.
 *
 * @param tables all served tables by name, at the moment that the query reads
 * @param overlays what else the query sees of such a table
 * @param isWritable whether the session may write the table of a name, if it may read it
 * @param settings by name, whatever its case
 * @param warn tells the client something about the result
 * @param relations the version of the catalog that the statement has pinned
 */
public record QueryContext(
        Map<String, TableMoment> tables,
        Overlay.Provider overlays,
        TableRights rights,
        Predicate<String> isWritable,
        Map<String, String> settings,
        ZoneId zone,
        int processId,
        Cancellation cancellation,
        Consumer<String> warn,
        Instant transactionStart,
        ProjectRelations.@Nullable TransactionRows transactionRows,
        ProjectRelations relations) {

    /** With the rights that the plain views of a plan give. Fails unless the session may read those. */
    public QueryContext forViewsOf(ReadPlan plan) {
        return plan.views().inputs().isEmpty()
                ? this
                : new QueryContext(
                        tables,
                        overlays,
                        rights.through(plan.views()),
                        isWritable,
                        settings,
                        zone,
                        processId,
                        cancellation,
                        warn,
                        transactionStart,
                        transactionRows,
                        relations);
    }

    /**
     * For one run of a plan.
     *
     * @param named names the tables that it reads
     */
    public ReadEnvironment environment(
            List<@Nullable Object> parameters, List<String> named, SessionCaller session, GivenRows given) {
        return new ReadEnvironment(
                parameters,
                (function, arguments) -> SessionValues.isKnown(function)
                        ? new SessionValues(this, named).value(function, arguments)
                        : session.call(function, arguments),
                this::access,
                cancellation::check,
                given);
    }

    private boolean has(TableDescriptor planned) {
        TableMoment table = tables.get(planned.name());
        return table != null && GeneratedKey.withColumns(table.descriptor()).equals(GeneratedKey.withColumns(planned));
    }

    private TableAccess access(TableDescriptor planned) {
        if (!has(planned)) {
            throw tableChanged();
        }
        return new TableAccess(Objects.requireNonNull(tables.get(planned.name())), rights, overlays);
    }

    static SqlFailure tableChanged() {
        return new SqlFailure(
                SqlState.TABLE_CHANGED,
                "a table was added or got other columns during the transaction",
                "Run it again.");
    }
}
