package io.millrace.kafka;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Edits the header of a {@linkplain RecordBatches record batch} that fills an array. */
public final class BatchHeaders {
    private static final int PRODUCER_ID = 43;
    private static final short TRANSACTIONAL = 0x10;

    private BatchHeaders() {}

    public static int recordCount(byte[] batch) {
        return ByteBuffer.wrap(batch).getInt(RecordBatches.HEADER_BYTES - Integer.BYTES);
    }

    /** Puts an uncompressed batch into a transaction. */
    static void setProducer(byte[] batch, long id, short epoch, int sequence) {
        ByteBuffer header = ByteBuffer.wrap(batch);
        header.putShort(RecordBatches.ATTRIBUTES, (short) (header.getShort(RecordBatches.ATTRIBUTES) | TRANSACTIONAL));
        header.position(PRODUCER_ID).putLong(id).putShort(epoch).putInt(sequence);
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
        Compression codec = Compression.lz4().build();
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
                .putShort(RecordBatches.ATTRIBUTES, RecordBatches.LZ4)
                .array();
    }
}
