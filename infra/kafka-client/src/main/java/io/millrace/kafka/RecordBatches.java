package io.millrace.kafka;

import io.millrace.kafka.LocalLog.AbortedTransaction;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the events in a slice of a log, in place. The format is that of Kafka's documentation, "Record Batch", version 2. Control batches and
 * aborted transactions are left out, as a consumer does.
 */
public final class RecordBatches {
    /** The size of a key or value that is null. */
    public static final int ABSENT = -1;

    // Positions in the header of a batch.
    public static final int LENGTH = 8;
    public static final int LEADER_EPOCH = 12;
    public static final int MAGIC = 16;
    public static final int CRC = 17;
    public static final int ATTRIBUTES = 21;
    public static final int LAST_OFFSET_DELTA = 23;
    private static final int BASE_TIMESTAMP = 27;
    private static final int MAX_TIMESTAMP = 35;
    private static final int PRODUCER_ID = 43;
    private static final int RECORD_COUNT = 57;
    public static final int HEADER_BYTES = 61;

    // Bits of the attributes.
    private static final int CODEC = 0x07;
    private static final int LOG_APPEND_TIME = 0x08;
    private static final int TRANSACTIONAL = 0x10;
    private static final int CONTROL = 0x20;

    static final short GZIP = 1;
    static final short LZ4 = 3;

    public static final byte VERSION = 2;

    /** A small batch can expand to any size. Reading stops within a batch once this much is decompressed. */
    private static final int MAX_DECOMPRESSED_BYTES = 16 << 20;

    private static final int DECOMPRESSED_ARRAY_BYTES = 256 << 10;

    private final TopicPartition partition;
    private final ByteBuffer slice;
    private final List<AbortedTransaction> aborted;
    private final Collector events;
    private final CRC32C crc = new CRC32C();
    private final Cursor cursor = new Cursor();
    private final BufferSupplier codecBuffers = BufferSupplier.create();

    /** The producers whose transaction is open at the current batch, and will be aborted. */
    private final Set<Long> aborting = new HashSet<>();

    private int abortedSeen;
    private long nextOffset;

    /** The array that decompressed records are appended to, and how much of it is used. */
    private byte[] decompressed = {};

    private int decompressedEnd;
    private long decompressedBytes;

    /**
     * @param nextOffset where the next read starts
     * @param bytes about how much memory the keys and values take
     * @param isComplete whether all complete batches of the slice have been read
     */
    public record Result(long nextOffset, long bytes, boolean isComplete) {}

    public record Batch(long baseOffset, long timestamp, TimestampType timestampType, int leaderEpoch, int records) {}

    /** Takes the events that are found. */
    public interface Collector {
        /** @param array has the key and the value, and the {@linkplain #headers headers} right after the value. It does not change */
        void add(
                Batch batch,
                long offset,
                long timestamp,
                byte[] array,
                int keyStart,
                int keySize,
                int valueStart,
                int valueSize);

        int size();

        /** Drops the events after the first {@code kept}. */
        void truncate(int kept);
    }

    private RecordBatches(TopicPartition partition, LocalLog.Slice slice, long fromOffset, Collector events) {
        this.partition = partition;
        this.slice = slice.batches();
        this.aborted = slice.aborted();
        this.nextOffset = fromOffset;
        this.events = events;
    }

    /**
     * Collects the events from an offset on, up to the end of the last complete batch or to the first damaged one.
     *
     * @throws KafkaException if the first batch is damaged
     */
    public static Result read(TopicPartition partition, LocalLog.Slice slice, long fromOffset, Collector events) {
        return read(partition, slice, fromOffset, MAX_DECOMPRESSED_BYTES, events);
    }

    /** @param enoughBytes no further batch is read once so much has been decompressed */
    public static Result read(
            TopicPartition partition, LocalLog.Slice slice, long fromOffset, int enoughBytes, Collector events) {
        return new RecordBatches(partition, slice, fromOffset, events)
                .read(Math.min(enoughBytes, MAX_DECOMPRESSED_BYTES));
    }

    /** How many events to make room for. It trusts the headers of the batches only up to one event for each byte. */
    public static int expectedEvents(LocalLog.Slice slice) {
        ByteBuffer batches = slice.batches();
        int events = 0;
        int start = 0;
        while (isComplete(batches, start)) {
            int length = length(batches, start);
            events += Math.max(0, Math.min(length, batches.getInt(start + RECORD_COUNT)));
            start += length;
        }
        return events;
    }

    /** The offset after the last complete batch by its header, whose checksum is not verified; -1 if there is no such batch. */
    private static long endOffset(ByteBuffer batches) {
        long end = -1;
        for (int start = 0; isComplete(batches, start); start += length(batches, start)) {
            end = batches.getLong(start) + batches.getInt(start + LAST_OFFSET_DELTA) + 1;
        }
        return end;
    }

    private static int length(ByteBuffer batches, int start) {
        return Math.max(HEADER_BYTES, LEADER_EPOCH + batches.getInt(start + LENGTH));
    }

    private Result read(int enoughBytes) {
        long fromOffset = nextOffset;
        int start = 0;
        while (start < slice.limit()
                && (decompressedBytes < enoughBytes
                        || (nextOffset == fromOffset && decompressedBytes < MAX_DECOMPRESSED_BYTES))) {
            int eventsBefore = events.size();
            long offsetBefore = nextOffset;
            try {
                start = readBatch(start);
            } catch (IOException | KafkaException | IndexOutOfBoundsException | IllegalArgumentException e) {
                if (offsetBefore == fromOffset) {
                    throw new KafkaException(
                            partition + " is damaged at offset " + fromOffset + ": " + e.getMessage(), e);
                }
                // The next read starts with this batch, and so has all of it.
                events.truncate(eventsBefore);
                nextOffset = offsetBefore;
                break;
            }
            if (!isComplete(slice, start)) {
                break;
            }
        }
        return new Result(
                nextOffset,
                slice.limit() + decompressedBytes,
                !isComplete(slice, start) && nextOffset >= endOffset(slice));
    }

    private static boolean isComplete(ByteBuffer slice, int start) {
        int left = slice.limit() - start;
        return left >= HEADER_BYTES && slice.getInt(start + LENGTH) <= left - LEADER_EPOCH;
    }

    /** Returns the position after the batch. */
    private int readBatch(int start) throws IOException {
        if (!isComplete(slice, start) || slice.get(start + MAGIC) != VERSION) {
            throw new IOException("no record batch starts there");
        }
        int end = start + LEADER_EPOCH + slice.getInt(start + LENGTH);
        crc.reset();
        crc.update(slice.array(), slice.arrayOffset() + start + ATTRIBUTES, end - start - ATTRIBUTES);
        if ((int) crc.getValue() != slice.getInt(start + CRC)) {
            throw new IOException("the checksum of the record batch is wrong");
        }
        int attributes = slice.getShort(start + ATTRIBUTES);
        boolean hasAppendTime = (attributes & LOG_APPEND_TIME) != 0;
        Batch batch = new Batch(
                slice.getLong(start),
                slice.getLong(start + (hasAppendTime ? MAX_TIMESTAMP : BASE_TIMESTAMP)),
                hasAppendTime ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                slice.getInt(start + LEADER_EPOCH),
                slice.getInt(start + RECORD_COUNT));
        // Compaction keeps the last offset of a batch, even if it removes that record.
        long lastOffset = batch.baseOffset() + slice.getInt(start + LAST_OFFSET_DELTA);
        if (!isSkipped(attributes, slice.getLong(start + PRODUCER_ID), lastOffset) && batch.records() > 0) {
            int records = start + HEADER_BYTES;
            if ((attributes & CODEC) == 0) {
                readPlain(batch, records);
            } else if (!readCompressed(batch, attributes & CODEC, records, end)) {
                return end;
            }
        }
        nextOffset = Math.max(nextOffset, lastOffset + 1);
        return end;
    }

    /** A producer has one transaction open at a time, so its next control batch ends an aborted one. */
    private boolean isSkipped(int attributes, long producerId, long lastOffset) {
        while (abortedSeen < aborted.size() && aborted.get(abortedSeen).firstOffset() <= lastOffset) {
            aborting.add(aborted.get(abortedSeen++).producerId());
        }
        if ((attributes & CONTROL) != 0) {
            aborting.remove(producerId);
            return true;
        }
        return (attributes & TRANSACTIONAL) != 0 && aborting.contains(producerId);
    }

    private void readPlain(Batch batch, int start) {
        cursor.moveTo(slice.array(), slice.arrayOffset() + start);
        for (int record = 0; record < batch.records(); record++) {
            int length = cursor.varint();
            int end = cursor.position + length;
            readRecord(batch);
            cursor.position = end;
        }
    }

    /** Returns whether it has read all records. */
    private boolean readCompressed(Batch batch, int codec, int start, int end) throws IOException {
        try (InputStream in = compression(codec).wrapForInput(slice.slice(start, end - start), VERSION, codecBuffers)) {
            for (int record = 0; record < batch.records(); record++) {
                if (decompressedBytes >= MAX_DECOMPRESSED_BYTES) {
                    return false;
                }
                int length = varint(in);
                if (length > decompressed.length - decompressedEnd) {
                    int usual = (int) Math.min(DECOMPRESSED_ARRAY_BYTES, 4L * slice.limit());
                    decompressed = new byte[Math.max(length, usual)];
                    decompressedEnd = 0;
                }
                if (in.readNBytes(decompressed, decompressedEnd, length) < length) {
                    throw new EOFException("a compressed record is incomplete");
                }
                cursor.moveTo(decompressed, decompressedEnd);
                if (readRecord(batch)) {
                    decompressedEnd += length;
                    decompressedBytes += length;
                }
            }
        }
        return true;
    }

    private static Compression compression(int codec) throws IOException {
        return switch (codec) {
            case GZIP -> Compression.gzip().build();
            case 2 -> Compression.snappy().build();
            case LZ4 -> Compression.lz4().build();
            case 4 -> Compression.zstd().build();
            default -> throw new IOException("the record batch has the unknown codec " + codec);
        };
    }

    /** Reads the record at the cursor, which is after its length. Returns false if it precedes the offsets that are wanted. */
    private boolean readRecord(Batch batch) {
        cursor.position++; // its attributes are unused
        long timestampDelta = cursor.varlong();
        long offset = batch.baseOffset() + cursor.varint();
        if (offset < nextOffset) {
            return false;
        }
        long timestamp = batch.timestamp() + (batch.timestampType() == TimestampType.CREATE_TIME ? timestampDelta : 0);
        int keySize = cursor.size();
        int keyStart = cursor.position;
        cursor.position += Math.max(0, keySize);
        int valueSize = cursor.size();
        events.add(batch, offset, timestamp, cursor.array, keyStart, keySize, cursor.position, valueSize);
        nextOffset = offset + 1;
        return true;
    }

    /** Parses the headers of a record, which start at a position. */
    public static Headers headers(byte[] array, int position) {
        Cursor cursor = new Cursor();
        cursor.moveTo(array, position);
        Headers headers = new RecordHeaders();
        for (int count = cursor.varint(); count > 0; count--) {
            int keySize = cursor.varint();
            String key = new String(array, cursor.position, keySize, StandardCharsets.UTF_8);
            cursor.position += keySize;
            int size = cursor.size();
            headers.add(key, copy(array, cursor.position, size));
            cursor.position += Math.max(0, size);
        }
        return headers;
    }

    /** The value of the last of the {@link #headers} that has a name, without copying anything; null if there is none. */
    public static @Nullable ByteBuffer header(byte[] array, int position, byte[] name) {
        Cursor cursor = new Cursor();
        cursor.moveTo(array, position);
        ByteBuffer found = null;
        for (int count = cursor.varint(); count > 0; count--) {
            int keySize = cursor.varint();
            boolean matches = Arrays.equals(array, cursor.position, cursor.position + keySize, name, 0, name.length);
            cursor.position += keySize;
            int size = cursor.size();
            if (matches) {
                found = size == ABSENT ? null : ByteBuffer.wrap(array, cursor.position, size);
            }
            cursor.position += Math.max(0, size);
        }
        return found;
    }

    /** Null if the size is {@link #ABSENT}. */
    public static byte @Nullable [] copy(byte[] array, int start, int size) {
        return size == ABSENT ? null : Arrays.copyOfRange(array, start, start + size);
    }

    private static int varint(InputStream in) throws IOException {
        int zigzag = 0;
        for (int shift = 0; shift < Integer.SIZE; shift += 7) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            zigzag |= (next & 0x7f) << shift;
            if (next < 0x80) {
                return (zigzag >>> 1) ^ -(zigzag & 1);
            }
        }
        throw new EOFException("the length of a compressed record is incomplete");
    }

    /** Reads Protobuf's zigzag varints from an array. */
    private static final class Cursor {
        private byte[] array = {};
        private int position;

        void moveTo(byte[] newArray, int newPosition) {
            array = newArray;
            position = newPosition;
        }

        int size() {
            return Math.max(ABSENT, varint());
        }

        int varint() {
            return (int) varlong();
        }

        /** Nearly all have one or two bytes. */
        long varlong() {
            int at = position;
            long zigzag = array[at++];
            if (zigzag < 0) {
                zigzag = (zigzag & 0x7f) | ((long) array[at++] << 7);
                if (zigzag < 0) {
                    return longVarlong();
                }
            }
            position = at;
            return (zigzag >>> 1) ^ -(zigzag & 1);
        }

        private long longVarlong() {
            long zigzag = 0;
            int shift = 0;
            byte next;
            do {
                next = array[position++];
                zigzag |= (next & 0x7fL) << shift;
                shift += 7;
            } while (next < 0);
            return (zigzag >>> 1) ^ -(zigzag & 1);
        }
    }
}
