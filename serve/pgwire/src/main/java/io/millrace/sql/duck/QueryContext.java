package io.millrace.sql.duck;

import io.millrace.serve.table.TableMoment;
import io.millrace.sql.table.Cancellation;
import io.millrace.sql.table.ProjectRelations;
import io.millrace.sql.table.Scannable;
import io.millrace.sql.table.TableRights;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a query sees of its session.
 *
 * @param tables all served tables by name, at the moment that the query reads
 * @param rows what the query sees of such a table
 * @param isWritable whether the session may write the table of a name, if it may read it
 * @param settings by name, whatever its case
 * @param warn tells the client something about the result
 * @param relations the version of the catalog that the statement has pinned
 */
public record QueryContext(
        Map<String, TableMoment> tables,
        Function<TableMoment, Scannable> rows,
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

    /** The same with other rows for one table. */
    public QueryContext replacing(Scannable other) {
        return new QueryContext(
                tables,
                table -> table.descriptor().equals(other.descriptor()) ? other : rows.apply(table),
                rights,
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
}
