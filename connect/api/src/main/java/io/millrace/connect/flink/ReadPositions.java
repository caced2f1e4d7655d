package io.millrace.connect.flink;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.jspecify.annotations.Nullable;

/**
 * How far a source has been read.
 *
 * @param positions where to go on, by split
 * @param notes what the source has to be told to go on there; null at the first start
 */
record ReadPositions(Map<String, Long> positions, @Nullable String notes) implements SourceSplit {
    static final SimpleVersionedSerializer<List<ReadPositions>> LIST_SERIALIZER = new ListSerializer();

    static final SimpleVersionedSerializer<ReadPositions> SERIALIZER = new SimpleVersionedSerializer<>() {
        @Override
        public int getVersion() {
            return LIST_SERIALIZER.getVersion();
        }

        @Override
        public byte[] serialize(ReadPositions positions) throws IOException {
            return LIST_SERIALIZER.serialize(List.of(positions));
        }

        @Override
        public ReadPositions deserialize(int version, byte[] serialized) throws IOException {
            return LIST_SERIALIZER.deserialize(version, serialized).get(0);
        }
    };

    ReadPositions {
        positions = Map.copyOf(positions);
    }

    @Override
    public String splitId() {
        return "all";
    }

    private static final class ListSerializer implements SimpleVersionedSerializer<List<ReadPositions>> {
        @Override
        public int getVersion() {
            return 1;
        }

        @Override
        public byte[] serialize(List<ReadPositions> list) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeInt(list.size());
            for (ReadPositions one : list) {
                out.writeInt(one.positions.size());
                for (Map.Entry<String, Long> position : new TreeMap<>(one.positions).entrySet()) {
                    writeText(position.getKey(), out);
                    out.writeLong(position.getValue());
                }
                out.writeBoolean(one.notes != null);
                if (one.notes != null) {
                    writeText(one.notes, out);
                }
            }
            return bytes.toByteArray();
        }

        @Override
        public List<ReadPositions> deserialize(int version, byte[] serialized) throws IOException {
            if (version != getVersion()) {
                throw new IOException("positions of a source in version " + version + ", known is " + getVersion());
            }
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(serialized));
            List<ReadPositions> list = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                Map<String, Long> positions = new TreeMap<>();
                for (int splits = in.readInt(); splits > 0; splits--) {
                    positions.put(readText(in), in.readLong());
                }
                list.add(new ReadPositions(positions, in.readBoolean() ? readText(in) : null));
            }
            return list;
        }

        /** Longer than {@code writeUTF} takes. */
        private static void writeText(String text, DataOutputStream out) throws IOException {
            byte[] bytes = text.getBytes(java.nio.charset.StandardCharsets.UTF_8);
            out.writeInt(bytes.length);
            out.write(bytes);
        }

        private static String readText(DataInput in) throws IOException {
            byte[] bytes = new byte[in.readInt()];
            in.readFully(bytes);
            return new String(bytes, java.nio.charset.StandardCharsets.UTF_8);
        }
    }
}
