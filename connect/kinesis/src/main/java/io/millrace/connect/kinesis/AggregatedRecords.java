package io.millrace.connect.kinesis;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * Several records that Amazon's producer library has put into one: four bytes that mark it, a message of Protobuf, and the MD5 of that.
 *
 * <pre>
 * message AggregatedRecord {
 *   repeated string partition_key_table = 1;
 *   repeated string explicit_hash_key_table = 2;
 *   repeated Record records = 3;  // { uint64 partition_key_index = 1; uint64 explicit_hash_key_index = 2; bytes data = 3; … }
 * }
 * </pre>
 */
final class AggregatedRecords {
    private static final byte[] MARK = {(byte) 0xF3, (byte) 0x89, (byte) 0x9A, (byte) 0xC2};
    private static final int DIGEST_LENGTH = 16;
    private static final int KEY = 1;
    private static final int HASH_KEY = 2;
    private static final int RECORD = 3;
    private static final int KEY_INDEX = 1;
    private static final int HASH_KEY_INDEX = 2;
    private static final int DATA = 3;
    private static final int VARINT = 0;
    private static final int BYTES = 2;

    /**
     * One of them.
     *
     * @param explicitHashKey null if it has none
     */
    record Part(String partitionKey, @Nullable String explicitHashKey, byte[] data) {
        /** What decides its shard. */
        BigInteger hashKey() {
            if (explicitHashKey != null && explicitHashKey.matches("\\d{1,39}")) {
                return new BigInteger(explicitHashKey);
            }
            byte[] key = partitionKey.getBytes(StandardCharsets.UTF_8);
            return new BigInteger(1, digest(key, 0, key.length));
        }
    }

    private AggregatedRecords() {}

    /** What is in a record: mostly itself. */
    static List<Part> parts(String partitionKey, byte[] bytes) {
        int end = bytes.length - DIGEST_LENGTH;
        if (end < MARK.length
                || !Arrays.equals(bytes, 0, MARK.length, MARK, 0, MARK.length)
                || !Arrays.equals(digest(bytes, MARK.length, end), Arrays.copyOfRange(bytes, end, bytes.length))) {
            return List.of(new Part(partitionKey, null, bytes));
        }
        List<String> keys = new ArrayList<>();
        List<String> hashKeys = new ArrayList<>();
        List<ByteBuffer> records = new ArrayList<>();
        ByteBuffer message = ByteBuffer.wrap(bytes, MARK.length, end - MARK.length);
        while (message.hasRemaining()) {
            long tag = varint(message);
            ByteBuffer value = value(message, tag);
            if (tag >>> 3 == KEY) {
                keys.add(StandardCharsets.UTF_8.decode(value).toString());
            } else if (tag >>> 3 == HASH_KEY) {
                hashKeys.add(StandardCharsets.UTF_8.decode(value).toString());
            } else if (tag >>> 3 == RECORD) {
                records.add(value);
            }
        }
        return records.stream().map(record -> part(record, keys, hashKeys)).toList();
    }

    private static Part part(ByteBuffer record, List<String> keys, List<String> hashKeys) {
        int key = 0;
        long hashKey = -1;
        byte[] data = new byte[0];
        while (record.hasRemaining()) {
            long tag = varint(record);
            if (tag == (KEY_INDEX << 3 | VARINT)) {
                key = (int) varint(record);
                continue;
            } else if (tag == (HASH_KEY_INDEX << 3 | VARINT)) {
                hashKey = varint(record);
                continue;
            }
            ByteBuffer value = value(record, tag);
            if (tag >>> 3 == DATA) {
                data = new byte[value.remaining()];
                value.get(data);
            }
        }
        return new Part(
                keys.get(key), hashKey >= 0 && hashKey < hashKeys.size() ? hashKeys.get((int) hashKey) : null, data);
    }

    /** Of a field with a length; nothing for a number, which is passed over. */
    private static ByteBuffer value(ByteBuffer from, long tag) {
        long number = varint(from);
        if ((tag & 7) != BYTES) {
            return ByteBuffer.allocate(0);
        }
        ByteBuffer value = from.slice(from.position(), (int) number);
        from.position(from.position() + (int) number);
        return value;
    }

    private static long varint(ByteBuffer from) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = from.get();
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    private static byte[] digest(byte[] bytes, int from, int to) {
        MessageDigest md5 = DigestUtils.getMd5Digest();
        md5.update(bytes, from, to - from);
        return md5.digest();
    }
}
