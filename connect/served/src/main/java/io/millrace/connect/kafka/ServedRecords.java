package io.millrace.connect.kafka;

import io.millrace.connect.format.DecodeException;
import io.millrace.connect.format.Decoder;
import io.millrace.data.Batch;
import io.millrace.data.BatchBuilder;
import io.millrace.data.Column;
import io.millrace.dataflow.DeadLetter;
import io.millrace.dataflow.SinkWriter;
import io.millrace.dataflow.VersionedSink;
import io.millrace.kafka.CompactedTopic;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.apache.flink.table.types.logical.RowType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts between the rows of a served table, its Kafka records, and the contents of a {@link VersionedSink}. A content is the partition
 * (int; -1 for that of the key), the length of the value (int), and the value. That of a row with metadata ends with its whole record, which
 * is never stored. For one thread at a time.
 */
final class ServedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(ServedRecords.class);
    private static final int PARTITION_OF_KEY = -1;
    private static final int VALUE_START = 2 * Integer.BYTES;
    private static final byte[] NO_METADATA = {};

    private final KafkaSink kafka;
    private final String topic;
    private final RowType type;
    private final int physicalColumns;
    private final Supplier<Decoder> decoders;
    private final List<DeadLetter> refused = new ArrayList<>();

    /**
     * @param type of the rows that are written, with the metadata after the physical columns
     * @param decoders for the physical columns
     */
    ServedRecords(KafkaSink kafka, String topic, RowType type, int physicalColumns, Supplier<Decoder> decoders) {
        this.kafka = kafka;
        this.topic = topic;
        this.type = type;
        this.physicalColumns = physicalColumns;
        this.decoders = decoders;
    }

    boolean hasMetadata() {
        return type.getFieldCount() > physicalColumns;
    }

    /** A row that cannot be encoded deletes its key, and waits for {@link #takeRefused}. */
    void encode(Batch rows, VersionedSink.Records into) {
        try (SinkWriter writer = kafka.createWriter()) {
            writer.write(withAllColumns(rows));
            try (StagedEvents events = (StagedEvents) writer.stage()) {
                if (events == null) {
                    return;
                }
                refused.addAll(events.refused());
                for (ProducerRecord<byte[], byte[]> event : events) {
                    byte[] metadata = hasMetadata() ? new EventCodec().encode(List.of(event)) : NO_METADATA;
                    into.put(event.key(), content(PARTITION_OF_KEY, event.value(), metadata));
                }
            }
        }
    }

    private Batch withAllColumns(Batch rows) {
        if (rows.columnCount() == type.getFieldCount()) {
            return rows;
        }
        BatchBuilder nulls = new BatchBuilder(type);
        Column[] columns = new Column[type.getFieldCount()];
        for (int column = 0; column < columns.length; column++) {
            for (int row = 0; column >= rows.columnCount() && row < rows.size(); row++) {
                nulls.column(column).appendNull();
            }
            columns[column] = column < rows.columnCount()
                    ? rows.column(column)
                    : nulls.column(column).build();
        }
        return new Batch(columns, rows.rowKinds(), rows.size());
    }

    List<DeadLetter> takeRefused() {
        List<DeadLetter> taken = List.copyOf(refused);
        refused.clear();
        return taken;
    }

    private static byte @Nullable [] content(int partition, byte @Nullable [] value, byte[] metadata) {
        return value == null
                ? null
                : ByteBuffer.allocate(VALUE_START + value.length + metadata.length)
                        .putInt(partition)
                        .putInt(value.length)
                        .put(value)
                        .put(metadata)
                        .array();
    }

    private static int valueEnd(byte[] content) {
        return VALUE_START + ByteBuffer.wrap(content).getInt(Integer.BYTES);
    }

    static boolean isSameRow(byte[] one, byte[] other) {
        return Arrays.equals(one, VALUE_START, valueEnd(one), other, VALUE_START, valueEnd(other));
    }

    ProducerRecord<byte[], byte[]> upsert(byte[] key, byte[] content) {
        int end = valueEnd(content);
        return end < content.length
                ? new EventCodec()
                        .decode(Arrays.copyOfRange(content, end, content.length))
                        .get(0)
                : new ProducerRecord<>(topic, key, Arrays.copyOfRange(content, VALUE_START, end));
    }

    /** For the partition that has the row. */
    ProducerRecord<byte[], byte[]> deletion(byte[] key, byte[] content) {
        int partition = ByteBuffer.wrap(content).getInt();
        return new ProducerRecord<>(
                topic, partition == PARTITION_OF_KEY ? null : Integer.valueOf(partition), key, null);
    }

    Batch decode(List<byte[]> contents) {
        Decoder decoder = decoders.get();
        BatchBuilder rows = new BatchBuilder(type);
        for (byte[] content : contents) {
            try {
                decoder.decode(content, VALUE_START, valueEnd(content), rows, (into, kind) -> {
                    for (int column = physicalColumns; column < type.getFieldCount(); column++) {
                        into.column(column).appendNull();
                    }
                    into.endRow(kind);
                });
            } catch (DecodeException e) {
                LOG.warn("A record of topic {} is no row of its table, and is not restored: {}", topic, e.getMessage());
            }
        }
        return rows.build();
    }

    /** Reads a compacted topic. It connects at the first read. */
    static VersionedSink.Reader reader(ClientProperties properties, String table, String topic) {
        return new VersionedSink.Reader() {
            private @Nullable CompactedTopic log;

            @Override
            public void readToEnd(VersionedSink.Records into) throws InterruptedException {
                CompactedTopic opened = log == null ? CompactedTopic.committed(properties.clients(), topic) : log;
                log = opened;
                BrokerRetries.whileWriting(properties, table).retry(() -> {
                    opened.readToEnd(listener(into));
                    return true;
                });
            }

            @Override
            public void close() {
                if (log != null) {
                    log.close();
                }
            }
        };
    }

    private static CompactedTopic.Listener listener(VersionedSink.Records into) {
        return new CompactedTopic.Listener() {
            @Override
            public void accept(ConsumerRecord<byte[], byte[]> record) {
                into.put(record.key(), content(record.partition(), record.value(), NO_METADATA));
            }

            @Override
            public void reset() {
                into.clear();
            }
        };
    }
}
