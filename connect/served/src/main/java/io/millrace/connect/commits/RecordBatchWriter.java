package io.millrace.connect.commits;

import io.millrace.connect.format.ByteSink;
import io.millrace.kafka.InternalTopics;
import io.millrace.kafka.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Builds the {@linkplain RecordBatches record batches} of one partition, uncompressed and outside any transaction. For one thread. */
final class RecordBatchWriter {
    private static final byte[] EMPTY_HEADER = new byte[RecordBatches.HEADER_BYTES];
    private static final int NO_PRODUCER = -1;
    private static final byte[] EPOCH_HEADER_NAME = InternalTopics.EPOCH_HEADER.getBytes(StandardCharsets.US_ASCII);

    private static final byte[] VERSION_HEADER_NAME = InternalTopics.VERSION_HEADER.getBytes(StandardCharsets.US_ASCII);

    /** The headers of a record that has none. */
    static final byte[] NO_HEADERS = {0};

    /** Readers in the process take whole batches, and decode them from a core's cache. */
    private static final int MAX_BATCH_BYTES = 256 << 10;

    private final ByteSink out = new ByteSink();
    private final CRC32C crc = new CRC32C();
    private final int maxBatchBytes;

    // Of the open batch.
    private int start;
    private int records;
    private long firstOffset;
    private long lastOffset;
    private long timestampMillis;
    private int leaderEpoch;

    /** @param maxBatchBytes is exceeded only by a batch of one record */
    RecordBatchWriter(int maxBatchBytes) {
        this.maxBatchBytes = Math.min(maxBatchBytes, MAX_BATCH_BYTES);
    }

    /** The headers of a row, given their values: {@link InternalTopics#VERSION_HEADER} if it has one, and {@link InternalTopics#EPOCH_HEADER}. */
    static byte[] headers(byte @Nullable [] version, byte[] epoch) {
        ByteSink headers = new ByteSink();
        headers.putVarint(zigzag(version == null ? 1 : 2));
        if (version != null) {
            putHeader(VERSION_HEADER_NAME, version, headers);
        }
        putHeader(EPOCH_HEADER_NAME, epoch, headers);
        return headers.toByteArray();
    }

    private static void putHeader(byte[] name, byte[] value, ByteSink headers) {
        headers.putVarint(zigzag(name.length));
        headers.put(name);
        headers.putVarint(zigzag(value.length));
        headers.put(value);
    }

    /** Sets what the next records have in common. */
    void use(long newTimestampMillis, int newLeaderEpoch) {
        if (newTimestampMillis != timestampMillis || newLeaderEpoch != leaderEpoch) {
            endBatch();
            timestampMillis = newTimestampMillis;
            leaderEpoch = newLeaderEpoch;
        }
    }

    /** @param headers their number, and all of them */
    void add(long offset, @Nullable ByteSink key, @Nullable ByteSink value, byte[] headers) {
        int contentBytes = fieldSize(key) + fieldSize(value) + headers.length;
        int maxRecordBytes = contentBytes + 12;
        if (records > 0 && out.size() - start + maxRecordBytes > maxBatchBytes) {
            endBatch();
        }
        if (records++ == 0) {
            start = out.size();
            firstOffset = offset;
            out.put(EMPTY_HEADER);
        }
        lastOffset = offset;
        int offsetDelta = Math.toIntExact(offset - firstOffset);
        out.putVarint(zigzag(2 + varintSize(offsetDelta) + contentBytes));
        out.put((byte) 0); // attributes
        out.put((byte) 0); // the difference to the batch's timestamp
        out.putVarint(zigzag(offsetDelta));
        putField(key);
        putField(value);
        out.put(headers);
    }

    private void putField(@Nullable ByteSink field) {
        out.putVarint(zigzag(field == null ? -1 : field.size()));
        if (field != null) {
            out.put(field.bytes(), 0, field.size());
        }
    }

    private static int fieldSize(@Nullable ByteSink field) {
        return field == null ? 1 : varintSize(field.size()) + field.size();
    }

    private static long zigzag(long value) {
        return (value << 1) ^ (value >> 63);
    }

    private static int varintSize(int value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(zigzag(value) | 1) + 6) / 7;
    }

    /** Adds complete batches. */
    void addBatches(byte[] batches) {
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
        batch.putLong(timestampMillis).putLong(timestampMillis);
        batch.putLong(NO_PRODUCER)
                .putShort((short) NO_PRODUCER)
                .putInt(NO_PRODUCER)
                .putInt(records);
        crc.reset();
        crc.update(batch.position(RecordBatches.ATTRIBUTES));
        batch.putInt(RecordBatches.CRC, (int) crc.getValue());
        records = 0;
    }

    int sizeBytes() {
        return out.size();
    }

    /** All batches so far, valid until the next change. */
    ByteBuffer batches() {
        endBatch();
        return ByteBuffer.wrap(out.bytes(), 0, out.size()).slice();
    }

    byte[] toByteArray() {
        endBatch();
        return out.toByteArray();
    }

    void clear() {
        records = 0;
        out.clear();
    }

    /** Adds a distance to all offsets of these batches. Their checksums do not cover the offsets. */
    static void shift(ByteBuffer batches, long distance) {
        for (int at = 0;
                at < batches.limit();
                at += RecordBatches.LEADER_EPOCH + batches.getInt(at + RecordBatches.LENGTH)) {
            batches.putLong(at, batches.getLong(at) + distance);
        }
    }
}
