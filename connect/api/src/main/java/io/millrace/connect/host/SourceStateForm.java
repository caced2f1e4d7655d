package io.millrace.connect.host;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceSplit;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/**
 * What a source of Flink says about itself at one moment, by its own serializers, each part with its version and length.
 *
 * @param enumerator the state of its enumerator
 * @param splits those that its reader has
 */
record SourceStateForm<S extends SourceSplit, C>(C enumerator, List<S> splits) {
    byte[] write(Source<?, S, C> source) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        write(enumerator, source.getEnumeratorCheckpointSerializer(), out);
        out.writeInt(splits.size());
        for (S split : splits) {
            write(split, source.getSplitSerializer(), out);
        }
        return bytes.toByteArray();
    }

    private static <T> void write(T part, SimpleVersionedSerializer<T> serializer, DataOutputStream out)
            throws IOException {
        byte[] serialized = serializer.serialize(part);
        out.writeInt(serializer.getVersion());
        out.writeInt(serialized.length);
        out.write(serialized);
    }

    static <S extends SourceSplit, C> SourceStateForm<S, C> read(byte[] bytes, Source<?, S, C> source)
            throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        C enumerator = read(source.getEnumeratorCheckpointSerializer(), in);
        List<S> splits = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            splits.add(read(source.getSplitSerializer(), in));
        }
        return new SourceStateForm<>(enumerator, splits);
    }

    private static <T> T read(SimpleVersionedSerializer<T> serializer, DataInputStream in) throws IOException {
        int version = in.readInt();
        byte[] serialized = new byte[in.readInt()];
        in.readFully(serialized);
        return serializer.deserialize(version, serialized);
    }
}
