package io.millrace.connect.jdbc;

import io.millrace.data.ErrorCode;
import io.millrace.data.MillraceException;
import io.millrace.dataflow.Lineage;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Remembers in the database itself which epoch a pipeline has written last: a row for each table that a pipeline writes, changed in the
 * transaction of the rows. Whoever begins to write puts its mark there, so that one that was believed dead writes nothing more.
 */
final class EpochTable {
    static final String NAME = "millrace_epochs";

    private final Database database;
    private final String writer;
    private final String lineage;
    private final String owner = UUID.randomUUID().toString();

    /** Where the table may be: in the schema of the written table, or in the connection's default schema. */
    private final List<String> candidates;

    private String name = NAME;
    private long committedEpoch;

    /** What was written before. */
    record Last(long epoch, @Nullable String refused) {
        static final Last NONE = new Last(0, null);
    }

    EpochTable(Database database, Lineage lineage, String schema) {
        this.candidates = List.of(database.dialect().quote(schema) + "." + NAME, NAME);
        this.database = database;
        this.writer = lineage.pipeline() + "-" + database.options().table();
        this.lineage = lineage.id();
    }

    /** Takes the right to write, from whoever had it. */
    Last takeOver(Connection connection) throws SQLException {
        name = locate(connection);
        connection.setAutoCommit(false);
        Last last = null;
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT lineage, epoch, refused FROM " + name + " WHERE writer = ? FOR UPDATE")) {
            select.setString(1, writer);
            try (ResultSet found = select.executeQuery()) {
                if (found.next()) {
                    // Another lineage is that of a pipeline that has begun anew.
                    last = found.getString(1).equals(lineage)
                            ? new Last(found.getLong(2), found.getString(3))
                            : Last.NONE;
                }
            }
        }
        String statement = last == null
                ? "INSERT INTO " + name + " (lineage, owner, epoch, refused, writer) VALUES (?, ?, ?, ?, ?)"
                : "UPDATE " + name + " SET lineage = ?, owner = ?, epoch = ?, refused = ? WHERE writer = ?";
        Last known = last == null ? Last.NONE : last;
        try (PreparedStatement write = connection.prepareStatement(statement)) {
            write.setString(1, lineage);
            write.setString(2, owner);
            write.setLong(3, known.epoch());
            write.setString(4, known.refused());
            write.setString(5, writer);
            int unused = write.executeUpdate();
        }
        connection.commit();
        committedEpoch = known.epoch();
        return known;
    }

    /** The table that has this writer's row; else one that exists; else a new one. */
    private String locate(Connection connection) throws SQLException {
        String existing = null;
        for (String candidate : candidates) {
            try (PreparedStatement select =
                    connection.prepareStatement("SELECT 1 FROM " + candidate + " WHERE writer = ?")) {
                select.setString(1, writer);
                try (ResultSet found = select.executeQuery()) {
                    if (found.next()) {
                        return candidate;
                    }
                }
                existing = existing == null ? candidate : existing;
            } catch (SQLException e) {
                if (FailureKind.of(e) != FailureKind.TABLE) {
                    throw e;
                }
            }
        }
        return existing == null ? create(connection) : existing;
    }

    private String create(Connection connection) throws SQLException {
        SQLException refusal = null;
        for (String candidate : candidates) {
            try (Statement statement = connection.createStatement()) {
                statement.execute(definition(candidate));
                return candidate;
            } catch (SQLException e) {
                FailureKind kind = FailureKind.of(e);
                if (kind == FailureKind.ROW || "42P07".equals(e.getSQLState()) || "42710".equals(e.getSQLState())) {
                    return candidate; // another pipeline creates it at this moment
                } else if (kind != FailureKind.TABLE) {
                    throw e;
                }
                refusal = refusal == null ? e : refusal;
            }
        }
        throw new MillraceException(
                        ErrorCode.IO,
                        "the table that records the written epochs cannot be created: "
                                + Database.text(Objects.requireNonNull(refusal)),
                        "Ask an administrator to create it, and to let the user read and write it: "
                                + definition(candidates.get(0)),
                        refusal)
                .with("table", database.options().table());
    }

    private String definition(String table) {
        String type = database.dialect().nameType();
        return "CREATE TABLE IF NOT EXISTS " + table + " (writer " + type + " PRIMARY KEY, lineage " + type
                + " NOT NULL, owner " + type + " NOT NULL, epoch bigint NOT NULL, refused "
                + database.dialect().textType() + ")";
    }

    /** The last epoch that was committed. The row lock waits for a commit that is still under way on a broken connection. */
    long last(Connection connection) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT epoch FROM " + name + " WHERE writer = ? AND owner = ? FOR UPDATE")) {
            select.setString(1, writer);
            select.setString(2, owner);
            try (ResultSet found = select.executeQuery()) {
                if (!found.next()) {
                    throw takenOver();
                }
                return found.getLong(1);
            }
        }
    }

    /** Records an epoch in the transaction of its rows. It fails unless the database has exactly the epochs committed so far. */
    void write(Connection connection, long epoch, @Nullable String refused) throws SQLException {
        try (PreparedStatement update = connection.prepareStatement(
                "UPDATE " + name + " SET epoch = ?, refused = ? WHERE writer = ? AND owner = ? AND epoch = ?")) {
            update.setLong(1, epoch);
            update.setString(2, refused);
            update.setString(3, writer);
            update.setString(4, owner);
            update.setLong(5, committedEpoch);
            if (update.executeUpdate() != 1) {
                throw diverged(last(connection));
            }
        }
    }

    /** The transaction that recorded this epoch is committed. */
    void committed(long epoch) {
        committedEpoch = epoch;
    }

    private MillraceException diverged(long found) {
        return new MillraceException(
                        ErrorCode.UNAVAILABLE,
                        database.options().server() + " has the table's rows up to epoch " + found + ", but epoch "
                                + committedEpoch
                                + " was the last one committed, as after a failover to a replica that was behind",
                        "Restart the pipeline; millrace up does so by itself. It resumes from the epoch that the database has.",
                        null)
                .with("table", database.options().table());
    }

    private MillraceException takenOver() {
        return new MillraceException(
                        ErrorCode.IN_USE,
                        "another process has taken over writing the table",
                        "Let one process run the pipeline. Pipelines that write to one database need different names.",
                        null)
                .with("table", database.options().table());
    }
}
