package io.millrace.connect.kafka;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.base.Json;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.format.DecodeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the rows of a feed that lack a column which a reader needs; see {@link FeedStream#COLUMNS}. Belongs to one reader. */
final class ColumnFilter {
    private static final byte[] HEADER = FeedStream.COLUMNS.getBytes(StandardCharsets.UTF_8);

    private final List<String> needed;

    /** The header changes only with a new copy. */
    private ByteBuffer lastHeader = ByteBuffer.allocate(0);

    /** Of the first event with that header. The rows of a copy all have the same. */
    private byte @Nullable [] allHeaders;

    private Set<String> lastColumns = Set.of();
    private boolean wasComplete;

    ColumnFilter(List<String> needed) {
        this.needed = needed;
    }

    boolean isComplete(Events events, int event) throws DecodeException {
        return columnsOf(events, event) == null || wasComplete;
    }

    /** The columns that an event was stored with, which are the same object until they change; null for all. */
    @Nullable
    Set<String> columnsOf(Events events, int event) throws DecodeException {
        if (allHeaders != null && events.hasEncodedHeaders(event, allHeaders)) {
            return lastColumns;
        }
        ByteBuffer header = events.header(event, HEADER);
        if (header != null && !header.equals(lastHeader)) {
            byte[] json = new byte[header.remaining()];
            header.get(json);
            try {
                lastColumns = parse(json);
            } catch (IOException e) {
                throw new DecodeException("header '" + FeedStream.COLUMNS + "' is not a JSON array of names");
            }
            wasComplete = lastColumns.containsAll(needed);
            lastHeader = ByteBuffer.wrap(json);
            allHeaders = events.encodedHeaders(event);
        }
        return header == null ? null : lastColumns;
    }

    static Set<String> parse(byte[] json) throws IOException {
        return Json.parse(json).valueStream().map(JsonNode::asText).collect(Collectors.toSet());
    }
}
