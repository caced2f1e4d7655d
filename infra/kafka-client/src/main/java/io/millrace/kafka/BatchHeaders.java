package io.millrace.kafka;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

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
        ByteBuffer header = ByteBuffer.wrap(batch).putShort(RecordBatches.ATTRIBUTES, TRANSACTIONAL);
        header.position(PRODUCER_ID).putLong(id).putShort(epoch).putInt(sequence);
        CRC32C crc = new CRC32C();
        crc.update(header.position(RecordBatches.ATTRIBUTES));
        header.putInt(RecordBatches.CRC, (int) crc.getValue());
    }

    /** Sets the fields that a broker sets when it appends the batch. The checksum does not cover them. */
    public static void setPosition(byte[] batch, long baseOffset, int leaderEpoch) {
        ByteBuffer.wrap(batch).putLong(0, baseOffset).putInt(RecordBatches.LEADER_EPOCH, leaderEpoch);
    }
}
