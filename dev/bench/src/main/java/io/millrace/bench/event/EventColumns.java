package io.millrace.bench.event;

import io.millrace.data.BytesColumn;
import io.millrace.data.Column;
import io.millrace.data.IntColumn;
import io.millrace.data.LongColumn;

/** Columns over a block of events. */
public final class EventColumns {
    private EventColumns() {}

    /** The values of a field; null where an event is of another kind. */
    public static Column of(EventField field, EventBlock block) {
        EventKind kind = field.kind();
        int size = block.size();
        if (kind == null) {
            return new IntColumn(block.types(), null, size);
        } else if (!field.isText()) {
            return new LongColumn(block.numbers(field), block.nullsBut(kind), size);
        }
        EventTexts texts = block.texts(field);
        return BytesColumn.slices(texts.bytes(), texts.starts(), texts.ends(), block.nullsBut(kind), size);
    }
}
