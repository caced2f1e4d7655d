package io.millrace.connect.jdbc;

import io.millrace.connect.ErrorTable;
import io.millrace.connect.Fault;
import io.millrace.data.ErrorCode;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.Objects;

/**
 * What an error of a database is about: this row ({@link #ROW}), a passing fault ({@link #AWAY}, {@link #AGAIN}), or something that needs
 * the user ({@link #TABLE}). An unknown error needs the user, so it never costs a row.
 */
enum FailureKind {
    /** The database does not answer, starts, stops or has no room: it may later. */
    AWAY,
    /** Two transactions were in each other's way; the same may work at once. */
    AGAIN,
    /** A value of a row: a constraint, a type, a length. Other rows may pass. */
    ROW,
    /** No row would pass: a missing table or right, a mistake in the SQL. */
    TABLE;

    /** By error number of MariaDB and MySQL ({@code #1205}), SQLSTATE, or class of SQLSTATE. The most specific entry applies. */
    private static final ErrorTable ERRORS = ErrorTable.builder()
            .retry("08", "53", "57", "58") // connection, resources, shutdown, I/O
            .retry("25P03", "25P04", "#1927", "#4031") // the server has ended the session
            .retry("25006", "#1290", "#1836") // read-only, as during a failover
            .retry("#1021", "#1114", "#1037", "#1038", "#1041") // out of disk space or memory
            .retry("#1203", "#1226") // the user's limit of connections or statements
            .retry(
                    SQLTransientConnectionException.class,
                    SQLNonTransientConnectionException.class,
                    SQLRecoverableException.class)
            .retry("40", "55P03", "55006", "#1205", "#1020", "#3572")
            .code(ErrorCode.IN_USE) // deadlock, serialization failure, lock timeout
            .retry("57014", "#1317", "#1969", "#3024")
            .code(ErrorCode.IN_USE) // the statement was cancelled or timed out
            .retry("#1180", "#1412", "#1615")
            .code(ErrorCode.IN_USE) // failed commit, concurrent DDL
            .row("21", "22", "23", "27", "44", "40002", "#1369", "#3819", "#4025") // values and constraints
            .row("45", "P0001", "P0002", "P0003", "P0004", "#1644") // raised by a trigger
            .row("54000", "#1118") // too large for an index or a page
            .row("#1265", "#1292", "#1300", "#1366", "#1406", "#1411", "#3854", "#3988") // not of the column's type
            .row("#1526") // no partition for the value
            .user("2200H", "#167")
            .hint("Give the sequence or AUTO_INCREMENT column a larger range.")
            .user("#1364")
            .hint("Declare the column, or give it a default in the database.")
            .user("#1153")
            .hint("Raise the server's max_allowed_packet.")
            .user("28000", "28P01")
            .hint("Check 'username' and 'password'.")
            .user("42501", "#1142", "#1143")
            .hint("Grant the table's user the required privilege.")
            .user("57P04", "3D000")
            .code(ErrorCode.NOT_FOUND)
            .hint("Check the database's name in 'url'.")
            .user("42P01", "42S02", "3F000")
            .code(ErrorCode.NOT_FOUND)
            .hint(
                    "Check 'table-name'. Qualify it with its schema (sales.orders), and put names with capital letters in the database's quotes.")
            .user("42703", "42S22")
            .hint("Compare the declared columns with those in the database.")
            .user("42P10")
            .hint("The PRIMARY KEY of the table has to be a primary key or a unique constraint in the database, too.")
            .otherwise(Fault.USER);

    static ErrorTable.Entry entry(SQLException failure) {
        String state = Objects.requireNonNullElse(failure.getSQLState(), "");
        return ERRORS.find(
                "#" + failure.getErrorCode(),
                state,
                state.length() < 2 ? null : state.substring(0, 2),
                // MariaDB's driver also uses the connection exceptions for errors of the server whose SQLSTATE it does
                // not know.
                failure.getErrorCode() <= 0 ? failure : null);
    }

    static FailureKind of(SQLException failure) {
        ErrorTable.Entry entry = entry(failure);
        return switch (entry.fault()) {
            case ROW -> ROW;
            case RETRY -> entry.code() == ErrorCode.IN_USE ? AGAIN : AWAY;
            case USER -> TABLE;
        };
    }

    /** Whether a foreign key is violated: the referenced row is missing, or a deleted row is still referenced. */
    static boolean violatesForeignKey(SQLException failure) {
        return switch (failure.getErrorCode()) {
            case 1216, 1217, 1451, 1452 -> true;
            default -> "23503".equals(failure.getSQLState()) || "23001".equals(failure.getSQLState());
        };
    }

    /** Whether a row is refused because of other rows, so that it may pass once those have changed. */
    static boolean dependsOnOtherRows(SQLException failure) {
        return violatesForeignKey(failure)
                || failure.getErrorCode() == 1062
                || failure.getErrorCode() == 1586
                || "23505".equals(failure.getSQLState())
                || "23P01".equals(failure.getSQLState());
    }
}
