package io.millrace.data;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.binary.BinaryRawValueData;
import org.apache.flink.table.data.binary.BinarySegmentUtils;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.util.InstantiationUtil;
import org.jspecify.annotations.Nullable;

/**
 * A batch as bytes for another process that runs the same code: what {@link BatchPacker} writes, followed by its references in Java's
 * serialization. Used by one thread at a time.
 */
public final class BatchCodec {
    private static final int MAX_CACHED = 256;
    private static final int MAX_REUSED_BYTES = 2 * Limits.BATCH_BYTES;

    private final ClassLoader classes;

    // Most references are types, which are the same in each batch of an edge.
    private final Map<List<Object>, byte[]> encodedTypes = new HashMap<>();
    private final Map<ByteBuffer, List<Object>> decodedTypes = new HashMap<>();

    private byte[] reused = {};

    /** A value of type RAW, whose own class is not serializable. Exactly one field is set. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record RawValue(@Nullable Object object, byte @Nullable [] bytes) implements Serializable {
        static RawValue of(BinaryRawValueData<?> raw) {
            return raw.getJavaObject() != null
                    ? new RawValue(raw.getJavaObject(), null)
                    : new RawValue(
                            null,
                            BinarySegmentUtils.copyToBytes(raw.getSegments(), raw.getOffset(), raw.getSizeInBytes()));
        }

        @SuppressWarnings("UnusedMethod") // called by serialization
        private Object readResolve() {
            return bytes == null ? BinaryRawValueData.fromObject(object) : BinaryRawValueData.fromBytes(bytes);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record PackedColumn(byte[] bytes, Object[] references) implements Serializable {
        static PackedColumn of(Column column) {
            BatchPacker packed = new BatchPacker(Batch.of(column.size(), column));
            return new PackedColumn(
                    Arrays.copyOf(packed.bytes(), packed.length()),
                    packed.references().toArray());
        }

        @SuppressWarnings("UnusedMethod") // called by serialization
        private Object readResolve() {
            return BatchUnpacker.unpack(bytes, List.of(references)).column(0);
        }
    }

    /** Replaces the objects that are not serializable themselves. */
    private static final class ReferenceOutput extends ObjectOutputStream {
        ReferenceOutput(OutputStream out) throws IOException {
            super(out);
            enableReplaceObject(true);
        }

        @Override
        protected Object replaceObject(Object object) {
            if (object instanceof BinaryRawValueData<?> raw) {
                return RawValue.of(raw);
            } else if (object instanceof Column column) {
                return PackedColumn.of(column);
            }
            return object instanceof Portable portable ? portable.portableForm() : object;
        }
    }

    /** @param classes finds the classes of values of type RAW */
    public BatchCodec(ClassLoader classes) {
        this.classes = classes;
    }

    /** Writes a batch behind {@code headerBytes} bytes that the caller fills. The buffer is at position 0, and valid until the next call. */
    public ByteBuffer encode(int headerBytes, Batch batch) {
        int start = headerBytes + Integer.BYTES;
        BatchPacker packed = new BatchPacker(batch, reused, start);
        byte[] references = serialize(packed.references());
        int end = packed.length() + references.length;
        byte[] bytes = end <= packed.bytes().length ? packed.bytes() : Arrays.copyOf(packed.bytes(), end);
        reused = bytes.length <= MAX_REUSED_BYTES ? bytes : reused;
        return ByteBuffer.wrap(bytes, 0, end)
                .putInt(headerBytes, packed.length() - start)
                .put(packed.length(), references);
    }

    /** Reads the batch that takes the rest of a buffer. The batch keeps that buffer's array, which must not change. */
    public Batch decode(ByteBuffer in) {
        int length = in.getInt();
        ByteBuffer packed = in.slice(in.position(), length);
        byte[] references = new byte[in.position(in.position() + length).remaining()];
        in.get(references);
        return BatchUnpacker.unpack(packed, references.length == 0 ? List.of() : deserialize(references));
    }

    private static boolean areTypes(List<Object> references) {
        return references.stream()
                .allMatch(each -> each instanceof Class<?>
                        || (each instanceof List<?> list && list.stream().allMatch(LogicalType.class::isInstance)));
    }

    private byte[] serialize(List<Object> references) {
        if (references.isEmpty()) {
            return new byte[0];
        } else if (areTypes(references) && encodedTypes.size() < MAX_CACHED) {
            return encodedTypes.computeIfAbsent(references, BatchCodec::serializeAll);
        }
        return serializeAll(references);
    }

    private static byte[] serializeAll(List<Object> references) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ReferenceOutput(bytes)) {
            out.writeObject(references.toArray());
            out.flush();
            return bytes.toByteArray();
        } catch (IOException e) {
            throw new MillraceException(
                    ErrorCode.DATA,
                    "A value cannot be sent to another task: " + e,
                    "Let the class of this RAW value implement java.io.Serializable.",
                    e);
        }
    }

    private List<Object> deserialize(byte[] bytes) {
        List<Object> known = decodedTypes.get(ByteBuffer.wrap(bytes));
        if (known != null) {
            return known;
        }
        try {
            Object[] all = InstantiationUtil.deserializeObject(bytes, classes);
            List<Object> references = List.of(all);
            if (areTypes(references) && decodedTypes.size() < MAX_CACHED) {
                decodedTypes.put(ByteBuffer.wrap(bytes), references);
            }
            return references;
        } catch (IOException | ClassNotFoundException e) {
            throw new MillraceException(ErrorCode.INTERNAL, "A value from another task cannot be read: " + e, null, e);
        }
    }
}
