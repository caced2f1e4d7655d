package io.millrace.connect.cdc;

import io.millrace.connect.feed.FeedStream;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;

/** Serves the reads that wait for what the database has committed. Those that arrive together share one mark in its log. Used by the stream's thread. */
final class CommitWaits {
    private final FeedStream log;
    private final Deque<Mark> marks = new ArrayDeque<>();
    private long lastMarked;

    /** @param request see {@link FeedStream#lastSyncRequest} */
    private record Mark(long request, long position) {}

    CommitWaits(FeedStream log) {
        this.log = log;
    }

    boolean isEmpty() {
        return marks.isEmpty();
    }

    /** Called when pipelines may read all that the cursor has passed. */
    void serve(Catalog catalog, LogCursor cursor) throws SQLException {
        long request = log.lastSyncRequest();
        if (request > lastMarked) {
            lastMarked = request;
            marks.add(new Mark(request, catalog.markLog(cursor.position())));
        }
        while (!marks.isEmpty() && marks.element().position() <= cursor.position()) {
            log.completeSync(marks.remove().request());
        }
        if (!marks.isEmpty()) {
            cursor.await(marks.getLast().position());
        }
    }
}
