package io.millrace.bench.event;

import java.util.Arrays;
import java.util.List;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.data.binary.BinaryStringData;
import org.jspecify.annotations.Nullable;

/** Rows of Flink over a block of events. Texts that events share are shared by the rows. */
public final class EventRows {
    /** What one field of a row shows of an event. */
    private sealed interface Shown {}

    private record Leaf(EventField field, @Nullable EventKind kind) implements Shown {}

    private record Nested(EventKind kind, EventField[] fields) implements Shown {}

    private static final BinaryStringData[] CHANNELS = strings(TextPool.CHANNELS);
    private static final BinaryStringData[] URLS = strings(TextPool.URLS);

    private final Shown[] shown;

    /** @param paths what the rows show: paths of leaves, or of a kind's whole row */
    public EventRows(List<List<String>> paths) {
        this.shown = paths.stream().map(EventRows::shown).toArray(Shown[]::new);
    }

    private static Shown shown(List<String> path) {
        EventField leaf = EventField.at(path);
        if (leaf != null) {
            return new Leaf(leaf, leaf.kind());
        }
        for (EventKind kind : EventKind.values()) {
            if (path.equals(List.of(EventField.column(kind)))) {
                return new Nested(kind, EventField.of(kind).toArray(EventField[]::new));
            }
        }
        throw new IllegalArgumentException("events have no field " + String.join(".", path));
    }

    private static BinaryStringData[] strings(TextPool pool) {
        BinaryStringData[] strings = new BinaryStringData[pool.size()];
        for (int i = 0; i < strings.length; i++) {
            strings[i] = BinaryStringData.fromBytes(pool.get(i));
        }
        return strings;
    }

    /** A new row of an event. */
    public GenericRowData row(EventBlock block, int row) {
        GenericRowData made = new GenericRowData(shown.length);
        EventKind kind = block.kind(row);
        for (int i = 0; i < shown.length; i++) {
            if (shown[i] instanceof Leaf leaf) {
                if (leaf.kind() == null || leaf.kind() == kind) {
                    made.setField(i, value(leaf.field(), block, row));
                }
            } else if (((Nested) shown[i]).kind() == kind) {
                made.setField(i, nested(((Nested) shown[i]).fields(), block, row));
            }
        }
        return made;
    }

    private static GenericRowData nested(EventField[] fields, EventBlock block, int row) {
        GenericRowData made = new GenericRowData(fields.length);
        for (int i = 0; i < fields.length; i++) {
            made.setField(i, value(fields[i], block, row));
        }
        return made;
    }

    private static Object value(EventField field, EventBlock block, int row) {
        return switch (field) {
            case EVENT_TYPE -> block.types()[row];
            case PERSON_TIME, AUCTION_TIME, BID_TIME, AUCTION_EXPIRES ->
                TimestampData.fromEpochMillis(block.numbers(field)[row]);
            case BID_CHANNEL -> CHANNELS[block.channels()[row]];
            case BID_URL -> URLS[block.channels()[row]];
            default -> field.isText() ? string(field, block, row) : (Object) block.numbers(field)[row];
        };
    }

    /** A string that shares the bytes of a text that is there for good, and no others. */
    private static StringData string(EventField field, EventBlock block, int row) {
        EventTexts texts = block.texts(field);
        int start = texts.starts()[row];
        int length = texts.ends()[row] - start;
        return texts.isPooled()
                ? BinaryStringData.fromBytes(texts.bytes(), start, length)
                : BinaryStringData.fromBytes(Arrays.copyOfRange(texts.bytes(), start, start + length));
    }
}
