package io.millrace.bench.event;

import java.util.EnumMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive events of a split. The values of a field are made for the whole block when one is asked for, in loops that the
 * JIT turns into vectors.
 */
public final class EventBlock {
    private static final EventKind[] KINDS = EventKind.values();

    private final EventValues values;
    private final GroupPattern pattern;
    private final long from;
    private final long group;
    private final int size;
    private final Map<EventField, long[]> numbers = new EnumMap<>(EventField.class);
    private final Map<EventField, EventTexts> texts = new EnumMap<>(EventField.class);
    private int @Nullable [] channels;

    /** @param group the number of the group that the first event is in */
    EventBlock(EventValues values, GroupPattern pattern, long from, long group, int size) {
        this.values = values;
        this.pattern = pattern;
        this.from = from;
        this.group = group;
        this.size = size;
    }

    public int size() {
        return size;
    }

    /** Position of the first event. */
    public long from() {
        return from;
    }

    /** Position behind the last event. */
    public long to() {
        return from + size;
    }

    public EventKind kind(int row) {
        return KINDS[pattern.types()[row]];
    }

    /** The field {@code event_type}, by row. */
    int[] types() {
        return pattern.types();
    }

    /** Flags of the rows that are not of a kind. */
    public boolean[] nullsBut(EventKind kind) {
        return pattern.nullsBut(kind);
    }

    /** The rows of a kind, ascending. */
    int[] rowsOf(EventKind kind) {
        return pattern.rowsOf(kind, size);
    }

    /** By row, an index into {@link TextPool#CHANNELS}; without meaning where an event is no bid. */
    int[] channels() {
        int[] made = channels;
        if (made == null) {
            made = values.channels(this);
            channels = made;
        }
        return made;
    }

    /** The values of a field of numbers, or of times in milliseconds; without meaning where an event is of another kind. */
    long[] numbers(EventField field) {
        long[] made = numbers.get(field);
        if (made == null) {
            made = values.numbers(field, this);
            numbers.put(field, made);
        }
        return made;
    }

    /** The values of a field of texts; empty where an event is of another kind. */
    EventTexts texts(EventField field) {
        EventTexts made = texts.get(field);
        if (made == null) {
            made = values.texts(field, this);
            texts.put(field, made);
        }
        return made;
    }

    GroupPattern pattern() {
        return pattern;
    }

    /** Number of the group that the first event is in. */
    long group() {
        return group;
    }
}
