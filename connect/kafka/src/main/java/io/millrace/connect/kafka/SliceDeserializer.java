package io.millrace.connect.kafka;

import java.nio.ByteBuffer;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Hands out the part of the fetched buffer that holds a key or a value, where Kafka's own ones copy it. Kafka tells
 * deserializers of new metadata, and nobody else who belongs to a single consumer; so this one remembers that there is some.
 */
final class SliceDeserializer implements Deserializer<@Nullable ByteBuffer>, ClusterResourceListener {
    private volatile boolean hasNewMetadata;

    @Override
    public void onUpdate(ClusterResource cluster) {
        hasNewMetadata = true;
    }

    boolean hasNewMetadata() {
        return hasNewMetadata;
    }

    void forgetNewMetadata() {
        hasNewMetadata = false;
    }

    @Override
    public @Nullable ByteBuffer deserialize(String topic, byte @Nullable [] data) {
        return data == null ? null : ByteBuffer.wrap(data);
    }

    @Override
    public @Nullable ByteBuffer deserialize(String topic, Headers headers, @Nullable ByteBuffer data) {
        return data == null || data.hasArray() ? data : copy(data);
    }

    /** Decoders work on arrays. */
    private static ByteBuffer copy(ByteBuffer data) {
        ByteBuffer copy = ByteBuffer.allocate(data.remaining());
        copy.put(data.duplicate()).flip();
        return copy;
    }
}
