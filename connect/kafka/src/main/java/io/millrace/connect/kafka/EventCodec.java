package io.millrace.connect.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.spill.RecordReader;
import io.millrace.spill.RecordWriter;
import io.millrace.spill.SpillingList;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** The bytes of events that wait in a temporary file. */
final class EventCodec implements SpillingList.Codec<ProducerRecord<byte[], byte[]>> {
    /** In place of a partition or a timestamp, which are never negative. */
    private static final long NONE = -1;

    @Override
    public byte[] encode(List<ProducerRecord<byte[], byte[]>> events) {
        RecordWriter out = new RecordWriter().writeCount(events.size());
        for (ProducerRecord<byte[], byte[]> event : events) {
            out.writeBytes(event.topic().getBytes(UTF_8));
            out.writeNumber(event.partition() == null ? NONE : event.partition());
            out.writeNumber(event.timestamp() == null ? NONE : event.timestamp());
            writeNullable(event.key(), out);
            writeNullable(event.value(), out);
            Header[] headers = event.headers().toArray();
            out.writeCount(headers.length);
            for (Header header : headers) {
                out.writeBytes(header.key().getBytes(UTF_8));
                writeNullable(header.value(), out);
            }
        }
        return out.finish();
    }

    private static void writeNullable(byte @Nullable [] bytes, RecordWriter out) {
        out.writeBoolean(bytes != null);
        if (bytes != null) {
            out.writeBytes(bytes);
        }
    }

    @Override
    public List<ProducerRecord<byte[], byte[]>> decode(byte[] bytes) {
        RecordReader in = new RecordReader(bytes);
        List<ProducerRecord<byte[], byte[]>> events = new ArrayList<>();
        for (long left = in.readCount(); left > 0; left--) {
            events.add(readEvent(in));
        }
        return events;
    }

    private static ProducerRecord<byte[], byte[]> readEvent(RecordReader in) {
        String topic = new String(in.readBytes(), UTF_8);
        long partition = in.readNumber();
        long timestamp = in.readNumber();
        byte[] key = readNullable(in);
        byte[] value = readNullable(in);
        List<Header> headers = new ArrayList<>();
        for (long left = in.readCount(); left > 0; left--) {
            headers.add(new RecordHeader(new String(in.readBytes(), UTF_8), readNullable(in)));
        }
        return new ProducerRecord<>(
                topic,
                partition == NONE ? null : Integer.valueOf((int) partition),
                timestamp == NONE ? null : Long.valueOf(timestamp),
                key,
                value,
                headers);
    }

    private static byte @Nullable [] readNullable(RecordReader in) {
        return in.readBoolean() ? in.readBytes() : null;
    }
}
