package io.millrace.connect.jdbc;

import io.millrace.connect.Patience;
import io.millrace.dataflow.LookupRequest;
import io.millrace.dataflow.LookupTable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.data.RowData;
import org.jspecify.annotations.Nullable;

/** Looks rows up by their keys, on as many connections as there are threads that ask at the same time. */
final class JdbcLookupTable implements LookupTable {
    private final Database database;
    private final LookupRequest request;
    private final int retries;
    private final ConcurrentLinkedDeque<Connection> idle = new ConcurrentLinkedDeque<>();
    private volatile @Nullable LookupQuery query;

    /** @param retries how often a query is tried again that the database could not answer */
    JdbcLookupTable(Database database, LookupRequest request, int retries) {
        this.database = database;
        this.request = request;
        this.retries = retries;
    }

    @Override
    public List<Collection<RowData>> find(List<RowData> keys) throws InterruptedException {
        LookupQuery known = query;
        if (known == null) {
            known = new LookupQuery(database.look(database.whileRunning()), request);
            query = known;
        }
        List<Collection<RowData>> found = new ArrayList<>(keys.size());
        for (int start = 0; start < keys.size(); start += known.portion()) {
            List<RowData> portion = keys.subList(start, Math.min(keys.size(), start + known.portion()));
            found.addAll(find(known, portion));
        }
        return found;
    }

    private List<Collection<RowData>> find(LookupQuery known, List<RowData> keys) throws InterruptedException {
        Patience patience = database.whileRunning();
        int failures = 0;
        while (true) {
            Connection used = idle.poll();
            boolean isNew = used == null;
            try {
                if (used == null) {
                    used = database.connect();
                    database.dialect().prepareToRead(used);
                }
                database.dialect().beginRead(used);
                List<Collection<RowData>> found = known.find(used, keys);
                if (!used.getAutoCommit()) {
                    used.commit();
                }
                idle.push(used);
                patience.answered();
                return found;
            } catch (SQLException e) {
                close(used);
                FailureKind kind = FailureKind.of(e);
                if (kind == FailureKind.AWAY) {
                    if (isNew) { // else it may only have been idle for too long
                        patience.noAnswer(e);
                    }
                } else if (kind == FailureKind.ROW) {
                    return findEach(known, keys);
                } else if (failures++ < retries) {
                    TimeUnit.MILLISECONDS.sleep(
                            Database.RETRY_BACKOFF.delay(failures).toMillis());
                } else {
                    throw database.failure(e);
                }
            }
        }
    }

    /** A key that the column cannot hold, such as a text that is no uuid, has no row; the others may have some. */
    private List<Collection<RowData>> findEach(LookupQuery known, List<RowData> keys) throws InterruptedException {
        if (keys.size() == 1) {
            return List.of(List.of());
        }
        int half = keys.size() / 2;
        List<Collection<RowData>> found = new ArrayList<>(find(known, keys.subList(0, half)));
        found.addAll(find(known, keys.subList(half, keys.size())));
        return found;
    }

    private static void close(@Nullable Connection connection) {
        if (connection != null) {
            try {
                connection.close();
            } catch (SQLException e) {
                // It is of no use any more, which is what was wanted.
            }
        }
    }

    @Override
    public void close() {
        for (Connection connection = idle.poll(); connection != null; connection = idle.poll()) {
            close(connection);
        }
    }
}
