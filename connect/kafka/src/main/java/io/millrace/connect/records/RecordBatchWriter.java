package io.millrace.connect.records;

import io.millrace.connect.format.ByteSink;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Builds the {@linkplain RecordBatches record batches} of one partition, uncompressed and outside any transaction. For one thread. */
public final class RecordBatchWriter {
    private static final byte[] EMPTY_HEADER = new byte[RecordBatches.HEADER_BYTES];
    private static final int NO_PRODUCER = -1;
    private static final byte[] EPOCH_HEADER_NAME = InternalTopics.EPOCH_HEADER.getBytes(StandardCharsets.US_ASCII);

    private static final byte[] VERSION_HEADER_NAME = InternalTopics.VERSION_HEADER.getBytes(StandardCharsets.US_ASCII);

    private final ByteSink out = new ByteSink();
    private final CRC32C crc = new CRC32C();
    private final int maxBatchBytes;

    // Of the open batch.
    private int start;
    private int records;
    private long firstOffset;
    private long lastOffset;
    private long timestampMillis;
    private long maxTimestampMillis;
    private int leaderEpoch;

    /** @param maxBatchBytes is exceeded only by a batch of one record */
    public RecordBatchWriter(int maxBatchBytes) {
        this.maxBatchBytes = maxBatchBytes;
    }

    /** The headers of a row, given their values: {@link InternalTopics#VERSION_HEADER} if it has one, and {@link InternalTopics#EPOCH_HEADER}. */
    public static byte[] headers(byte @Nullable [] version, byte[] epoch) {
        ByteSink headers = new ByteSink();
        headers.putVarint(zigzag(version == null ? 1 : 2));
        if (version != null) {
            putHeader(VERSION_HEADER_NAME, version, headers);
        }
        putHeader(EPOCH_HEADER_NAME, epoch, headers);
        return headers.toByteArray();
    }

    /** Any headers, as {@link #add} takes them. */
    public static byte[] headers(Header... all) {
        ByteSink headers = new ByteSink();
        headers.putVarint(zigzag(all.length));
        for (Header header : all) {
            putHeader(header.key().getBytes(StandardCharsets.UTF_8), header.value(), headers);
        }
        return headers.toByteArray();
    }

    private static void putHeader(byte[] name, byte @Nullable [] value, ByteSink headers) {
        headers.putVarint(zigzag(name.length));
        headers.put(name);
        headers.putVarint(zigzag(value == null ? -1 : value.length));
        if (value != null) {
            headers.put(value);
        }
    }

    /** Sets what the next records have in common. */
    public void use(long newTimestampMillis, int newLeaderEpoch) {
        if (newTimestampMillis != timestampMillis || newLeaderEpoch != leaderEpoch) {
            endBatch();
            timestampMillis = newTimestampMillis;
            leaderEpoch = newLeaderEpoch;
        }
    }

    /** @param headers their number, and all of them */
    public void add(long offset, @Nullable ByteSink key, @Nullable ByteSink value, byte[] headers) {
        while (!tryAdd(offset, timestampMillis, key, value, headers)) {
            endBatch();
        }
    }

    /** Adds a record to the open batch, or opens one. Returns false if the open batch is full. */
    public boolean tryAdd(long offset, long millis, @Nullable ByteSink key, @Nullable ByteSink value, byte[] headers) {
        return tryAdd(
                offset,
                millis,
                key == null ? null : key.bytes(),
                key == null ? -1 : key.size(),
                value == null ? null : value.bytes(),
                value == null ? -1 : value.size(),
                headers);
    }

    /** The same for whole arrays. */
    public boolean tryAdd(long offset, long millis, byte @Nullable [] key, byte @Nullable [] value, byte[] headers) {
        return tryAdd(
                offset, millis, key, key == null ? -1 : key.length, value, value == null ? -1 : value.length, headers);
    }

    private boolean tryAdd(
            long offset,
            long millis,
            byte @Nullable [] key,
            int keySize,
            byte @Nullable [] value,
            int valueSize,
            byte[] headers) {
        long millisDelta = records == 0 ? 0 : millis - timestampMillis;
        int contentBytes = varintSize(millisDelta) + fieldSize(keySize) + fieldSize(valueSize) + headers.length;
        int maxRecordBytes = contentBytes + 11;
        if (records > 0 && out.size() - start + maxRecordBytes > maxBatchBytes) {
            return false;
        }
        if (records++ == 0) {
            start = out.size();
            firstOffset = offset;
            timestampMillis = millis;
            maxTimestampMillis = millis;
            out.put(EMPTY_HEADER);
        }
        lastOffset = offset;
        maxTimestampMillis = Math.max(maxTimestampMillis, millis);
        int offsetDelta = Math.toIntExact(offset - firstOffset);
        out.putVarint(zigzag(1 + varintSize(offsetDelta) + contentBytes));
        out.put((byte) 0); // attributes
        out.putVarint(zigzag(millisDelta));
        out.putVarint(zigzag(offsetDelta));
        putField(key, keySize);
        putField(value, valueSize);
        out.put(headers);
        return true;
    }

    /** @param size -1 for null */
    private void putField(byte @Nullable [] field, int size) {
        out.putVarint(zigzag(size));
        if (field != null) {
            out.put(field, 0, size);
        }
    }

    private static int fieldSize(int size) {
        return varintSize(size) + Math.max(0, size);
    }

    private static long zigzag(long value) {
        return (value << 1) ^ (value >> 63);
    }

    private static int varintSize(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(zigzag(value) | 1) + 6) / 7;
    }

    /** Adds complete batches. */
    public void addBatches(byte[] batches) {
        endBatch();
        out.put(batches);
    }

    private void endBatch() {
        if (records == 0) {
            return;
        }
        ByteBuffer batch =
                ByteBuffer.wrap(out.bytes(), start, out.size() - start).slice();
        batch.putLong(firstOffset)
                .putInt(batch.limit() - RecordBatches.LEADER_EPOCH)
                .putInt(leaderEpoch)
                .put(RecordBatches.VERSION);
        batch.position(RecordBatches.ATTRIBUTES).putShort((short) 0).putInt((int) (lastOffset - firstOffset));
        batch.putLong(timestampMillis).putLong(maxTimestampMillis);
        batch.putLong(NO_PRODUCER)
                .putShort((short) NO_PRODUCER)
                .putInt(NO_PRODUCER)
                .putInt(records);
        crc.reset();
        crc.update(batch.position(RecordBatches.ATTRIBUTES));
        batch.putInt(RecordBatches.CRC, (int) crc.getValue());
        records = 0;
    }

    public int sizeBytes() {
        return out.size();
    }

    /** All batches so far, valid until the next change. */
    public ByteBuffer batches() {
        endBatch();
        return ByteBuffer.wrap(out.bytes(), 0, out.size()).slice();
    }

    public byte[] toByteArray() {
        endBatch();
        return out.toByteArray();
    }

    public void clear() {
        records = 0;
        out.clear();
    }

    /** Adds a distance to all offsets of these batches. Their checksums do not cover the offsets. */
    public static void shift(ByteBuffer batches, long distance) {
        for (int at = 0;
                at < batches.limit();
                at += RecordBatches.LEADER_EPOCH + batches.getInt(at + RecordBatches.LENGTH)) {
            batches.putLong(at, batches.getLong(at) + distance);
        }
    }
}
