package io.millrace.connect.kafka;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.connect.format.DecoderRequest;
import io.millrace.connect.format.Formats;
import io.millrace.connect.registry.SchemaHeader;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Limits;
import io.millrace.dataflow.SourceRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.types.RowKind;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Turns events of a topic into rows: columns of the value, then those that are in the key alone, then metadata. Belongs to
 * one reader.
 *
 * <p>A column that is in key and value is taken from the value, as in Flink. In an upsert table an event without a value
 * deletes its key. Elsewhere an event without a key is a row whose key columns are null; one without a value is a row in
 * format {@code raw}, which writes null so, nothing in a format of changes, which may follow a deletion with it, and a dead
 * letter in the others.
 */
final class EventDecoder {
    private final Decoder valueDecoder;
    private final @Nullable Decoder keyDecoder;
    private final boolean upsert;
    private final Columns columns;
    private final NoValue noValue;
    private final EventMetadata[] metadata;

    private boolean deletesUndecodableRows;
    private @Nullable FeedSchemas writerSchemas;
    private @Nullable ColumnCopier copier;
    private @Nullable ColumnFilter filter;
    private long skippedRows;
    private BooleanSupplier appliesTruncations = () -> false;

    // The event that is being decoded, for the callbacks.
    private Events events = Events.NONE;
    private int event;
    private int keyRows;

    private final Decoder.RowEnd endOfValueRow = this::endValueRow;
    private final Decoder.RowEnd endOfKey = (into, rowKind) -> keyRows++;

    /** What an event without a value is, unless it deletes a key. */
    private enum NoValue {
        ROW,
        NOTHING,
        DEAD_LETTER;

        static NoValue in(Formats.Chosen format) {
            if (format.identifier().equals("raw")) {
                return ROW;
            }
            return format.decodedRowKinds().equals(Set.of(RowKind.INSERT)) ? DEAD_LETTER : NOTHING;
        }
    }

    /**
     * Where the parts of an event go.
     *
     * @param physical number of physical columns
     * @param ofKey columns of the key
     * @param ofKeyAlone whether these are not in the value
     * @param notNullInKey names of the key's columns that cannot be null
     * @param notInKey the physical columns that are not in the key
     * @param needed names of the table's columns that are read
     */
    private record Columns(
            int physical,
            int[] ofKey,
            boolean ofKeyAlone,
            List<String> notNullInKey,
            int[] notInKey,
            List<String> needed) {
        static Columns of(SourceRequest request, KeyValueLayout layout) {
            int physical = request.physicalColumnCount();
            List<String> names = request.producedType().getFieldNames().subList(0, physical);
            RowType tableType = request.table().physicalType();
            return new Columns(
                    physical,
                    IntStream.range(0, physical)
                            .filter(column -> layout.keyFields().contains(names.get(column)))
                            .toArray(),
                    !layout.valueFields().containsAll(layout.keyFields()),
                    layout.keyFields().stream()
                            .filter(name -> !tableType
                                    .getTypeAt(tableType.getFieldIndex(name))
                                    .isNullable())
                            .toList(),
                    IntStream.range(0, physical)
                            .filter(column -> !layout.keyFields().contains(names.get(column)))
                            .toArray(),
                    request.tableAsRead().physicalType().getFieldNames());
        }
    }

    private EventDecoder(
            Decoder valueDecoder,
            @Nullable Decoder keyDecoder,
            boolean upsert,
            Columns columns,
            NoValue noValue,
            EventMetadata[] metadata) {
        this.valueDecoder = valueDecoder;
        this.keyDecoder = keyDecoder;
        this.upsert = upsert;
        this.columns = columns;
        this.noValue = noValue;
        this.metadata = metadata;
    }

    /** Decoders for the readers of a table; all that can be wrong is found here. */
    static Supplier<EventDecoder> supplier(
            SourceRequest request, KeyValueLayout layout, List<? extends EventMetadata> metadata, boolean upsert) {
        RowType physicalType = request.table().physicalType();
        Supplier<Decoder> values = layout.valueFormat()
                .decoders(DecoderRequest.of(request, layout.valueFields(), layout.valueType(physicalType)));
        Supplier<Decoder> keys = layout.keyFormat() == null
                ? null
                : layout.keyFormat()
                        .decoders(DecoderRequest.of(request, layout.keyFields(), layout.keyType(physicalType)));
        Columns columns = Columns.of(request, layout);
        NoValue noValue = NoValue.in(layout.valueFormat());
        EventMetadata[] read = metadata.toArray(EventMetadata[]::new);
        return () -> new EventDecoder(values.get(), keys == null ? null : keys.get(), upsert, columns, noValue, read);
    }

    /**
     * Appends the rows of an event.
     *
     * @throws DecodeException if the event is not what it should be; {@code into} is then left as it was found, unless this is
     *     {@link #deletingUndecodableRows}
     */
    void decode(Events fetched, int next, BatchBuilder into) throws DecodeException {
        events = fetched;
        event = next;
        int rowsBefore = into.size();
        int size = fetched.valueSize(next);
        try {
            if (size != Events.ABSENT) {
                if (filter != null && !filter.isComplete(fetched, next)) {
                    skippedRows++;
                    return;
                }
                checkSize(size);
                if (copier != null && copier.append(fetched, next, into)) {
                    endValueRow(into, Batch.INSERT);
                    return;
                }
                decode(
                        writerSchemas == null
                                ? valueDecoder
                                : writerSchemas.decoderOf(
                                        fetched.partition().topic(), fetched.headers(next), valueDecoder),
                        fetched.valueArray(next),
                        fetched.valueStart(next),
                        size,
                        SchemaHeader.OF_VALUE,
                        into,
                        endOfValueRow);
            } else if (upsert) {
                appendWithoutValue(into, Batch.DELETE);
            } else if (noValue == NoValue.ROW) {
                appendWithoutValue(into, Batch.INSERT);
            } else if (noValue == NoValue.DEAD_LETTER) {
                throw new DecodeException(
                        "the event has no value; with connector 'upsert-kafka' it would delete its key");
            }
        } catch (UndecodableKey e) {
            into.truncate(rowsBefore);
            throw e.reason;
        } catch (DecodeException e) {
            if (e.isTruncation() && appliesTruncations.getAsBoolean()) {
                appendNulls(columns.ofKey(), into);
                appendNulls(columns.notInKey(), into);
                appendMetadata(into);
                into.endRow(Batch.TRUNCATE);
                return;
            } else if (deletesUndecodableRows) {
                appendDeletion(into);
            }
            throw e;
        }
    }

    /** @param schemaHeader the header that may name the schema of this part of the event */
    private void decode(
            Decoder decoder,
            byte[] array,
            int from,
            int size,
            String schemaHeader,
            BatchBuilder into,
            Decoder.RowEnd rowEnd)
            throws DecodeException {
        Header header = decoder.needsSchemaId() ? events.headers(event).lastHeader(schemaHeader) : null;
        if (header == null || header.value() == null) {
            decoder.decode(array, from, from + size, into, rowEnd);
            return;
        } else if (!SchemaHeader.isComplete(header.value())) {
            throw new DecodeException("header '" + schemaHeader + "' is not the id or GUID of a schema");
        }
        int length = header.value().length;
        byte[] whole = Arrays.copyOf(header.value(), length + size);
        System.arraycopy(array, from, whole, length, size);
        decoder.decode(whole, 0, whole.length, into, rowEnd);
    }

    /** This decoder, which from now on appends the deletion of a key whose new row it cannot decode. */
    EventDecoder deletingUndecodableRows() {
        deletesUndecodableRows = true;
        return this;
    }

    /** This decoder, which from now on appends nothing for a row that was stored without a needed column. */
    EventDecoder skippingIncompleteRows() {
        filter = new ColumnFilter(columns.needed());
        return this;
    }

    long skippedRows() {
        return skippedRows;
    }

    /** This decoder, which from now on appends a row of kind {@link Batch#TRUNCATE} for a truncation if the condition holds. */
    EventDecoder applyingTruncations(BooleanSupplier condition) {
        appliesTruncations = condition;
        return this;
    }

    /** This decoder, which from now on decodes a value with the schema that its feed has recorded, if the format has any use for that. */
    EventDecoder usingWriterSchemas(Supplier<FeedSchemas> schemas) {
        writerSchemas = valueDecoder.usesWriterSchemas() ? schemas.get() : null;
        return this;
    }

    /** This decoder of a served table, which from now on does not parse the values whose columns came with the events. */
    EventDecoder copyingColumns(SourceRequest request) {
        copier = new ColumnCopier(request);
        return this;
    }

    /** Drops its references to the last events, which an idle reader would keep alive. */
    void release() {
        events = Events.NONE;
        if (copier != null) {
            copier.release();
        }
    }

    private void appendDeletion(BatchBuilder into) {
        int rowsBefore = into.size();
        try {
            appendWithoutValue(into, Batch.DELETE);
        } catch (UndecodableKey e) {
            into.truncate(rowsBefore); // no row can have such a key
        }
    }

    /** What decoding waits for; null while it waits for nothing. From any thread. */
    @Nullable
    String waitingFor() {
        String ofValue = valueDecoder.waitingFor();
        return ofValue != null || keyDecoder == null ? ofValue : keyDecoder.waitingFor();
    }

    private static void checkSize(int size) throws DecodeException {
        if (size > Limits.MAX_EVENT_BYTES) {
            throw new DecodeException(
                    "the event has " + size + " bytes; the largest allowed has " + Limits.MAX_EVENT_BYTES);
        }
    }

    private void endValueRow(BatchBuilder into, byte rowKind) {
        if (columns.ofKeyAlone()) {
            appendKey(into);
        }
        appendMetadata(into);
        into.endRow(upsert ? Batch.UPDATE_AFTER : rowKind);
    }

    private void appendWithoutValue(BatchBuilder into, byte rowKind) {
        if (upsert || columns.ofKeyAlone()) {
            appendKey(into);
            appendNulls(columns.notInKey(), into);
        } else {
            for (int column = 0; column < columns.physical(); column++) {
                into.column(column).appendNull();
            }
        }
        appendMetadata(into);
        into.endRow(rowKind);
    }

    private static void appendNulls(int[] columns, BatchBuilder into) {
        for (int column : columns) {
            into.column(column).appendNull();
        }
    }

    /** Appends the columns of the key to the row that is being built, without ending it. */
    private void appendKey(BatchBuilder into) {
        int size = events.keySize(event);
        if (size == Events.ABSENT) {
            appendNoKey(into);
            return;
        }
        if (keyDecoder == null) {
            throw new IllegalStateException("key columns without a format");
        }
        keyRows = 0;
        try {
            decode(
                    keyDecoder,
                    events.keyArray(event),
                    events.keyStart(event),
                    size,
                    SchemaHeader.OF_KEY,
                    into,
                    endOfKey);
        } catch (DecodeException e) {
            throw new UndecodableKey(new DecodeException("in the key: " + e.getMessage()));
        }
        if (keyRows == 0) {
            appendNoKey(into); // the text "null", for JSON
        } else if (keyRows > 1) {
            throw new UndecodableKey(new DecodeException("the key holds " + keyRows + " rows instead of one"));
        }
    }

    private void appendNoKey(BatchBuilder into) {
        if (upsert) {
            throw new UndecodableKey(new DecodeException("the event has no key, which the table needs"));
        }
        if (!columns.notNullInKey().isEmpty()) {
            throw new UndecodableKey(new DecodeException("the event has no key, and the column "
                    + columns.notNullInKey().get(0) + " in it is declared NOT NULL"));
        }
        appendNulls(columns.ofKey(), into);
    }

    private void appendMetadata(BatchBuilder into) {
        for (int i = 0; i < metadata.length; i++) {
            metadata[i].append(events, event, into.column(columns.physical() + i));
        }
    }

    /** Carries a reason out of a callback that may not throw it; without a stack, since it is data's fault. */
    private static final class UndecodableKey extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final DecodeException reason;

        UndecodableKey(DecodeException reason) {
            super(reason.getMessage(), reason, false, false);
            this.reason = reason;
        }
    }
}
