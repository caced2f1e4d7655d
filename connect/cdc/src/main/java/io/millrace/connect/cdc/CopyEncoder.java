package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.node.NullNode;
import io.millrace.connect.feed.FeedEvent;
import io.millrace.connect.feed.FeedStream;
import io.millrace.connect.format.ByteSink;
import io.millrace.connect.format.JsonText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Turns the tuples of one binary {@code COPY} into batches of events. Used by one thread. */
final class CopyEncoder {
    private static final int EVENT_OVERHEAD_BYTES = 100;

    private final PostgresCopy.Request request;
    private final List<Column> columns;
    private final String source;
    private final long timeMillis;

    private final int[] key;

    private final ByteSink buffer = new ByteSink();

    /** For each column {@code "name":}. */
    private final byte[][] labels;

    /** By column, the position of its length in the last tuple. */
    private final int[] positions;

    private ByteBuffer tuple = ByteBuffer.allocate(0);
    private Map<String, String> headers;
    private int[] written = {};
    private List<FeedEvent> events = new ArrayList<>();
    private long bytes;

    /**
     * A column of the query.
     *
     * @param type its name in {@code pg_type}
     */
    record Column(String name, String type, String expression, BinaryValues.Decoder decoder) {}

    /** @param columns they include the key, unless the table has none */
    CopyEncoder(PostgresCopy.Request request, List<Column> columns, Map<String, String> headers, long timeMillis) {
        this.request = request;
        this.columns = columns;
        this.source = ChangeRecords.table(headers);
        this.headers = Map.copyOf(headers);
        this.timeMillis = timeMillis;
        List<String> all = columns.stream().map(Column::name).toList();
        this.positions = new int[all.size()];
        this.key = request.key().stream().mapToInt(all::indexOf).toArray();

        this.labels = new byte[all.size()][];
        for (int i = 0; i < labels.length; i++) {
            buffer.clear();
            JsonText.write(all.get(i), buffer);
            buffer.put((byte) ':');
            labels[i] = buffer.toByteArray();
        }
        writeOnly(all);
    }

    private void writeOnly(Collection<String> wanted) {
        written = indexes(wanted);
        Map<String, String> changed = new HashMap<>(headers);
        changed.replace(
                FeedStream.COLUMNS,
                StreamTable.columnsHeader(IntStream.of(written)
                        .mapToObj(i -> columns.get(i).name())
                        .toList()));
        headers = Map.copyOf(changed);
    }

    private int[] indexes(Collection<String> wanted) {
        return IntStream.range(0, columns.size())
                .filter(i -> wanted.contains(columns.get(i).name()))
                .toArray();
    }

    /** @param next for each column, a length and as many bytes, or -1 for NULL */
    void add(ByteBuffer next) throws IOException {
        tuple = next;
        for (int i = 0, position = next.position(); i < positions.length; i++) {
            positions[i] = position;
            position += Integer.BYTES + Math.max(0, next.getInt(position));
        }
        byte[] row = object(written);
        if (row.length > ChangeRecords.MAX_ROW_BYTES && key.length > 0) {
            writeOnly(request.selection().columns());
            row = object(written);
        }
        byte[] keyBytes = key.length > 0 ? object(key) : ChangeRecords.digest(source, row);
        events.add(new FeedEvent(keyBytes, row, timeMillis, headers));
        bytes += EVENT_OVERHEAD_BYTES + keyBytes.length + row.length;
    }

    private byte[] object(int[] fields) throws IOException {
        buffer.clear();
        buffer.put((byte) '{');
        for (int i : fields) {
            if (buffer.size() > 1) {
                buffer.put((byte) ',');
            }
            buffer.put(labels[i]);
            ByteBuffer value = value(i);
            if (value == null) {
                buffer.putAscii("null");
            } else {
                columns.get(i).decoder().write(value, buffer);
            }
        }
        buffer.put((byte) '}');
        return buffer.toByteArray();
    }

    /** Of the last tuple; null for NULL. */
    private @Nullable ByteBuffer value(int column) {
        int length = tuple.clear().getInt(positions[column]);
        int start = positions[column] + Integer.BYTES;
        return length < 0 ? null : tuple.limit(start + length).position(start);
    }

    int rows() {
        return events.size();
    }

    long bytes() {
        return bytes;
    }

    /** Removes the events that were added since the last call. */
    PostgresCopy.Rows take(boolean isLast) throws IOException {
        Set<String> lacking = new HashSet<>(request.columns());
        IntStream.of(written).forEach(i -> lacking.remove(columns.get(i).name()));
        PostgresCopy.Rows rows =
                new PostgresCopy.Rows(source, events, lacking, events.isEmpty() ? null : lastKey(), isLast);
        events = new ArrayList<>();
        bytes = 0;
        return rows;
    }

    private @Nullable List<String> lastKey() throws IOException {
        List<String> literals = new ArrayList<>();
        for (int i : key) {
            ByteBuffer value = value(i);
            String literal = SqlDialect.POSTGRES.of(
                    columns.get(i).type(),
                    value == null
                            ? NullNode.getInstance()
                            : columns.get(i).decoder().decode(value));
            if (literal == null) {
                return null;
            }
            literals.add(literal);
        }
        return literals.isEmpty() ? null : literals;
    }
}
