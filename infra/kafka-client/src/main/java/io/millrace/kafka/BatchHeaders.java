package io.millrace.kafka;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Edits the header of a {@linkplain RecordBatches record batch} that fills an array. */
public final class BatchHeaders {
    private static final int PRODUCER_ID = 43;
    private static final int RECORD_COUNT = RecordBatches.HEADER_BYTES - Integer.BYTES;
    private static final short TRANSACTIONAL = 0x10;
    private static final int MIN_GZIP_BATCH_BYTES = 128 << 10;
    private static final int MIN_GZIP_RECORD_BYTES = 192;

    private BatchHeaders() {}

    public static int recordCount(byte[] batch) {
        return recordCount(batch, 0);
    }

    /** Of a batch within an array. */
    public static int recordCount(byte[] bytes, int start) {
        return ByteBuffer.wrap(bytes).getInt(start + RECORD_COUNT);
    }

    /** Puts an uncompressed batch into a transaction. */
    static void setProducer(byte[] batch, long id, short epoch, int sequence) {
        ByteBuffer header = ByteBuffer.wrap(batch);
        header.putShort(RecordBatches.ATTRIBUTES, (short) (header.getShort(RecordBatches.ATTRIBUTES) | TRANSACTIONAL));
        header.position(PRODUCER_ID).putLong(id).putShort(epoch).putInt(sequence);
        setChecksum(batch);
    }

    private static void setChecksum(byte[] batch) {
        ByteBuffer header = ByteBuffer.wrap(batch);
        CRC32C crc = new CRC32C();
        crc.update(header.position(RecordBatches.ATTRIBUTES));
        header.putInt(RecordBatches.CRC, (int) crc.getValue());
    }

    /** Sets the fields that a broker sets when it appends the batch. The checksum does not cover them. */
    public static void setPosition(byte[] batch, long baseOffset, int leaderEpoch) {
        ByteBuffer.wrap(batch).putLong(0, baseOffset).putInt(RecordBatches.LEADER_EPOCH, leaderEpoch);
    }

    /** One batch with its records compressed. Its checksum is invalid until it gets a producer. */
    public static byte[] compressed(ByteBuffer plain) {
        return compressed(plain, Compression.lz4().build(), RecordBatches.LZ4);
    }

    /** The same for a batch that gets no producer. */
    public static byte[] compressedWithChecksum(ByteBuffer plain) {
        byte[] packed = compressed(plain);
        setChecksum(packed);
        return packed;
    }

    /**
     * Some batches without a producer, of which the large ones of wide rows are compressed. Those fill a disk, while compressing narrow rows would cost more
     * than computing them. The codec is gzip, the only one that every client has.
     */
    public static ByteBuffer withWideRowsCompressed(ByteBuffer batches) {
        if (batches.remaining() < MIN_GZIP_BATCH_BYTES) {
            return batches;
        }
        List<ByteBuffer> parts = new ArrayList<>();
        boolean isAnyCompressed = false;
        for (int start = batches.position(); start < batches.limit(); ) {
            int length = RecordBatches.LEADER_EPOCH + batches.getInt(start + RecordBatches.LENGTH);
            ByteBuffer batch = batches.slice(start, length);
            if (batch.getShort(RecordBatches.ATTRIBUTES) == 0
                    && length
                            >= Math.max(
                                    MIN_GZIP_BATCH_BYTES, (long) MIN_GZIP_RECORD_BYTES * batch.getInt(RECORD_COUNT))) {
                byte[] packed = compressed(batch, Compression.gzip().level(1).build(), RecordBatches.GZIP);
                if (packed.length < length) {
                    setChecksum(packed);
                    batch = ByteBuffer.wrap(packed);
                    isAnyCompressed = true;
                }
            }
            parts.add(batch);
            start += length;
        }
        if (!isAnyCompressed) {
            return batches;
        }
        ByteBuffer all = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(all::put);
        return all.flip();
    }

    private static byte[] compressed(ByteBuffer plain, Compression codec, int attributes) {
        ByteBufferOutputStream out = new ByteBufferOutputStream(RecordBatches.HEADER_BYTES + plain.limit() / 2);
        out.write(plain.array(), plain.arrayOffset(), RecordBatches.HEADER_BYTES);
        try (OutputStream records = codec.wrapForOutput(out, RecordBatches.VERSION)) {
            records.write(
                    plain.array(),
                    plain.arrayOffset() + RecordBatches.HEADER_BYTES,
                    plain.limit() - RecordBatches.HEADER_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ByteBuffer.wrap(Arrays.copyOf(out.buffer().array(), out.position()))
                .putInt(RecordBatches.LENGTH, out.position() - RecordBatches.LEADER_EPOCH)
                .putShort(RecordBatches.ATTRIBUTES, (short) attributes)
                .array();
    }
}
