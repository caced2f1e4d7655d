package io.millrace.connect.kafka;

import io.millrace.connect.format.ByteSink;
import io.millrace.connect.records.RecordEncoder;
import io.millrace.data.Batch;
import java.util.Iterator;
import org.apache.flink.table.types.logical.RowType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a served table that are encoded only when they are sent. Each of them gives one event.
 *
 * @param batches can be read several times, possibly from a file
 * @param release deletes that file
 */
record StagedColumns(
        String topic,
        RowType type,
        RecordEncoder encoder,
        Iterable<Batch> batches,
        long rows,
        long bytes,
        Runnable release) {
    /** The rows for Kafka's producer. */
    Iterator<ProducerRecord<byte[], byte[]>> events() {
        Iterator<Batch> rest = batches.iterator();
        return new Iterator<>() {
            private @Nullable Batch batch;
            private int row;
            private long left = rows;

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public ProducerRecord<byte[], byte[]> next() {
                Batch current = batch;
                while (current == null || row == current.size()) {
                    current = rest.next();
                    row = 0;
                }
                batch = current;
                left--;
                ByteSink key = encoder.encodeKey(current, row);
                ByteSink value = encoder.encodeValue(current, row++);
                return new ProducerRecord<>(
                        topic, key == null ? null : key.toByteArray(), value == null ? null : value.toByteArray());
            }
        };
    }
}
