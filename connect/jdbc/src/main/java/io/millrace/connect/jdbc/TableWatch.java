package io.millrace.connect.jdbc;

import io.millrace.dataflow.DestinationWatch;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Notices that another session has emptied a table between two transactions of its sink. Used by one thread at a time. */
final class TableWatch {
    private final String query;
    private final String loss;
    private @Nullable DestinationWatch watch;
    private boolean hasRows;
    private boolean hasRowsAfterCommit;

    TableWatch(StoredTable table, TableKeys keys) {
        // A scan without the index would read all empty pages at the start of the table.
        boolean hasIndex = keys.uniqueKeys().contains(Set.copyOf(table.primaryKey()));
        String order = hasIndex ? " ORDER BY " + table.options().dialect().list(table.primaryKey()) : "";
        this.query = "SELECT 1 FROM " + table.name() + order + " LIMIT 1";
        this.loss = table.options().name() + " in " + table.options().server() + " was found empty";
    }

    void start(Database database, DestinationWatch newWatch) throws InterruptedException {
        watch = newWatch;
        hasRows = database.ask(database.atStart(), this::findsRow);
        if (!hasRows && newWatch.expectsRows()) {
            newWatch.lostPerhapsOnPurpose(loss);
        }
    }

    void beforeWrite(Connection connection) throws SQLException {
        if (watch != null && hasRows && !findsRow(connection)) {
            watch.lostPerhapsOnPurpose(loss);
            hasRows = false;
        }
    }

    /** @param hasDeleted from any table, since a deletion can cascade, and two sinks can write one table */
    void beforeCommit(Connection connection, boolean isWritten, boolean hasDeleted) throws SQLException {
        boolean mayHaveChanged = watch != null && (hasRows ? hasDeleted : isWritten);
        hasRowsAfterCommit = mayHaveChanged ? findsRow(connection) : hasRows;
    }

    void committed() {
        hasRows = hasRowsAfterCommit;
    }

    private boolean findsRow(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            return rows.next();
        }
    }
}
