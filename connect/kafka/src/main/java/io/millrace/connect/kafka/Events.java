package io.millrace.connect.kafka;

import io.millrace.connect.records.RecordBatchWriter;
import io.millrace.connect.records.WrittenRows;
import io.millrace.kafka.LocalLog;
import io.millrace.kafka.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/**
 * Fetched events of one partition, by ascending offset, without an object for each. Keys and values stay in the arrays that they were
 * fetched into. Immutable, so readers can share it.
 */
final class Events {
    /** The size of a key or value that is null. */
    static final int ABSENT = RecordBatches.ABSENT;

    static final int NO_LEADER_EPOCH = -1;
    static final Events NONE = new Builder(new TopicPartition("", 0), 0).build();

    private static final byte[] NO_BYTES = {};
    private static final int EVENT_OVERHEAD_BYTES = 160;

    /** By ascending id. */
    private static final List<TimestampType> TIMESTAMP_TYPES =
            List.of(TimestampType.NO_TIMESTAMP_TYPE, TimestampType.CREATE_TIME, TimestampType.LOG_APPEND_TIME);

    // The fields of an event in Builder.fields.
    private static final int KEY_START = 0;
    private static final int KEY_SIZE = 1;
    private static final int VALUE_START = 2;
    private static final int VALUE_SIZE = 3;
    private static final int LEADER_EPOCH = 4;
    private static final int TIMESTAMP_TYPE = 5;
    private static final int FIELDS = 6;

    private final Builder all;
    private final int first;
    private final int size;

    private Events(Builder all, int first, int size) {
        this.all = all;
        this.first = first;
        this.size = size;
    }

    /** @param records of one partition, with keys and values that are backed by arrays */
    static Events of(List<ConsumerRecord<@Nullable ByteBuffer, @Nullable ByteBuffer>> records) {
        if (records.isEmpty()) {
            return NONE;
        }
        Builder events = new Builder(
                new TopicPartition(records.get(0).topic(), records.get(0).partition()), records.size());
        records.forEach(events::add);
        return events.build();
    }

    TopicPartition partition() {
        return all.partition;
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    long offset(int event) {
        return all.offsets[first + event];
    }

    /** {@link ConsumerRecord#NO_TIMESTAMP} if it has none. */
    long timestamp(int event) {
        return all.timestamps[first + event];
    }

    TimestampType timestampType(int event) {
        return TIMESTAMP_TYPES.get(field(event, TIMESTAMP_TYPE) - TimestampType.NO_TIMESTAMP_TYPE.id);
    }

    int leaderEpoch(int event) {
        return field(event, LEADER_EPOCH);
    }

    byte[] keyArray(int event) {
        return all.keys[first + event];
    }

    int keyStart(int event) {
        return field(event, KEY_START);
    }

    int keySize(int event) {
        return field(event, KEY_SIZE);
    }

    byte[] valueArray(int event) {
        return all.values[first + event];
    }

    int valueStart(int event) {
        return field(event, VALUE_START);
    }

    int valueSize(int event) {
        return field(event, VALUE_SIZE);
    }

    byte @Nullable [] copyOfKey(int event) {
        return RecordBatches.copy(keyArray(event), keyStart(event), keySize(event));
    }

    byte @Nullable [] copyOfValue(int event) {
        return RecordBatches.copy(valueArray(event), valueStart(event), valueSize(event));
    }

    /** Unless a consumer has parsed them, each call does. */
    Headers headers(int event) {
        Headers parsed = all.headers[first + event];
        return parsed != null
                ? parsed
                : RecordBatches.headers(valueArray(event), valueStart(event) + Math.max(0, valueSize(event)));
    }

    /** The value of one header, which is cheaper than {@link #headers}; null if the event has none of that name. */
    @Nullable
    ByteBuffer header(int event, byte[] name) {
        Headers parsed = all.headers[first + event];
        if (parsed == null) {
            return RecordBatches.header(valueArray(event), valueStart(event) + Math.max(0, valueSize(event)), name);
        }
        Header header = parsed.lastHeader(new String(name, StandardCharsets.UTF_8));
        return header == null || header.value() == null ? null : ByteBuffer.wrap(header.value());
    }

    /** The bytes of all its headers; null if a consumer has parsed them. */
    byte @Nullable [] encodedHeaders(int event) {
        return all.headers[first + event] == null
                ? RecordBatchWriter.headers(headers(event).toArray())
                : null;
    }

    /** Whether these are its {@link #encodedHeaders}. */
    boolean hasEncodedHeaders(int event, byte[] encoded) {
        byte[] array = valueArray(event);
        int start = valueStart(event) + Math.max(0, valueSize(event));
        return all.headers[first + event] == null
                && encoded.length <= array.length - start
                && Arrays.equals(array, start, start + encoded.length, encoded, 0, encoded.length);
    }

    /** The rows that an event was encoded from, if this process has written it and still has them; else null. */
    @Nullable
    WrittenRows writtenRows(int event) {
        Map.Entry<Long, WrittenRows> found = all.written.isEmpty() ? null : all.written.floorEntry(offset(event));
        return found != null && found.getValue().contains(offset(event)) ? found.getValue() : null;
    }

    private int field(int event, int field) {
        return all.fields[(first + event) * FIELDS + field];
    }

    /** The events {@code [from, to)}. */
    Events slice(int from, int to) {
        return from == to ? NONE : new Events(all, first + from, to - from);
    }

    /** The events from an offset on. */
    Events fromOffset(long offset) {
        int found = Arrays.binarySearch(all.offsets, first, first + size, offset);
        return slice((found < 0 ? -found - 1 : found) - first, size);
    }

    Events followedBy(Events later) {
        if (isEmpty() || later.isEmpty()) {
            return isEmpty() ? later : this;
        }
        return concat(List.of(this, later));
    }

    /** @param parts of one partition, in order, and none empty */
    static Events concat(List<Events> parts) {
        if (parts.size() < 2) {
            return parts.isEmpty() ? NONE : parts.get(0);
        }
        Builder all = new Builder(
                parts.get(0).partition(), parts.stream().mapToInt(Events::size).sum());
        parts.forEach(all::addAll);
        return all.build();
    }

    /** An estimate of the memory that they keep alive. */
    long heapBytes() {
        long bytes = (long) size * EVENT_OVERHEAD_BYTES;
        for (int event = 0; event < size; event++) {
            bytes += keySize(event) + valueSize(event);
        }
        return bytes;
    }

    /** Collects events; it must not be used after {@link #build}. */
    static final class Builder implements RecordBatches.Collector {
        private final TopicPartition partition;

        /** By their first offsets. */
        private final NavigableMap<Long, WrittenRows> written = new TreeMap<>();

        private long[] offsets;
        private long[] timestamps;
        private int[] fields;
        private byte[][] keys;
        private byte[][] values;

        /** Null where the headers follow the value in its array. */
        private @Nullable Headers[] headers;

        private int size;

        /** For the events of a slice. */
        Builder(TopicPartition partition, LocalLog.Slice slice) {
            this(partition, RecordBatches.expectedEvents(slice));
            for (LocalLog.Attachment attachment : slice.attachments()) {
                if (attachment instanceof WrittenRows rows) {
                    written.put(rows.firstOffset(), rows);
                }
            }
        }

        Builder(TopicPartition partition, int capacity) {
            this.partition = partition;
            this.offsets = new long[capacity];
            this.timestamps = new long[capacity];
            this.fields = new int[capacity * FIELDS];
            this.keys = new byte[capacity][];
            this.values = new byte[capacity][];
            this.headers = new Headers[capacity];
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public void truncate(int kept) {
            size = kept;
        }

        @Override
        public void add(
                RecordBatches.Batch batch,
                long offset,
                long timestamp,
                byte[] array,
                int keyStart,
                int keySize,
                int valueStart,
                int valueSize) {
            add(offset, timestamp, batch.timestampType(), batch.leaderEpoch());
            setKey(array, keyStart, keySize);
            setValue(array, valueStart, valueSize);
        }

        /** Adds an event, for which {@link #setKey} and {@link #setValue} must follow. */
        void add(long offset, long timestamp, TimestampType type, int leaderEpoch) {
            if (size == offsets.length) {
                grow(Math.max(16, 2 * size));
            }
            offsets[size] = offset;
            timestamps[size] = timestamp;
            fields[size * FIELDS + TIMESTAMP_TYPE] = type.id;
            fields[size * FIELDS + LEADER_EPOCH] = leaderEpoch;
            size++;
        }

        void setKey(byte[] array, int start, int length) {
            keys[size - 1] = array;
            fields[(size - 1) * FIELDS + KEY_START] = start;
            fields[(size - 1) * FIELDS + KEY_SIZE] = length;
        }

        /** The event's headers follow in the same array, as in a record batch. */
        void setValue(byte[] array, int start, int length) {
            values[size - 1] = array;
            fields[(size - 1) * FIELDS + VALUE_START] = start;
            fields[(size - 1) * FIELDS + VALUE_SIZE] = length;
        }

        private void add(ConsumerRecord<@Nullable ByteBuffer, @Nullable ByteBuffer> record) {
            add(
                    record.offset(),
                    record.timestamp(),
                    record.timestampType(),
                    record.leaderEpoch().orElse(NO_LEADER_EPOCH));
            ByteBuffer key = record.key();
            ByteBuffer value = record.value();
            if (key == null) {
                setKey(NO_BYTES, 0, ABSENT);
            } else {
                setKey(key.array(), key.arrayOffset() + key.position(), key.remaining());
            }
            if (value == null) {
                setValue(NO_BYTES, 0, ABSENT);
            } else {
                setValue(value.array(), value.arrayOffset() + value.position(), value.remaining());
            }
            headers[size - 1] = record.headers();
        }

        private void addAll(Events events) {
            Builder from = events.all;
            for (WrittenRows rows : from.written.values()) {
                if (rows.endOffset() > events.offset(0)) {
                    written.put(rows.firstOffset(), rows);
                }
            }
            System.arraycopy(from.offsets, events.first, offsets, size, events.size);
            System.arraycopy(from.timestamps, events.first, timestamps, size, events.size);
            System.arraycopy(from.fields, events.first * FIELDS, fields, size * FIELDS, events.size * FIELDS);
            System.arraycopy(from.keys, events.first, keys, size, events.size);
            System.arraycopy(from.values, events.first, values, size, events.size);
            System.arraycopy(from.headers, events.first, headers, size, events.size);
            size += events.size;
        }

        private void grow(int capacity) {
            offsets = Arrays.copyOf(offsets, capacity);
            timestamps = Arrays.copyOf(timestamps, capacity);
            fields = Arrays.copyOf(fields, capacity * FIELDS);
            keys = Arrays.copyOf(keys, capacity);
            values = Arrays.copyOf(values, capacity);
            headers = Arrays.copyOf(headers, capacity);
        }

        Events build() {
            return new Events(this, 0, size);
        }
    }
}
