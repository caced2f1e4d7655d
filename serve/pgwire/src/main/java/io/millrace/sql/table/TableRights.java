package io.millrace.sql.table;

import io.millrace.base.privileges.Privilege;
import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.serve.log.LogUnavailableException;
import io.millrace.serve.rights.UserRights;
import io.millrace.serve.rights.ViewReads;
import io.millrace.serve.table.RowCondition;
import io.millrace.serve.table.TableDescriptor;
import io.millrace.sql.text.SqlFailure;
import io.millrace.sql.text.SqlState;
import java.util.function.Supplier;

/**
 * Which tables a session may read. It is asked when a table is really read, not by the names in a statement's text.
 *
 * @param current the client's rights at the time of the call
 */
public record TableRights(Supplier<UserRights> current, ServerRoles roles) {
    public static final TableRights ALL = new TableRights(() -> UserRights.ALL);

    /** For a client that cannot take other roles. */
    public TableRights(Supplier<UserRights> current) {
        this(current, ServerRoles.NONE);
    }

    /** For one statement. Fails unless the session may read each of its plain views. */
    public TableRights through(ViewReads reads) {
        if (reads.inputs().isEmpty()) {
            return this;
        }
        TableRights wider = new TableRights(() -> current.get().through(reads), roles);
        UserRights rights = wider.now();
        for (String view : reads.inputs().keySet()) {
            if (!rights.has(view, Privilege.SELECT)) {
                throw new SqlFailure(
                        SqlState.NOT_ALLOWED, "permission denied for view " + view, rights.hintForGrant(view));
            }
        }
        return wider;
    }

    /** Fails unless the session has a privilege besides {@code SELECT}. */
    public void require(String table, Privilege privilege) {
        if (!now().has(table, privilege)) {
            throw new SqlFailure(
                    SqlState.NOT_ALLOWED,
                    "permission denied for table " + table,
                    "An operator can allow it with GRANT " + privilege + ".");
        }
    }

    public boolean mayRead(TableDescriptor table) {
        return now().mayRead(table);
    }

    public UserRights now() {
        try {
            return current.get();
        } catch (LogUnavailableException e) {
            throw new SqlFailure(SqlState.SQL_UNAVAILABLE, String.valueOf(e.getMessage()), "Try again in a moment.");
        }
    }

    /** Fails unless the session may read all rows. */
    public void require(TableDescriptor table) {
        UserRights rights = now();
        if (!rights.mayRead(table)) {
            throw refusal(rights, table);
        }
    }

    /** The rows that the session may read. Fails if it may not read the table at all. */
    public RowCondition rowsOf(TableDescriptor table) {
        UserRights rights = now();
        RowCondition rows;
        try {
            rows = rights.rowsOf(table);
        } catch (MillraceException e) { // the tables that a policy reads are still loading, or too large
            throw new SqlFailure(
                    e.code() == ErrorCode.EXHAUSTED ? SqlState.LIMIT_EXCEEDED : SqlState.SQL_UNAVAILABLE,
                    String.valueOf(e.getMessage()),
                    e.hint());
        }
        if (rows == null) {
            throw refusal(rights, table);
        }
        return rows;
    }

    private static SqlFailure refusal(UserRights rights, TableDescriptor table) {
        return new SqlFailure(
                SqlState.NOT_ALLOWED, "permission denied for table " + table.name(), rights.hintFor(table));
    }
}
