package io.millrace.connect.cdc;

import io.millrace.connect.cdc.CatalogConnection.Row;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a binary log is the one that a stream has read. File names, positions and GTIDs do not prove that, since a restored server
 * gives them to other transactions. So an offset has a <em>sample</em> of the log: a digest of the events of a recent transaction, with their
 * sizes and the number of the query that committed them.
 *
 * <p>A server begins a new file whenever it starts. After a restore, the sampled file is therefore missing, has other events, or is a shorter
 * copy of itself.
 */
final class BinlogHistory {
    /** The field of an offset with its sample: server id, position, number of events, digest and file, separated by spaces. */
    static final String SAMPLE = "millrace_sample";

    /** The position of a file's first event. */
    static final long FILE_START = 4;

    private static final int SAMPLED_EVENTS = 32;

    /** The file is gone, or has no event at the position. */
    private static final int NO_SUCH_EVENT = 1220;

    private static final Set<Integer> DENIED = Set.of(1142, 1227);

    private final CatalogConnection connection;
    private final String serverId;

    private record Sample(String serverId, long position, int events, String digest, String file) {
        static Sample parse(String text) {
            String[] parts = text.split(" ", 5);
            return new Sample(parts[0], Long.parseLong(parts[1]), Integer.parseInt(parts[2]), parts[3], parts[4]);
        }

        String text() {
            return serverId + " " + position + " " + events + " " + digest + " " + file;
        }
    }

    BinlogHistory(CatalogConnection connection) throws SQLException {
        this.connection = connection;
        this.serverId = connection.only("SELECT @@server_id AS id").text("id");
    }

    /** The sample of an offset, if it is of this server. */
    @Nullable
    String sampleOf(@Nullable Map<String, Object> offset) {
        return offset != null
                        && offset.get(SAMPLE) instanceof String text
                        && Sample.parse(text).serverId().equals(serverId)
                ? text
                : null;
    }

    /** Samples the events from a position on; null if the server does not show any. */
    @Nullable
    String sample(String file, long position) throws SQLException {
        List<Row> events = events(file, position, SAMPLED_EVENTS);
        return events.isEmpty() ? null : new Sample(serverId, position, events.size(), digest(events), file).text();
    }

    /** Whether the log leads to an offset, as far as its files still show. Debezium notices if a file that it needs was purged. */
    boolean contains(Map<String, Object> offset) throws SQLException {
        if (!(offset.get(SAMPLE) instanceof String text)) {
            return true;
        }
        Sample sample = Sample.parse(text);
        if (!sample.serverId().equals(serverId)) {
            // A GTID names the server that wrote it, and the new server refuses one that it lacks.
            return offset.containsKey(BinlogCursor.GTIDS);
        }
        List<Row> files = connection.rows("SHOW BINARY LOGS");
        String file = String.valueOf(offset.get("file"));
        long position = offset.get("pos") instanceof Number number ? number.longValue() : 0;
        boolean isReached = isPurged(file, files)
                || files.stream()
                        .anyMatch(row -> row.text("log_name").equals(file) && row.number("file_size") >= position);
        return isReached
                && (isPurged(sample.file(), files)
                        || digest(events(sample.file(), sample.position(), sample.events()))
                                .equals(sample.digest()));
    }

    private static boolean isPurged(String file, List<Row> files) {
        return files.stream()
                .allMatch(row -> BinlogCursor.positionOf(row.text("log_name"), 0) > BinlogCursor.positionOf(file, 0));
    }

    private List<Row> events(String file, long position, int limit) throws SQLException {
        try {
            return connection
                    .rows("SHOW BINLOG EVENTS IN '%s' FROM %d LIMIT %d"
                            .formatted(file.replace("'", "''"), position, limit))
                    .stream()
                    .limit(limit)
                    .toList();
        } catch (SQLException e) {
            if (e.getErrorCode() == NO_SUCH_EVENT || DENIED.contains(e.getErrorCode())) {
                return List.of();
            }
            throw e;
        }
    }

    private static String digest(List<Row> events) {
        return CopiedSchema.digest(events.stream()
                .map(event -> event.text("end_log_pos") + " " + event.text("info"))
                .collect(Collectors.joining("\n")));
    }
}
